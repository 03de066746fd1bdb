//go:build e2e

package operate

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"millrace/crds"
	"millrace/test/util/require"
	"millrace/test/util/testcluster"
)

const (
	migrationPage = "docs/operate/migration.md"
	tekton        = "system:serviceaccount:" + system + ":tekton-pipelines-controller"

	trialSection, controllerSection, replaceSection = "Run alongside Tekton", "Replace the controller", "Replace Tekton"
	returnSection, removeSection                    = "Return to Tekton", "Remove Millrace"
)

// templatesWithPVC returns templates for runs whose tasks pass a value through a PVC. Tekton and Millrace name PVCs differently, so the
// migration tests must check that a run keeps its files when it moves from one controller to the other.
func templatesWithPVC() templates {
	const claim = "  workspaces: [{name: files, volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}}]\n"
	task := strings.NewReplacer(
		"  results:", "  workspaces: [{name: files}]\n  results:",
		`printf %s "$WORD" >/workspace/half`, `cat files/word >half || printf %s "$WORD" >half`,
		">$(results.out.path)", "| tee /workspace/files/word >$(results.out.path)",
		"    image: busybox\n", "    image: busybox\n    workingDir: /workspace\n",
	).Replace(taskYAML)
	pipelineRun := strings.NewReplacer(
		"    tasks:\n", "    workspaces: [{name: files}]\n    tasks:\n",
		"      taskRef:", "      workspaces: [{name: files}]\n      taskRef:",
		"$(tasks.a.results.out)}]", "the-file-is-missing}]\n      runAfter: [a]",
	).Replace(pipelineRunYAML)
	return templates{task: task, taskRun: taskRunYAML + claim, pipelineRun: pipelineRun + claim, pipelineEvery: 2}
}

// A migration runs the commands in docs/operate/migration.md, with runs in flight in the namespaces team-a and team-b.
type migration struct {
	docRunner

	audited *auditRecorder
	teams   []*workload
}

func newMigration(t *testing.T) *migration {
	t.Helper()
	c, checkout := newCluster(t), filepath.Join(t.TempDir(), "millrace")
	for _, dir := range []string{"manifests", "crds"} {
		must(t, os.CopyFS(filepath.Join(checkout, dir), os.DirFS("../../"+dir)))
	}
	left, applies := blocks(migrationPage, require.ReadFile(t, "../../"+migrationPage)), 0
	r := docRunner{t: t, left: &left, applies: &applies, replace: []string{"REGISTRY", "localhost"}}
	m := &migration{docRunner: r.in(checkout, os.Getenv("IMAGE_TAG")), audited: newAuditRecorder(t, c, "team-a", "team-b")}
	for _, ns := range m.audited.namespaces {
		w := newWorkloadOf(t, c, ns, 2, templatesWithPVC())
		w.ranOnTekton = func(name string) bool { return !slices.Contains(m.audited.writersOf(ns, name), controller) }
		m.teams = append(m.teams, w)
	}
	for dir, section := range map[string]string{"trial": trialSection, "controller-only": controllerSection, "mine": replaceSection, "back": returnSection} {
		must(t, os.Mkdir(filepath.Join(checkout, "..", dir), 0o755))
		must(t, os.WriteFile(filepath.Join(checkout, "..", dir, "kustomization.yaml"), []byte(m.expand(m.take(migrationPage, section, "resources:"))), 0o644))
	}
	return m
}

// follow runs the next unused kubectl code block in a section of docs/operate/migration.md.
func (m *migration) follow(section string) {
	m.t.Helper()
	m.run(m.take(migrationPage, section, "kubectl"))
}

// expect waits for the next PipelineRun in each test namespace to complete. In namespace i, only the controller engines[i] may write to the
// run's second TaskRun. If signed is true, expect also waits for Tekton Chains to sign the PipelineRun and that TaskRun.
func (m *migration) expect(signed bool, engines ...string) {
	m.t.Helper()
	names := make([]string, len(m.teams))
	for i, w := range m.teams {
		names[i] = w.nextPipelineRun()
	}
	for i, w := range m.teams {
		testcluster.Eventually(m.t, patience, w.ns+"/"+names[i]+" to complete", func() bool {
			must(m.t, w.failed())
			return w.hasCompleted(crds.ResourcePipelineRuns, names[i])
		})
		if got := m.audited.writersOf(w.ns, names[i]+"-b"); fmt.Sprint(got) != "["+engines[i]+"]" {
			m.t.Fatalf("%s/%s-b was written by %v, want only %s", w.ns, names[i], got, engines[i])
		}
		logf("%s/%s ran on %s", w.ns, names[i], engines[i])
		if signed {
			sh(m.t, m.dir, fmt.Sprintf(`kubectl -n %s wait pipelinerun/%s taskrun/%[2]s-b --timeout=2m `+
				`--for=jsonpath='{.metadata.annotations.chains\.tekton\.dev/signed}'=true`, w.ns, names[i]))
			logf("Chains signed it")
		}
	}
}

// The test follows steps 1 to 3 of docs/operate/migration.md against a real Tekton installation, and then undoes them. If Tekton
// Chains is installed, it must sign the runs that Millrace completes after step 1 and after step 2.
func TestEachMigrationStepAndItsReversalLoseNoRun(t *testing.T) {
	m := newMigration(t)
	sh(t, m.dir, `cp "$TEKTON" ../back/tekton-release.yaml`)
	chains := sh(t, m.dir, "kubectl get deployments -A --field-selector metadata.name=tekton-chains-controller -o name") != ""
	end := begin(t, m.teams...)
	m.follow(trialSection)
	m.expect(false, tekton, tekton)
	label := m.take(migrationPage, trialSection, "kubectl label")
	m.run(label)
	m.expect(chains, controller, tekton)
	m.follow(trialSection) // list the runs
	m.follow(trialSection)
	m.expect(false, tekton, tekton)
	m.run(label)

	m.follow(controllerSection)
	m.follow(controllerSection)
	m.expect(chains, controller, controller)
	m.follow(replaceSection)
	m.expect(false, controller, controller)
	m.follow(returnSection)
	m.expect(false, controller, controller)
	m.follow(controllerSection)
	m.expect(false, controller, tekton)
	m.follow(removeSection)
	m.expect(false, tekton, tekton)
	end()

	for _, w := range m.teams {
		w.checkExactlyOnce(t, m.audited)
		m.checkOneWriterAtATime(w)
	}
}

// checkOneWriterAtATime fails the test if Tekton wrote to a run, or to its pod, after Millrace did.
func (m *migration) checkOneWriterAtATime(w *workload) {
	m.t.Helper()
	counts := map[string]int{}
	for _, j := range w.all {
		for _, name := range append([]string{j.name}, j.taskRuns...) {
			switch writers := strings.Join(m.audited.writersOf(w.ns, name), " then "); writers {
			case tekton, controller, tekton + " then " + controller:
				counts[strings.ReplaceAll(writers, "system:serviceaccount:"+system+":", "")]++
			default:
				m.t.Errorf("%s/%s was written by %s", w.ns, name, writers)
			}
		}
	}
	logf("%s: runs by writer: %v", w.ns, counts)
}

func (w *workload) nextPipelineRun() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	next := len(w.all) + 2 // not +1, because the workload may be creating that run right now
	return fmt.Sprintf("p-%d", next+(w.pipelineEvery-next%w.pipelineEvery)%w.pipelineEvery)
}

func (w *workload) hasCompleted(resource, name string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.finalStatus[resource+"/"+name] != ""
}
