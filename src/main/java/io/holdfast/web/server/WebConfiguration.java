package io.holdfast.web.server;

import io.github.resilience4j.bulkhead.BulkheadRegistry;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.FeatureLevel;
import io.holdfast.cluster.HeapConsumer;
import io.holdfast.cluster.NodeRuntime;
import io.holdfast.cluster.SessionLeases;
import io.holdfast.core.Limit;
import io.holdfast.core.UsageSource;
import io.holdfast.diagnosis.LatestProblems;
import io.holdfast.security.tls.NodeCertificates;
import io.holdfast.web.AccessProperties;
import io.holdfast.web.ActuatorPaths;
import io.holdfast.web.MonitoringProperties;
import io.holdfast.web.NamedGauges;
import io.holdfast.web.ProblemWriter;
import io.holdfast.web.RandomIds;
import io.holdfast.web.SessionOwners;
import io.holdfast.web.json.JsonInput;
import io.holdfast.web.load.LoadLimit;
import io.holdfast.web.load.RequestBudget;
import io.holdfast.web.routing.AnyNodeCollection;
import io.holdfast.web.routing.BufferedRequestReader;
import io.holdfast.web.routing.CoordinationMutation;
import io.holdfast.web.routing.CurrentTokenCheck;
import io.holdfast.web.routing.EdgeProperties;
import io.holdfast.web.routing.ForwardSignature;
import io.holdfast.web.routing.Forwarder;
import io.holdfast.web.routing.LeaderRouting;
import io.holdfast.web.routing.LeaderWatch;
import io.holdfast.web.routing.MutationArgumentResolver;
import io.holdfast.web.routing.RoutingFilter;
import io.holdfast.web.routing.SpareFilter;
import io.holdfast.web.ticket.GrantClaims;
import io.holdfast.web.ticket.TicketWaits;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.servlet.DispatcherType;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.tomcat.TomcatConnectorCustomizer;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.web.method.support.HandlerMethodArgumentResolver;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;
import tools.jackson.databind.json.JsonMapper;

@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties({EdgeProperties.class, AccessProperties.class, MonitoringProperties.class})
class WebConfiguration {

    @Bean
    GrantClaims claims(CoordinationGroup coordinationGroup) {
        return new GrantClaims(coordinationGroup);
    }

    @Bean
    TicketWaits ticketWaits(
            CoordinationGroup coordinationGroup, SessionLeases leases, SessionOwners owners, GrantClaims claims) {
        return new TicketWaits(coordinationGroup, leases, owners, claims);
    }

    @Bean
    BufferedRequestReader bufferedRequestReader(
            EdgeProperties properties, RandomIds randomIds, ObjectProvider<AnyNodeCollection> anyNodeCollections) {
        return new BufferedRequestReader(
                (int) properties.http().bodyMax().toBytes(),
                randomIds,
                anyNodeCollections.stream().toList());
    }

    @Bean
    LeaderWatch leaderWatch(CoordinationGroup coordinationGroup) {
        return new LeaderWatch(coordinationGroup);
    }

    @Bean
    Forwarder.Guards forwardGuards(CircuitBreakerRegistry breakers, BulkheadRegistry bulkheads) {
        return new Forwarder.Guards(breakers, bulkheads);
    }

    /** Forwarding uses the same node certificates as Raft. */
    @Bean
    Forwarder.Identity forwardIdentity(
            ObjectProvider<ForwardSignature> forwardSignature, ObjectProvider<NodeCertificates> certificates) {
        var shown = certificates.getIfAvailable();
        return new Forwarder.Identity(forwardSignature.getIfAvailable(), shown == null ? null : shown.context());
    }

    @Bean
    Forwarder forwarder(
            EdgeProperties properties,
            CoordinationGroup coordinationGroup,
            LeaderWatch watch,
            Forwarder.Guards guards,
            Forwarder.Identity identity) {
        return new Forwarder(properties, coordinationGroup.node(), watch, guards, identity);
    }

    @Bean
    LeaderRouting routing(EdgeProperties properties, LeaderWatch watch, Forwarder forwarder, ProblemWriter problems) {
        return new LeaderRouting(properties, watch, forwarder, problems);
    }

    @Bean
    ConnectionDraining connectionDraining(EdgeProperties properties) {
        return new ConnectionDraining(properties.farewell());
    }

    @Bean
    TomcatConnectorCustomizer drainedConnector(ConnectionDraining connectionDraining) {
        return connectionDraining::attach;
    }

    @Bean
    LoadLimit loadLimit(
            EdgeProperties properties, NodeRuntime runtime, List<HeapConsumer> consumers, MeterRegistry meters) {
        var loadLimit = new LoadLimit(
                new RequestBudget(runtime.heapBytes(), consumers),
                properties.http().requestsMax());
        Gauge.builder("holdfast.http.requests.under.way", loadLimit, LoadLimit::requests)
                .description("Requests in flight, waits and streams included")
                .register(meters);
        Gauge.builder("holdfast.http.body.bytes", loadLimit, LoadLimit::contentBytes)
                .description("Memory that requests in flight have reserved for their bodies and responses")
                .register(meters);
        return loadLimit;
    }

    @Bean
    WebServerFactoryCustomizer<TomcatServletWebServerFactory> limitedConnections(LoadLimit loadLimit) {
        return factory -> {
            factory.addConnectorCustomizers(
                    connector -> ((HttpProtocol) connector.getProtocolHandler()).chargeConnectionsTo(loadLimit));
            factory.addEngineValves(new UnreadBodyValve(loadLimit));
        };
    }

