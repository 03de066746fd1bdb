//go:build e2e

package e2e

import (
	"fmt"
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

	s.must("create", "configmap", "server", "--from-literal=STATE=up")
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

const ownPVC = "volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}"

// runOnPVC returns a PipelineRun with the workspace "w". tasks and finally are concatenated YAML from calls of fileTask.
func runOnPVC(name, annotations, binding, tasks, finally string) string {
	return fmt.Sprintf(`{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: %s, annotations: {%s}}, spec: {
  workspaces: [{name: w, %s}], pipelineSpec: {workspaces: [{name: w}], tasks: [%s], finally: [%s]}}}`, name, annotations, binding, tasks, finally)
}

func TestRetestHasTheVerdictOfAFullRun(t *testing.T) {
	t.Parallel()
	const (
		reusable    = "millrace.dev/reusable-tasks: clone, "
		key         = reusable + "millrace.dev/reuse-key: ci-4b825dc642cb6eb9a060e54bf8d69288fbee4904"
		notReused   = `reused nothing: cannot continue PipelineRun "first": `
		firstFails  = "test $(context.taskRun.name) != first-test"
		changedCode = `"/workspace/w/code" in the workspace "w" changed while task `
	)
	clone := fileTask("clone", "", "echo badly-formatted >code")
	test := func(script string) string { return fileTask("test", "runAfter: [clone]", script) }
	for _, c := range []struct{ name, annotations, tasks, finally, reason, message string }{
		{
			name: "a formatter corrects a file and fails", annotations: key, reason: "Failed", message: notReused + changedCode + `"test" ran`,
			tasks: clone + test("if grep -q badly code; then sed -i s/badly-// code; exit 1; fi"),
		},
		{
			name: "finally empties the PVC", annotations: key, reason: "Failed", message: notReused + changedCode + `"clean" ran`,
			tasks: clone + test("if grep -q badly code; then exit 1; fi"), finally: fileTask("clean", "", ": >code"),
		},
		{
			name: "the key names a branch", annotations: reusable + "millrace.dev/reuse-key: ci-main", reason: "Failed",
			message: "use the full hash of the commit",
			tasks:   fileTask("clone", "", "echo $(context.taskRun.name) >code") + test("grep first code; "+firstFails),
		},
		{
			name: "a flaky test writes nothing", annotations: key + `, millrace.dev/prestart: shared-files`, reason: "Succeeded",
			message: `reused from PipelineRun "first": clone`, finally: fileTask("report", "", "cat code"),
			tasks: clone + `{name: test, runAfter: [clone], taskSpec: {stepTemplate: {image: busybox}, steps: [
  {script: "cat $(workspaces.w.path)/code >/tmp/copy; ` + firstFails + `"}, {script: "true"}]}}`,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			s := newSpace(t)
			s.create(runOnPVC("first", c.annotations, ownPVC, c.tasks, c.finally))
			s.completes("pipelinerun/first", "", "Failed")
			s.create(runOnPVC("retest", c.annotations, ownPVC, c.tasks, c.finally))
			s.completes("pipelinerun/retest", "", c.reason, c.message)
		})
	}
}

func TestRerunBuildsAgainIfAnotherRunSharesItsPVC(t *testing.T) {
	t.Parallel()
	s := registrySpace{space: newSpace(t)}
	s.create(
		"{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: shared}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}")
	for _, commit := range []string{"release", "unreviewed"} {
		s.create(runOnPVC(commit, "", "persistentVolumeClaim: {claimName: shared}", fileTask("build", "", "echo "+commit+" >app")+
			fileTask("deploy", "runAfter: [build]", "cat app; test $(context.taskRun.name) != "+commit+"-deploy"), ""))
		s.completes("pipelinerun/"+commit, "", "Failed")
	}
	s.must("delete", "pipelinerun", "unreviewed")
	rerun := s.rerunFailed(program(t), "release")
	s.completes("pipelinerun/"+rerun, "", "Succeeded", `other runs may have changed the files of task "build" in the workspace "w"`)
	s.wantOut(rerun+"-deploy", "release")
}

func TestRerunRepeatsATaskWhoseSecretHasChanged(t *testing.T) {
	t.Parallel()
	s := registrySpace{space: newSpace(t)}
	s.must("create", "secret", "generic", "login", "--from-literal=LOGIN=good")
	s.create(runYAML("PipelineRun", "first", `pipelineSpec: {tasks: [
  {name: verify, taskSpec: {steps: [{image: busybox, envFrom: [{secretRef: {name: login}}], script: test $LOGIN = good}]}},
  {name: flaky, runAfter: [verify], taskSpec: {steps: [{image: busybox, script: test $(context.taskRun.name) != first-flaky}]}}]}`))
	s.completes("pipelinerun/first", "", "Failed")
	s.must("patch", "secret", "login", "-p", `{"stringData":{"LOGIN":"broken"}}`)
	s.completes("pipelinerun/"+s.rerunFailed(program(t), "first"), "", "Failed", `Secret "login" has changed since a succeeded task read it`)
}

func TestRerunRepeatsATaskWhoseDefinitionHasChanged(t *testing.T) {
	t.Parallel()
	const remote = "{resolver: cluster, params: [{name: kind, value: KIND}, {name: name, value: verify}, {name: namespace, value: NAMESPACE}]}"
	const task = "{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: verify}, spec: {steps: [{image: busybox, script: exit CODE}]}}"
	const action = "{apiVersion: tekton.dev/v1beta1, kind: StepAction, metadata: {name: verify}, spec: {image: busybox, script: exit CODE}}"
	for name, c := range map[string]struct{ definition, use, message string }{
		"remote-task":   {task, "taskRef: " + strings.Replace(remote, "KIND", "task", 1), `a Task from the resolver "cluster"`},
		"remote-action": {action, "taskSpec: {steps: [{ref: " + strings.Replace(remote, "KIND", "stepaction", 1) + "}]}", `resolver "cluster"`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := registrySpace{space: newSpace(t)}
			s.create(strings.Replace(c.definition, "CODE", "0", 1))
			s.create(runYAML("PipelineRun", "first", "pipelineSpec: {tasks: [{name: verify, "+strings.Replace(c.use, "NAMESPACE", s.ns, 1)+`},
  {name: fails, runAfter: [verify], taskSpec: {steps: [{image: busybox, script: exit 1}]}}]}`))
			s.completes("pipelinerun/first", "", "Failed")
			second := s.rerunFailed(program(t), "first")
			s.completes("pipelinerun/"+second, "", "Failed", `reused from PipelineRun "first": verify`)
			s.must("delete", "task,stepaction", "--all")
			s.create(strings.Replace(c.definition, "CODE", "1", 1))
			s.completes("pipelinerun/"+s.rerunFailed(program(t), second), "", "Failed", c.message+" has changed since a succeeded task read it")
		})
	}
}
