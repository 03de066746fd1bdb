//go:build e2e

package e2e

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// A server-side dry run of each overlay checks that the API server knows every field, and that the pods meet the
// restricted Pod Security level.
func TestOverlaysAreAppliedWithoutAWarning(t *testing.T) {
	slow(t)
	folders, err := filepath.Glob("../../manifests/overlays/*")
	if err != nil || len(folders) < 3 {
		t.Fatalf("found the overlays %q, want at least 3: %v", folders, err)
	}
	const crd = "customresourcedefinition.apiextensions.k8s.io/taskruns.tekton.dev"
	for _, folder := range append(folders, "../../crds") {
		out, err := kubectl("", "apply", "-k", folder, "--dry-run=server", "--validate=strict", "--warnings-as-errors")
		if err != nil {
			t.Errorf("%s: %v", folder, err)
		}
		wants := []string{"deployment.apps/millrace-controller", "networkpolicy.networking.k8s.io/millrace-controller"}
		switch filepath.Base(folder) {
		case "crds":
			wants = []string{crd}
		case "namespaced", "trial", "controller-only": // these overlays have no CRDs
		default:
			wants = append(wants, crd)
		}
		for _, want := range wants {
			if !slices.ContainsFunc(strings.Split(out, "\n"), func(line string) bool { return strings.HasPrefix(line, want+" ") }) {
				t.Errorf("%s: the output of kubectl apply lacks %s:\n%s", folder, want, out)
			}
		}
	}
}
