package cli

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/cli/describe"
	"millrace/internal/cli/runspec"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
	"millrace/test/util/testserver"
)

const loopPipeline = `{apiVersion: tekton.dev/v1, kind: Pipeline, metadata: {name: ci}, spec: {
  params: [{name: pythons, type: array, default: ["3.12", "3.13"]}], tasks: [
  {name: build, taskSpec: {steps: [{image: i}]}},
  {name: lint, taskSpec: {steps: [{image: i}]}},
  {name: test, runAfter: [build], taskSpec: {params: [{name: python}], steps: [{image: i}]},
    matrix: {params: [{name: python, value: ["$(params.pythons[*])"]}]}},
  {name: publish, runAfter: [test, lint], taskSpec: {steps: [{image: i}]}}],
  finally: [{name: notify, taskSpec: {steps: [{image: i}]}}]}}`

// A loop is a project whose runs go to a fake cluster.
type loop struct {
	testProject

	server     *testserver.Server
	kubeconfig string
}

func newLoop(t *testing.T, pipeline string) loop {
	t.Helper()
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	server, kubeconfig := startCluster(t, apiserver.Config{})
	server.Apply("namespaces/team")
	return loop{newTestProject(t, map[string]string{".tekton/ci.yaml": pipeline}), server, kubeconfig}
}

func (l loop) run(args ...string) (code int, out, errOut string) {
	l.t.Helper()
	return runCLI(l.t, l.env, append([]string{"run", "--kubeconfig", l.kubeconfig}, args...)...)
}

// start starts a run, and returns what -o json prints.
func (l loop) start(args ...string) (run describe.Summary) {
	l.t.Helper()
	code, out, errOut := l.run(append(args, "--detach", "-o", "json")...)
	if err := json.Unmarshal([]byte(out), &run); code != 0 || err != nil {
		l.t.Fatalf("exit code %d, stdout %q, stderr %q", code, out, errOut)
	}
	return run
}

// complete gives a run its reason, and a TaskRun for each child, which is written as "TASK REASON" or "TASK REASON PYTHON".
func (l loop) complete(run describe.Summary, reason string, children ...string) {
	condition := func(reason string) string {
		status := map[bool]string{true: "True", false: "False"}[reason == "Succeeded"]
		return fmt.Sprintf(`conditions: [{type: Succeeded, status: %q, reason: %s}]`, status, reason)
	}
	refs := make([]string, len(children))
	for i, child := range children {
		words, name := append(strings.Fields(child), ""), fmt.Sprintf("%s-%d", run.Name, i)
		l.server.Apply("taskruns/team/"+name, fmt.Sprintf(`{metadata: {labels: {tekton.dev/pipelineRun: %s},
  ownerReferences: [{apiVersion: tekton.dev/v1, kind: PipelineRun, name: %[1]s, uid: %q, controller: true}]},
  spec: {params: [{name: python, value: %q}]}, status: {%s}}`, run.Name, run.UID, words[2], condition(words[1])))
		refs[i] = fmt.Sprintf("{kind: TaskRun, name: %s, pipelineTaskName: %s}", name, words[0])
	}
	l.server.Apply("pipelineruns/team/"+run.Name, fmt.Sprintf("status: {%s, childReferences: [%s]}", condition(reason), strings.Join(refs, ",")))
}

// selected returns the tasks and the listed combinations of a dry run, and its messages.
func (l loop) selected(args ...string) (names, errOut string) {
	l.t.Helper()
	code, out, errOut := l.run(append(args, "--dry-run")...)
	if code != 0 {
		return "", errOut
	}
	var run crds.PipelineRun
	require.NoError(l.t, yaml.Unmarshal([]byte(out), &run))
	for _, task := range runspec.Tasks(run.Spec.PipelineSpec) {
		if task.Matrix == nil || len(task.Matrix.Params) > 0 {
			names += " " + task.Name
			continue
		}
		for _, entry := range task.Matrix.Include {
			values := map[string]string{}
			for _, p := range entry.Params {
				values[p.Name] = p.Value.StringVal
			}
			names += " " + runspec.CombinationName(task.Name, values)
		}
	}
	return strings.TrimSpace(names), errOut
}

