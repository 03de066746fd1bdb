package cli

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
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

// sharedPVC returns a cluster with two PipelineRuns that share a PVC: "0-old", and the later "a", which failed after cloning.
func sharedPVC(t *testing.T) (c *rerunCluster, run string) {
	t.Helper()
	claim, run, _ := strings.Cut(require.ReadFile(t, "testdata/rerun/shared-pvc.yaml"), "---\n")
	run += `status:
  pipelineSpec: {tasks: [{name: clone}, {name: deploy, runAfter: [clone]}]}
  childReferences: [{kind: TaskRun, name: a-clone, pipelineTaskName: clone}, {kind: TaskRun, name: a-deploy, pipelineTaskName: deploy}]`
	c = &rerunCluster{}
	c.Server, c.kubeconfig = startCluster(t, apiserver.Config{PageCap: 1})
	reconcileNewRuns(c.Server, "pipelineruns", "status: {conditions: [{type: Succeeded, status: Unknown, reason: Running}]}")
	c.put("persistentvolumeclaims/shared", claim)
	c.put("pipelineruns/0-old", run, ranAt(1, "True"))
	c.put("pipelineruns/a", run, ranAt(2, "False"))
	child := "metadata: {ownerReferences: [{kind: PipelineRun, name: a, uid: a, controller: true}]}"
	c.put("taskruns/a-clone", usesShared, child, ranAt(2, "True"))
	c.put("taskruns/a-deploy", usesShared, child, ranAt(2, "False"))
	return c, run
}

const (
	usesShared = "{kind: TaskRun, spec: {workspaces: [{name: w, persistentVolumeClaim: {claimName: shared}}]}}"
	rerunName  = "ci/a-r-00001\n"
	rerunList  = "TASK    ACTION  REASON\nclone   reuse   it succeeded in PipelineRun a\ndeploy  run     it failed\n"
)

func TestRerunListsItsTasksAndWarnsIfPVCOrPipelineChanged(t *testing.T) {
	later := func(runs string) string {
		return `Warning: PVC "shared" has been used by a later run (` + runs +
			") and may no longer hold what the reused tasks wrote; omit --failed to run all tasks\n"
	}
	refers := func(c *rerunCluster, ref, tasks string) {
		c.put("pipelineruns/a", "spec: {pipelineSpec: null, pipelineRef: "+ref+"}")
		c.put("pipelines/p", "{kind: Pipeline, metadata: {generation: 2}, spec: {tasks: "+tasks+"}}")
	}
	const changed = `Warning: Pipeline "p" has changed since a ran; the rerun uses the version that a ran. Omit --failed to run the current version` + "\n"
	for name, test := range map[string]struct {
		change func(c *rerunCluster, run string)
		want   string
	}{
		"no later run": {func(*rerunCluster, string) {}, ""},
		"later runs": {func(c *rerunCluster, run string) {
			c.put("pipelineruns/b", run, ranAt(3, "True"))
			c.put("taskruns/b-clone", usesShared, ranAt(3, "True"), "metadata: {ownerReferences: [{kind: PipelineRun, name: b, uid: b, controller: true}]}")
			c.put("taskruns/c", usesShared, ranAt(4, "True"))
			c.put("taskruns/d", strings.Replace(usesShared, "shared", "other", 1), ranAt(4, "True"))
		}, later("PipelineRun b, TaskRun c")},
		"PVC named by a param": {func(c *rerunCluster, run string) {
			c.put("pipelineruns/a", "spec: {params: [{name: c, value: shared}], workspaces: [{name: w, persistentVolumeClaim: {claimName: $(params.c)}}]}")
			c.put("pipelineruns/b", run, ranAt(3, "True"))
		}, later("PipelineRun b")},
		"volumes outside the workspaces": {func(c *rerunCluster, _ string) {
			c.put("taskruns/a-clone", "spec: {podTemplate: {volumes: [{name: v, hostPath: {path: /ci}}, {name: own, emptyDir: {}}]}}")
			c.put("taskruns/a-deploy", "spec: {podTemplate: {volumes: [{name: socket, hostPath: {path: /run}}]}}")
		}, `Warning: other runs can change the volume "v", so it may no longer hold what the reused tasks wrote; omit --failed to run all tasks` + "\n"},
		"PVC of a deleted run": {func(c *rerunCluster, _ string) {
			c.put("pipelineruns/a", "{spec: {workspaces: [{name: w, volumeClaimTemplate: {}}]}, status: {annotations: {millrace.dev/pvc.w: shared}}}")
			c.put("persistentvolumeclaims/shared", "metadata: {annotations: {millrace.dev/mounted-by: edit}}")
		}, `Warning: PVC "shared" has been used by another run (TaskRun "edit") and may no longer hold what the reused tasks wrote; ` +
			"omit --failed to run all tasks\n"},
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
		"changed Pipeline": {func(c *rerunCluster, _ string) { refers(c, "{name: p}", "[{name: clone}, {name: deploy}]") }, changed},
		"cluster resolver": {func(c *rerunCluster, _ string) {
			refers(c, "{resolver: cluster, params: [{name: name, value: p}, {name: namespace, value: ci}]}", "[{name: clone}]")
		}, changed},
		"remote Pipeline": {
			func(c *rerunCluster, _ string) { refers(c, "{resolver: git}", "[]") },
			`Warning: cannot check whether the Pipeline from resolver "git" has changed; ` +
				`the rerun uses the version that a ran. Omit --failed to run the current version` + "\n",
		},
		"no permission": {func(c *rerunCluster, _ string) { c.Forbid("/persistentvolumeclaims") },
			`Warning: cannot check whether PVC "shared" exists: no RBAC rule` + "\n"},
	} {
		t.Run(name, func(t *testing.T) {
			c, run := sharedPVC(t)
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
	c, _ := sharedPVC(t)
	c.Delete("persistentvolumeclaims/ci/shared")
	code, out, errOut, _ := c.rerun(t, "--failed", "--dry-run")
	const want = `millrace: RerunUnavailable: cannot reuse PipelineRun "a": PVC "shared" of workspace "w" has been deleted; rerun all tasks instead` + "\n"
	if code != exitFailed || out != "" || errOut != want {
		t.Errorf("exit %d\n%s%s\nwant\n%s", code, out, errOut, want)
	}
}

func TestRerunWarnsAndProceedsIfReadingTaskRunsIsForbidden(t *testing.T) {
	c, _ := sharedPVC(t)
	c.Forbid("/taskruns")
	code, out, errOut, _ := c.rerun(t, "--failed")
	if want := "Warning: cannot check whether a later TaskRun has used the same PVC: no RBAC rule\n" +
		"Warning: cannot determine which tasks the rerun would reuse: get TaskRun a-clone: no RBAC rule\n"; code != 0 || out != rerunName || errOut != want {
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
	c, _ := sharedPVC(t)
	c.Model = withWarning(c.Model, http.MethodPost, warning)
	code, out, errOut, _ := c.rerun(t, "--failed")
	if code != 0 || out != rerunName || errOut != rerunList+"Warning: "+warning+"\n" {
		t.Errorf("exit %d\n%s%s\nwant the warning on its own line after the list of tasks", code, out, errOut)
	}
}

func TestSubcommandsPrintEachAPIWarningOnceAndEscaped(t *testing.T) {
	c, _ := sharedPVC(t)
	c.Model = withWarning(c.Model, http.MethodGet, "deprecated\u202e")
	for _, args := range [][]string{{"describe", "ci/a"}, {"logs", "ci/a"}, {"prune", "ci", "--dry-run"}} {
		if _, _, got := runCLI(t, nil, append(args, "--kubeconfig="+c.kubeconfig)...); strings.SplitAfter(got, "\n")[0] != `Warning: deprecated\u202e`+"\n" ||
			strings.Count(got, "Warning") != 1 {
			t.Errorf("%s: got %q", args[0], got)
		}
	}
}

func TestRerunWithoutFailedFlagPlansToRunEveryTask(t *testing.T) {
	c, _ := sharedPVC(t)
	code, out, errOut, _ := c.rerun(t, "--dry-run")
	if want := "TASK    ACTION  REASON\nclone   run     nothing is reused without --failed\ndeploy  run     nothing is reused without --failed\n"; code != 0 ||
		out != want || errOut != "" {
		t.Errorf("exit %d\n%s%s\nwant\n%s", code, out, errOut, want)
	}
}
