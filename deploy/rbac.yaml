# All permissions that noderoll needs in a cluster.
# For a worker outside the cluster, replace the ServiceAccount in `subjects` with the worker's User or Group.
# If specs set `kubernetes.namespace`, create the Role noderoll-records in that namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: noderoll
rules:
  # noderoll marks and cordons a Node with one patch. It never creates or deletes a Node.
  - apiGroups: ['']
    resources: [nodes]
    verbs: [get, list, watch, patch]
  # noderoll evicts pods instead of deleting them, so that the API server enforces every PodDisruptionBudget.
  - apiGroups: ['']
    resources: [pods]
    verbs: [list, watch]
  - apiGroups: ['']
    resources: [pods/eviction]
    verbs: [create]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [list]
  - apiGroups: [apps]
    resources: [daemonsets]
    verbs: [get]
  # noderoll checks that the workloads of a node recover before it takes more pods from them.
  - apiGroups: [apps]
    resources: [deployments, statefulsets, replicasets]
    verbs: [get]
  # At the start and the end of a change, noderoll looks for workloads whose pods do not exist.
  - apiGroups: [apps]
    resources: [deployments, statefulsets, daemonsets]
    verbs: [list]
  # A move to a new pool looks for CronJobs and suspended Jobs that need the old nodes.
  - apiGroups: [batch]
    resources: [cronjobs, jobs]
    verbs: [list]
  # The RuntimeClass of such a job can select the old nodes, too.
  - apiGroups: [node.k8s.io]
    resources: [runtimeclasses]
    verbs: [list]
  # A drain waits for a Job that has no retry left. Without this rule, it waits for each Job.
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [get]
  # With `drain.volumes: detach`, a drain waits until the volumes of evicted pods are detached. noderoll reads claims to
  # find the volumes of pods that stay on the node, and does not wait for these.
  - apiGroups: [storage.k8s.io]
    resources: [volumeattachments]
    verbs: [list, watch]
  - apiGroups: ['']
    resources: [persistentvolumeclaims]
    verbs: [get]
  # Before noderoll replaces or reimages machines, it looks for volumes that work only on one node or in one zone.
  - apiGroups: ['']
    resources: [persistentvolumes]
    verbs: [list]
  # They say how many disks a node can attach. Without this rule, noderoll assumes no limit.
  - apiGroups: [storage.k8s.io]
    resources: [csinodes]
    verbs: [list]
  # A drain keeps a node in its load balancers while a Service needs it there.
  - apiGroups: ['']
    resources: [services]
    verbs: [list]
  # After a failure, only the events of a pod tell a failed mount from a slow one.
  - apiGroups: ['']
    resources: [events]
    verbs: [list]
  # noderoll identifies a cluster by the UID of this namespace.
  - apiGroups: ['']
    resources: [namespaces]
    resourceNames: [kube-system]
    verbs: [get]
  # noderoll checks whether etcd is ready. It also checks whether the API server is still starting, because a starting
  # API server forbids every request.
  - nonResourceURLs: [/readyz, /readyz/etcd]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: noderoll
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: noderoll
subjects:
  - kind: ServiceAccount
    name: noderoll
    namespace: noderoll
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: noderoll-records
  namespace: kube-system
rules:
  # The two objects in records.yaml.
  - apiGroups: ['']
    resources: [configmaps]
    resourceNames: [noderoll]
    verbs: [get, update]
  # Argo CD does not create Leases. With `resourceNames`, `create` allows only an update that creates this one Lease.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [noderoll]
    verbs: [get, update, create]
  # The time of the last successful patch, for an alert.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [noderoll-last-patch]
    verbs: [get, update, create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: noderoll-records
  namespace: kube-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: noderoll-records
subjects:
  - kind: ServiceAccount
    name: noderoll
    namespace: noderoll
---
# Kubernetes stores the events of Nodes in the namespace default.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: noderoll-events
  namespace: default
rules:
  - apiGroups: ['']
    resources: [events]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: noderoll-events
  namespace: default
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: noderoll-events
subjects:
  - kind: ServiceAccount
    name: noderoll
    namespace: noderoll
---
# After a restart of services, a renewal of its Lease proves that the kubelet still reaches the API server.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: noderoll-node-leases
  namespace: kube-node-lease
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: noderoll-node-leases
  namespace: kube-node-lease
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: noderoll-node-leases
subjects:
  - kind: ServiceAccount
    name: noderoll
    namespace: noderoll
---
# Needed for `drain.onBlocked: force`, which deletes pods despite their PodDisruptionBudget. After a failure, it also
# frees a broken pod from a budget that needs no pod. To grant it, create a ClusterRoleBinding.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: noderoll-force
rules:
  - apiGroups: ['']
    resources: [pods]
    verbs: [delete]
---
# Needed for `drain.startFirst`, which changes the labels of pods, and to stop the only writer of a volume before its
# successor starts. RBAC cannot limit a patch to some fields, so this role alone also allows a change of a pod's image.
# start-first.yaml grants it, together with an admission policy that forbids such a change.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: noderoll-start-first
rules:
  - apiGroups: ['']
    resources: [pods]
    verbs: [patch]
  - apiGroups: [apps]
    resources: [deployments, replicasets]
    verbs: [get]
  # A plan checks whether the quota of a namespace allows the successor of a pod.
  - apiGroups: ['']
    resources: [resourcequotas]
    verbs: [list]
