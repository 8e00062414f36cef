# Adds API keys and mutual TLS between the nodes to compose.yaml. The secrets are files in docker/secrets, which is
# not under version control:
#
#   mkdir -p docker/secrets && chmod 700 docker/secrets
#   ./holdfast certs docker/secrets n1 n2 n3
#   openssl rand -hex 32 >docker/secrets/cluster-secret
#   ./holdfast keys mint >docker/secrets/admin-key
#   chmod 644 docker/secrets/*
#   chmod 600 docker/secrets/ca-key.pem
#   docker compose -f compose.yaml -f docker/docker-compose.secure.yml up -d
#   HOLDFAST_URL=http://127.0.0.1:8081 HOLDFAST_KEY=$(cat docker/secrets/admin-key) ./holdfast keys list
#
# Clients use plain HTTP, but only from this machine, because the ports are published on loopback. Compose preserves file
# permissions, so the nodes' user must be able to read the files; the directory's mode keeps other users out. ca-key.pem,
# the CA's private key, is not mounted in any container: move it elsewhere after creating the certificates.

x-secure: &secure
  HOLDFAST_SECURITY_AUTHENTICATION: required
  HOLDFAST_SECURITY_TRUSTED_NETWORK: "false"
  HOLDFAST_SECURITY_CLUSTER_SECRET_FILE: /run/secrets/cluster-secret
  HOLDFAST_SECURITY_ADMIN_KEY_FILE: /run/secrets/admin-key
  HOLDFAST_TLS_BUNDLE: node
  SPRING_SSL_BUNDLE_PEM_NODE_KEYSTORE_CERTIFICATE: file:/run/secrets/node.pem
  SPRING_SSL_BUNDLE_PEM_NODE_KEYSTORE_PRIVATEKEY: file:/run/secrets/node-key.pem
  SPRING_SSL_BUNDLE_PEM_NODE_TRUSTSTORE_CERTIFICATE: file:/run/secrets/ca.pem
  SPRING_SSL_BUNDLE_PEM_NODE_RELOADONUPDATE: "true"

services:
  n1:
    environment: *secure
    secrets:
      - cluster-secret
      - admin-key
      - ca.pem
      - {source: n1.pem, target: node.pem}
      - {source: n1-key.pem, target: node-key.pem}
  n2:
    environment: *secure
    secrets:
      - cluster-secret
      - admin-key
      - ca.pem
      - {source: n2.pem, target: node.pem}
      - {source: n2-key.pem, target: node-key.pem}
  n3:
    environment: *secure
    secrets:
      - cluster-secret
      - admin-key
      - ca.pem
      - {source: n3.pem, target: node.pem}
      - {source: n3-key.pem, target: node-key.pem}

secrets:
  cluster-secret: {file: docker/secrets/cluster-secret}
  admin-key: {file: docker/secrets/admin-key}
  ca.pem: {file: docker/secrets/ca.pem}
  n1.pem: {file: docker/secrets/n1.pem}
  n1-key.pem: {file: docker/secrets/n1-key.pem}
  n2.pem: {file: docker/secrets/n2.pem}
  n2-key.pem: {file: docker/secrets/n2-key.pem}
  n3.pem: {file: docker/secrets/n3.pem}
  n3-key.pem: {file: docker/secrets/n3-key.pem}
