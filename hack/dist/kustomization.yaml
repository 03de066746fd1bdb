# Sets the controller's image in release.yaml to IMAGE from image.env; see README.md.
# Unlike an images entry, this does not depend on the name of the image that it replaces,
# and it fails if the file or the key is missing.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [release.yaml]
configMapGenerator:
- name: image
  envs: [image.env]
  options: {annotations: {config.kubernetes.io/local-config: "true"}}
replacements:
- source: {kind: ConfigMap, name: image, fieldPath: data.IMAGE}
  targets:
  - select: {kind: Deployment, name: millrace-controller}
    fieldPaths: [spec.template.spec.containers.0.image]
