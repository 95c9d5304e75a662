{{- /* The rules are in ../rbac.yaml, because installations without Helm use the same file. */}}
{{- if .Values.rbac }}
{{ .Files.Get "rbac.yaml"
  | replace "\n    name: noderoll\n    namespace: noderoll\n" (include "noderoll.subject" .)
  | replace "\n  namespace: kube-system\n" (printf "\n  namespace: %s\n" .Values.recordsNamespace) }}
{{- end }}
