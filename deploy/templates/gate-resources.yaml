{{- /* One list allows a resource in the access file and in Kubernetes, so the two cannot differ. */}}
{{- if and .Values.rbac (.Values.access).gateResources }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: noderoll-gates
rules:
  {{- range .Values.access.gateResources }}
  {{- $parts := splitList "." . }}
  - apiGroups: [{{ rest $parts | join "." | quote }}]
    resources: [{{ first $parts | quote }}]
    verbs: [get, list]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: noderoll-gates
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: noderoll-gates
subjects:
  - kind: ServiceAccount
    name: {{ include "noderoll.serviceAccount" . }}
    namespace: {{ .Release.Namespace }}
{{- end }}
