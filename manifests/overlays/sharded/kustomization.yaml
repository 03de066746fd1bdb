# Four replicas that share the namespaces: each works on a part of them, and has only
# that part in its caches. One that goes is replaced by the others. All serve the webhook.
# In a kustomization of yours, which names the image as well:
#   resources: [../millrace/manifests/overlays/sharded]
# An install with a leader is changed by it, and back: docs/sharding.md.
# For fewer replicas set their count there. More take three things, which are shown there:
# the count, SHARDS as in shards.yaml, and the names of Leases as in rbac.yaml. With more
# replicas than shards the rest stands by.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../ha
- rbac.yaml
replicas:
- {name: millrace-controller, count: 4}
patches:
- path: shards.yaml
