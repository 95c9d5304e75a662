{{- if and .Values.rbac .Values.startFirst }}
{{ .Files.Get "start-first.yaml"
  | replace "\n    name: noderoll\n    namespace: noderoll\n" (include "noderoll.subject" .) }}
{{- end }}
