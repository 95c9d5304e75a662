# An account for `noderoll drain` and `noderoll uncordon`. It reads no Secret, and can neither create a pod nor delete
# one against its PodDisruptionBudget. To grant the same rights to people, add their Group to each list of `subjects`.
#
#   kubectl apply -f records.yaml -f drain.yaml
#
# An uncordon and a move test the network of nodes with a pod. So also apply test-pod.yaml for them.
# With `--records-namespace`, create records.yaml and the Role noderoll-drain-records in that namespace.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: noderoll-drain
  namespace: kube-system
---
# A drain refuses to begin without one of these rights. rbac.yaml explains most of them.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: noderoll-drain
rules:
  - { apiGroups: [''], resources: [nodes], verbs: [get, list, watch, patch] }
  # noderoll changes a label of a single replica, so that its successor starts first. RBAC cannot limit a patch to some
  # fields, so this rule also allows a change of a pod's image.
  - { apiGroups: [''], resources: [pods], verbs: [list, watch, patch] }
  - { apiGroups: [''], resources: [pods/eviction], verbs: [create] }
  - { apiGroups: [''], resources: [persistentvolumes, services], verbs: [list] }
  - { apiGroups: [''], resources: [persistentvolumeclaims], verbs: [get] }
  - { apiGroups: [apps], resources: [deployments, statefulsets, daemonsets], verbs: [get, list] }
  - { apiGroups: [apps], resources: [replicasets], verbs: [get] }
  - { apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [list] }
  - { apiGroups: [storage.k8s.io], resources: [volumeattachments], verbs: [list, watch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: noderoll-drain
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: noderoll-drain }
subjects:
  - { kind: ServiceAccount, name: noderoll-drain, namespace: kube-system }
---
# It also needs the two objects in records.yaml. It creates the Lease if a tool such as Argo CD has left it out.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: noderoll-drain-records
  namespace: kube-system
rules:
  - { apiGroups: [''], resources: [configmaps], resourceNames: [noderoll], verbs: [get, update] }
  - { apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [noderoll], verbs: [get, update, create] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: noderoll-drain-records
  namespace: kube-system
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: noderoll-drain-records }
subjects:
  - { kind: ServiceAccount, name: noderoll-drain, namespace: kube-system }
---
# For an uncordon: a renewal of its Lease proves that the kubelet of a node is alive.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: noderoll-drain-node-leases
  namespace: kube-node-lease
rules:
  - { apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: noderoll-drain-node-leases
  namespace: kube-node-lease
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: noderoll-drain-node-leases }
subjects:
  - { kind: ServiceAccount, name: noderoll-drain, namespace: kube-system }
---
# A drain also works without the rest of this file. These rights only add checks.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: noderoll-drain-checks
rules:
  # The plan checks whether the quota of a namespace allows the successor of a pod.
  - { apiGroups: [''], resources: [resourcequotas], verbs: [list] }
  # The plan checks whether the other nodes can attach the disks of the pods.
  - { apiGroups: [storage.k8s.io], resources: [csinodes], verbs: [list] }
  # Only the events of a pod tell a failed mount from a slow one.
  - { apiGroups: [''], resources: [events], verbs: [list] }
  # A move lists the CronJobs and Jobs, to find those that need the old nodes. It ends with a doubt if it cannot.
  - { apiGroups: [batch], resources: [cronjobs], verbs: [list] }
  # The RuntimeClass of such a job can select the old nodes. Without this rule, a job that names one is a doubt.
  - { apiGroups: [node.k8s.io], resources: [runtimeclasses], verbs: [list] }
  # A drain waits for a Job that has no retry left. Without this rule, it waits for each Job.
  - { apiGroups: [batch], resources: [jobs], verbs: [get, list] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: noderoll-drain-checks
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: noderoll-drain-checks }
subjects:
  - { kind: ServiceAccount, name: noderoll-drain, namespace: kube-system }
---
# `kubectl describe node` then shows each drain. Kubernetes stores the events of Nodes in the namespace default.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: noderoll-drain-events
  namespace: default
rules:
  - { apiGroups: [''], resources: [events], verbs: [create] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: noderoll-drain-events
  namespace: default
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: noderoll-drain-events }
subjects:
  - { kind: ServiceAccount, name: noderoll-drain, namespace: kube-system }
