# Rendered from templates/worker.yaml by: node scripts/programs/helm.mjs --write
---
# Source: noderoll/templates/worker.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: noderoll
  namespace: noderoll
spec:
  maxUnavailable: 1
  # Workers that cannot reach Temporal are not Ready. They must not block the drain of their nodes.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: { app.kubernetes.io/name: noderoll }
---
# Source: noderoll/templates/worker.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: noderoll
  namespace: noderoll
---
# Source: noderoll/templates/worker.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: noderoll
  namespace: noderoll
  labels: { app.kubernetes.io/name: noderoll }
spec:
  replicas: 2
  selector:
    matchLabels: { app.kubernetes.io/name: noderoll }
  template:
    metadata:
      labels:
        app.kubernetes.io/name: noderoll
    spec:
      serviceAccountName: noderoll
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: noderoll }
      containers:
        - name: worker
          image: noderoll:0.15.0
          imagePullPolicy: IfNotPresent
          args: [worker]
          env:
            - name: TEMPORAL_ADDRESS
              value: "temporal-frontend.temporal.svc:7233"
            - name: TEMPORAL_NAMESPACE
              value: "default"
            - name: NODEROLL_TASK_QUEUE
              value: "noderoll"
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
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 100m
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
