# Setup for strict_test.go, which replaces the words in capitals. The mutations run in order, so the last two also change what was injected.
apiVersion: v1
kind: LimitRange
metadata: {name: strict}
spec:
  limits:
  - type: Container
    min: {cpu: 2m, memory: 16Mi}
    defaultRequest: {cpu: 5m, memory: 32Mi}
    default: {cpu: "2", memory: 128Mi}
    maxLimitRequestRatio: {memory: 4}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: strict}
spec:
  hard: {pods: "20", requests.cpu: "1", requests.memory: 4Gi, limits.memory: 16Gi, limits.ephemeral-storage: 100Gi}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: NAMESPACE}
spec:
  reinvocationPolicy: Never
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: NAMESPACE}}
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  mutations:
  # A mesh puts its proxy first. The proxy of a pod with the annotation "unready" never passes its probe.
  - patchType: JSONPatch
    jsonPatch:
      expression: >-
        (has(object.spec.initContainers) ? [] : [JSONPatch{op: "add", path: "/spec/initContainers", value: []}]) +
        [JSONPatch{op: "add", path: "/spec/LIST/0", value: {
          RESTART "name": dyn("istio-proxy"), "image": dyn("busybox"),
          "command": dyn(["sh", "-c", "trap 'exit 1' TERM; httpd -f -p 15021 & wait"]),
          "readinessProbe": dyn({"periodSeconds": dyn(1), "tcpSocket": dyn({"port": object.metadata.?annotations.?unready.hasValue() ? 1 : 15021})})}},
         JSONPatch{op: "add", path: "/spec/initContainers/0", value: {"name": dyn("istio-validation"), "image": dyn("busybox"), "command": dyn(["true"])}}]
  # As OpenShift's restricted-v2 does, assign a user without a passwd entry. Its group is 0.
  - patchType: JSONPatch
    jsonPatch:
      expression: >-
        [JSONPatch{op: "add", path: "/spec/securityContext/fsGroup", value: 1000660000},
         JSONPatch{op: "add", path: "/spec/securityContext/seccompProfile", value: {"type": "RuntimeDefault"}}] +
        {"containers": object.spec.containers.map(c, dyn(c)), "initContainers": object.spec.initContainers.map(c, dyn(c))}.transformMap(list, all,
          all.transformList(i, c, JSONPatch{op: "add", path: "/spec/" + list + "/" + string(i) + "/securityContext", value: {
            "runAsUser": dyn(c.?securityContext.?runAsUser.orValue(1000660000)), "runAsGroup": dyn(0), "runAsNonRoot": dyn(true),
            "allowPrivilegeEscalation": dyn(false), "readOnlyRootFilesystem": dyn(c.?securityContext.?readOnlyRootFilesystem.orValue(false)),
            "capabilities": dyn({"drop": ["ALL"]})}})).transformList(list, patches, patches).flatten()
  # Every container gets a storage limit, and the injected ones get the LimitRange's defaults.
  - patchType: ApplyConfiguration
    applyConfiguration:
      expression: >-
        Object{spec: Object.spec{
          containers: object.spec.containers.map(c, Object.spec.containers{
            name: c.name, resources: Object.spec.containers.resources{limits: {"ephemeral-storage": "256Mi"}, requests: {"ephemeral-storage": "1Mi"}}}),
          initContainers: object.spec.initContainers.map(c, Object.spec.initContainers{
            name: c.name, resources: Object.spec.initContainers.resources{limits: {"ephemeral-storage": "256Mi"}, requests: {"ephemeral-storage": "1Mi"}}})}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: NAMESPACE}
spec: {policyName: NAMESPACE}
