apiVersion: v1
kind: ConfigMap
metadata:
  name: holdfast
data:
  HOLDFAST_NODE_ROLE: data
  HOLDFAST_CLUSTER_VOTERS: "3"
  HOLDFAST_DATA_GROUPS: "9"
