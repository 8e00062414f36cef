package io.holdfast.web.openapi;

import io.holdfast.web.Api;
import io.holdfast.web.ApiPages;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
import org.springdoc.core.properties.SwaggerUiConfigProperties;
import org.springdoc.core.properties.SwaggerUiOAuthProperties;
import org.springdoc.core.providers.ObjectMapperProvider;
import org.springdoc.webmvc.ui.SwaggerIndexPageTransformer;
import org.springdoc.webmvc.ui.SwaggerWelcomeCommon;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.core.io.Resource;
import org.springframework.stereotype.Component;
import org.springframework.web.servlet.resource.ResourceTransformerChain;
import org.springframework.web.servlet.resource.TransformedResource;

/**
 * Configures Swagger UI: requests ask to be forwarded, because the browser would block a redirect to another origin;
 * the document is found under the path prefix of a proxy; operations are sorted by use; and links in the description of
 * the API work.
 */
@Component
@ConditionalOnProperty(
        name = {"springdoc.api-docs.enabled", "springdoc.swagger-ui.enabled"},
        matchIfMissing = true)
final class SwaggerInitializer extends SwaggerIndexPageTransformer {

    private static final String BEFORE = "presets: [";

    private static final String FORWARDING = """
            requestInterceptor: (request) => {
                  const url = new URL(request.url, document.location.href);
              if (url.origin === document.location.origin) {
                request.headers['%s'] ??= 'forward';
                const page = document.location.pathname;
                const start = (url.pathname + '/').lastIndexOf('%s/');
                if (start >= 0 && !url.pathname.includes('/api/v1/')) {
                  request.url = url.origin + page.slice(0, page.lastIndexOf('%s')) + url.pathname.slice(start) + url.search;
                }
                  }
                  return request;
                },
            """;

    private static final String ORDER = """
            operationsSorter: ((order) => (one, other) =>
                  order.indexOf(one.getIn(['operation', 'operationId']))
                    - order.indexOf(other.getIn(['operation', 'operationId'])))(%s),
            """;

    /** By default the page opens links in another tab, and ignores later changes of its address. */
    private static final String LINKS = """

            window.addEventListener('hashchange', () => window.ui.layoutActions.parseDeepLinkHash(window.location.hash));
            document.addEventListener('click', (event) => {
              const link = event.target.closest('.info a[href^="#/"]');
              if (link) {
                event.preventDefault();
                window.location.hash = link.getAttribute('href');
              }
            });
            """;

    /**
     * Collapses documented error responses to one line until they are clicked, because there are many similar ones. The live
     * response to a request that was tried out has no such attribute and is shown in full.
     */
    private static final String FOLDS = """

            const refusal = '.responses-inner .response[data-code]:not([data-code^="2"])';
            document.head.appendChild(document.createElement('style')).textContent = `
              ${refusal} .response-col_status { cursor: pointer; }
              ${refusal} .response-col_status::before { content: '\\u25b8 '; }
              ${refusal}.open .response-col_status::before { content: '\\u25be '; }
              ${refusal}:not(.open) .response-col_description > :not(.response-col_description__inner) { display: none; }`;
            document.addEventListener('click', (event) => {
              const status = event.target.closest(`${refusal} .response-col_status`);
              status?.closest('.response').classList.toggle('open');
            });
            """;

    /** Keeps "Execute" in view, scrolls to its response, and lists each option of a send once, as a header. */
    private static final String SHORT_FORMS = """
            const repeated = ['group', 'deduplicationId', 'priority', 'delay', 'deliverAt', 'ttl'].map(name => `[data-param-name=${name}]`);
            document.head.appendChild(document.createElement('style')).textContent = `
              :is(.execute-wrapper, .btn-group):has(.execute) { position: sticky; bottom: 0; }
              .parameters:has([data-param-name=Holdfast-Priority]) :is(${repeated}) { display: none; }`;
            document.addEventListener('click', (event) => {
              const operation = event.target.closest('.execute')?.closest('.opblock');
              // Swagger UI marks invalid input after the click, and then sends nothing.
              setTimeout(() => operation?.querySelector('.invalid, .responses-wrapper').scrollIntoView(), 100);
            });
            """;

    private final ApiOrder order;
    private final ApiPages pages;

    SwaggerInitializer(
            ApiOrder order,
            ApiPages pages,
            SwaggerUiConfigProperties ui,
            SwaggerUiOAuthProperties oauth,
            SwaggerWelcomeCommon welcome,
            ObjectMapperProvider mappers) {
        super(ui, oauth, welcome, mappers);
        this.order = order;
        this.pages = pages;
    }

    @Override
    public Resource transform(HttpServletRequest request, Resource resource, ResourceTransformerChain chain)
            throws IOException {
        var transformed = super.transform(request, resource, chain);
        if (!"swagger-initializer.js".equals(resource.getFilename())) {
            return transformed;
        }
        var script = transformed.getContentAsString(StandardCharsets.UTF_8);
        if (!script.contains(BEFORE)) {
            throw new IllegalStateException("Swagger UI's initializer has changed: there is no " + BEFORE);
        }
        var operations = order.operations().stream()
                .map(operation -> "'" + operation + "'")
                .collect(Collectors.joining(", ", "[", "]"));
        var settings = FORWARDING.formatted(Api.ROUTING, pages.document(), pages.swaggerFiles())
                + ORDER.formatted(operations)
                + BEFORE;
        return new TransformedResource(
                transformed,
                (script.replace(BEFORE, settings) + LINKS + FOLDS + SHORT_FORMS).getBytes(StandardCharsets.UTF_8));
    }
}
