{{- with .Values.alerts }}
{{- if .enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: noderoll
  namespace: {{ $.Release.Namespace }}
  {{- with .labels }}
  labels: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- $.Files.Get "monitoring/alerts.yaml" | replace "> 60 * 60" (printf "> 60 * %d" (int (.stuckMinutes | default 60))) | replace "> 20 * 60" (printf "> %d * 60" (int (.machineOffMinutes | default 20))) | trim | nindent 2 }}
{{- end }}
{{- end }}