func (l loop) expect(wantNames, wantMessage string, args ...string) {
	l.t.Helper()
	if names, errOut := l.selected(args...); names != wantNames || !strings.Contains(errOut, wantMessage) {
		l.t.Errorf("%q selects %q, want %q and the message %q:\n%s", args, names, wantNames, wantMessage, errOut)
	}
}

func TestFailedSelectsWhatHasNotPassedSince(t *testing.T) {
	l := newLoop(t, loopPipeline)
	l.server.Apply("pipelineruns/team/other", `{metadata: {labels: {tekton.dev/pipeline: ci}}, status: {conditions: [{type: Succeeded, status: "False"}]}}`)
	l.expect("", `you have not run Pipeline "ci" from these files in namespace team`, "--failed")
	run := l.start()
	l.expect("", "has not completed; wait for it, or run millrace cancel pipelinerun/"+run.Name, "--failed")
	l.complete(run, "Failed", "build Succeeded", "lint Failed", "test Succeeded 3.12", "test Failed 3.13", "notify Failed")
	l.expect("build lint test[python=3.13] notify", "Not a full run: --failed selected only lint, test[python=3.13], after build, and finally notify\n",
		"--failed")
	l.expect("test[python=3.13] notify", "lint failed, but --skip leaves it out", "--failed", "--skip=lint", "--skip=build")
	l.expect("build lint test notify", "selected only lint, test, after build", "--failed", "-p", "pythons=3.14")
	l.expect("", "both select the tasks", "--failed", "--only=lint")
	l.expect("", "you have not run", "--failed", "-n", "elsewhere")

	l.write(".tekton/ci.yaml", strings.ReplaceAll(loopPipeline, "lint", "vet"))
	l.expect("build test[python=3.13] notify", "lint failed, but the pipeline no longer has a task of that name", "--failed")
	l.write(".tekton/ci.yaml", loopPipeline)

	l.complete(l.start("--only=lint"), "Succeeded", "lint Succeeded")
	l.complete(l.start("--failed"), "Failed", "build Failed") // the combination did not start, so it has still failed
	l.expect("build notify", "test[python=3.13] failed, but it runs again only after the failed tasks before it", "--failed")
	l.complete(l.start("--failed"), "Succeeded", "build Succeeded")
	l.expect("build test[python=3.13] notify", "and finally notify", "--failed")
	l.complete(l.start("--failed"), "Succeeded", "build Succeeded", "test Succeeded 3.13")
	l.expect("notify", "selected only notify\n", "--failed")

	l.complete(l.start(), "PipelineRunTimeout", "build Succeeded", "lint TaskRunCancelled")
	l.expect("lint notify", "selected only lint, and finally notify\n", "--failed")
	l.complete(l.start(), "Cancelled", "build Succeeded", "lint Succeeded", "publish TaskRunCancelled", "notify Succeeded")
	l.expect("", "(cancelled); nothing was started", "--failed")
	run = l.start()
	l.complete(run, "Succeeded", "build Succeeded")
	l.expect("", "no task failed in your last run", "--failed")
	l.server.Delete("pipelineruns/team/" + run.Name)
	l.expect("", "has been deleted", "--failed")
}

func TestFailedCleansUpButReportsNoPartialSuccess(t *testing.T) {
	l := newLoop(t, strings.ReplaceAll(`{apiVersion: tekton.dev/v1, kind: Pipeline, metadata: {name: ci}, spec: {tasks: [
  {name: setup, SPEC}, {name: test, runAfter: [setup], SPEC}, {name: publish, runAfter: [test], SPEC}], finally: [
  {name: teardown, params: [{name: p, value: $(tasks.setup.results.r) $(tasks.test.status)}], SPEC},
  {name: link, params: [{name: p, value: $(tasks.publish.results.r)}], SPEC},
  {name: rollback, when: [{input: $(tasks.publish.status), operator: notin, values: [Succeeded]}], SPEC},
  {name: announce, params: [{name: p, value: $(tasks.status)}], SPEC}]}}`,
		"SPEC", `taskSpec: {params: [{name: p, default: ""}], results: [{name: r}], steps: [{image: i}]}`))
	l.complete(l.start(), "Failed", "setup Succeeded", "test Failed", "teardown Succeeded", "announce Failed")
	for _, task := range []string{"link", "rollback", "announce"} {
		l.expect("setup test teardown", "Left out: the finally task "+task+" uses the outcome of publish", "--failed")
	}
	l.expect("setup test", "selected only test, after setup\n", "--failed", "--skip=teardown")

	l.complete(l.start(), "Failed", "setup Succeeded", "test Succeeded", "publish Failed")
	l.expect("setup test publish teardown link rollback announce", "", "--failed")
}

