package io.holdfast.security;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.NodeDirectory;
import io.holdfast.cluster.NodeFigures;
import io.holdfast.cluster.NodeRuntime;
import io.holdfast.cluster.NodeSurvey;
import io.holdfast.cluster.RequestOutcomes;
import io.holdfast.cluster.SettingErrors;
import io.holdfast.concurrent.PeriodicScheduler;
import io.holdfast.concurrent.PeriodicTask;
import io.holdfast.concurrent.PeriodicWork;
import io.holdfast.web.AccessProperties;
import io.holdfast.web.ActuatorPaths;
import io.holdfast.web.Api;
import io.holdfast.web.ApiPages;
import io.holdfast.web.ProblemWriter;
import io.holdfast.web.TokenAuthenticator;
import io.holdfast.web.routing.ForwardSignature;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.time.ZoneOffset;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.security.oauth2.server.resource.autoconfigure.OAuth2ResourceServerProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;
import org.springframework.security.config.observation.SecurityObservationSettings;
import org.springframework.security.oauth2.jwt.JwtDecoder;
import org.springframework.security.oauth2.jwt.JwtTypeValidator;
import org.springframework.security.web.DefaultSecurityFilterChain;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.firewall.FirewalledRequest;
import org.springframework.security.web.firewall.HttpFirewall;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/**
 * Configures three filter chains: for the API, for public pages and for all other paths. Each has only the filters that
 * it needs, because every filter costs time in every request, and there are no logins or browser sessions.
 */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties({SecurityProperties.class, IssuerProperties.class, SigningKeyProperties.class})
class SecurityConfiguration {

    private static final Logger LOG = LoggerFactory.getLogger(SecurityConfiguration.class);

    /** Wraps the filter so that it is not a bean itself: the container would apply a filter bean to all requests. */
    private record CallerFilterHolder(AuthenticationFilter callers) {}

    @Bean
    CallerFilterHolder callerFilterHolder(
            AccessProperties access,
            Environment environment,
            ObjectProvider<TokenAuthenticator> tokenAuthenticator,
            ObjectProvider<ForwardSignature> forwardSignature,
            Audit audit) {
        ExposureCheck.check(environment, access);
        new AuthenticationRecord(environment, access).check();
        var credentials = new CredentialCheck(tokenAuthenticator.stream().toList(), forwardSignature.getIfAvailable());
        return new CallerFilterHolder(new AuthenticationFilter(credentials, audit, access.isRequired()));
    }

    @Bean
    TokenDecoders tokenDecoders(NodeRuntime runtime, SigningKeyProperties settings, SslBundles bundles) {
        return new TokenDecoders(runtime.clock(), settings, bundles);
    }

    /** Null if no tokens are verified. */
    @Bean
    @Nullable
    PeriodicTask signingKeyRefresh(
            PeriodicScheduler scheduler,
            AccessProperties access,
            TokenDecoders decoders,
            ObjectProvider<TokenAuthenticator> authenticators) {
        return access.isRequired() && authenticators.stream().anyMatch(JwtAuthenticator.class::isInstance)
                ? scheduler.task(PeriodicWork.SIGNING_KEYS, decoders::refreshKeys)
                : null;
    }

    /** Null if no issuer is configured. */
    @Bean
    @Nullable
    TokenAuthenticator jwtAuthenticator(
            Environment environment,
            IssuerProperties properties,
            TokenDecoders decoders,
            OAuth2ResourceServerProperties unnamed,
            ObjectProvider<JwtDecoder> fixedKeyDecoder,
            RequestOutcomes outcomes) {
        IssuerProperties.checkNames(environment);
        var remote = decoders.unnamed(unnamed.getJwt());
        var decoder = remote == null ? fixedKeyDecoder.getIfAvailable() : remote;
        if (decoder == null && properties.issuers().isEmpty()) {
            return null;
        }
        return new JwtAuthenticator(
                TrustedIssuer.named(properties, decoders),
                decoder == null ? null : TrustedIssuer.unnamed(decoder),
                outcomes);
    }

    @Bean
    ApplicationListener<ContextRefreshedEvent> authenticationRecord(Environment environment, AccessProperties access) {
        return _ -> new AuthenticationRecord(environment, access).store();
    }

