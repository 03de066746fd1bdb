package pipelinerun

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/reconcile/pipelinerun/internal/planner"
	"millrace/test/util/fakeapi"
)

const rerunPipeline = `
kind: Pipeline
metadata: {name: release}
spec:
  params: [{name: version}]
  workspaces: [{name: w}]
  results: [{name: all, value: "$(tasks.test.results.r[*])", type: array}]
  tasks:
  - {name: clone, taskSpec: &task {results: [{name: r}], steps: [{image: x}]}}
  - {name: never, runAfter: [clone], when: [{input: a, operator: in, values: [b]}], taskSpec: *task}
  - {name: test, runAfter: [never], matrix: {params: [{name: os, value: [linux, mac, $(tasks.clone.results.r)]}]}, taskSpec: *task}
  - {name: deploy, runAfter: [test], workspaces: [{name: w}], params: [{name: p, value: $(params.version) $(tasks.clone.results.r)}], taskSpec: *task}
  - {name: lint, onError: continue, taskSpec: *task}
  - {name: report, runAfter: [lint], taskSpec: *task}
  finally:
  - {name: notify, params: [{name: p, value: $(tasks.clone.status)}], taskSpec: *task}
`

func releaseRun(name, source string) string {
	annotations := ""
	if source != "" {
		annotations = crds.AnnotationRerunOf + ": " + source
	}
	return fmt.Sprintf(`
kind: PipelineRun
metadata: {name: %s, annotations: {%s}}
spec:
  pipelineRef: {name: release}
  params: [{name: version, value: v1}]
  workspaces: [{name: w, subPath: $(context.pipelineRun.name), volumeClaimTemplate: {spec: {}}}]
`, name, annotations)
}

// complete runs a PipelineRun and returns the children that it created. Each child's
// result is its name. The controller restarts after an error.
func (c objectCluster) complete(name string, failing ...string) string {
	c.t.Helper()
	var children []string
	for range 30 {
		c.created = nil
		if _, err := c.rec.Reconcile(c.t.Context(), keyInSameNamespace(runKey, name)); err != nil {
			c.restart()
		}
		for _, child := range c.created {
			task := strings.TrimPrefix(child, name+"-")
			children = append(children, task)
			c.patch(crds.ResourceTaskRuns, child, fmt.Sprintf(`{"status":{"results":[{"name":"r","value":%q}]}}`, child))
			if slices.Contains(failing, task) {
				c.setCondition(child, corev1.ConditionFalse, "Failed")
			} else {
				c.setCondition(child, corev1.ConditionTrue, "Succeeded")
			}
		}
	}
	slices.Sort(children)
	return strings.Join(children, " ")
}

func failedRelease(t *testing.T) objectCluster {
	t.Helper()
	c := newObjectCluster(t, "", rerunPipeline, releaseRun("first", ""))
	if got := c.complete("first", "test-1", "lint"); got != "clone lint notify report test-0 test-1 test-2" {
		t.Fatalf("the source ran %s: %+v", got, c.pipelineRun("first").Succeeded())
	}
	c.Remove(crds.ResourcePipelines, "release")
	return c
}

func TestRerunReusesSucceededTasksDespiteACrash(t *testing.T) {
	for call := range 26 {
		c := failedRelease(t)
		c.apply(releaseRun("run", "first"))
		c.Faults[len(c.Calls)+call] = fakeapi.LostReply
		ran := c.complete("run")
		if ran != "deploy notify test-1" {
			t.Fatalf("crash at call %d: ran %s: %+v", call, ran, c.run().Succeeded())
		}
		run, deploy := c.run(), c.taskRun("run-deploy")
		got := []string{
			run.Succeeded().Message, text(run.Status.Results[0].Value), fmt.Sprint(len(run.Status.ChildReferences)),
			deploy.Spec.Params[0].Value.StringVal, c.taskRun("run-notify").Spec.Params[0].Value.StringVal,
			deploy.Spec.Workspaces[0].SubPath, deploy.Spec.Workspaces[0].PersistentVolumeClaim.ClaimName, deploy.Annotations[crds.AnnotationRerunOf],
		}
		want := []string{
			`Tasks Completed: 6 (Failed: 1 (Ignored: 1), Cancelled 0), Skipped: 1; reused from PipelineRun "first": clone, lint (ignored failure), report, ` +
				`test (2 of its combinations); repeated after success: notify (finally tasks always run)`,
			`["first-test-0","run-test-1","first-test-2"]`, "3", "v1 first-clone", "Succeeded", "first", strings.Join(c.names(planner.KindPVC), ","), "",
		}
		if !slices.Equal(got, want) {
			t.Fatalf("crash at call %d:\n got %q\nwant %q", call, got, want)
		}
	}
}

func TestPendingRerunStillReusesTasksAfterTheOriginalRunIsDeleted(t *testing.T) {
	c := failedRelease(t)
	c.apply(releaseRun("second", "first") + "  status: PipelineRunPending\n")
	c.complete("second")
	c.Remove(crds.ResourcePipelineRuns, "first")
	for _, name := range c.names(crds.ResourceTaskRuns) {
		c.Remove(crds.ResourceTaskRuns, name)
	}
	c.patch(crds.ResourcePipelineRuns, "second", `{"spec":{"status":null}}`)
	if got := c.complete("second", "deploy"); got != "deploy notify test-1" {
		t.Fatalf("the second run ran %s", got)
	}
	c.apply(releaseRun("run", "second, tekton.dev/auto-cleanup-pvc: 'true'"))
	if got := c.complete("run"); got != "deploy notify" {
		t.Fatalf("the third run ran %s", got)
	}
	if got := text(c.run().Status.Results[0].Value); got != `["first-test-0","second-test-1","first-test-2"]` {
		t.Errorf("results: %s", got)
	}
	binding := c.taskRun("run-deploy").Spec.Workspaces[0]
	claim := must(c.GetObject(t.Context(), planner.KindPVC, keyInSameNamespace(runKey, binding.PersistentVolumeClaim.ClaimName)))
	if len(claim.OwnerReferences) != 3 || binding.SubPath != "first" {
		t.Errorf("owners %v, subPath %s", claim.OwnerReferences, binding.SubPath)
	}
}

func TestRerunRepeatsAMatrixCombinationWhoseTaskRunWasDeleted(t *testing.T) {
	c := failedRelease(t)
	c.Remove(crds.ResourceTaskRuns, "first-test-0")
	c.apply(releaseRun("run", "first"))
	wantText(t, c.complete("run"), "deploy notify test-0 test-1")
	wantText(t, text(c.run().Status.Results[0].Value), `["run-test-0","run-test-1","first-test-2"]`)
	if got := c.run().Succeeded(); got.Status != corev1.ConditionTrue ||
		!strings.Contains(got.Message, "test (its TaskRun first-test-0 has been deleted and may have succeeded)") {
		t.Errorf("got %+v", got)
	}
}

func TestInvalidRerunFailsBeforeAnyTaskStarts(t *testing.T) {
	patch := func(name, patch string) func(objectCluster) {
		return func(c objectCluster) { c.patch(crds.ResourcePipelineRuns, name, patch) }
	}
	for want, change := range map[string]func(objectCluster){
		"does not exist":                 func(c objectCluster) { c.Remove(crds.ResourcePipelineRuns, "first") },
		`workspace "w" has been deleted`: func(c objectCluster) { clear(c.Objects[planner.KindPVC]) },
		`"report" has not completed`: func(c objectCluster) {
			c.patch(crds.ResourceTaskRuns, "first-report", `{"status":{"conditions":null}}`)
		},
		"has not completed":        patch("first", `{"status":{"conditions":null}}`),
		"started no task":          patch("first", `{"status":{"childReferences":null}}`),
		"spec.params differs":      patch("run", `{"spec":{"params":[{"name":"version","value":"v2"}]}}`),
		"spec.pipelineRef differs": patch("run", `{"spec":{"pipelineRef":{"name":"other"}}}`),
		"spec.workspaces differs":  patch("run", `{"spec":{"workspaces":[{"name":"w","emptyDir":{}}]}}`),
		"without the namespace":    patch("run", `{"metadata":{"annotations":{"millrace.dev/rerun-of":"other/first"}}}`),
	} {
		c := failedRelease(t)
		c.apply(releaseRun("run", "first"))
		change(c)
		ran := c.complete("run")
		if got := c.run().Succeeded(); ran != "" || got.Status != corev1.ConditionFalse ||
			!strings.Contains(got.Message, want) || !strings.Contains(got.Message, crds.AnnotationRerunOf) {
			t.Errorf("want %q: ran %q, %+v", want, ran, got)
		}
	}
}

// The Dashboard shows a task as pending unless it has a TaskRun or is in skippedTasks.
func TestCompletedRerunListsReusedTasksAsSkipped(t *testing.T) {
	c := failedRelease(t)
	skipped := func(name string) string {
		var all []string
		for _, task := range c.pipelineRun(name).Status.SkippedTasks {
			all = append(all, task.Name+": "+string(task.Reason))
		}
		return strings.Join(all, "; ")
	}
	const never, reused = "never: When Expressions evaluated to false", ": Reused from PipelineRun "
	c.apply(releaseRun("second", "first"))
	for range 10 {
		must(c.rec.Reconcile(t.Context(), keyInSameNamespace(runKey, "second")))
	}
	if got := skipped("second"); got != never { // a running rerun must not list reused tasks as skipped, or their dependents would be skipped too
		t.Errorf("while the rerun is running: %s", got)
	}
	c.patch(crds.ResourceTaskRuns, "second-test-1", `{"status":{"results":[{"name":"r","value":"x"}]}}`)
	c.setCondition("second-test-1", corev1.ConditionTrue, "Succeeded")
	c.complete("second", "deploy")
	wantText(t, skipped("second"), "never: PipelineRun was stopping; clone"+reused+"first; lint"+reused+"first; report"+reused+"first")

	c.apply(releaseRun("run", "second"))
	wantText(t, c.complete("run"), "deploy notify")
	wantText(t, skipped("run"), never+"; clone"+reused+"first; test"+reused+"second; lint"+reused+"first; report"+reused+"first")
}