func TestFailureCountsUntilItsTaskHasPassed(t *testing.T) {
	l := newLoop(t, loopPipeline)
	l.complete(l.start(), "Failed", "build Succeeded", "lint Failed", "test Failed 3.13")
	l.complete(l.start("--skip=lint", "--skip=test[python=3.13]"), "Succeeded", "build Succeeded", "test Succeeded 3.12")
	l.complete(l.start(), "Cancelled", "build TaskRunCancelled", "lint TaskRunCancelled")
	l.expect("build lint test[python=3.13] notify", "", "--failed")

	l.write(".tekton/ci.yaml", strings.ReplaceAll(loopPipeline, "lint", "vet"))
	l.complete(l.start("-p", "pythons=3.14"), "Succeeded", "build Succeeded", "vet Succeeded", "test Succeeded 3.14")
	l.expect("", "no task failed in your last run", "--failed")
}

func TestFailedNamesNoCombinationThatSkipLeavesOut(t *testing.T) {
	l := newLoop(t, strings.Replace(strings.Replace(loopPipeline, "params: [{name: python}]", "params: [{name: python}, {name: os}]", 1),
		"matrix: {params: [", "matrix: {params: [{name: os, value: [mac]}, ", 1))
	run := l.start()
	l.complete(run, "Failed", "build Succeeded", "test Failed", "test Failed")
	for i, python := range []string{"3.12", "3.13"} {
		l.server.Apply(fmt.Sprintf("taskruns/team/%s-%d", run.Name, i+1), `spec: {params: [{name: os, value: mac}, {name: python, value: "`+python+`"}]}`)
	}
	l.expect("build test[os=mac python=3.12] notify", "selected only test[os=mac python=3.12], after build, and finally notify\n",
		"--failed", "--skip=test[python=3.13]")
}

func TestUnquotedCombinationGetsAdvice(t *testing.T) {
	l := newLoop(t, loopPipeline)
	l.expect("", "put quotes around it: --only 'test[os=linux py=3.13]'", "--only", "test[os=linux", "py=3.13]")
	l.expect("", "put quotes around it: --skip 'test[a=1 b=2 c=3]'", "ci", "--skip", "test[a=1", "b=2", "c=3]")
}

func TestFailedRepeatsAFailedTaskRunAndIsNotSaved(t *testing.T) {
	l := newLoop(t, localTask)
	reconcileNewRuns(l.server, "taskruns", `status: {conditions: [{type: Succeeded, status: "False"}]}`)
	l.start()
	l.start("--failed", "--save")
	require.Equal(t, len(l.server.Objects("taskruns")), 2)
	requireAbsent(t, l.saved(), "failed", "detach", "output")
}

