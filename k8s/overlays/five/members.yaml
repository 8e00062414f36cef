apiVersion: v1
kind: ConfigMap
metadata:
  name: holdfast
data:
  HOLDFAST_CLUSTER_MEMBERS: "\
    holdfast-0/holdfast-0.holdfast-peers:7080/http://holdfast-0.holdfast-peers:8080,\
    holdfast-1/holdfast-1.holdfast-peers:7080/http://holdfast-1.holdfast-peers:8080,\
    holdfast-2/holdfast-2.holdfast-peers:7080/http://holdfast-2.holdfast-peers:8080,\
    holdfast-3/holdfast-3.holdfast-peers:7080/http://holdfast-3.holdfast-peers:8080,\
    holdfast-4/holdfast-4.holdfast-peers:7080/http://holdfast-4.holdfast-peers:8080"
  HOLDFAST_CLUSTER_DISCOVER: holdfast-5.holdfast-peers:7080,holdfast-6.holdfast-peers:7080