    @Bean
    FilterRegistrationBean<EdgeFilter> edgeFilter(
            CoordinationGroup coordinationGroup,
            ProblemWriter problems,
            MeterRegistry meters,
            LoadLimit loadLimit,
            ConnectionDraining connectionDraining,
            LatestProblems latestProblems,
            ActuatorPaths actuator) {
        var filter = new EdgeFilter(
                coordinationGroup.node(),
                problems,
                new RequestMeters(meters, latestProblems),
                loadLimit,
                connectionDraining,
                actuator::isHealth);
        var registration = new FilterRegistrationBean<>(filter);
        // After Spring's ForwardedHeaderFilter, which changes the context path of a request.
        registration.setOrder(Ordered.HIGHEST_PRECEDENCE + 1);
        registration.setDispatcherTypes(DispatcherType.REQUEST, DispatcherType.ERROR);
        return registration;
    }

    /** Forwards requests with their credentials, so that the leader can authenticate them. */
    @Bean(defaultCandidate = false)
    Forwarder spareForwarder(
            EdgeProperties properties,
            CoordinationGroup coordinationGroup,
            LeaderWatch watch,
            Forwarder.Guards guards,
            Forwarder.Identity identity) {
        return new Forwarder(
                properties, coordinationGroup.node(), watch, guards, new Forwarder.Identity(null, identity.tls()));
    }

    /** Runs before Spring Security. */
    @Bean
    FilterRegistrationBean<SpareFilter> spareFilter(
            EdgeProperties properties,
            CoordinationGroup coordinationGroup,
            LeaderWatch watch,
            @Qualifier("spareForwarder") Forwarder forwarder,
            BufferedRequestReader requests,
            ProblemWriter problems,
            LoadLimit loadLimit) {
        var routing = new LeaderRouting(properties, watch, forwarder, problems);
        var registration =
                new FilterRegistrationBean<>(new SpareFilter(coordinationGroup, requests, routing, loadLimit));
        registration.setOrder(Ordered.HIGHEST_PRECEDENCE + 2);
        return registration;
    }

    /** After Spring Security, which has a negative order: only authenticated requests are forwarded. */
    @Bean
    FilterRegistrationBean<RoutingFilter> routingFilter(
            BufferedRequestReader requests, LeaderRouting routing, LoadLimit loadLimit) {
        var registration = new FilterRegistrationBean<>(new RoutingFilter(requests, routing, loadLimit));
        registration.setOrder(0);
        return registration;
    }

    /** Null if authentication is off: then there is no caller to sign. */
    @Bean
    @Nullable
    ForwardSignature forwardSignature(AccessProperties access, NodeRuntime runtime) {
        var secret = access.secret();
        return access.isRequired() && secret != null ? new ForwardSignature(secret, runtime.clock()) : null;
    }

    @Bean
    JsonInput jsonInput(JsonMapper mapper) {
        return new JsonInput(mapper);
    }

    @Bean
    CoordinationMutation.Dependencies mutationDependencies(
            LeaderWatch watch, EdgeProperties properties, SessionOwners owners, AccessProperties access) {
        return new CoordinationMutation.Dependencies(
                watch, properties, new CoordinationMutation.Allowance(owners, access.sessionsMax()));
    }

    @Bean
    WebMvcConfigurer mutations(
            CoordinationGroup coordinationGroup,
            CoordinationMutation.Dependencies dependencies,
            RandomIds randomIds,
            ObjectProvider<CurrentTokenCheck> tokens,
            JsonInput json,
            FeatureLevel featureLevel,
            NodeRuntime runtime) {
        return new WebMvcConfigurer() {
            @Override
            public void addArgumentResolvers(List<HandlerMethodArgumentResolver> resolvers) {
                resolvers.add(new MutationArgumentResolver(
                        coordinationGroup,
                        dependencies,
                        randomIds,
                        tokens.stream().toList(),
                        json,
                        featureLevel,
                        runtime.clock()));
            }

            /** Last, after the access checks, so that unauthorized callers learn nothing about parameters. */
            @Override
            public void addInterceptors(InterceptorRegistry interceptors) {
                for (var check : List.of(
                        new QueryParameterCheck(),
                        new HeaderCheck(runtime.clock()),
                        new BodyCheck(),
                        new FeatureLevelCheck(featureLevel, () -> coordinationGroup.leader() != null))) {
                    interceptors.addInterceptor(check).order(Ordered.LOWEST_PRECEDENCE);
                }
            }
        };
    }

    /** Reports how many queues and caches have metric series of their own. */
    @Bean
    UsageSource metricLabels(MeterRegistry meters, MonitoringProperties monitoring) {
        return report -> {
            for (var tag : List.of("queue", "cache")) {
                long names = meters.getMeters().stream()
                        .map(meter -> meter.getId().getTag(tag))
                        .filter(name -> name != null && !NamedGauges.isShared(name))
                        .distinct()
                        .count();
                int max = tag.equals("queue") ? monitoring.queuesMax() : NamedGauges.NAMES_MAX;
                report.add(Limit.METRIC_LABELS, Math.min(names, max), max);
            }
        };
    }

    @Bean
    LatestProblems latestProblems() {
        return new LatestProblems();
    }
}
