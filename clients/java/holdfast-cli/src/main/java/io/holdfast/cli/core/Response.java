package io.holdfast.cli.core;

import io.holdfast.client.ApiResponse;
import org.jspecify.annotations.Nullable;

/** The definite response of a node. */
public final class Response {

    private final ApiResponse response;
    private @Nullable Document json;

    Response(ApiResponse response) {
        this.response = response;
    }

    public int status() {
        return response.status();
    }

    public boolean isSuccess() {
        return status() / 100 == 2;
    }

    /** Returns the value of a header, or an empty string. */
    public String header(String name) {
        return response.header(name);
    }

    public byte[] body() {
        return response.body();
    }

    public Document json() {
        if (json == null) {
            json = Document.parse(body());
        }
        return json;
    }
}
