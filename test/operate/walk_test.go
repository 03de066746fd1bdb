//go:build e2e

package operate

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"millrace/test/util/testcluster"
)

// A walk takes migration steps forwards and back, at random moments, while generated runs are in flight on a cluster with Tekton.
type walk struct {
	*migration

	random     *rand.Rand
	coschedule string
	ledgers    string // a directory on the node
	runs       []*generatedRun
	kept       []string          // see migration.settings
	stored     map[string]string // see checkStored
	newest     bool              // whether Tekton is v1.20 or later

	step, transitions int // step 0 is Tekton alone
}

// Each seed is one round trip from Tekton to step 3 and back. Consecutive seeds cycle through the tools and the coschedule modes,
// which are paired differently every 1000 seeds.
func TestRandomWalkThroughTheMigrationChangesNoValue(t *testing.T) {
	from := envInt(t, "FROM", 1)
	for seed := from; seed < from+envInt(t, "ROUNDS", 4) && !t.Failed(); seed++ {
		t.Run(fmt.Sprint("FROM=", seed), func(t *testing.T) {
			w := &walk{migration: newMigration(t, os.Getenv("TEKTON")), random: rand.New(rand.NewPCG(uint64(seed), 0))}
			w.tool = []string{withKustomize, withHelm, withTemplate, withServerSideApply}[seed%4]
			w.coschedule = []string{"workspaces", "pipelineruns", "disabled", "isolate-pipelinerun"}[(seed+seed/1000)%4]
			w.prepare()
			audited, route := newAuditRecorder(t, w.c, "team-a", "team-b"), w.route()
			logf("seed %d: %s, coschedule %s, steps %v", seed, w.tool, w.coschedule, route)
			for _, step := range route {
				w.moveTo(step)
			}
			w.checkRuns()
			w.checkStored("the last run")
			w.checkWriters(audited)
			w.checkLeftovers()
		})
	}
}

func (w *walk) prepare() {
	dir, err := os.MkdirTemp(w.c.disk, "walk-")
	must(w.t, err)
	w.ledgers = filepath.Base(dir)
	w.release(0)
	w.stored = map[string]string{}
	w.newest = shell(w.t, w.dir, "kubectl get --raw /apis/tekton.dev/v1/stepactions").err == nil
	for _, ns := range []string{"team-a", "team-b"} {
		sh(w.t, w.dir, fmt.Sprintf("kubectl get namespace %s || kubectl create namespace %[1]s", ns))
		sh(w.t, w.dir, "kubectl -n "+ns+" apply -f - <<'END'\n"+walkDefinitions(ns, w.newest)+"END")
	}
	sh(w.t, w.dir, w.withTool("kubectl apply -f ../back/tekton-release.yaml")+operatorsChanges) // the apply makes this tool the fields' manager
	w.configure("feature-flags", "per-namespace-configuration", "true")
	w.configure("feature-flags", "enable-artifacts", strconv.FormatBool(!w.newest)) // an older Tekton ignores the namespaces' ConfigMaps
	w.checkStored("the preparation")
	w.configure("feature-flags", "coschedule", w.coschedule)
	w.configure("feature-flags", "enable-provenance-in-status", pick(w.random, "true", "false"))
}

func (w *walk) configure(configMap, key, value string) {
	sh(w.t, w.dir, fmt.Sprintf(`kubectl -n %s patch configmap %s -p '{"data":{%q:%q}}'`, system, configMap, key, value))
	w.kept = w.settings()
}

// route returns eight or nine transitions that take and undo steps 2 and 3, and end with Tekton alone.
func (w *walk) route() []int {
	next := [][]int{0: {1, 2, 3}, 1: {0, 2, 3}, 2: {1, 3}, 3: {2}}
	if w.tool == withHelm {
		next[0] = []int{1} // the page's other commands upgrade a release
	}
	for {
		route := []int{pick(w.random, next[0]...)}
		for route[len(route)-1] != 0 {
			route = append(route, pick(w.random, next[route[len(route)-1]]...))
		}
		if (len(route) == 8 || len(route) == 9) && slices.Contains(route, 3) && strings.Contains(fmt.Sprint(route), "1 2 1") {
			return route
		}
	}
}

