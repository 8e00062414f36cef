# Defaults of a node. The defaults of holdfast.* are in the classes that bind those properties.
server:
  # Loopback until authentication is configured.
  address: 127.0.0.1
  port: 8080
  shutdown: graceful
  max-http-request-header-size: 8KB
  tomcat:
    # No limit on the number of requests per connection.
    max-keep-alive-requests: -1
    keep-alive-timeout: 60s
    # Limits how long missing headers and discarded bodies can occupy a connection.
    connection-timeout: 10s
    max-swallow-size: 256KB
    # The tags of an entry take up to 9 KB, and the attributes of a raw message up to 12 KB.
    max-http-response-header-size: 16KB
    # io.holdfast.web.load.LoadLimit accepts fewer if the heap is small.
    max-connections: 8192
    accept-count: 1024
    # Omits the probes that nodes send each other.
    accesslog:
      condition-unless: holdfast.probe

spring:
  application:
    name: holdfast
  main:
    banner-mode: "off"
    log-startup-info: false
  autoconfigure:
    # Requests are measured by io.holdfast.web.server.RequestMeters, at a fraction of the cost.
    # There is no password login, so no default user is needed.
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
    # These events have no listeners.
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
      # With authentication off, every caller is authorized.
      show-details: when-authorized
      roles: operator
      probes:
        enabled: true
      group:
        # Does not depend on a majority: a partition must not cause a restart storm.
        liveness:
          include: livenessState,engine
          additional-path: "server:/livez"
        readiness:
          include: readinessState,raft
          additional-path: "server:/readyz"
  health:
    # Redis is optional, and no guarantee depends on it.
    redis:
      enabled: false
    diskspace:
      path: ${holdfast.node.data-dir:.}
  metrics:
    system:
      diskspace:
        paths: ${holdfast.node.data-dir:.}
    distribution:
      # Histogram buckets for cluster-wide quantiles. Durations include the wait that a request asks for.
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
    filter: "true"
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
    # Warns at startup that its endpoints are enabled.
    org.springdoc: ERROR
    io.holdfast: INFO
    # Warns about paths outside the static resources, which get 404.
    org.springframework.web.servlet.resource: ERROR
    # These warn about a failed start, whose cause is already logged as an error.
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
