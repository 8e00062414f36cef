holdfast.client:
  nodes: http://127.0.0.1:8081
  queues:
    - name: orders
