# Defaults of a node. Properties of Holdfast itself (holdfast.*) have theirs beside the code that uses them.
server:
  # Loopback until authentication is configured.
  address: 127.0.0.1
  port: 8080
  shutdown: graceful
  max-http-request-header-size: 8KB
  tomcat:
    # A client that keeps its connection keeps it for as many requests as it likes.
    max-keep-alive-requests: -1
    keep-alive-timeout: 60s
    # Headers that do not come, and bodies that nobody wants any more, hold a connection for so long.
    connection-timeout: 10s
    max-swallow-size: 256KB
    # Requests that wait for a lock are cheap: each has a virtual thread and nothing else.
    max-connections: 8192
    accept-count: 1024

spring:
  application:
    name: holdfast
  main:
    banner-mode: "off"
    log-startup-info: false
  autoconfigure:
    # Requests are measured by io.holdfast.web.server.RequestMeters, at a fraction of the cost.
    # Nobody logs in with a password, so there are no users to invent.
    exclude:
      - org.springframework.boot.webmvc.autoconfigure.WebMvcObservationAutoConfiguration
      - org.springframework.boot.security.autoconfigure.UserDetailsServiceAutoConfiguration
  security:
    filter:
      dispatcher-types: request
  threads:
    virtual:
      enabled: true
  lifecycle:
    timeout-per-shutdown-phase: 10s
  mvc:
    problemdetails:
      enabled: true
    # Nobody listens.
    publish-request-handled-events: false
    # Neither forms nor uploads are accepted.
    formcontent:
      filter:
        enabled: false
  servlet:
    multipart:
      enabled: false
    encoding:
      enabled: false
  jackson:
    deserialization:
      fail-on-unknown-properties: true
    mapper:
      allow-coercion-of-scalars: false
      accept-case-insensitive-enums: true
    read:
      strict-duplicate-detection: true
    factory:
      constraints:
        read:
          max-nesting-depth: 32
  data:
    redis:
      connect-timeout: 2s
      timeout: 2s
      repositories:
        enabled: false

management:
  endpoints:
    web:
      exposure:
        include: health,info,prometheus,metrics,raft,sbom
  endpoint:
    health:
      # Everybody is authorized while nobody has to say who it is.
      show-details: when-authorized
      roles: operator
      probes:
        enabled: true
      group:
        # Never asks about a majority: a partition must not become a storm of restarts.
        liveness:
          include: livenessState,engine
          additional-path: "server:/livez"
        readiness:
          include: readinessState,raft
          additional-path: "server:/readyz"
  health:
    # Redis is optional, and nothing that is promised depends on it.
    redis:
      enabled: false
    diskspace:
      path: ${holdfast.node.data-dir:.}
  metrics:
    system:
      diskspace:
        paths: ${holdfast.node.data-dir:.}
    distribution:
      # Buckets, from which quantiles over all nodes can be told. A request may wait for as long as it asks to.
      slo:
        http.server.requests: 1ms,2ms,5ms,10ms,20ms,50ms,100ms,200ms,500ms,1s,2s,5s,10s,30s
        holdfast.cache.acknowledgement: 1ms,2ms,5ms,10ms,20ms,50ms,100ms,200ms,500ms
        holdfast.cache.writeback: 1ms,2ms,5ms,10ms,20ms,50ms,100ms,200ms,500ms,1s,2s,5s
        holdfast.lock.acquire: 1ms,2ms,5ms,10ms,20ms,50ms,100ms,200ms,500ms,1s,2s,5s,10s,30s

springdoc:
  api-docs:
    path: /v3/api-docs
    version: openapi_3_1
  swagger-ui:
    path: /swagger-ui.html
    doc-expansion: none
    deep-linking: true
    display-request-duration: true
    default-models-expand-depth: 0
    validator-url: none
    disable-swagger-default-url: true
  paths-to-match: /api/**
  default-produces-media-type: application/json
  default-consumes-media-type: application/json
  override-with-generic-response: false
  writer-with-order-by-keys: false
  show-actuator: false

logging:
  level:
    root: WARN
    # It warns of being there.
    org.springdoc: ERROR
    io.holdfast: INFO
    # It warns of paths that lead out of the resources, and answers 404 to them.
    org.springframework.web.servlet.resource: ERROR
    # They warn of a failed start and of what follows from it; its reason is logged as an error.
    org.springframework.boot.SpringApplication: ERROR
    org.springframework.boot.web.server.servlet.context.AnnotationConfigServletWebServerApplicationContext: ERROR
  pattern:
    console: "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0} %msg%n%ex"
  structured:
    ecs:
      service:
        node-name: ${holdfast.node.id:n1}
    gelf:
      host: ${holdfast.node.id:n1}
