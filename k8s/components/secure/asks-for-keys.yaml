apiVersion: v1
kind: ConfigMap
metadata:
  name: holdfast
data:
  HOLDFAST_CLUSTER_MEMBERS: "\
    holdfast-0/holdfast-0.holdfast-peers:7080/https://holdfast-0.holdfast-peers:8080,\
    holdfast-1/holdfast-1.holdfast-peers:7080/https://holdfast-1.holdfast-peers:8080,\
    holdfast-2/holdfast-2.holdfast-peers:7080/https://holdfast-2.holdfast-peers:8080"
  # The two pods after these founders, also in an overlay that had more.
  HOLDFAST_CLUSTER_DISCOVER: holdfast-3.holdfast-peers:7080,holdfast-4.holdfast-peers:7080
  HOLDFAST_SECURITY_AUTHENTICATION: required
  HOLDFAST_SECURITY_TRUSTED_NETWORK: "false"
  HOLDFAST_SECURITY_CLUSTER_SECRET_FILE: /etc/holdfast/keys/cluster-secret
  HOLDFAST_SECURITY_ADMIN_KEY_FILE: /etc/holdfast/keys/admin-key
  HOLDFAST_TLS_BUNDLE: node
  SPRING_SSL_BUNDLE_PEM_NODE_KEYSTORE_CERTIFICATE: file:/etc/holdfast/tls/tls.crt
  SPRING_SSL_BUNDLE_PEM_NODE_KEYSTORE_PRIVATEKEY: file:/etc/holdfast/tls/tls.key
  SPRING_SSL_BUNDLE_PEM_NODE_TRUSTSTORE_CERTIFICATE: file:/etc/holdfast/tls/ca.crt
  SPRING_SSL_BUNDLE_PEM_NODE_RELOADONUPDATE: "true"
  SERVER_SSL_BUNDLE: node
  SERVER_HTTP2_ENABLED: "true"
