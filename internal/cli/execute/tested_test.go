package execute

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/cli/definitions"
	"millrace/internal/cli/git"
	"millrace/internal/cli/plan"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/worktree"
	"millrace/internal/files/edits"
	"millrace/test/util/require"
)

// sharedClaimRun binds two workspaces to one PVC. Its scripts reveal nothing, so only the steps' evidence can cause a warning. The task
// "unit" may be skipped, and takes its Task from the cluster.
const sharedClaimRun = `{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: r}, spec: {
  workspaces: [{name: source, persistentVolumeClaim: {claimName: c}}, {name: app, subPath: app, persistentVolumeClaim: {claimName: c}}],
  pipelineSpec: {workspaces: [{name: source}, {name: app}], tasks: [
    {name: build, workspaces: [{name: source}, {name: app}], taskSpec: {workspaces: [{name: source}, {name: app}], steps: [{image: i, script: ./ci}]}},
    {name: unit, when: [{cel: "true"}], taskRef: {name: unit}, workspaces: [{name: app}]}]}}}`

// startOnWorkingTree does what millrace run does without -f, until the run of sharedClaimRun starts.
func (n *namespace) startOnWorkingTree() (*localRun, runspec.Run) {
	t := n.t
	set, err := definitions.Load(t.Context(), definitions.Source{Paths: []string{"-"}, Stdin: strings.NewReader(sharedClaimRun)})
	must(t, err)
	tree, err := worktree.ParseSource("", ".")
	p, err := plan.New(plan.Input{
		Arguments: plan.Arguments{Caches: []string{"app/build"}}, Definitions: set,
		WorkingTree: &plan.WorkingTree{Source: tree, Err: err, Checkout: git.In(".").Checkout(t.Context())},
	})
	must(t, err)
	r := n.createFor(p)
	must(t, r.start(t.Context()))
	run, err := r.client.GetRun(t.Context(), crds.KindPipelineRun, r.execution.run.GetName())
	must(t, err)
	return r, run
}

// lastLines completes a run of sharedClaimRun, and returns what the command then prints. A task without an entry in reports is skipped.
func (n *namespace) lastLines(r *localRun, status string, reports map[string]string) string {
	var children, skipped []string
	for task, spec := range map[string]string{"build": "{}", "unit": "{taskRef: {name: unit}}"} {
		report, ran := reports[task]
		if !ran {
			skipped = append(skipped, "{name: "+task+", reason: Because}")
			continue
		}
		children = append(children, fmt.Sprintf("{kind: TaskRun, name: %s-%s, pipelineTaskName: %[2]s}", r.run.Name, task))
		n.Apply("taskruns/ci/"+r.run.Name+"-"+task, fmt.Sprintf(`{spec: %s, status: {annotations: {%s: %q}},
			metadata: {labels: {tekton.dev/pipelineRunUID: %q, tekton.dev/pipelineTask: %s, tekton.dev/task: %[5]s}}}`,
			spec, crds.StatusEdits, report, r.run.UID, task))
	}
	n.Apply("pipelineruns/ci/"+r.run.Name, "status: {childReferences: ["+strings.Join(children, ",")+"], skippedTasks: ["+strings.Join(skipped, ",")+"]}")
	completed, err := r.client.AwaitRun(n.t.Context(), n.complete(r, status).run)
	must(n.t, err)
	r.printed.Reset()
	must(n.t, r.reportWhatWasTested(n.t.Context(), completed))
	return r.printed.String()
}

// runStep runs a script in one of a run's workspaces, between the checks that the entrypoint makes. It returns the output and the report.
func (n *namespace) runStep(run runspec.Run, workspace, script string) (output, report string) {
	var list edits.List
	must(n.t, json.Unmarshal([]byte(run.GetAnnotations()[crds.AnnotationEdits]), &list))
	b := runspec.Binding(run, workspace)
	dir := filepath.Join(n.volume(run, workspace), b.SubPath)
	files := list.Mounted(edits.ClaimPrefix+b.PersistentVolumeClaim.ClaimName, b.SubPath, dir)
	finish := edits.Check(files)
	if output = shell(n.t, dir, script); len(files) == 0 {
		return output, ""
	}
	return output, "s " + finish() + "\n"
}

