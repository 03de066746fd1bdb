# Lets the controller log in to registries with its cloud identity, for the runs of every namespace.
# You supply the image credential-helpers and the ConfigMap millrace-docker-config. See docs/operate/security.md.
#   resources: [../millrace/manifests/overlays/single]
#   components: [../millrace/manifests/components/cloud-registries]
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- target: {kind: Deployment, name: millrace-controller}
  patch: |
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: millrace-controller
    spec:
      template:
        spec:
          volumes:
          - {name: credential-helpers, emptyDir: {}}
          - {name: docker-config, configMap: {name: millrace-docker-config}}
          # An image volume would need no copy, but OpenShift and older nodes lack image volumes.
          initContainers:
          - name: credential-helpers
            image: credential-helpers
            command: [cp, -RL, /credential-helpers/., /opt/credential-helpers]
            volumeMounts:
            - {name: credential-helpers, mountPath: /opt/credential-helpers}
            resources:
              requests: {cpu: 50m, memory: 64Mi}
              limits: {memory: 512Mi}
            securityContext:
              allowPrivilegeEscalation: false
              readOnlyRootFilesystem: true
              capabilities: {drop: [ALL]}
          containers:
          - name: controller
            env:
            - {name: DOCKER_CONFIG, value: /etc/docker-config}
            - {name: PATH, value: /opt/credential-helpers}
            # Amazon's helper caches its token in this directory. The default is on the read-only file system.
            - {name: AWS_ECR_CACHE_DIR, value: /tmp/ecr}
            volumeMounts:
            - {name: credential-helpers, mountPath: /opt/credential-helpers, readOnly: true}
            - {name: docker-config, mountPath: /etc/docker-config, readOnly: true}
