package execute

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"millrace/crds"
	"millrace/internal/base/pure"
	"millrace/internal/cli/definitions"
	"millrace/internal/cli/git"
	"millrace/internal/cli/plan"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/worktree"
	"millrace/internal/files/edits"
	"millrace/test/util/filetest"
	"millrace/test/util/require"
)

// sharedClaimRun binds two workspaces to one PVC. Its scripts reveal nothing, so only the steps' evidence can cause a warning.
const sharedClaimRun = `{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: r}, spec: {
  workspaces: [{name: source, persistentVolumeClaim: {claimName: c}}, {name: app, subPath: app, persistentVolumeClaim: {claimName: c}}],
  taskSpec: {workspaces: [{name: source}, {name: app}], steps: [{image: i, script: ./ci}]}}}`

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
	const build = `mkdir -p build; [ build/out -nt main ] || cp main build/out; cat build/out; ls; ` // the rule of make
	userEdits := []string{"w main $V", "w main $V; touch -d 2001-01-01 main", "w new$V x", "rm -f extra", "git add -A; " + commit + " --allow-empty -m $V", ":"}
	resets := []string{
		"git checkout -q -- .; BUILD", "git clean -qf; BUILD", "git diff --quiet HEAD main || w main other; BUILD",
		"git stash -q; BUILD git stash pop -q >/dev/null 2>&1 || :",
	}
	counts := map[string]int{}
	for seed := range uint64(5) {
		n, random := newNamespace(t, "app/main=first", "app/extra", ".gitignore=build"), rand.New(rand.NewPCG(seed, 80))
		shell(t, ".", "git config --global user.name n; git config --global user.email e; git init -q; git add .; "+commit+" -m first")
		for round := range 10 {
			shell(t, "app", fmt.Sprintf("V=%d; %s", round, userEdits[random.IntN(len(userEdits))]))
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
			run, err := r.client.GetRun(t.Context(), crds.KindTaskRun, r.execution.run.GetName())
			must(t, err)

			script, status := "BUILD", []string{"True", "True", "False"}[random.IntN(3)]
			if status == "False" { // the run fails before it builds, so the cache stays behind the sources
				script = ":"
			} else if random.IntN(2) == 0 {
				script = resets[random.IntN(len(resets))]
			}
			tested, report := n.runStep(run, "app", strings.Replace(script, "BUILD", build, 1))
			n.Apply("taskruns/ci/"+run.GetName(), fmt.Sprintf(
				`status: {completionTime: %q, conditions: [{type: Succeeded, status: %q}], annotations: {%s: %q}}`,
				time.Now().Format(time.RFC3339), status, crds.StatusEdits, report))
			run, err = r.client.AwaitRun(t.Context(), run)
			must(t, err)
			if random.IntN(5) == 0 { // the user goes on working
				shell(t, "app", fmt.Sprintf([]string{"w main saved%d", "w saved%d x"}[random.IntN(2)], round))
				script += " and a save"
			}
			must(t, r.reportWhatWasTested(t.Context(), run))

			warned, want := strings.Contains(r.printed.String(), "warning"), shell(t, "app", "cat main; echo build; ls")
			if status == "True" && (!warned && tested != want || warned && script == "BUILD") {
				t.Fatalf("seed %d, round %d: %q tested %q instead of %q, and the command printed:\n%s", seed, round, script, tested, want, &r.printed)
			}
			require.Equal(t, strings.Contains(r.printed.String(), "Your latest changes were seen"), !warned)
			counts[fmt.Sprint(status, " ", warned)]++
		}
	}
	if counts["True true"] < 5 || counts["True false"] < 10 {
		t.Errorf("too few cases: %v", counts)
	}
}

func TestEvidenceNamesTheTasksAndEachAffectedFile(t *testing.T) {
	const doubt = ", so your version of it, or of another file, may not have been tested"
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
		got := weighEvidence(pure.Map(strings.Split(reports, ","), func(entry string) runspec.Run {
			name, report, _ := strings.Cut(entry, "=")
			return decode[crds.TaskRun](t, fmt.Sprintf(`{metadata: {labels: {tekton.dev/pipelineTask: %s, tekton.dev/memberOf: %[1]s}},
				status: {annotations: {%s: %q}}}`, name, crds.StatusEdits, report))
		}))
		require.Equal(t, fmt.Sprintf("%+v", got), fmt.Sprintf("%+v", want))
	}
}

func TestChangedDefinitionThatTheRunTookFromElsewhereIsNamed(t *testing.T) {
	filetest.InNewDir(t, "t.yaml={apiVersion: tekton.dev/v1, kind: Task, metadata: {name: unit}}",
		"a.yaml={apiVersion: tekton.dev/v1beta1, kind: StepAction, metadata: {name: act}}")
	shell(t, ".", "git init -q; git add .; "+commit+" -m first; rm a.yaml; w t.yaml '{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: renamed}}'")
	source, err := worktree.ParseSource("", ".")
	must(t, err)
	for run, want := range map[string]string{
		`{metadata: {labels: {tekton.dev/task: unit}}, spec: {taskRef: {resolver: http}}}`:   "t.yaml a.yaml",
		`{metadata: {labels: {tekton.dev/task: other}}, spec: {taskRef: {resolver: hub}}}`:   "",
		`{metadata: {labels: {tekton.dev/task: unit}}, spec: {taskSpec: {steps: [{}]}}}`:     "",
		`{metadata: {labels: {tekton.dev/task: renamed}}, spec: {taskRef: {resolver: hub}}}`: "t.yaml",
		`{spec: {taskSpec: {steps: [{ref: {name: act}}]}}}`:                                  "a.yaml",
	} {
		var warnings []string
		for _, name := range source.Changed(t.Context(), source.Tree) {
			warnings = append(warnings, bypassedDefinitions(name, source.Versions(t.Context(), name), []runspec.Run{decode[crds.TaskRun](t, run)})...)
		}
		require.Equal(t, strings.Join(pure.Map(warnings, func(w string) string { return strings.Fields(w)[0] }), " "), want)
	}
}
