# The pod and the scripts of ClientPod.
apiVersion: v1
kind: ConfigMap
metadata:
  name: client
data:
  # Prints the status and the body. Retries connection failures, timeouts and server errors, as a client should.
  request: |
    body=$(mktemp)
    curl -sS --connect-timeout 3 --max-time 20 --retry 90 --retry-max-time 90 --retry-delay 1 --retry-all-errors \
      -o "$body" -w '%{http_code}\n' "$@"
    cat "$body"
    rm "$body"
  # Takes the scheme, and options of curl.
  traffic: |
    api=$1://holdfast:8080/api/v1
    shift
    post() { # idempotency key, path, body, options
      key=$1 path=$2 body=$3
      shift 3
      sh /scripts/request "$@" -H "Idempotency-Key: $key" --json "$body" "$api/$path" | sed -n 1p
    }
    round=0
    until [ -e /tmp/stop ]; do
      round=$((round + 1))
      echo "$(post "traffic-message-$round" queues/traffic/messages "{\"round\":$round}" "$@")" \
        "$(post "traffic-acquire-$round" locks/payroll/acquire '{"owner":"second"}' "$@")"
      sleep 0.5
    done
    rm /tmp/stop
---
apiVersion: v1
kind: Pod
metadata:
  name: client
spec:
  terminationGracePeriodSeconds: 1
  securityContext: {runAsNonRoot: true, runAsUser: 10001, seccompProfile: {type: RuntimeDefault}}
  containers:
    - name: client
      image: curlimages/curl:8.17.0
      command: [sleep, "86400"]
      resources: {requests: {cpu: 50m}}
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      volumeMounts: [{name: scripts, mountPath: /scripts}]
  volumes: [{name: scripts, configMap: {name: client}}]
