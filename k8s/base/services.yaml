# For clients: routes only to ready nodes, which have a leader and have caught up.
apiVersion: v1
kind: Service
metadata:
  name: holdfast
  labels:
    app.kubernetes.io/name: holdfast
spec:
  selector:
    app.kubernetes.io/name: holdfast
  ports:
    - name: http
      port: 8080
      targetPort: http
---
# For peer traffic: gives each pod a DNS name even before it is ready, because nodes must reach each other to become ready.
apiVersion: v1
kind: Service
metadata:
  name: holdfast-peers
  labels:
    app.kubernetes.io/name: holdfast
    app.kubernetes.io/component: peers
spec:
  selector:
    app.kubernetes.io/name: holdfast
  clusterIP: None
  publishNotReadyAddresses: true
  ports:
    - name: raft
      port: 7080
      targetPort: raft
    - name: http
      port: 8080
      targetPort: http
