package io.holdfast.web.openapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springdoc.webmvc.api.OpenApiResource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.web.method.HandlerMethod;

class PackagedDocumentTest {

    @ParameterizedTest
    @CsvSource({
        "SERVER_PORT, false",
        "SPRINGDOC_API_DOCS_PATH, false",
        "SPRINGDOC_SWAGGERUI_DOCEXPANSION, false",
        "SPRINGDOC_API_DOCS_VERSION, true",
        "SPRINGDOC_PATHSTOEXCLUDE_0, true"
    })
    void springdocGeneratesTheDocumentIfASettingMayChangeIt(String variable, boolean isGenerated) throws Exception {
        var environment = new StandardEnvironment();
        environment
                .getPropertySources()
                .addFirst(new SystemEnvironmentPropertySource("systemEnvironment", Map.of(variable, "x")));
        var handler = new HandlerMethod(mock(OpenApiResource.class), "toString");
        var response = new MockHttpServletResponse();

        boolean proceeds = new PackagedDocument(environment).preHandle(new MockHttpServletRequest(), response, handler);

        assertThat(proceeds).isEqualTo(isGenerated);
        assertThat(response.getContentAsString().isEmpty()).isEqualTo(isGenerated);
    }
}
