package io.holdfast.web.server;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.RequestOutcomes;
import io.holdfast.web.ProxyHeaders;
import io.holdfast.web.routing.DisconnectDetection;
import java.util.stream.Stream;
import org.apache.catalina.Context;
import org.apache.catalina.Engine;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.core.StandardHost;
import org.apache.catalina.core.StandardService;
import org.apache.tomcat.util.buf.EncodedSolidusHandling;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import tools.jackson.databind.json.JsonMapper;

@Configuration(proxyBeanMethods = false)
class TomcatConfiguration {

    /** Runs last, because Spring Boot adds valves of its own. */
    private record ProblemReports(String node, JsonMapper mapper, RequestOutcomes outcomes)
            implements WebServerFactoryCustomizer<TomcatServletWebServerFactory>, Ordered {

        @Override
        public void customize(TomcatServletWebServerFactory factory) {
            factory.setProtocol(HttpProtocol.class.getName());
            factory.setEngineValves(
                    Stream.concat(Stream.of(CompletionValve.first(outcomes)), factory.getEngineValves().stream())
                            .toList());
            factory.addEngineValves(CompletionValve.last(outcomes));
            factory.addContextCustomizers(this::report);
            factory.addConnectorCustomizers(ProblemReports::passSlashes, ProblemReports::preserveProxyHeaders);
        }

        /** Adds the valve as soon as the engine exists. Spring Boot puts its RemoteIpValve before those of the factory. */
        private static void preserveProxyHeaders(Connector connector) {
            ((StandardService) connector.getService()).addPropertyChangeListener(change -> {
                if (change.getNewValue() instanceof Engine engine) {
                    engine.getPipeline().addValve(new ProxyHeaders());
                }
            });
        }

        /** Keeps encoded slashes and backslashes encoded: they are part of a name. */
        private static void passSlashes(Connector connector) {
            connector.setEncodedSolidusHandling(EncodedSolidusHandling.PASS_THROUGH.getValue());
            connector.setEncodedReverseSolidusHandling(EncodedSolidusHandling.PASS_THROUGH.getValue());
        }

        private void report(Context context) {
            if (context.getParent() instanceof StandardHost host) {
                // Tomcat's host adds a valve of the configured class, unless one is already installed.
                host.setErrorReportValveClass(ProblemReportValve.class.getName());
                host.getPipeline().addValve(new ProblemReportValve(node, mapper));
                host.getPipeline().addValve(new DisconnectDetection.ConnectionValve());
            }
        }

        @Override
        public int getOrder() {
            return Ordered.LOWEST_PRECEDENCE;
        }
    }

    @Bean
    RequestOutcomes requestOutcomes() {
        return new RequestOutcomes();
    }

    @Bean
    WebServerFactoryCustomizer<TomcatServletWebServerFactory> problemReports(
            CoordinationGroup coordinationGroup, JsonMapper mapper, RequestOutcomes outcomes) {
        return new ProblemReports(coordinationGroup.node(), mapper, outcomes);
    }
}
