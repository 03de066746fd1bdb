apiVersion: apps/v1
kind: Deployment
metadata:
  name: millrace-controller
  namespace: tekton-pipelines
  labels: &labels
    app.kubernetes.io/name: millrace
    app.kubernetes.io/component: controller
spec:
  replicas: 1
  selector:
    matchLabels: *labels
  template:
    metadata:
      labels: *labels
      annotations:
        cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: git-packs
        prometheus.io/scrape: "true"
        prometheus.io/port: "9090"
    spec:
      serviceAccountName: millrace-controller
      # Longer than the workers' drain timeout, so that the leader has time to release its Lease.
      terminationGracePeriodSeconds: 40
      nodeSelector: {kubernetes.io/os: linux}
      # Replace a replica on a lost node after 30 seconds instead of five minutes.
      tolerations:
      - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
      - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
      # No runAsUser: the image's user applies, unless the platform assigns a UID as OpenShift does.
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      volumes:
      - {name: config-registry-cert, configMap: {name: config-registry-cert, optional: true}}
      - {name: git-packs, emptyDir: {}}
      containers:
      - name: controller
        # Set by the overlay that you apply, or with: kustomize edit set image millrace=NAME
        image: millrace
        args:
        - --leader-elect=true
        # millrace why reaches this address through the API server's proxy. It requires a token.
        - --debug-bind-address=:6060
        env:
        - name: SYSTEM_NAMESPACE
          valueFrom: {fieldRef: {apiVersion: v1, fieldPath: metadata.namespace}}
        # The steps' entrypoint comes from this pod's own image; see --entrypoint-image.
        - name: POD_NAME
          valueFrom: {fieldRef: {apiVersion: v1, fieldPath: metadata.name}}
        # Go ignores the cgroup's memory limit. This gives it a million bytes for each MiB of the
        # limit, which leaves 4.6% for memory that the runtime does not count.
        - name: MEMORY_LIMIT_MIB
          valueFrom: {resourceFieldRef: {resource: limits.memory, divisor: 1Mi}}
        - {name: GOMEMLIMIT, value: $(MEMORY_LIMIT_MIB)000000}
        # An optional CA for registries and resolvers. /etc/ssl/certs is trusted as well.
        - {name: SSL_CERT_FILE, value: /etc/config-registry-cert/cert}
        volumeMounts:
        - {name: config-registry-cert, mountPath: /etc/config-registry-cert, readOnly: true}
        - {name: git-packs, mountPath: /tmp}
        ports:
        - {name: metrics, containerPort: 9090}
        - {name: webhook, containerPort: 8443}
        - {name: debug, containerPort: 6060}
        livenessProbe:
          httpGet: {path: /healthz, port: metrics}
          periodSeconds: 10
          timeoutSeconds: 10
          failureThreshold: 3
        readinessProbe:
          httpGet: {path: /readyz, port: metrics}
          periodSeconds: 2
          timeoutSeconds: 10 # with the default of 1, a busy node can take the webhook out of its Service
        # To size the memory limit, see docs/operate/scaling.md#memory.
        resources:
          requests: {cpu: 50m, memory: 64Mi}
          limits: {memory: 512Mi}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
