{{- $azure := .Values.azure }}
{{- $isManagedIdentity := eq ($azure.identity | default "workload") "managed" }}
{{- $isWorkloadIdentity := and $azure.clientId (not $isManagedIdentity) }}
{{- $temporal := .Values.temporal }}
{{- $ssh := (.Values.ssh).secret }}
{{- $account := .Values.serviceAccount | default dict }}
{{- $mounted := compact (concat .Values.secrets (list $temporal.tls.clientSecret $temporal.tls.caSecret $ssh)) | uniq }}
{{- $accountAnnotations := deepCopy ($account.annotations | default dict) }}
{{- $podLabels := merge (dict "app.kubernetes.io/name" "noderoll") (.Values.podLabels | default dict) }}
{{- if $isWorkloadIdentity }}
{{- $_ := set $accountAnnotations "azure.workload.identity/client-id" $azure.clientId }}
{{- $_ := set $podLabels "azure.workload.identity/use" "true" }}
{{- end }}
{{- if dig "create" true $account }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "noderoll.serviceAccount" . }}
  namespace: {{ .Release.Namespace }}
  {{- with $accountAnnotations }}
  annotations: {{- include "noderoll.texts" . | nindent 4 }}
  {{- end }}
---
{{- end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: noderoll
  namespace: {{ .Release.Namespace }}
  labels: { app.kubernetes.io/name: noderoll }
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels: { app.kubernetes.io/name: noderoll }
  template:
    metadata:
      labels: {{- include "noderoll.texts" $podLabels | nindent 8 }}
      {{- if or .Values.access .Values.podAnnotations }}
      annotations:
        {{- with .Values.podAnnotations }}{{ include "noderoll.texts" . | nindent 8 }}{{ end }}
        {{- with .Values.access }}
        # Restart the workers when the access file changes, because they read it only when they start.
        checksum/access: {{ toYaml . | sha256sum }}
        {{- end }}
      {{- end }}
    spec:
      serviceAccountName: {{ include "noderoll.serviceAccount" . }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . | quote }}
      {{- end }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ . }}
        {{- end }}
      {{- end }}
      {{- /* ssh does not wait for its process for a jump host, and Node.js as process 1 would leave it as a zombie. */}}
      {{- if $ssh }}
      shareProcessNamespace: true
      {{- end }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        {{- with .Values.topologySpreadConstraints }}{{ toYaml . | nindent 8 }}
        {{- else }}
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: noderoll }
        {{- end }}
      {{- with .Values.affinity }}
      affinity: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.initContainers }}
      initContainers: {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: worker
          image: {{ include "noderoll.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [worker]
          env:
            - name: TEMPORAL_ADDRESS
              value: {{ $temporal.address | quote }}
            - name: TEMPORAL_NAMESPACE
              value: {{ $temporal.namespace | quote }}
            - name: NODEROLL_TASK_QUEUE
              value: {{ $temporal.taskQueue | quote }}
            {{- if $temporal.tls.enabled }}
            - name: TEMPORAL_TLS
              value: 'true'
            {{- end }}
            {{- with $temporal.tls.serverName }}
            - name: TEMPORAL_TLS_SERVER_NAME
              value: {{ . | quote }}
            {{- end }}
            {{- with $temporal.tls.clientSecret }}
            - name: TEMPORAL_TLS_CLIENT_CERT_PATH
              value: /etc/noderoll/{{ . }}/tls.crt
            - name: TEMPORAL_TLS_CLIENT_KEY_PATH
              value: /etc/noderoll/{{ . }}/tls.key
            {{- end }}
            {{- with $temporal.tls.caSecret }}
            - name: TEMPORAL_TLS_SERVER_CA_CERT_PATH
              value: /etc/noderoll/{{ . }}/ca.crt
            {{- end }}
            {{- with $temporal.apiKeySecret }}
            - name: TEMPORAL_API_KEY
              valueFrom:
                secretKeyRef: { name: {{ . }}, key: api-key }
            # The file wins. Kubernetes renews it when the Secret changes.
            - name: NODEROLL_TEMPORAL_API_KEY_FILE
              value: /etc/noderoll-temporal/api-key
            {{- end }}
            # Wait for Temporal at the start, so that its outage causes no CrashLoopBackOff.
            - name: NODEROLL_SUPERVISED
              value: 'true'
            - name: NODEROLL_HEALTH_PORT
              value: '8080'
            - name: NODEROLL_METRICS_ADDRESS
              value: 0.0.0.0:9464
            # noderoll rolls the nodes of its workers last in their pools.
            - name: NODEROLL_NODE_NAME
              valueFrom: { fieldRef: { fieldPath: spec.nodeName } }
            - name: NODEROLL_POD_NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            - name: NODEROLL_POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            {{- with .Values.activitySlots }}
            - name: NODEROLL_ACTIVITY_SLOTS
              value: {{ toJson . | quote }}
            {{- end }}
            {{- with .Values.activitiesPerSecond }}
            - name: NODEROLL_ACTIVITIES_PER_SECOND
              value: {{ toJson . | quote }}
            {{- end }}
            {{- with $ssh }}
            - name: NODEROLL_SSH_KEY_FILE
              value: /etc/noderoll/{{ . }}/ssh-privatekey
            - name: NODEROLL_SSH_KNOWN_HOSTS
              value: /etc/noderoll/{{ . }}/known_hosts
            {{- end }}
            {{- if $isManagedIdentity }}
            - name: AZURE_TOKEN_CREDENTIALS
              value: ManagedIdentityCredential
            {{- with $azure.clientId }}
            - name: AZURE_CLIENT_ID
              value: {{ . | quote }}
            {{- end }}
            {{- else if $isWorkloadIdentity }}
            - name: AZURE_TOKEN_CREDENTIALS
              value: WorkloadIdentityCredential
            {{- end }}
            {{- if .Values.access }}
            - name: NODEROLL_ACCESS_FILE
              value: /etc/noderoll-access/access.yaml
            {{- end }}
            {{- with .Values.notices }}
            - name: NODEROLL_NOTICES
              value: {{ set (deepCopy .) "kubernetes" (.kubernetes | default (dict "inCluster" true)) | toJson | quote }}
            {{- end }}
            {{- range $name, $value := .Values.env }}
            - name: {{ $name }}
              value: {{ include "noderoll.text" $value | quote }}
            {{- end }}
            {{- with .Values.extraEnv }}{{ toYaml . | nindent 12 }}{{ end }}
          {{- with .Values.envSecrets }}
          envFrom:
            {{- range . }}
            - secretRef: { name: {{ . }} }
            {{- end }}
          {{- end }}
          ports:
            - { name: health, containerPort: 8080 }
            - { name: metrics, containerPort: 9464 }
          livenessProbe:
            httpGet: { path: /healthz, port: health }
            initialDelaySeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            httpGet: { path: /readyz, port: health }
            timeoutSeconds: 5
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          {{- if or .Values.access $mounted $temporal.apiKeySecret .Values.extraVolumeMounts }}
          volumeMounts:
            {{- if $temporal.apiKeySecret }}
            - { name: noderoll-api-key, mountPath: /etc/noderoll-temporal, readOnly: true }
            {{- end }}
            {{- if .Values.access }}
            - { name: noderoll-access, mountPath: /etc/noderoll-access, readOnly: true }
            {{- end }}
            {{- range $mounted }}
            - { name: {{ include "noderoll.secretVolume" . }}, mountPath: /etc/noderoll/{{ . }}, readOnly: true }
            {{- end }}
            {{- if $ssh }}
            - { name: noderoll-tmp, mountPath: /tmp }
            {{- end }}
            {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
          {{- end }}
      {{- if or .Values.access $mounted $temporal.apiKeySecret .Values.extraVolumes }}
      volumes:
        {{- with $temporal.apiKeySecret }}
        - name: noderoll-api-key
          secret: { secretName: {{ . | quote }}, items: [{ key: api-key, path: api-key }] }
        {{- end }}
        {{- if .Values.access }}
        - name: noderoll-access
          configMap: { name: noderoll-access }
        {{- end }}
        {{- range $mounted }}
        - name: {{ include "noderoll.secretVolume" . }}
          secret: { secretName: {{ . | quote }} }
        {{- end }}
        {{- /* Only where it is needed: `kubectl drain` and `drain.emptyDir: refuse` stop at a pod with an emptyDir. */}}
        {{- if $ssh }}
        - { name: noderoll-tmp, emptyDir: {} }
        {{- end }}
        {{- with .Values.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
      {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: noderoll
  namespace: {{ .Release.Namespace }}
spec:
  maxUnavailable: 1
  # Workers that cannot reach Temporal are not Ready. They must not block the drain of their nodes.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: { app.kubernetes.io/name: noderoll }
