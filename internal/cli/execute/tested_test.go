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
	tree, err := worktree.ParseWorkingTree(".")
	p, err := plan.New(plan.Input{
		Caches: []string{"app/build"}, Definitions: set,
		WorkingTree: &plan.WorkingTree{Source: tree, Err: err, Checkout: tree.Checkout(t.Context())},
	})
	must(t, err)
	r := n.createFor(p)
	must(t, r.start(t.Context()))
	run, err := r.client.GetRun(t.Context(), crds.KindPipelineRun, r.execution.run.GetName())
	must(t, err)
	return r, run
}

// lastLines completes a run of sharedClaimRun, and returns what the command prints, and its error. A task without an entry in reports is skipped.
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
	if err := r.reportWhatWasTested(n.t.Context(), completed); err != nil {
		return r.printed.String() + "error: " + err.Error()
	}
	return r.printed.String()
}

func (v verdict) lines() []string { return slices.Concat(v.untested, v.warnings, v.facts) }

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
		"git diff --quiet $PUSHED main || git show $PUSHED:./main >main; BUILD",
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
			tested, report := n.runStep(run, "app", "PUSHED=origin/main; "+strings.Replace(script, "BUILD", build, 1))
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

func TestLastLinesSayWhatHappenedToTheFiles(t *testing.T) {
	const (
		seen     = "Your latest changes were seen by build; not seen by unit\n"
		altered  = "; an altered version was seen by build; not seen by unit\n"
		doubt    = ", so your version may not have been tested\nThe uploaded files were altered during the run" + altered
		failed   = "error: the run succeeded, but did not test your changes:\n  "
		allow    = "\nIf that is intended, pass --allow-untested"
		reverted = failed + `main.c was reverted during step "build/s" to the version without your changes` + allow
		revert   = "git show origin/main:./main.c >main.c"
	)
	for name, tc := range map[string]struct{ edit, first, second, want string }{
		"edit":                   {"w main.c new", ":", "cat main.c", seen},
		"no edit":                {":", ":", "cat main.c", "Your files were seen by build; not seen by unit\n"},
		"no edit, and a cleanup": {"touch -d 2001-01-01 gen.c", "rm -r ./*", ":", "Your files were altered during the run" + altered},
		"git restores the edit":  {"w main.c new; w added x", "git reset -q --hard; git clean -qfdx; git stash -q", "cat main.c", seen},
		"formatter":              {"w main.c new", "sed -i s/x/y/ main.c", "cat main.c", `main.c was rewritten during step "build/s"` + "\n" + seen},
		"stamp after the test":   {"w main.c new", "cat main.c", "echo 1.2 >>main.c", `main.c was rewritten during step "build/s"` + "\n" + seen},
		"cleanup after the test": {"w main.c new", "cat main.c", "rm ./*", `main.c was moved or removed during step "build/s"` + "\n" + seen},
		"moved": {"w main.c new", "mkdir src; mv main.c src", ":",
			`millrace: warning: main.c was moved or removed during step "build/s"` + doubt},
		"old report": {"w report old", "echo new >report", ":", `millrace: warning: report was rewritten during step "build/s"` + doubt},
		"every step writes": {"w main.c new", "echo a >main.c; w main.c new", "w main.c new",
			`millrace: warning: main.c was rewritten during step "build/s", so your version may not have been tested` +
				"\nThe uploaded files were seen by build; not seen by unit\n"},
		"reverted":          {"w main.c new", revert, "cat main.c", reverted},
		"reverted later":    {"w main.c new", "ls", revert + "; cat main.c", reverted},
		"commit reverted":   {"w main.c new; " + commit + " -am new", "ls", revert, reverted},
		"deletion reverted": {"rm main.c", "ls", revert, reverted},
		"overwritten": {"w main.c new", "echo released >main.c", "cat main.c",
			failed + `main.c was rewritten during step "build/s", before any other step had run on your version` + allow},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNamespace(t, "app/main.c=old", "app/gen.c=old")
			shell(t, ".", "git init -q; git add .; "+commit+" -m first; git update-ref refs/remotes/origin/main HEAD; cd app; "+tc.edit)
			r, run := n.startOnWorkingTree()
			_, first := n.runStep(run, "app", tc.first)
			_, second := n.runStep(run, "app", tc.second)
			reports := map[string]string{"build": strings.ReplaceAll(first+second, n.volume(run, "app")+"/app/", ""), "unit": ""}
			require.Equal(t, n.lastLines(r, "True", reports), tc.want)
			r.plan.AllowUntested = true
			require.Equal(t, strings.Contains(n.lastLines(r, "True", reports), "error"), false)
		})
	}
}

func TestLastLineNamesTheTasksByWhatTheySaw(t *testing.T) {
	for reports, want := range map[string]string{
		"a=s intact,b=,finally=s removed during f":       "F were seen by a, finally; not seen by b",
		"a=s rewritten during f,b=s rewritten before f":  "F were seen by a; an altered version was seen by b",
		"a=s removed during f\nt removed before f,a=,b=": "F were altered during the run; an altered version was seen by a; not seen by b",
		"a=": "",
	} {
		found := gatherEvidence(collect.Map(strings.Split(reports, ","), func(entry string) runspec.Run {
			name, report, _ := strings.Cut(entry, "=")
			return decode[crds.TaskRun](t, fmt.Sprintf(`{metadata: {labels: {tekton.dev/pipelineTask: %s, tekton.dev/memberOf: %[1]s}},
				status: {annotations: {%s: %q}}}`, name, crds.StatusEdits, report))
		}))
		require.Equal(t, found.lastLine("F"), want)
	}
}

func TestSkippedReleaseIsAFact(t *testing.T) {
	n := newNamespace(t, "app/main=old")
	shell(t, ".", "git init -q")
	r, _ := n.startOnWorkingTree()
	require.Equal(t, n.lastLines(r, "True", map[string]string{"build": "s intact\n"}), "Your latest changes were seen by build; skipped: unit\n")
}

func TestSkippedStepOfASucceededTaskIsNamed(t *testing.T) {
	for status, want := range map[string][]string{"True": {`Step "a/unit" was skipped`}, "False": nil} {
		task := decode[crds.TaskRun](t, fmt.Sprintf(`{metadata: {name: a}, spec: {workspaces: [{name: source}]},
			status: {conditions: [{type: Succeeded, status: %q}], steps: [{name: first}, {name: unit, terminationReason: Skipped}]}}`, status))
		require.Equal(t, gatherEvidence([]runspec.Run{task}).facts, want)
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
		require.Equal(t, strings.Join(gatherEvidence([]runspec.Run{tc.child, top}).warnings, "\n"), tc.want)
	}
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
			require.Contains(t, printed, "warning: cannot tell which definitions and files the tasks used: forbidden")
			require.Equal(t, strings.Contains(printed, "were seen"), false)
		})
	}
}
