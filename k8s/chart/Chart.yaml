apiVersion: v2
name: holdfast
description: Distributed locks, work queues and a coherent cache over HTTP
type: application
version: 0.4.0
appVersion: 0.1.0-SNAPSHOT
kubeVersion: ">=1.27.0-0"
