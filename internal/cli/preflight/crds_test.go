package preflight

import (
	"strings"
	"testing"

	"millrace/test/util/require"
)

// crdOf returns a CRD whose first version is the storage version.
func crdOf(name, project, versions, stored string) string {
	served := "{served: true, storage: true, name: " + strings.ReplaceAll(versions, " ", "}, {served: true, name: ") + "}"
	return crdPath + name + ": {metadata: {labels: {app.kubernetes.io/part-of: " + project + "}}, spec: {versions: [" + served + "]}, " +
		"status: {storedVersions: [" + stored + "]}}\n"
}

func fixesOf(report *Report, severity Severity) (fixes []string) {
	for _, f := range report.Findings {
		if f.Severity == severity && strings.HasPrefix(f.Objects[0], "CRD ") {
			fixes = append(fixes, f.Fix)
		}
	}
	return fixes
}

func TestStepActionsOfEverySupportedTektonBlockNoStep(t *testing.T) {
	for versions, stored := range map[string]string{"v1 v1beta1 v1alpha1": "v1beta1, v1", "v1beta1 v1alpha1": "v1alpha1, v1beta1"} {
		report := check(t, tektonWith(1)+crdOf(stepActionCRD, "tekton-pipelines", versions, stored), Options{})
		require.Equal(t, append(fixesOf(report, Blocker), fixesOf(report, Warning)...), []string(nil))
	}
}

func TestAdviceForAStoredVersionNamesTheVersionThatARewriteGives(t *testing.T) {
	old := check(t, tektonWith(1)+crdOf("tasks.tekton.dev", "tekton-pipelines", "v1 v1beta1", "v1alpha1, v1"), Options{})
	require.Equal(t, fixesOf(old, Blocker), []string{"run: kubectl annotate tasks.tekton.dev -A --all no-such-annotation- && " +
		`kubectl patch crd tasks.tekton.dev --subresource=status --type=merge -p '{"status":{"storedVersions":["v1"]}}'`})

	// A rewrite would store each object as v2 again.
	newer := check(t, tektonWith(1)+crdOf("tasks.tekton.dev", "tekton-pipelines", "v2 v1", "v1, v2"), Options{})
	require.Equal(t, fixesOf(newer, Blocker), []string{"stay at step 2 until a release of Millrace has that version; do not edit status.storedVersions"})
}

func TestRollbackNeedsStepActionsStoredAsV1Beta1(t *testing.T) {
	rollback := Options{RollbackTo: "0.8.0"}
	fixes := fixesOf(check(t, crdOf(stepActionCRD, "millrace", "v1 v1beta1 v1alpha1", "v1beta1, v1"), rollback), Blocker)
	require.Equal(t, len(fixes), 1)
	// The test of the migration runs the page's command on a cluster.
	page := strings.Join(strings.Fields(require.ReadFile(t, "../../../docs/operate/migration.md")), " ")
	if command := strings.TrimPrefix(fixes[0], "run: "); !strings.Contains(page, command) {
		t.Errorf("the migration guide lacks the command %s", command)
	}

	for _, cluster := range []string{
		crdOf(stepActionCRD, "millrace", "v1beta1 v1 v1alpha1", "v1beta1"),
		crdOf(stepActionCRD, "tekton-pipelines", "v1 v1beta1 v1alpha1", "v1"),
		crdPath + stepActionCRD + ": 403\n",
	} {
		require.Equal(t, check(t, cluster, rollback).Blockers, 0)
	}
}
