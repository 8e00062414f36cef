# Three nodes that require API keys, exposed to external clients through a Gateway. The Gateway verifies the nodes'
# certificates against their CA:
#
#   kubectl -n holdfast create configmap holdfast-ca --from-file=ca.crt=certs/ca.pem
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

namespace: holdfast

resources:
  - ../three
  - backend-tls.yaml

components:
  - ../../components/gateway
  - ../../components/secure
