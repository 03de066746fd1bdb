package cli

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"millrace/test/simulation/apiserver"
	"millrace/test/util/testserver"
)

// A rerunCluster is an API server that lists one object per page, and whose controller starts each new PipelineRun.
type rerunCluster struct {
	*testserver.Server

	kubeconfig string
}

// put merges YAML documents into the object RESOURCE/NAME in the namespace ci. Its UID is its name.
func (c *rerunCluster) put(key string, documents ...string) {
	resource, name, _ := strings.Cut(key, "/")
	c.Apply(resource+"/ci/"+name, append(documents, "metadata: {uid: "+name+"}")...)
}

// rerun runs `millrace rerun ci/a`, and also returns how many PipelineRuns it created.
func (c *rerunCluster) rerun(t *testing.T, flags ...string) (code int, out, errOut string, created int) {
	t.Helper()
	before := len(c.Objects("pipelineruns"))
	code, out, errOut = runCLI(t, nil, append([]string{"rerun", "--kubeconfig=" + c.kubeconfig, "ci/a"}, flags...)...)
	return code, out, errOut, len(c.Objects("pipelineruns")) - before
}

func ranAt(hour int, status string) string {
	return fmt.Sprintf(
		`status: {startTime: "2026-01-01T%02d:00:00Z", completionTime: "2026-01-01T%02[1]d:30:00Z", conditions: [{type: Succeeded, status: %q}]}`, hour, status)
}

// failedRun returns a cluster with the PipelineRun "a", which failed after cloning to its own PVC.
func failedRun(t *testing.T) (c *rerunCluster, run string) {
	t.Helper()
	run = `kind: PipelineRun
spec:
  workspaces: [{name: w, volumeClaimTemplate: {}}]
  pipelineSpec: &pipeline {tasks: [{name: clone}, {name: deploy, runAfter: [clone]}]}
status:
  annotations: {millrace.dev/pvc.w: pvc}
  pipelineSpec: *pipeline
  childReferences: [{kind: TaskRun, name: a-clone, pipelineTaskName: clone}, {kind: TaskRun, name: a-deploy, pipelineTaskName: deploy}]`
	c = &rerunCluster{}
	c.Server, c.kubeconfig = startCluster(t, apiserver.Config{PageCap: 1})
	reconcileNewRuns(c.Server, "pipelineruns", "status: {conditions: [{type: Succeeded, status: Unknown, reason: Running}]}")
	c.put("persistentvolumeclaims/pvc", "{kind: PersistentVolumeClaim, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}",
		"metadata: {ownerReferences: [{apiVersion: tekton.dev/v1, kind: PipelineRun, name: a, uid: a}]}")
	c.put("pipelineruns/a", run, ranAt(2, "False"))
	child := "metadata: {ownerReferences: [{kind: PipelineRun, name: a, uid: a, controller: true}]}"
	c.put("taskruns/a-clone", usesPVC, child, ranAt(2, "True"))
	c.put("taskruns/a-deploy", usesPVC, child, ranAt(2, "False"), "status: {annotations: {millrace.dev/writes: pvc unchanged}}")
	return c, run
}

const (
	usesPVC   = "{kind: TaskRun, spec: {workspaces: [{name: w, persistentVolumeClaim: {claimName: pvc}}]}}"
	rerunName = "ci/a-r-00001\n"
	rerunList = "TASK    ACTION  REASON\nclone   reuse   it succeeded in PipelineRun a\ndeploy  run     it failed\n"
)

func TestRerunSaysWhyEveryTaskRunsAgain(t *testing.T) {
	const list = "TASK    ACTION  REASON\nclone   run     nothing can be reused\ndeploy  run     nothing can be reused\n"
	for _, test := range []struct{ object, change, why string }{
		{
			"pipelineruns/a", "spec: {params: [{name: c, value: pvc}], workspaces: [{name: w, persistentVolumeClaim: {claimName: $(params.c)}}]}",
			`other runs may have changed the files of task "clone" in the workspace "w"; use a workspace with a volumeClaimTemplate`,
		},
		{"persistentvolumeclaims/pvc", "metadata: {annotations: {millrace.dev/mounted-by: edit}}", `TaskRun "edit" of another run has mounted the PVC "pvc"`},
		{
			"taskruns/a-clone", `status: {annotations: {millrace.dev/reads: '{"Secret/token": "1"}'}}`,
			`Secret "token" has changed since a succeeded task read it`,
		},
	} {
		c, _ := failedRun(t)
		c.put(test.object, test.change)
		want := "Warning: every task runs again: " + test.why + "\n"
		if code, out, errOut, _ := c.rerun(t, "--failed", "--dry-run"); code != 0 || out != list || errOut != want {
			t.Errorf("%s: exit %d\n%s%s\nwant\n%s%s", test.change, code, out, errOut, list, want)
		}
	}
}

