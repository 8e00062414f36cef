# Adds a Redis to compose.yaml. Only the nodes can reach it, and they report it in /actuator/health. It mirrors queues
# (docs/reference/queue-mirror.md) and can back caches (docs/reference/cache.md). It is optional: neither the guarantees nor a
# node's readiness depend on it.
#
#   docker compose -f compose.yaml -f docker/docker-compose.redis.yml up -d

x-uses-redis: &uses-redis
  SPRING_DATA_REDIS_HOST: redis
  MANAGEMENT_HEALTH_REDIS_ENABLED: "true"
  HOLDFAST_MIRROR_QUEUES: "true"
  HOLDFAST_CACHE_REDIS_ENABLED: "true"

services:
  n1:
    environment: *uses-redis
    networks: [default, redis]
  n2:
    environment: *uses-redis
    networks: [default, redis]
  n3:
    environment: *uses-redis
    networks: [default, redis]

  redis:
    image: redis:8-alpine
    # Sync each write, because losing one discards the entries that only Redis has.
    # Reject writes when full: without a limit, Redis would grow until it is killed.
    command: ["redis-server", "--appendonly", "yes", "--appendfsync", "always", "--save", "", "--maxmemory", "160mb"]
    restart: unless-stopped
    mem_limit: 256m
    security_opt: ["no-new-privileges:true"]
    healthcheck:
      test: ["CMD", "redis-cli", "ping"]
      interval: 3s
      timeout: 3s
      retries: 5
    volumes: ["redis-data:/data"]
    # Redis has no password, so the applications on the default network must not reach it.
    networks: [redis]

networks:
  redis:

volumes:
  redis-data:
