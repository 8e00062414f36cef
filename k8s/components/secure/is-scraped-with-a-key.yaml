- op: add
  path: /spec/endpoints/0/scheme
  value: https
- op: add
  path: /spec/endpoints/0/authorization
  value:
    credentials:
      name: holdfast-monitoring
      key: key
- op: add
  path: /spec/endpoints/0/tlsConfig
  value:
    ca:
      secret:
        name: holdfast-tls
        key: ca.crt
    # Pods are scraped by IP address, which the certificate does not list.
    serverName: holdfast