func TestRerunReportsAnObstacleThatOnlyTheControllerSees(t *testing.T) {
	c, _ := failedRun(t)
	c.put("taskruns/a-clone", `status: {annotations: {millrace.dev/reads: '{"Secret/token": "1"}'}}`)
	c.Forbid("/secrets")
	reconcileNewRuns(c.Server, "pipelineruns", "status: {annotations: {millrace.dev/not-reused: the Secret has changed}}",
		"status: {conditions: [{type: Succeeded, status: Unknown, reason: Running}]}")
	want := rerunList + "Warning: you may not get Secret/token; if it has changed, every task runs again\n" +
		"millrace: warning: every task runs again: the Secret has changed\n"
	if code, out, errOut, _ := c.rerun(t, "--failed"); code != 0 || out != rerunName || errOut != want {
		t.Errorf("exit %d\n%s%s\nwant\n%s", code, out, errOut, want)
	}
}

func TestRerunRefusesAnUploadThatAFailedTaskHasChanged(t *testing.T) {
	c, _ := failedRun(t)
	c.put("pipelineruns/a",
		"{metadata: {annotations: {millrace.dev/local-source: w}}, spec: {workspaces: [{name: w, persistentVolumeClaim: {claimName: pvc}}]}}")
	c.put("taskruns/a-deploy", "status: {annotations: {millrace.dev/writes: pvc changed /code}}")
	const want = `millrace: PipelineRun ci/a cannot be rerun: "/code" in the workspace "w" changed while task "deploy" ran; ` +
		"use millrace run to upload your files again\n"
	for _, flags := range [][]string{nil, {"--failed"}} {
		if code, _, errOut, created := c.rerun(t, flags...); code != exitFailed || errOut != want || created != 0 {
			t.Errorf("%v: exit %d, created %d\n%s\nwant\n%s", flags, code, created, errOut, want)
		}
	}
}

func TestRerunListsEveryTaskOfAnEditedPipeline(t *testing.T) {
	const list = "TASK   ACTION  REASON\nclone  run     nothing can be reused\ngate   run     nothing can be reused\n"
	const want = `Warning: every task runs again: Pipeline "p" has changed since a ran` + "\n"
	for _, ref := range []string{"{name: p}", "{resolver: cluster, params: [{name: name, value: p}, {name: namespace, value: ci}]}"} {
		c, _ := failedRun(t)
		c.put("pipelineruns/a", "spec: {pipelineSpec: null, pipelineRef: "+ref+"}")
		c.put("pipelines/p", "{kind: Pipeline, metadata: {generation: 2}, spec: {tasks: [{name: clone}, {name: gate}]}}")
		if code, out, errOut, _ := c.rerun(t, "--failed", "--dry-run"); code != 0 || out != list || errOut != want {
			t.Errorf("%s: exit %d\n%s%s\nwant\n%s%s", ref, code, out, errOut, list, want)
		}
	}
}

func TestRerunListsItsTasksAndWarnsOfWhatItCannotCheck(t *testing.T) {
	refers := func(c *rerunCluster, ref, tasks string) {
		c.put("pipelineruns/a", "spec: {pipelineSpec: null, pipelineRef: "+ref+"}")
		c.put("pipelines/p", "{kind: Pipeline, metadata: {generation: 2}, spec: {tasks: "+tasks+"}}")
	}
	for name, test := range map[string]struct {
		change func(c *rerunCluster, run string)
		want   string
	}{
		"no later run": {func(*rerunCluster, string) {}, ""},
		"earlier rerun": {func(c *rerunCluster, run string) {
			c.put("pipelineruns/b", run, ranAt(3, "True"),
				"{metadata: {annotations: {millrace.dev/rerun-of: a}}, status: {annotations: {millrace.dev/origin: a/a}}}")
		}, "Warning: b is already a rerun of a; to reuse the tasks that succeeded in that rerun too, rerun b instead\n"},
		"same Pipeline": {func(c *rerunCluster, _ string) {
			refers(c, "{name: p}", "[{name: clone}, {name: deploy, runAfter: [clone]}]")
		}, ""},
		"Pipeline with descriptions that the status omits": {func(c *rerunCluster, _ string) {
			refers(c, "{name: p}", "[{name: clone, description: d}, {name: deploy, runAfter: [clone]}]")
		}, ""},
		"same Pipeline, stored with descriptions": {func(c *rerunCluster, _ string) {
			const tasks = "[{name: clone, description: d}, {name: deploy, runAfter: [clone]}]"
			refers(c, "{name: p}", tasks)
			c.put("pipelineruns/a", "status: {pipelineSpec: {tasks: "+tasks+"}}")
		}, ""},
		"remote Pipeline": {
			func(c *rerunCluster, _ string) { refers(c, "{resolver: git}", "[]") },
			`Warning: cannot check whether the Pipeline from resolver "git" has changed; ` +
				`if it has, every task runs with the current version` + "\n",
		},
		"no permission": {func(c *rerunCluster, _ string) { c.Forbid("/persistentvolumeclaims") },
			`Warning: cannot check whether PVC "pvc" exists: no RBAC rule` + "\n"},
	} {
		t.Run(name, func(t *testing.T) {
			c, run := failedRun(t)
			test.change(c, run)
			if code, out, errOut, created := c.rerun(t, "--failed", "--dry-run"); code != 0 || out != rerunList || errOut != test.want || created != 0 {
				t.Errorf("dry run: exit %d, created %d\n%s%s\nwant the list of tasks and the warning %q", code, created, out, errOut, test.want)
			}
			if code, out, errOut, created := c.rerun(t, "--failed"); code != 0 || out != rerunName || errOut != rerunList+test.want || created != 1 {
				t.Errorf("exit %d, created %d\n%s%s\nwant one run, the list of tasks and the warning %q", code, created, out, errOut, test.want)
			}
		})
	}
}

