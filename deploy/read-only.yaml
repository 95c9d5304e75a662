# An account that is enough for `noderoll check`, `init` and `plan`. It can change nothing, and reads no Secret.
# rbac.yaml explains each permission.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: noderoll-read-only
rules:
  - { apiGroups: [''], resources: [nodes], verbs: [get, list] }
  - { apiGroups: [''], resources: [pods, persistentvolumes, resourcequotas, services], verbs: [list] }
  - { apiGroups: [''], resources: [persistentvolumeclaims], verbs: [get] }
  - { apiGroups: [''], resources: [namespaces], resourceNames: [kube-system], verbs: [get] }
  - { apiGroups: [''], resources: [configmaps], resourceNames: [noderoll], verbs: [get] }
  - { apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [noderoll], verbs: [get] }
  - { apiGroups: [apps], resources: [deployments, statefulsets, daemonsets], verbs: [get, list] }
  - { apiGroups: [apps], resources: [replicasets], verbs: [get] }
  - { apiGroups: [batch], resources: [cronjobs], verbs: [list] }
  - { apiGroups: [batch], resources: [jobs], verbs: [get, list] }
  - { apiGroups: [node.k8s.io], resources: [runtimeclasses], verbs: [list] }
  - { apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [list] }
  - { apiGroups: [storage.k8s.io], resources: [csinodes, volumeattachments], verbs: [list] }
  - { nonResourceURLs: [/readyz, /readyz/etcd], verbs: [get] }
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: noderoll-read-only
  namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: noderoll-read-only
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: noderoll-read-only
subjects:
  - kind: ServiceAccount
    name: noderoll-read-only
    namespace: kube-system
