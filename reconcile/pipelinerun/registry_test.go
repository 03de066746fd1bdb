package pipelinerun

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

const repositoryAnnotation = `{"millrace.dev/workspace-repository": "r.example/files"}`

// runWithFiles returns a run with the workspace "w". FILES in the pipeline stands for a task's binding and spec.
func runWithFiles(annotations, pipeline string) string {
	const files = "workspaces: [{name: w}], taskSpec: {params: [{name: p, default: x}], workspaces: [{name: w}], results: [{name: r}], steps: [{image: x}]}"
	return fmt.Sprintf(`{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: run, annotations: %s}, spec: {
  workspaces: [{name: w, volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}}],
  pipelineSpec: {workspaces: [{name: w}], %s}}}`, annotations, strings.ReplaceAll(pipeline, "FILES", files))
}

// pushes completes a TaskRun whose files have the TaskRun's name as their digest.
func (c *cluster) pushes(taskRun string) {
	outputs := crds.WorkspaceDigests{"w": {taskRun}}.String()
	c.patch(crds.ResourceTaskRuns, taskRun, fmt.Sprintf(`{"status":{"annotations":{%q:%q}}}`, crds.StatusWorkspaceOutputs, outputs))
	c.setCondition(taskRun, corev1.ConditionTrue, "Succeeded")
}

// filesOf returns the digests that a TaskRun starts from, or "PVC".
func (c *cluster) filesOf(taskRun string) string {
	run := c.taskRun(taskRun)
	if run.Spec.Workspaces[0].PersistentVolumeClaim != nil {
		return "PVC"
	}
	return strings.Join(must(crds.RegistryWorkspacesOf(run.Annotations, nil)).Find("w").Inputs, " ")
}

// A run that an earlier release started has the same status as one that starts without the annotation.
func TestRunKeepsWhereItsFilesAreAfterItStarts(t *testing.T) {
	for _, test := range []struct{ before, after, want string }{
		{"{}", repositoryAnnotation, "PVC"},
		{repositoryAnnotation, `{"millrace.dev/workspace-repository": null}`, "run-a"},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t, runWithFiles(test.before, "tasks: [{name: a, FILES}, {name: b, runAfter: [a], FILES}]"))
			c.settleAll()
			c.patch(crds.ResourcePipelineRuns, "run", `{"metadata":{"annotations":`+test.after+`}}`)
			c.pushes("run-a")
			c.restart()
			c.settleAll()
			if got := c.filesOf("run-b"); got != test.want {
				t.Errorf("after a change from %s to %s, the second task gets %q, want %q", test.before, test.after, got, test.want)
			}
		})
	}
}

func TestNestedRunThatCannotContinuePassesOnItsFiles(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, runWithFiles(repositoryAnnotation, `finally: [{name: last, FILES}], tasks: [{name: in, workspaces: [{name: w}], pipelineSpec: {
  workspaces: [{name: w}], tasks: [{name: a, FILES}, {name: b, FILES}, {name: c, runAfter: [b], when: [{cel: "int('$(tasks.a.results.r)') > 0"}], FILES}]}}]`))
		c.rec.config.CEL = true
		c.settleAll()
		c.pushes("run-in-a")
		c.pushes("run-in-b")
		c.succeedsWith("run-in-a", "not a number")
		c.settleAll()
		if got := c.pipelineRun("run-in").Succeeded(); got.Reason != string(crds.PipelineRunReasonCELEvaluationFailed) {
			t.Fatalf("the nested run ended with %+v", got)
		}
		if got, want := c.filesOf("run-last"), "run-in-a run-in-b"; got != want {
			t.Errorf("finally gets the files of %q, want %q", got, want)
		}
	})
}

func TestRerunPassesOnTheFilesOfAnIgnoredFailureThatRunsAgain(t *testing.T) {
	c := newObjectCluster(t, "", strings.Replace(runWithFiles(repositoryAnnotation, `tasks: [{name: scan, onError: continue, FILES},
  {name: publish, runAfter: [scan], FILES}, {name: tell, runAfter: [publish], FILES},
  {name: gate, runAfter: [publish], params: [{name: p, value: $(tasks.scan.results.r)}], FILES}]`), "name: run,", "name: first,", 1))
	c.step("first")
	c.pushes("first-scan")
	c.setCondition("first-scan", corev1.ConditionFalse, "FailureIgnored")
	c.step("first")
	c.pushes("first-publish")
	c.step("first")
	c.rerun("first", "run")
	c.step("run")
	c.pushes("run-scan")
	c.succeeds("run-scan", "r")
	c.step("run")
	// The new scan follows the reused files, as on a PVC, and so replaces what the old one wrote.
	for taskRun, want := range map[string]string{"run-scan": "first-publish", "run-tell": "first-publish run-scan", "run-gate": "first-publish run-scan"} {
		if got := c.filesOf(taskRun); got != want {
			t.Errorf("%s gets the files of %q, want %q", taskRun, got, want)
		}
	}
}
