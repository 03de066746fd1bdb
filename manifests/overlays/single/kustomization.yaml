# One replica. Any additional replica would be a standby.
#   kubectl apply -k manifests/overlays/single
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../base
