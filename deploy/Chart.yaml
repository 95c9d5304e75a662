apiVersion: v2
name: noderoll
description: Workers of noderoll, which rolls the nodes of Kubernetes clusters
# Both versions must equal the version in package.json.
version: 0.15.0
appVersion: 0.15.0
kubeVersion: '>=1.27.0-0'
