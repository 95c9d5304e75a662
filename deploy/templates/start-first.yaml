{{- if and .Values.rbac .Values.startFirst }}
{{ .Files.Get "start-first.yaml"
  | replace "\n    namespace: noderoll\n" (printf "\n    namespace: %s\n" .Release.Namespace) }}
{{- end }}
