# Those of Tekton's API, by themselves: kubectl apply -k crds. The overlays of manifests/
# have them, but for the one of a namespace.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- resolution.tekton.dev_resolutionrequests.yaml
- tekton.dev_customruns.yaml
- tekton.dev_pipelineruns.yaml
- tekton.dev_pipelines.yaml
- tekton.dev_stepactions.yaml
- tekton.dev_tasks.yaml
- tekton.dev_taskruns.yaml
- tekton.dev_verificationpolicies.yaml
labels:
- includeSelectors: false
  pairs:
    app.kubernetes.io/part-of: millrace
# Deleting a CRD deletes all of its objects. Argo CD, Helm and Flux each need their own annotation to leave it alone.
commonAnnotations:
  argocd.argoproj.io/sync-options: Prune=false,Delete=false
  helm.sh/resource-policy: keep
  kustomize.toolkit.fluxcd.io/prune: disabled