// Guarantee 4: success without a warning means that the edit was tested.
func TestSuccessWithoutAWarningHasTestedTheEdit(t *testing.T) {
	const (
		build   = `mkdir -p build; [ build/out -nt main ] || cp main build/out; cat build/out; ls; ` // the rule of make
		task    = `w ../unit.yaml "{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: $NAME}, spec: {description: v$V}}"`
		push    = "git add -A; " + commit + " --allow-empty -m $V; git update-ref refs/remotes/origin/topic HEAD"
		publish = push + "; cp ../unit.yaml $CLUSTER"
	)
	userEdits := []string{
		"w main $V", "w main $V; w new$V x", "w main $V; touch -d 2001-01-01 main", "w new$V x", "rm -f extra",
		"git add -A; " + commit + " --allow-empty -m $V", ":",
		"NAME=unit; " + task, "NAME=renamed; " + task + "; git add -A; " + commit + " -m $V", "NAME=unit; " + task + "; " + publish,
		"NAME=unit; " + task + "; " + publish + "; w main $V", "NAME=unit; " + task + "; " + push, "NAME=unit; " + task + "; " + push + "; w main $V",
	}
	resets := []string{
		"git checkout -q -- .; BUILD", "git clean -qf; BUILD", "git diff --quiet HEAD main || w main other; BUILD",
		"git stash -q; BUILD git stash pop -q >/dev/null 2>&1 || :",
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
			tested, report := n.runStep(run, "app", strings.Replace(script, "BUILD", build, 1))
			reports := map[string]string{"build": report}
			if random.IntN(6) > 0 {
				_, reports["unit"] = n.runStep(run, "app", ":")
				tested += require.ReadFile(t, inCluster)
			}
			if random.IntN(6) == 0 { // the user goes on working
				shell(t, "app", fmt.Sprintf([]string{"w main saved%d", "w saved%d x"}[random.IntN(2)], round))
				script += " and a save"
			}
			printed := n.lastLines(r, status, reports)

			warned, want := strings.Contains(printed, "warning"), shell(t, "app", "cat main; echo build; ls; cat ../unit.yaml")
			if status == "True" && (!warned && tested != want || warned && script == "BUILD" && tested == want) {
				t.Fatalf("seed %d, round %d: %q tested %q instead of %q, and the command printed:\n%s", seed, round, script, tested, want, printed)
			}
			if seen := strings.Contains(printed, " were seen by "); seen && warned || !seen && !warned && status == "True" {
				t.Fatalf("seed %d, round %d: the last line contradicts the warnings:\n%s", seed, round, printed)
			}
			for _, outcome := range []string{"were seen", "was skipped", "has your changes to Task", "they differ", "changed after the upload", "during step"} {
				counts[outcome] += strings.Count(printed, outcome)
			}
		}
	}
	if slices.Min(slices.Collect(maps.Values(counts))) < 3 {
		t.Errorf("too few cases: %v", counts)
	}
}

func TestLastLinesSayWhatHappenedToTheFiles(t *testing.T) {
	const doubt = ", so your version may not have been tested\nThe run may not have tested all of your changes; see the warnings above\n"
	for _, tc := range []struct{ edit, first, second, want string }{
		{"w main.c new", ":", "cat main.c", "Your latest changes were seen by "},
		{":", ":", "cat main.c", "Your files were seen by "},
		{"w main.c new", "mkdir src; mv main.c src", ":", `main.c was moved or removed during step "build/s"` + doubt},
		{"w main.c new; w gen.c new", "rm gen.c", "cp main.c gen.c", `gen.c was moved or removed during step "build/s"` + doubt},
		{"w main.c new; w gen.c new", "rm gen.c", "git checkout -q main.c", `main.c (one of 2 altered files) was reverted during step "build/s"` + doubt},
		{"touch -d 2001-01-01 gen.c", "rm -r ./*", ":", `gen.c was moved or removed during step "build/s"` + doubt},
	} {
		n := newNamespace(t, "app/main.c=old", "app/gen.c=old")
		shell(t, ".", "git init -q; git add .; "+commit+" -m first; cd app; "+tc.edit)
		r, run := n.startOnWorkingTree()
		_, first := n.runStep(run, "app", tc.first)
		_, second := n.runStep(run, "app", tc.second)
		printed := n.lastLines(r, "True", map[string]string{"build": first + second, "unit": ""})
		require.Contains(t, printed, tc.want)
		require.Equal(t, strings.Contains(printed, "not seen by build"), false)
	}
}

