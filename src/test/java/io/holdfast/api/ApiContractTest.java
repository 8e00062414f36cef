package io.holdfast.api;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

class ApiContractTest {

    @Test
    void contractHasALineForEveryApiElement() {
        var document = JsonMapper.shared().readTree("""
                {"paths": {"/locks/{name}": {"post": {
                  "operationId": "acquire",
                  "tags": ["Locks"],
                  "parameters": [{"in": "path", "name": "name"}, {"in": "query", "name": "poll"}],
                  "requestBody": {"content": {"application/json": {"schema": {"$ref": "#/components/schemas/Request"}}}},
                  "responses": {
                    "200": {
                      "headers": {"ETag": {"description": "`true` or not"}},
                      "content": {"application/json": {"schema": {"oneOf": [
                        {"properties": {"token": {"type": "string"}}},
                        {"properties": {"holders": {"type": "array", "items": {"$ref": "#/components/schemas/Holder"}}}}]}}}},
                    "409": {
                      "description": "It is held: `lock-held`",
                      "headers": {"Age": {"description": "`none` is none"}},
                      "content": {"application/problem+json": {"examples": {"a": {"value": {"code": "deadlock"}}}}}}}}}},
                 "components": {"schemas": {
                  "Request": {"properties": {"owner": {"type": "string"}, "next": {"$ref": "#/components/schemas/Holder"}}},
                  "Holder": {"properties": {"owner": {"type": "string"}}}}}}""");

        assertThat(ApiContract.of(document))
                .containsExactlyInAnyOrder(
                        "acquire: POST /locks/{name}",
                        "acquire: tags [\"Locks\"]",
                        "acquire: path parameter name",
                        "acquire: query parameter poll",
                        "acquire: request type application/json",
                        "acquire: request field owner",
                        "acquire: request field next",
                        "acquire: request field next.owner",
                        "acquire: answer status 200",
                        "acquire: answer header ETag",
                        "acquire: answer field token",
                        "acquire: answer field holders",
                        "acquire: answer field holders[].owner",
                        "acquire: code lock-held with status 409",
                        "acquire: code deadlock with status 409",
                        "components: schemas/Request",
                        "components: schemas/Holder");
    }
}
