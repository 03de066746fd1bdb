//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"testing"
)

// volumePolicy is a format string for an admission policy and its binding. The arguments are "Validating" or
// "Mutating", a namespace, the policy's rules and extra fields of the binding.
const volumePolicy = `
apiVersion: admissionregistration.k8s.io/v1
kind: %[1]sAdmissionPolicy
metadata: {name: %[2]s}
spec:
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %[2]s}}
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  %[3]s
---
apiVersion: admissionregistration.k8s.io/v1
kind: %[1]sAdmissionPolicyBinding
metadata: {name: %[2]s}
spec: {policyName: %[2]s, %[4]s}
`

const podWithImageVolume = `
apiVersion: v1
kind: Pod
metadata: {name: probe}
spec:
  containers: [{name: a, image: busybox}]
  volumes: [{name: a, image: {reference: busybox}}]
`

func TestInitContainerIsUsedIfPolicyRejectsImageVolumes(t *testing.T) {
	needsImageVolumes(t)
	expectFallback(t, "Validating", "validationActions: [Deny]",
		`validations: [{expression: "object.spec.volumes.all(v, !has(v.image))", message: no image volumes, reason: Forbidden}]`)
}

func TestInitContainerIsUsedIfPolicyRemovesImageVolumes(t *testing.T) {
	needsKubernetes(t, "1.36", usesMutatingPolicy)
	needsImageVolumes(t)
	expectFallback(t, "Mutating", "", `reinvocationPolicy: Never
  mutations:
  - patchType: JSONPatch
    jsonPatch: {expression: 'has(object.spec.volumes[0].image) ? [JSONPatch{op: "remove", path: "/spec/volumes/0/image"}] : []'}`)
}

func expectFallback(t *testing.T, kind, binding, rules string) {
	t.Helper()
	s := newSpace(t)
	s.create(fmt.Sprintf(volumePolicy, kind, s.ns, rules, binding))
	t.Cleanup(func() { s.kubectl("delete", kind+"AdmissionPolicy,"+kind+"AdmissionPolicyBinding", s.ns) })
	eventually(t, "the policy to take effect", func() bool {
		out, err := kubectl(podWithImageVolume, "-n", s.ns, "create", "--dry-run=server", "-o", "yaml", "-f", "-")
		return strings.Contains(out, "emptyDir") || err != nil && strings.Contains(err.Error(), "no image volumes")
	})
	s.create("---\n" + fmt.Sprintf(echoRun, "run"))
	s.untilReason("run", "Succeeded")
	if got := s.field("pod/run-pod", "{.spec.initContainers[*].name}"); got != "prepare" {
		t.Errorf("init containers = %q, want prepare", got)
	}
}
