package io.holdfast.web.openapi;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.holdfast.web.RequestMemory;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import org.springdoc.webmvc.api.OpenApiResource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.io.ClassPathResource;
import org.springframework.http.MediaType;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.HandlerInterceptor;

/**
 * Serves the OpenAPI document from the jar, because springdoc takes seconds to generate it. A test keeps that copy equal to
 * what springdoc generates with the packaged settings; with any other, springdoc serves the request itself.
 */
record PackagedDocument(Environment environment) implements HandlerInterceptor {

    private static final ClassPathResource DOCUMENT = new ClassPathResource("openapi.json");

    /** The copies that are retained while a slow client reads the document, with a prefix and compressed. */
    private static final int DOCUMENT_COPIES = 2;

    private static final String PACKAGED_SETTINGS = "class path resource [application.yaml]";

    /** The settings that do not affect the content. They have no separators, which an environment variable may lack. */
    private static final List<String> UNRELATED =
            List.of("springdocswaggerui", "springdocapidocspath", "springdocapidocsenabled", "springdocpreloading");

    @Override
    public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler)
            throws IOException {
        boolean isDocument = handler instanceof HandlerMethod method && method.getBean() instanceof OpenApiResource;
        if (isDocument) {
            RequestMemory.of(request).reserve(DOCUMENT_COPIES * DOCUMENT.contentLength());
        }
        if (!isDocument || isCustomized()) {
            return true;
        }
        // The copy is indented for readers. Strings in JSON have no line breaks, so this changes no value.
        byte[] document = DOCUMENT.getContentAsString(UTF_8)
                .lines()
                .map(String::strip)
                .collect(joining())
                .getBytes(UTF_8);
        response.setContentType(MediaType.APPLICATION_JSON_VALUE);
        response.setContentLength(document.length);
        response.getOutputStream().write(document);
        return false;
    }

    private boolean isCustomized() {
        for (var source : ConfigurationPropertySources.get(environment)) {
            if (source instanceof IterableConfigurationPropertySource listed
                    && !String.valueOf(source.getUnderlyingSource()).contains(PACKAGED_SETTINGS)
                    && listed.stream()
                            .map(name -> name.toString().replaceAll("[.-]", ""))
                            .anyMatch(name -> name.startsWith("springdoc")
                                    && UNRELATED.stream().noneMatch(name::startsWith))) {
                return true;
            }
        }
        return false;
    }
}
