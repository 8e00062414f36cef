package io.holdfast.web.server;

import org.springdoc.webmvc.api.OpenApiResource;
import org.springdoc.webmvc.ui.SwaggerWelcomeCommon;
import org.springframework.beans.factory.ListableBeanFactory;

/** Whether this node serves the OpenAPI document and Swagger UI, which springdoc's properties can disable. */
record ApiPages(boolean hasDocument, boolean hasSwaggerUi) {

    static ApiPages of(ListableBeanFactory beans) {
        return new ApiPages(
                beans.getBeanNamesForType(OpenApiResource.class).length > 0,
                beans.getBeanNamesForType(SwaggerWelcomeCommon.class).length > 0);
    }
}