func TestDryRunFailsIfTheRealRerunWouldFail(t *testing.T) {
	c, _ := failedRun(t)
	c.Delete("persistentvolumeclaims/ci/pvc")
	code, out, errOut, _ := c.rerun(t, "--failed", "--dry-run")
	const want = `millrace: RerunUnavailable: cannot reuse PipelineRun "a": PVC "pvc" of workspace "w" has been deleted; rerun all tasks instead` + "\n"
	if code != exitFailed || out != "" || errOut != want {
		t.Errorf("exit %d\n%s%s\nwant\n%s", code, out, errOut, want)
	}
}

func TestRerunWarnsAndProceedsIfReadingTaskRunsIsForbidden(t *testing.T) {
	c, _ := failedRun(t)
	c.Forbid("/taskruns")
	code, out, errOut, _ := c.rerun(t, "--failed")
	if want := "Warning: cannot determine which tasks the rerun would reuse: get TaskRun a-clone: no RBAC rule\n"; code != 0 ||
		out != rerunName || errOut != want {
		t.Errorf("exit %d\n%s%s\nwant\n%s", code, out, errOut, want)
	}
}

// withWarning adds a warning to each response to the given method.
func withWarning(next http.Handler, method, text string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == method {
			w.Header().Add("Warning", `299 - "`+text+`"`)
		}
		next.ServeHTTP(w, r)
	})
}

func TestRerunPrintsAdmissionWarningsAsPlainLines(t *testing.T) {
	const warning = "spec.pipelineSpec.tasks[0].taskSpec.steps[0].script: $(params.who) in a script allows command injection"
	c, _ := failedRun(t)
	c.Model = withWarning(c.Model, http.MethodPost, warning)
	code, out, errOut, _ := c.rerun(t, "--failed")
	if code != 0 || out != rerunName || errOut != rerunList+"Warning: "+warning+"\n" {
		t.Errorf("exit %d\n%s%s\nwant the warning on its own line after the list of tasks", code, out, errOut)
	}
}

func TestSubcommandsPrintEachAPIWarningOnceAndEscaped(t *testing.T) {
	c, _ := failedRun(t)
	c.Model = withWarning(c.Model, http.MethodGet, "deprecated\u202e")
	for _, args := range [][]string{{"describe", "ci/a"}, {"logs", "ci/a"}, {"prune", "ci", "--dry-run"}} {
		if _, _, got := runCLI(t, nil, append(args, "--kubeconfig="+c.kubeconfig)...); strings.SplitAfter(got, "\n")[0] != `Warning: deprecated\u202e`+"\n" ||
			strings.Count(got, "Warning") != 1 {
			t.Errorf("%s: got %q", args[0], got)
		}
	}
}

func TestRerunWithoutFailedFlagPlansToRunEveryTask(t *testing.T) {
	c, _ := failedRun(t)
	code, out, errOut, _ := c.rerun(t, "--dry-run")
	if want := "TASK    ACTION  REASON\nclone   run     nothing is reused without --failed\ndeploy  run     nothing is reused without --failed\n"; code != 0 ||
		out != want || errOut != "" {
		t.Errorf("exit %d\n%s%s\nwant\n%s", code, out, errOut, want)
	}
}

func TestRerunPreviewNamesTheFailedCombinations(t *testing.T) {
	c, _ := failedRun(t)
	const spec = `{tasks: [{name: clone}, {name: deploy, runAfter: [clone], matrix: {params: [{name: env, value: [test]}]}}]}`
	c.put("pipelineruns/a", "spec: {pipelineSpec: "+spec+"}", "status: {pipelineSpec: "+spec+"}")
	c.put("taskruns/a-deploy", "metadata: {labels: {tekton.dev/pipelineTask: deploy}}", "spec: {params: [{name: env, value: test}]}")
	if _, out, errOut, _ := c.rerun(t, "--failed", "--dry-run"); !strings.HasSuffix(out, "\ndeploy[env=test]  run     it did not succeed\n") {
		t.Errorf("the preview does not end with the combination:\n%s%s", out, errOut)
	}
}
