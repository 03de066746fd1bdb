# Setup for injected-sidecar.yaml: appends a plain container, as a mesh does, that is ready after 15 s.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: spec-mesh}
spec:
  reinvocationPolicy: Never
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: spec-mesh}}
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  mutations:
  - patchType: JSONPatch
    jsonPatch:
      expression: >-
        [JSONPatch{op: "add", path: "/spec/containers/-", value: Object.spec.containers{name: "proxy", image: "busybox",
        command: ["sh", "-c", "trap exit TERM; sleep 15; touch /workspace/up; sleep 600 & wait"],
        volumeMounts: [Object.spec.containers.volumeMounts{name: "tekton-internal-workspace", mountPath: "/workspace"}],
        readinessProbe: Object.spec.containers.readinessProbe{periodSeconds: 2, timeoutSeconds: 5, exec: Object.spec.containers.readinessProbe.exec{command: ["test", "-e", "/workspace/up"]}}}}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: spec-mesh}
spec: {policyName: spec-mesh}