// release lets the tasks continue that wait for up to the given number of transitions.
func (w *walk) release(transitions int) {
	for n := range transitions + 1 {
		must(w.t, os.WriteFile(filepath.Join(w.c.disk, w.ledgers, strconv.Itoa(n)), nil, 0o644))
	}
}

func (w *walk) upTo(seconds int) time.Duration {
	return time.Duration(w.random.IntN(seconds*1000)) * time.Millisecond
}

// moveTo makes one transition. It starts runs before and during the transition, and may change a setting or a namespace's engine.
func (w *walk) moveTo(step int) {
	w.await(time.Minute, 3) // keeps a slow machine from piling up runs
	var creators sync.WaitGroup
	defer creators.Wait()
	for i := range 7 {
		// On one node, isolated pipelines run one at a time.
		pipeline := i == 0 || w.random.IntN(3) > 0 && w.coschedule != "isolate-pipelinerun"
		run, delay := w.generateRun(fmt.Sprint("r", len(w.runs)), pipeline, w.transitions+pick(w.random, 0, 1, 2)), w.upTo(1+3*i)
		w.runs = append(w.runs, run)
		creators.Go(func() { time.Sleep(delay); w.create(run) })
	}
	time.Sleep(w.upTo(12))
	if pick(w.random, true, false, false) {
		w.configure("config-defaults", "default-pod-template", fmt.Sprintf("env: [{name: SITE_%d, value: x}]", w.random.Uint32()))
	}
	if w.step == 1 {
		w.follow(trialSection, pick(w.random, "engine=millrace", "engine-"))
	}
	logf("step %d to step %d", w.step, step)
	w.takeStep(step)
	time.Sleep(w.upTo(6))
	transition := fmt.Sprintf("going from step %d to step %d", w.step, step)
	w.wantSettings(w.kept, transition)
	w.checkStored(transition)
	w.step, w.transitions, w.kept = step, w.transitions+1, w.settings()
	w.release(w.transitions)
}

func (w *walk) takeStep(step int) {
	switch {
	case step == 0:
		w.release(w.transitions + 2) // the removal waits for the runs
		w.remove()
	case step == 1 && w.step == 0:
		w.follow(trialSection, "apply")
	case step == 1:
		w.follow(controllerSection, "--replicas=1")
	case step == 2 && w.step == 3:
		if !w.newest {
			w.follow(returnSection, "storedVersions")
		}
		w.follow(returnSection, "kubectl apply")
	case step == 2:
		w.follow(controllerSection, "apply")
		w.follow(controllerSection, "--replicas=0")
	default:
		if pick(w.random, true, false) && w.tool != withHelm { // Helm makes its own check
			w.applyFullTooEarly()
			w.awaitConversion()
			time.Sleep(w.upTo(15))
		}
		w.follow(replaceSection, "kubectl")
	}
	w.awaitConversion()
}

func (w *walk) awaitConversion() {
	testcluster.Eventually(w.t, patience, "v1beta1 to be served", func() bool {
		return shell(w.t, w.dir, "kubectl -n team-a get tasks.v1beta1.tekton.dev plain").err == nil
	})
}

// create retries, because Tekton's webhook rejects every run while it starts.
func (w *walk) create(run *generatedRun) {
	for deadline := time.Now().Add(patience); ; time.Sleep(time.Second) {
		created := shell(w.t, w.dir, "kubectl -n "+run.namespace+" create --validate=false -f - <<'END'\n"+run.yaml+"\nEND")
		if created.err == nil {
			return
		}
		if !strings.Contains(created.stderr, "failed calling webhook") || time.Now().After(deadline) {
			w.t.Errorf("create %s: %s", run.name, created.stderr)
			return
		}
	}
}

// await waits until at most the given number of released runs are unfinished. It returns "STATUS RESULT: MESSAGE" by run.
func (w *walk) await(limit time.Duration, unfinished int) map[string]string {
	const list = `kubectl get pipelineruns,taskruns -A -o jsonpath='{range .items[*]}{.metadata.name} {.status.conditions[0].status} ` +
		`{.status.results[0].value}: {.status.conditions[0].message}{"\n"}{end}' -l '!tekton.dev/pipelineRun'`
	for deadline := time.Now().Add(limit); ; time.Sleep(3 * time.Second) {
		outcomes, count := map[string]string{}, 0
		for line := range strings.Lines(sh(w.t, w.dir, list)) {
			name, outcome, _ := strings.Cut(line, " ")
			outcomes[name] = strings.TrimSpace(outcome)
		}
		for _, run := range w.runs {
			if status, _, _ := strings.Cut(outcomes[run.name], " "); run.until <= w.transitions && status != "True" && status != "False" {
				count++
			}
		}
		if count <= unfinished || time.Now().After(deadline) {
			return outcomes
		}
	}
}

func (w *walk) checkRuns() {
	w.transitions += 2
	w.release(w.transitions)
	outcomes := w.await(patience/2, 0)
	for _, run := range w.runs {
		text, _ := os.ReadFile(filepath.Join(w.c.disk, w.ledgers, run.name)) // a missing file shows in the diff
		diff := cmp.Diff(run.ledger, slices.Sorted(strings.SplitSeq(strings.TrimSpace(string(text)), "\n")))
		if got := outcomes[run.name]; diff != "" || !strings.HasPrefix(got, "True "+run.result+":") {
			w.t.Errorf("%s/%s: got %q, want the result %s; its steps (-want +got):\n%s", run.namespace, run.name, got, run.result, diff)
		}
	}
}

// checkWriters fails the test if Tekton wrote to an object of a run after Millrace had written the run's status.
func (w *walk) checkWriters(audited *auditRecorder) {
	counts := map[string]int{}
	for _, run := range w.runs {
		writers := strings.ReplaceAll(strings.Join(audited.writersOf(run.namespace, run.name), " then "), "system:serviceaccount:"+system+":", "")
		counts[writers]++
		for _, r := range audited.tektonsWritesAfterTakeover(run.namespace, run.name) {
			w.t.Errorf("after the takeover of %s, Tekton could %s %s/%s", run.name, r.Verb, r.Resource, r.Name)
		}
	}
	logf("%d runs, by writer: %v", len(w.runs), counts)
}

// checkLeftovers checks that each run has kept or deleted its one PVC, as the coschedule mode demands, and leaves nothing when deleted.
func (w *walk) checkLeftovers() {
	var want, got []string
	for _, run := range w.runs {
		if run.keepsPVC(w.coschedule) {
			want = append(want, "persistentvolumeclaim/"+run.name)
		}
	}
	const list = "kubectl get persistentvolumeclaims,statefulsets -A -o name"
	for line := range strings.Lines(sh(w.t, w.dir, list)) {
		name, _, _ := strings.Cut(line, "-")
		got = append(got, name)
	}
	if diff := cmp.Diff(slices.Sorted(slices.Values(want)), slices.Sorted(slices.Values(got))); diff != "" {
		w.t.Errorf("PVCs and StatefulSets (-want +got):\n%s", diff)
	}
	if !w.t.Failed() {
		sh(w.t, w.dir, "for ns in team-a team-b; do kubectl -n $ns delete pipelineruns,taskruns --all --wait=false --ignore-not-found; done")
		testcluster.Eventually(w.t, patience, "the PVCs to be deleted", func() bool { return sh(w.t, w.dir, list) == "" })
	}
}