func TestEvidenceNamesTheTasksAndEachAffectedFile(t *testing.T) {
	const doubt = ", so your version may not have been tested"
	for reports, want := range map[string]evidence{
		"a=s intact,b=,finally=s removed during f": {seen: []string{"a"}, unseen: []string{"b", "finally"}, anyIntact: true, anyLost: true},
		"b=s reverted during f,c=s reverted before f": {
			unseen: []string{"b", "c"}, anyLost: true, warnings: []string{`f was reverted during step "b/s"` + doubt},
		},
		"a=s removed during gen.c\nt rewritten during f g": {
			unseen: []string{"a"}, anyLost: true,
			warnings: []string{`gen.c was moved or removed during step "a/s"` + doubt, `f g was rewritten during step "a/t"` + doubt},
		},
	} {
		got := weighEvidence(collect.Map(strings.Split(reports, ","), func(entry string) runspec.Run {
			name, report, _ := strings.Cut(entry, "=")
			return decode[crds.TaskRun](t, fmt.Sprintf(`{metadata: {labels: {tekton.dev/pipelineTask: %s, tekton.dev/memberOf: %[1]s}},
				status: {annotations: {%s: %q}}}`, name, crds.StatusEdits, report))
		}))
		require.Equal(t, fmt.Sprintf("%+v", got), fmt.Sprintf("%+v", want))
	}
}

func TestSkippedStepOfASucceededTaskIsNamed(t *testing.T) {
	for status, want := range map[string][]string{"True": {`step "a/unit" was skipped, so it did not test your files`}, "False": nil} {
		task := decode[crds.TaskRun](t, fmt.Sprintf(`{metadata: {name: a}, spec: {workspaces: [{name: source}]},
			status: {conditions: [{type: Succeeded, status: %q}], steps: [{name: first}, {name: unit, terminationReason: Skipped}]}}`, status))
		require.Equal(t, weighEvidence([]runspec.Run{task}).warnings, want)
	}
}

func TestIgnoredFailureIsNamed(t *testing.T) {
	const (
		child     = `{metadata: {name: a}, spec: {workspaces: [%s]}, status: {conditions: [{type: Succeeded, status: %q}], %s}}`
		continued = "steps: [{name: s, terminationReason: Continued, terminated: {exitCode: 1, reason: Completed}}]"
		ignored   = " failed without failing the run, so it may not have tested your files"
	)
	for _, tc := range []struct {
		child     runspec.Run
		top, want string
	}{
		{decode[crds.TaskRun](t, fmt.Sprintf(child, "{name: w}", "False", "")), "True", `task "a"` + ignored},
		{decode[crds.PipelineRun](t, fmt.Sprintf(child, "{name: w}", "False", "")), "True", `task "a"` + ignored},
		{decode[crds.TaskRun](t, fmt.Sprintf(child, "{name: w}", "True", continued)), "True", `step "a/s"` + ignored},
		{decode[crds.TaskRun](t, fmt.Sprintf(child, "{name: w}", "False", "")), "False", ""},
		{decode[crds.TaskRun](t, fmt.Sprintf(child, "", "False", "")), "True", ""},
	} {
		top := decode[crds.PipelineRun](t, fmt.Sprintf(child, "{name: w}", tc.top, ""))
		require.Equal(t, strings.Join(weighEvidence([]runspec.Run{tc.child, top}).warnings, "\n"), tc.want)
	}
}

func TestLastLineNamesAnUploadedPartOfTheRepository(t *testing.T) {
	for dir, want := range map[string]string{".": "Your latest changes", "./app": "Your latest changes in ./app"} {
		n := newNamespace(t, "app/main", "lib/util")
		shell(t, ".", "git init -q")
		_, subject, _ := n.start(dir).checkLocalFiles(t.Context())
		require.Equal(t, subject, want)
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
			require.Contains(t, printed, "warning: cannot tell which definitions and files the tasks used: forbidden")
			require.Equal(t, strings.Contains(printed, "were seen"), false)
		})
	}
}
