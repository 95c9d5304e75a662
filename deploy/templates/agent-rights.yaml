{{- if (.Values.agent).enabled }}
{{- if semverCompare "<1.30.0-0" .Capabilities.KubeVersion.Version }}
{{- fail "agent.enabled needs Kubernetes 1.30 or newer, because older versions cannot limit an agent to its own Node" }}
{{- end }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: noderoll-agent
  namespace: {{ .Release.Namespace }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: noderoll-agent
rules:
  - apiGroups: ['']
    resources: [nodes/status]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: noderoll-agent
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: noderoll-agent
subjects:
  - kind: ServiceAccount
    name: noderoll-agent
    namespace: {{ .Release.Namespace }}
---
# The role alone would allow changes of the status, the labels and the annotations of every Node.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: noderoll-agent
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: ['']
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [nodes/status]
  matchConditions:
    - name: agent
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:noderoll-agent'
  validations:
    - message: noderoll's agent may change only the Node on which it runs
      expression: >-
        request.userInfo.?extra[?'authentication.kubernetes.io/node-name'].orValue([]) == [object.metadata.name]
    {{- range $part, $free := dict "metadata" "managedFields" "status" "conditions" }}
    - message: noderoll's agent may not change the {{ $part }} of its Node, except its own condition
      expression: >-
        [dyn(object.{{ $part }}), dyn(oldObject.{{ $part }})].all(fields, fields.all(key,
        key == '{{ $free }}' || dyn(object.{{ $part }})[?key] == dyn(oldObject.{{ $part }})[?key]))
    {{- end }}
    - message: noderoll's agent may change only the condition NoderollNotice
      expression: >-
        object.status.?conditions.orValue([]).filter(one, one.type != 'NoderollNotice') ==
        oldObject.status.?conditions.orValue([]).filter(one, one.type != 'NoderollNotice')
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: noderoll-agent
spec:
  policyName: noderoll-agent
  validationActions: [Deny]
{{- end }}
