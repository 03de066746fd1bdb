# Four replicas, each of which caches and reconciles a range of the namespaces. If one fails,
# the others take over its range. All serve the webhook. In your kustomization, set the image and:
#   resources: [../millrace/manifests/overlays/sharded]
# See docs/operate/scaling.md to switch to or from a single leader. For fewer replicas, lower the count.
# For more, also raise SHARDS in shards.yaml and add Lease names in rbac.yaml. Replicas beyond
# the number of shards are standbys.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../ha
- rbac.yaml
replicas:
- {name: millrace-controller, count: 4}
patches:
- path: shards.yaml
