# The cluster of docs/start/demo.md: three nodes with Redis, a fourth node that joins later, and a container for the command line.

name: holdfast-demo

x-environment: &environment
  # n4 advertises an address on the Compose network, to which the host could not follow a redirect.
  HOLDFAST_ROUTING: forward
  HOLDFAST_MIRROR_QUEUES: "true"
  HOLDFAST_CACHE_REDIS_ENABLED: "true"
  SPRING_DATA_REDIS_HOST: redis
  MANAGEMENT_HEALTH_REDIS_ENABLED: "true"
  LOGGING_LEVEL_IO_HOLDFAST_HEARTBEAT: DEBUG

services:
  n1:
    extends: {file: ../../compose.yaml, service: n1}
    environment: *environment
    networks: [default, redis]
    depends_on: [redis]
  n2:
    extends: {file: ../../compose.yaml, service: n2}
    environment: *environment
    networks: [default, redis]
    depends_on: [redis]
  n3:
    extends: {file: ../../compose.yaml, service: n3}
    environment: *environment
    networks: [default, redis]
    depends_on: [redis]
  n4:
    extends: {file: ../../docker/docker-compose.scaled.yml, service: node}
    hostname: n4
    ports: ["127.0.0.1:${HOLDFAST_PORT_4:-8084}:8080"]
    environment: *environment
    networks: [default, redis]
  redis:
    extends: {file: ../../docker/docker-compose.redis.yml, service: redis}
  # Unlike the nodes' containers, this one is never killed.
  client:
    image: holdfast
    pull_policy: never
    entrypoint: [sleep, infinity]
    init: true
    healthcheck: {disable: true}
    environment:
      HOLDFAST_URL: http://n1:8080,http://n2:8080,http://n3:8080
    volumes: [".:/demo:ro"]

networks:
  redis:

volumes:
  n1-data:
  n2-data:
  n3-data:
  redis-data:
