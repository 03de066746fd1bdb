package execute

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"millrace/crds"
	"millrace/internal/cli/cmd/run/definitions"
	"millrace/internal/cli/cmd/run/plan"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/worktree"
	"millrace/test/util/require"
)

// sharedClaimRun binds two workspaces to one PVC. The task "unit" may be skipped, and takes its Task from the cluster.
const sharedClaimRun = `{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: r}, spec: {
  workspaces: [{name: source, persistentVolumeClaim: {claimName: c}}, {name: app, subPath: app, persistentVolumeClaim: {claimName: c}}],
  pipelineSpec: {workspaces: [{name: source}, {name: app}], tasks: [
    {name: build, workspaces: [{name: source}, {name: app}], taskSpec: {workspaces: [{name: source}, {name: app}], steps: [{image: i, script: ./ci}]}},
    {name: unit, when: [{cel: "true"}], taskRef: {name: unit}, workspaces: [{name: app}]}]}}}`

const cloningRun = `{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: r}, spec: {
  workspaces: [{name: source, volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}}],
  pipelineSpec: {tasks: [{name: build, taskSpec: {steps: [{image: i, script: git clone https://example.com/team/app $(workspaces.source.path)}]}}]}}}`

// A task's report for lastLines has some of these words.
const mounted, fetched, noStep = "mounted ", "fetched ", "no step"

func (n *namespace) startOnWorkingTree() (*localRun, runspec.Run) {
	return n.startWith(sharedClaimRun, "app/build")
}

// planOnWorkingTree returns the plan of millrace run without -f.
func planOnWorkingTree(t *testing.T, text string, caches ...string) *plan.Plan {
	t.Helper()
	set, err := definitions.Load(t.Context(), definitions.Source{Paths: []string{"-"}, Stdin: strings.NewReader(text)})
	must(t, err)
	tree, err := worktree.ParseWorkingTree(".")
	checkout := tree.Checkout(t.Context())
	p, err := plan.New(plan.Input{
		Caches: caches, Definitions: set, Uploaded: &checkout, WorkingTree: &plan.WorkingTree{Source: tree, Err: err, Checkout: checkout},
	})
	must(t, err)
	return p
}

// startWith does what millrace run does without -f, until a run starts.
func (n *namespace) startWith(text string, caches ...string) (*localRun, runspec.Run) {
	t := n.t
	r := n.createFor(planOnWorkingTree(t, text, caches...))
	must(t, r.start(t.Context()))
	run, err := r.client.GetRun(t.Context(), crds.KindPipelineRun, r.execution.run.GetName())
	must(t, err)
	return r, run
}

// lastLines completes a run of sharedClaimRun, and returns what the command prints, and its error. A task without an entry in reports is skipped.
func (n *namespace) lastLines(r *localRun, status string, reports map[string]string) string {
	var children, skipped []string
	for task, spec := range map[string]string{"build": "", "unit": "taskRef: {name: unit}, "} {
		report, ran := reports[task]
		if !ran {
			skipped = append(skipped, "{name: "+task+", reason: Because}")
			continue
		}
		children = append(children, fmt.Sprintf("{kind: TaskRun, name: %s-%s, pipelineTaskName: %[2]s}", r.run.Name, task))
		workspaces, steps := "", "{name: s, terminated: {exitCode: 0}}"
		if strings.Contains(report, mounted) {
			workspaces = "{name: w, persistentVolumeClaim: {claimName: " + filepath.Base(n.volume(r.execution.run, "source")) + "}}"
		}
		if strings.Contains(report, noStep) {
			steps = ""
		}
		n.Apply("taskruns/ci/"+r.run.Name+"-"+task, fmt.Sprintf(`{spec: {%sworkspaces: [%s]}, status: {steps: [%s], annotations: {%s: "%t"}},
			metadata: {labels: {tekton.dev/pipelineRunUID: %q, tekton.dev/pipelineTask: %s, tekton.dev/task: %[7]s}}}`,
			spec, workspaces, steps, crds.StatusFetched, strings.Contains(report, fetched), r.run.UID, task))
	}
	n.Apply("pipelineruns/ci/"+r.run.Name, "status: {childReferences: ["+strings.Join(children, ",")+"], skippedTasks: ["+strings.Join(skipped, ",")+"]}")
	completed, err := r.client.AwaitRun(n.t.Context(), n.complete(r, status).run)
	must(n.t, err)
	r.printed.Reset()
	if err := r.reportWhatWasTested(n.t.Context(), completed); err != nil {
		return r.printed.String() + "error: " + err.Error()
	}
	return r.printed.String()
}

func (v verdict) lines() []string { return slices.Concat(v.untested, v.warnings, v.facts) }

// Guarantee 4: success without a warning means that the edit was tested.
func TestSuccessWithoutAWarningHasTestedTheEdit(t *testing.T) {
	const (
		build   = `mkdir -p build; [ build/out -nt main ] || cp main build/out; cat build/out; ls; ` // the rule of make
		task    = `w ../unit.yaml "{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: $NAME}, spec: {description: v$V}}"`
		push    = "git add -A; " + commit + " --allow-empty -m $V; git update-ref refs/remotes/origin/main HEAD"
		publish = push + "; cp ../unit.yaml $CLUSTER"
	)
	userEdits := []string{
		"w main $V", "w main $V; w new$V x", "w main $V; touch -d 2001-01-01 main", "w new$V x", "rm -f extra",
		"git add -A; " + commit + " --allow-empty -m $V", ":",
		"NAME=unit; " + task, "NAME=renamed; " + task + "; git add -A; " + commit + " -m $V", "NAME=unit; " + task + "; " + publish,
		"NAME=unit; " + task + "; " + publish + "; w main $V", "NAME=unit; " + task + "; " + push, "NAME=unit; " + task + "; " + push + "; w main $V",
	}
	resets := []string{
		"git checkout -q -- .; BUILD", "git clean -qf; BUILD", "git stash -q; BUILD git stash pop -q >/dev/null 2>&1 || :",
	}
	counts := map[string]int{}
	for seed := range uint64(5) {
		n, random := newNamespace(t, "app/main=first", "app/extra", ".gitignore=build"), rand.New(rand.NewPCG(seed, 80))
		inCluster := filepath.Join(t.TempDir(), "unit.yaml")
		shell(t, ".", "git config --global user.name n; git config --global user.email e; git init -q; cd app; V=first NAME=unit CLUSTER="+
			inCluster+"; "+task+"; "+publish)
		for round := range 10 {
			shell(t, "app", fmt.Sprintf("V=%d CLUSTER=%s; %s", round, inCluster, userEdits[random.IntN(len(userEdits))]))
			n.Apply("tasks/ci/unit", require.ReadFile(t, inCluster))
			r, run := n.startOnWorkingTree()
			script, status := "BUILD", []string{"True", "True", "True", "False"}[random.IntN(4)]
			if status == "False" { // the run fails before it builds, so the cache stays behind the sources
				script = ":"
			} else if random.IntN(2) == 0 {
				script = resets[random.IntN(len(resets))]
			}
			tested, reports := shell(t, n.volume(run, "source")+"/app", strings.Replace(script, "BUILD", build, 1)), map[string]string{"build": mounted}
			if random.IntN(6) > 0 {
				reports["unit"] = mounted
				tested += require.ReadFile(t, inCluster)
			}
			if random.IntN(6) == 0 { // the user goes on working
				shell(t, "app", fmt.Sprintf([]string{"w main saved%d", "w saved%d x"}[random.IntN(2)], round))
				script += " and a save"
			}
			printed := n.lastLines(r, status, reports)

			doubted := strings.Contains(printed, "warning") || strings.Contains(printed, "error: ")
			want, skipped := shell(t, "app", "cat main; echo build; ls; cat ../unit.yaml"), strings.Contains(printed, "; skipped: unit")
			if skipped {
				tested += shell(t, ".", "cat unit.yaml")
			}
			if status == "True" && doubted == (tested == want) && len(reports) == 2 || status == "True" && !doubted && tested != want {
				t.Fatalf("seed %d, round %d: %q tested %q instead of %q, and the command printed:\n%s", seed, round, script, tested, want, printed)
			}
			if seen := strings.Contains(printed, "Your "); seen && doubted || !seen && !doubted && status == "True" {
				t.Fatalf("seed %d, round %d: the last line contradicts the warnings:\n%s", seed, round, printed)
			}
			for _, outcome := range []string{"were seen", "skipped: unit", "has your changes to Task", "they differ", "changed during the run", "error: "} {
				counts[outcome] += strings.Count(printed, outcome)
			}
		}
	}
	if slices.Min(slices.Collect(maps.Values(counts))) < 3 {
		t.Errorf("too few cases: %v", counts)
	}
}

func TestExitCodeRestsOnWhatTheStepsFetchedOrMounted(t *testing.T) {
	const (
		failed = "error: the run succeeded, but did not test your changes:\n  "
		unused = failed + `no task that ran uses the workspace "source", so the result does not depend on the upload`
	)
	for name, tc := range map[string]struct {
		run     string
		reports map[string]string
		want    string
	}{
		"mounted":     {sharedClaimRun, map[string]string{"build": mounted, "unit": ""}, "Your latest changes were seen by build; not seen by unit\n"},
		"not mounted": {sharedClaimRun, map[string]string{"unit": ""}, unused},
		"no step ran": {sharedClaimRun, map[string]string{"build": mounted + noStep}, unused},
		"fetched":     {cloningRun, map[string]string{"build": fetched, "unit": ""}, "Your latest changes were fetched by build\n"},
		"not fetched": {cloningRun, map[string]string{"build": "", "unit": ""}, failed + "no step fetched your commit "},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNamespace(t, "app/main.c=old")
			shell(t, ".", "git init -q; git remote add origin git@example.com:team/app; git add .; "+commit+" -m first; w app/main.c new")
			r, _ := n.startWith(tc.run)
			require.Contains(t, n.lastLines(r, "True", tc.reports), tc.want)
			r.plan.AllowUntested = true
			require.Equal(t, strings.Contains(n.lastLines(r, "True", tc.reports), "error"), false)
		})
	}
}

func TestSkippedReleaseIsAFact(t *testing.T) {
	n := newNamespace(t, "app/main=old")
	shell(t, ".", "git init -q")
	r, _ := n.startOnWorkingTree()
	require.Equal(t, n.lastLines(r, "True", map[string]string{"build": mounted}), "Your latest changes were seen by build; skipped: unit\n")
}

func TestLastLineNamesAnUploadedPartOfTheRepository(t *testing.T) {
	for dir, want := range map[string]string{".": "Your latest changes", "./app": "Your latest changes in ./app"} {
		n := newNamespace(t, "app/main", "lib/util")
		shell(t, ".", "git init -q")
		require.Equal(t, n.start(dir).checkLocalFiles(t.Context()).subject, want)
	}
}

func TestUnreadableTaskRunsAreNamed(t *testing.T) {
	for name, uploads := range map[string]bool{"with an upload": true, "without an upload": false} {
		t.Run(name, func(t *testing.T) {
			n := newNamespace(t, "app/main")
			r, _ := n.startOnWorkingTree()
			if !uploads {
				r.plan.Uploads = nil
			}
			n.Handle("GET .*/taskruns$", func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "forbidden", http.StatusForbidden) })
			printed := n.lastLines(r, "True", map[string]string{"unit": ""})
			require.Contains(t, printed, "cannot tell which definitions and files the tasks used: forbidden")
			require.Equal(t, strings.Contains(printed, "were seen"), false)
		})
	}
}
