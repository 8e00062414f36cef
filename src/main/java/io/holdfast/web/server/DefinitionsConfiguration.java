package io.holdfast.web.server;

import io.holdfast.web.openapi.ApiDocs;
import io.holdfast.web.openapi.OperationDocs;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Describes the operations on definitions in the OpenAPI document. */
@Configuration(proxyBeanMethods = false)
class DefinitionsConfiguration {

    @Bean
    ApiDocs definitionsDocs() {
        return ApiDocs.of(
                OperationDocs.of("exportDefinitions", DefinitionsFile.class),
                OperationDocs.of("planDefinitions", DefinitionsPlan.class).unfenced());
    }
}
