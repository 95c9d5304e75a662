{{- with .Values.dashboard }}
{{- if .enabled }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: noderoll-dashboard
  namespace: {{ $.Release.Namespace }}
  labels: {{- toYaml .labels | nindent 4 }}
data:
  noderoll.json: |
    {{- $.Files.Get "monitoring/dashboard.json" | trim | nindent 4 }}
{{- end }}
{{- end }}