func TestOnlyAndSkipSelectCombinations(t *testing.T) {
	l := newLoop(t, loopPipeline)
	l.expect("test[python=3.13]", "", "--only", "test[python=3.13]")
	l.expect("test", "", "--only", "test[python=3.13]", "--only", "test")
	l.expect("build lint test[python=3.12] publish notify", "", "--skip", "test[python=3.13]")
	l.expect("test[python=a, b]", "", "--only", "test[python=a, b]", "-p", `pythons=["a, b", "a"]`)
	l.expect("", "no such combination; use one of these:\n  'test[python=3.12]'\n  'test[python=3.13]'\n", "--only", "test[python=3]")
	l.expect("", `task "lint" has no matrix`, "--skip", "lint[a=b]")
	l.expect("", "has no such task", "--skip", "tset[a=b]")
	l.expect("", "without combinations", "--skip", "test[python=3.12]", "--skip", "test[python=3.13]")
	l.expect("", "cannot be combined", "--skip", "test[python=3.12]", "--only", "test")

	l.write(".tekton/ci.yaml", `{apiVersion: tekton.dev/v1, kind: Pipeline, metadata: {name: ci}, spec: {tasks: [
  {name: list, taskSpec: {results: [{name: all, type: array}], steps: [{image: i}]}},
  {name: test, taskSpec: {params: [{name: os}, {name: race, default: ""}], results: [{name: r}], steps: [{image: i}]}, matrix: {
    params: [{name: os, value: ["$(tasks.list.results.all[*])"]}],
    include: [{params: [{name: os, value: linux}, {name: race, value: "on"}]}, {params: [{name: os, value: bsd}]}]}},
  {name: sum, params: [{name: all, value: ["$(tasks.test.results.r[*])"]}], taskSpec: {params: [{name: all, type: array}], steps: [{image: i}]}}]}}`)
	l.expect("", "not known before the run", "--skip", "test[os=linux]")
	l.expect("test[os=linux race=on] test[os=bsd] sum", `task "sum" gets the results of only those combinations`,
		"--only", "test[os=linux]", "--only", "test[os=bsd]", "--only", "sum", "--result", "list.all=linux,mac")
}

func TestDetachPrintsOnlyTheName(t *testing.T) {
	l := newLoop(t, loopPipeline)
	l.write(".millrace.yaml", "watch: true\nout: source:a=b")
	code, out, errOut := l.run("--detach")
	require.Equal(t, fmt.Sprint(code, " ", out), "0 ci-00002\n")
	require.Contains(t, errOut, "millrace logs pipelinerun/ci-00002")
	for _, flag := range []string{"--out=source:a=b", "--debug", "--watch", "--task=lint"} {
		l.expect("", strings.Split(flag, "=")[0]+" needs the command to follow the run", "--detach", flag)
	}
}

func TestOutputIsWhatDescribePrints(t *testing.T) {
	for _, format := range []string{"json", "yaml"} {
		l := newLoop(t, localTask)
		reconcileNewRuns(l.server, "taskruns", `status: {conditions: [{type: Succeeded, status: "False", lastTransitionTime: "2026-01-01T00:00:00Z"}],
  completionTime: "2026-01-01T00:00:00Z"}`)
		code, out, errOut := l.run("-o", format)
		_, want, _ := runCLI(t, nil, "describe", "t-00002", "-o", format, "--kubeconfig", l.kubeconfig)
		require.Equal(t, fmt.Sprint(code, out), fmt.Sprint(exitFailed, want))
		require.Contains(t, errOut, "✗ failed")
	}
}

func TestSavedOutIsOptionalIfItsWorkspaceIsLeftOut(t *testing.T) {
	l := newLoop(t, cloningPipeline("p"))
	l.write(".millrace.yaml", "out: source:reports=reports")
	l.expect("deploy", "Not downloading the saved --out source:reports", "--only=deploy")
	l.expect("", "the run binds no workspace", "--only=deploy", "--out=source:reports=reports")
}

func TestShellCompletesTasksAndParamsFromTheFiles(t *testing.T) {
	l := newLoop(t, loopPipeline)
	l.write("task.yaml", localTask)
	for args, want := range map[string]string{
		"--only ": "build\nlint\nnotify\npublish\ntest\n:4\n", "--skip t": "test\n:4\n", "--save --task l": "lint\n:4\n", "-p ": "pythons=\n:6\n",
		"-f task.yaml -p ": "a=\n:6\n", "-f missing --only ": ":4\n",
	} {
		_, out, _ := runCLI(t, l.env, append([]string{"__complete", "run"}, strings.Split(args, " ")...)...)
		require.Equal(t, out, want)
	}
	require.Equal(t, l.saved(), "")
}
