# Allows noderoll to run its test pod (`verify.testPod`). With Helm, set the value `testPod` instead.
# It also serves the account of drain.yaml, for an uncordon or a move.
# A client that creates pods can read each Secret of their namespace. So keep this namespace empty.
apiVersion: v1
kind: Namespace
metadata:
  name: noderoll-test
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: noderoll-test-pod
  namespace: noderoll-test
rules:
  - apiGroups: ['']
    resources: [pods]
    verbs: [create, get, delete]
  # noderoll uses this namespace if it exists.
  - apiGroups: ['']
    resources: [namespaces]
    resourceNames: [noderoll-test]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: noderoll-test-pod
  namespace: noderoll-test
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: noderoll-test-pod
subjects:
  - kind: ServiceAccount
    name: noderoll
    namespace: noderoll
  - { kind: ServiceAccount, name: noderoll-drain, namespace: kube-system }
