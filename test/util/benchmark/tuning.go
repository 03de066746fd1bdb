package benchmark

import "fmt"

// FeatureFlags returns a merge patch for the ConfigMap feature-flags of Tekton or Millrace. It sets the three flags that affect
// the time of a run, to their fastest values or to their defaults. The fastest values suit one node without a service mesh.
func FeatureFlags(tuned bool) string {
	coschedule := "workspaces"
	if tuned {
		coschedule = "disabled"
	}
	return fmt.Sprintf(`{"data": {"running-in-environment-with-injected-sidecars": "%[1]t", "await-sidecar-readiness": "%[1]t", "coschedule": %[2]q}}`,
		!tuned, coschedule)
}
