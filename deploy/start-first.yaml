# Allows noderoll to start a new pod first, or to stop the old one first, in all namespaces (docs/applications.md).
# With Helm, set the value `startFirst` instead.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: noderoll-start-first
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: noderoll-start-first
subjects:
  - kind: ServiceAccount
    name: noderoll
    namespace: noderoll
