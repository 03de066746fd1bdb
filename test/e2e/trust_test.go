//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"testing"
)

func TestSignedResourcesRunAndTamperedOnesFail(t *testing.T) {
	t.Parallel()
	const fixtures, library = "../../internal/remote/trust/testdata/", "millrace-signed" // the namespace is fixed, because it is part of the signed data
	s := newSpace(t)
	deleteNamespaceAndWait(t, library)
	newNamedSpace(t, library)
	s.kubectl("apply", "-f", fixtures+"cluster-task.yaml", "-f", fixtures+"cluster-pipeline.yaml")
	s.must("create", "secret", "generic", "key", "--from-file="+fixtures+"ecdsa.pub")
	const policy = `
apiVersion: tekton.dev/v1alpha1
kind: VerificationPolicy
metadata: {name: signed}
spec: {resources: [{pattern: %q}], authorities: [{name: release, key: {secretRef: {name: key}}}]}`
	if out, err := s.try(fmt.Sprintf(policy, "*"), "create", "-f", "-"); err == nil || !strings.Contains(out, "spec.resources[0].pattern") {
		t.Fatalf("an invalid pattern was not rejected by name: %s", out)
	}
	s.create(fmt.Sprintf(policy, ".*/namespaces/"+library+"/.*"))
	start := func(kind, name string) {
		s.create(fmt.Sprintf(`
apiVersion: tekton.dev/v1
kind: %sRun
metadata: {name: %s}
spec:
  %[3]sRef: {resolver: cluster, params: [{name: kind, value: %[3]s}, {name: name, value: signed}, {name: namespace, value: %s}]}`,
			kind, name, strings.ToLower(kind), library))
	}
	const verified = `.status.conditions[?(@.type=="TrustedResourcesVerified")].status`

	start("Pipeline", "good")
	s.untilPipelineRun("good", "Succeeded")
	s.wantField("pipelinerun/good", verified, "True")
	s.wantField("taskrun/good-a", verified, "True")
	// The expected digest is the one that Tekton computes.
	s.wantField("taskrun/good-a", ".status.provenance.refSource.digest.sha256", "31204b978a87d918903eb572f27cf00497f7fdb94dd8fdfae587be244deaa751")

	s.kubectl("-n", library, "patch", "task", "signed", "--type=json", "-p", `[{"op":"replace","path":"/spec/steps/0/script","value":"echo changed"}]`)
	start("Task", "changed")
	start("Pipeline", "changed")
	s.untilReason("changed", "ResourceVerificationFailed")
	s.untilPipelineRun("changed", "ResourceVerificationFailed")
	s.wantField("taskrun/changed", verified, "False")
	s.wantField("pipelinerun/changed", verified, "False")
	s.wantField("pods", ".items[*].metadata.name", "good-a-pod")
}