    @Bean
    PeriodicTask authenticationComparison(
            PeriodicScheduler scheduler, CoordinationGroup coordinationGroup, NodeSurvey survey) {
        return scheduler.task(
                PeriodicWork.AUTHENTICATION_COMPARISON,
                new AuthenticationComparison(coordinationGroup, survey)::compare);
    }

    /** The settings that this node reports to the other nodes. */
    @Bean
    NodeFigures.Settings reportedSettings(
            AccessProperties access,
            SettingErrors errors,
            Environment environment,
            IssuerProperties issuers,
            ObjectProvider<JwtDecoder> unnamed) {
        var warnings = IssuerCheck.check(environment, issuers, unnamed.getIfAvailable() != null, access.isRequired());
        warnings.forEach(warning -> LOG.warn("{}", warning));
        return new NodeFigures.Settings(
                access.isRequired(),
                Stream.concat(errors.messages().stream(), warnings.stream()).toList());
    }

    @Bean
    JwtTypeValidator tokenTypes() {
        return TokenDecoders.tokenTypes();
    }

    /**
     * Accepts all spellings of paths: no access decision depends on the spelling, and names may contain encoded
     * slashes.
     */
    @Bean
    HttpFirewall firewall() {
        return new HttpFirewall() {
            @Override
            public FirewalledRequest getFirewalledRequest(HttpServletRequest request) {
                return new FirewalledRequest(request) {
                    @Override
                    public void reset() {
                        // nothing to reset
                    }
                };
            }

            @Override
            public HttpServletResponse getFirewalledResponse(HttpServletResponse response) {
                return response;
            }
        };
    }

    @Bean
    Audit audit(NodeRuntime runtime, SecurityProperties properties, AccessProperties access, Environment environment)
            throws IOException {
        var settings = properties.audit();
        var wanted = settings.enabled();
        if (wanted == null ? !access.isRequired() : !wanted) {
            return Audit.NONE;
        }
        var node = environment.getProperty("holdfast.node.id", NodeDirectory.DEFAULT_NODE);

        var given = settings.directory();
        var directory = given == null ? NodeDirectory.of(environment).resolve("audit") : given;
        var file = new AuditFile(directory, node, settings.fileMax().toBytes(), settings.filesMax());
        return new AuditTrail(file, runtime.clock().withZone(ZoneOffset.UTC));
    }

    @Bean
    @Order(1)
    SecurityFilterChain apiChain(
            CallerFilterHolder callerFilterHolder, SecurityProperties properties, ActuatorPaths actuator) {
        return new DefaultSecurityFilterChain(
                request -> isApi(request, actuator),
                callerFilterHolder.callers(),
                new PrincipalLimitFilter(properties.limits()));
    }

    @Bean
    @Order(2)
    SecurityFilterChain pageChain(ApiPages pages, ActuatorPaths actuator) {
        return new DefaultSecurityFilterChain(new PublicPages(pages, actuator), PublicPages::addHeaders);
    }

    @Bean
    @Order(3)
    SecurityFilterChain managementChain(
            CallerFilterHolder callerFilterHolder, ActuatorPaths actuator, ProblemWriter problems) {
        return new DefaultSecurityFilterChain(
                _ -> true, new ManagementFilter(callerFilterHolder.callers(), actuator, problems));
    }

    private static boolean isApi(HttpServletRequest request, ActuatorPaths actuator) {
        var path = request.getServletPath();
        return (path.equals(Api.V1) || path.startsWith(Api.V1 + '/'))
                && !actuator.isOnManagementPort(request)
                && actuator.endpointAt(request, path) == null;
    }

    @Bean
    WebMvcConfigurer accessCheck(AccessProperties access, Audit audit) {
        return new WebMvcConfigurer() {
            @Override
            public void addInterceptors(InterceptorRegistry registry) {
                registry.addInterceptor(new AccessCheck(audit, access.isRequired()))
                        .addPathPatterns(Api.V1 + "/**");
            }
        };
    }

    /**
     * Turns off the framework's observations of the filters: they are unused, and they cost more time than the
     * filters.
     */
    @Bean
    SecurityObservationSettings noSecurityObservations() {
        return SecurityObservationSettings.noObservations();
    }

    @Bean
    MeterBinder auditMeters(Audit audit) {
        return meters -> Gauge.builder("holdfast.audit.retention", audit::retentionSeconds)
                .description("How far back the audit trail reaches; infinite until rotation deletes files")
                .baseUnit("seconds")
                .register(meters);
    }
}
