spring.application.name: billing
holdfast.client:
  nodes: http://127.0.0.1:8081,http://127.0.0.1:8082,http://127.0.0.1:8083
  cache.caches.customers.ttl: 10m
  queues:
    - name: invoices
      visibility: 1m
  listeners.invoices.concurrency: 8
