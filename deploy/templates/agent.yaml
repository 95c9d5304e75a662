{{- if (.Values.agent).enabled }}
{{- if not (.Values.notices).cluster }}
{{- fail "agent.enabled needs notices.cluster, because only a worker can drain; set it to the name of this cluster" }}
{{- end }}
{{- $url := required "agent.metadataUrl is missing; upgrade with --reset-then-reuse-values" .Values.agent.metadataUrl }}
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: noderoll-agent
  namespace: {{ .Release.Namespace }}
  labels: { app.kubernetes.io/name: noderoll-agent }
spec:
  selector:
    matchLabels: { app.kubernetes.io/name: noderoll-agent }
  updateStrategy:
    rollingUpdate: { maxUnavailable: 10% }
  template:
    metadata:
      labels: { app.kubernetes.io/name: noderoll-agent }
    spec:
      serviceAccountName: noderoll-agent
      priorityClassName: system-node-critical
      hostNetwork: {{ .Values.agent.hostNetwork }}
      nodeSelector: {{- toYaml .Values.agent.nodeSelector | nindent 8 }}
      tolerations: {{- toYaml .Values.agent.tolerations | nindent 8 }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ . | quote }}
        {{- end }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: agent
          image: {{ include "noderoll.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [agent, --node, $(NODE_NAME), --metadata-url, {{ $url | quote }}]
          env:
            - name: NODE_NAME
              valueFrom: { fieldRef: { fieldPath: spec.nodeName } }
          resources: {{- toYaml .Values.agent.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
{{- end }}
