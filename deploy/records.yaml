# The ConfigMap stores the settings and the state of the cluster. The Lease is the lock of a rollout.
# You can apply this file again: it does not change what noderoll has stored.
# The annotations keep Helm, Argo CD and Flux from deleting or resetting the objects.
apiVersion: v1
kind: ConfigMap
metadata:
  name: noderoll
  namespace: kube-system
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false,ServerSideApply=true
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
# noderoll writes all keys. Do not remove this line: `kubectl apply` would then erase them.
data: {}
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata:
  name: noderoll
  namespace: kube-system
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false,ServerSideApply=true
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
