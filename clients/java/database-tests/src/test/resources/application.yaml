spring:
  main.banner-mode: "off"
  main.web-application-type: none
  data.jpa.repositories.enabled: false
  modulith.events:
    jdbc.schema-initialization.enabled: true
    completion-mode: delete
    staleness:
      resubmitted: 1s
      check-interval: 1s
logging.level.root: warn
outbox.retry-interval: 500ms
holdfast.client:
  request-limit: 1m
  session.ttl: 1m
  cache:
    defaults.local-copies: true
  queues:
    - name: own-transaction
    - name: outer-transaction
    - name: receipts
    - name: payments
    - name: notes
    - name: read
    - name: increment
    - name: crash
    - name: results
    - name: statements
