# An empty value keeps what the manifests specify.

# full replaces Tekton. trial and controller-only run beside Tekton, in Tekton's namespace.
mode: full
# true leaves Tekton's namespaces and user roles as they are. Set it if the mode full replaces Tekton.
migrated: false

# The default is the image of this chart's version.
image:
  repository: ""
  # To pin the image, write TAG@sha256:DIGEST.
  tag: ""
  pullPolicy: ""
imagePullSecrets: []

# More than one adds standbys, spreads the replicas and creates a PodDisruptionBudget.
replicas: 1
# Merged with the manifests' requests and limits.
resources: {}

# nodeSelector and affinity are merged with those of the manifests, and tolerations are added.
nodeSelector: {}
affinity: {}
tolerations: []
topologySpreadConstraints: []
priorityClassName: ""

podLabels: {}
podAnnotations: {}
serviceAccount:
  annotations: {}
initContainers: []
volumes: []
volumeMounts: []

# The controller's flags without their dashes, such as {workers: 32, logging-format: json}.
flags: {}
# The controller's environment, as in a container. A variable replaces one of the same name.
env: []

# The data of these ConfigMaps. Only for mode full; otherwise they are Tekton's.
settings:
  feature-flags: {}
  config-defaults: {}

# Enables cleanup of finished runs and grants the permissions for it.
pruning:
  enabled: false

# Adds a PodMonitor, alerts and a Grafana dashboard. Requires the Prometheus operator's CRDs.
monitoring:
  enabled: false
  # Labels by which Prometheus and Grafana select these objects.
  labels: {}
