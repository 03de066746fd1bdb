//go:build e2e

package e2e

import (
	"path"
	"strings"
	"testing"
)

func TestRerunReusesOriginalPVCOrFailsIfThePVCWasDeleted(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.must("create", "-f", "../../examples/rerun.yaml")
	s.create(`
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: tidy, annotations: {tekton.dev/auto-cleanup-pvc: "true"}}
spec:
  workspaces: [{name: w, volumeClaimTemplate: {metadata: {name: tidy}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}}]
  pipelineSpec: {tasks: [{name: a, taskSpec: {steps: [{image: busybox, script: "ls $(workspaces.w.path); false"}]}}]}
`)
	cli := program(t)
	s.untilPipelineRun("flaky", "Failed")
	s.untilPipelineRun("tidy", "Failed")
	claim := s.must("get", "pvc", "-o", "name")
	if claim == "" || strings.Contains(claim, "tidy") {
		t.Fatalf("want only the PVC of flaky, got %q", claim)
	}
	for source, want := range map[string]string{"tidy": `of workspace "w" has been deleted`, "missing": "not found"} {
		if _, err := millrace(t, cli, "rerun", s.ns+"/"+source, "--failed"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("rerun of %s: %v, want %q", source, err, want)
		}
	}

	const list = "TASK    ACTION  REASON\nbuild   reuse   it succeeded in PipelineRun flaky\nupload  run     it failed\n"
	if out, err := millrace(t, cli, "rerun", s.ns+"/flaky", "--failed", "--dry-run"); err != nil || out != list {
		t.Errorf("dry run: %v\n%s", err, out)
	}
	out, err := millrace(t, cli, "rerun", s.ns+"/flaky", "--failed", "-f")
	if err != nil || !strings.Contains(out, "built by flaky-build") {
		t.Fatalf("%v\n%s", err, out)
	}
	rerun := "pipelinerun/" + path.Base(strings.Fields(out)[0])
	s.wantField(rerun, ".status.childReferences[*].pipelineTaskName", "upload")
	s.wantField(rerun, ".status.skippedTasks", `[{"name":"build","reason":"Reused from PipelineRun flaky"}]`)
	s.wantField(rerun, ".status.conditions[0].message", `Tasks Completed: 2 (Failed: 0, Cancelled 0), Skipped: 0; reused from PipelineRun "flaky": build`)
	s.must("delete", "pipelinerun", "flaky", "--cascade=foreground")
	s.wantField(claim, ".metadata.deletionTimestamp", "")

	if out, err = millrace(t, cli, "rerun", s.ns+"/"+path.Base(rerun)); err != nil {
		t.Fatal(err)
	}
	s.untilCreated(path.Base(strings.TrimSpace(out)) + "-build")
}
