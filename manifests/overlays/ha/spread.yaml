# Spreads the replicas over nodes and zones where possible. A one-node cluster runs both.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: millrace-controller
  namespace: tekton-pipelines
spec:
  strategy:
    type: RollingUpdate
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1} # keep two replicas during an update
  template:
    spec:
      topologySpreadConstraints:
      - topologyKey: kubernetes.io/hostname
        maxSkew: 1
        whenUnsatisfiable: ScheduleAnyway
        labelSelector: &ours
          matchLabels:
            app.kubernetes.io/name: millrace
            app.kubernetes.io/component: controller
        matchLabelKeys: [pod-template-hash] # ignore the pods of the previous version
      # The scheduler ignores all spread constraints on a node that lacks one of their labels, so the
      # zone is a preference instead.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm: {topologyKey: topology.kubernetes.io/zone, labelSelector: *ours, matchLabelKeys: [pod-template-hash]}
