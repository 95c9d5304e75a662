# Allows noderoll to start a new pod first, or to stop the old one first, in all namespaces (docs/applications.md).
# With Helm, the value `startFirst` does this instead.
# For another account, change both the user name in `matchConditions` and the entry in `subjects`.
#
# The policy needs Kubernetes 1.30. On an older cluster, kubectl reports an error for it, and still grants the role.
# noderoll can then also change the image of a pod.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: noderoll-start-first
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: ['']
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [pods]
  matchConditions:
    - name: worker
      expression: request.userInfo.username == 'system:serviceaccount:noderoll:noderoll'
  # These rules name the fields that may change, so they also protect the fields of a newer Kubernetes.
  validations:
    - message: noderoll may change nothing in the spec of a pod, except activeDeadlineSeconds to 1
      expression: >-
        [dyn(object.spec), dyn(oldObject.spec)].all(fields, fields.all(key,
        dyn(object.spec)[?key] == dyn(oldObject.spec)[?key] ||
        key == 'activeDeadlineSeconds' && object.spec.?activeDeadlineSeconds.orValue(0) == 1))
    # The API server itself changes `generation` and `managedFields`.
    - message: noderoll may change nothing in the metadata of a pod, except labels and annotations
      expression: >-
        [dyn(object.metadata), dyn(oldObject.metadata)].all(fields, fields.all(key,
        key in ['labels', 'annotations', 'generation', 'managedFields'] ||
        dyn(object.metadata)[?key] == dyn(oldObject.metadata)[?key]))
    - message: noderoll may change only the labels pod-template-hash and noderoll.io/detached
      expression: >-
        [object.metadata.?labels.orValue({}), oldObject.metadata.?labels.orValue({})].all(labels, labels.all(key,
        key in ['pod-template-hash', 'noderoll.io/detached'] ||
        object.metadata.?labels[?key] == oldObject.metadata.?labels[?key]))
    - message: noderoll may change only its own annotations, and two options of Argo CD
      expression: >-
        [object.metadata.?annotations.orValue({}), oldObject.metadata.?annotations.orValue({})].all(notes, notes.all(key,
        key.startsWith('noderoll.io/') ||
        key in ['argocd.argoproj.io/sync-options', 'argocd.argoproj.io/compare-options'] ||
        object.metadata.?annotations[?key] == oldObject.metadata.?annotations[?key]))
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: noderoll-start-first
spec:
  policyName: noderoll-start-first
  validationActions: [Deny]
---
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
