//go:build e2e

package e2e

import (
	"path"
	"strings"
	"testing"
)

func TestRunWaitsForItsServiceAccount(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create(runYAML("TaskRun", "r", "serviceAccountName: late, taskSpec: {steps: [{image: busybox, script: echo}]}"))
	s.untilMessage("taskrun/r", `serviceaccount "late" not found`)
	s.wantField("taskrun/r", ".status.conditions[0].reason", "Pending")
	s.must("create", "serviceaccount", "late")
	s.untilReason("r", "Succeeded")
}

func TestRunSucceedsOnceTheQuotaRejectingItsPodIsDeleted(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.must("create", "quota", "q", "--hard=limits.memory=4Gi")
	eventually(t, "the quota to apply", func() bool {
		out, _ := s.try("", "run", "probe", "--image=busybox", "--dry-run=server")
		return strings.Contains(out, "must specify limits.memory")
	})
	s.create(runYAML("TaskRun", "r", "taskSpec: {steps: [{image: busybox, script: echo}]}"))
	s.untilMessage("taskrun/r", "must specify limits.memory")
	s.must("delete", "quota", "q")
	s.untilReason("r", "Succeeded")
}

func TestRerunKeepsPipelineDescriptionAndResultsOfReusedTasks(t *testing.T) {
	s := newSpace(t)
	s.configure("feature-flags", "keep-status-spec-descriptions=true", "enable-param-enum=true")
	eventually(t, "the flags to apply", func() bool { // admission shows only the second flag, but both arrive together
		_, err := s.try(runYAML("TaskRun", "probe", "taskSpec: {params: [{name: p, enum: [a], default: a}], steps: [{image: busybox}]}"),
			"create", "--dry-run=server", "-f", "-")
		return err == nil
	})
	s.create(`
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: first}
spec:
  pipelineSpec:
    description: the pipeline
    results: [{name: IMAGE_URL, value: $(tasks.build.results.url)}]
    tasks:
    - name: build
      taskSpec:
        description: the task
        results: [{name: url, description: the result}]
        steps: [{image: busybox, script: "printf example/app >$(results.url.path)"}]
    - name: deploy
      runAfter: [build]
      taskSpec: {steps: [{image: busybox, script: "test $(context.taskRun.name) != first-deploy"}]}
`)
	cli := program(t)
	s.untilPipelineRun("first", "Failed")
	s.wantField("taskrun/first-build", ".spec.taskSpec.description", "the task")
	s.wantField("taskrun/first-build", ".status.taskSpec.results[0].description", "the result")
	out, err := millrace(t, cli, "rerun", s.ns+"/first", "--failed")
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	name := path.Base(strings.Fields(out)[0])
	s.untilPipelineRun(name, "Succeeded")
	s.wantField("pipelinerun/"+name, ".status.pipelineSpec.description", "the pipeline")
	s.wantField("pipelinerun/"+name, ".status.results[0].value", "example/app")
	s.wantField("pipelinerun/"+name, `.metadata.annotations.chains\.tekton\.dev/signed`, "failed")
}

// Task b has two missing working directories. user/a/b must be created as the step's user (UID 1000), who owns its parent "user".
// root/scan must be created as the image's default user (root), because UID 1000 cannot write to its parent.
func TestMissingWorkingDirsAreCreatedForStepsOfDifferentUsers(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create(`
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  workspaces: [{name: w, volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}}]
  pipelineSpec:
    tasks:
    - name: a
      taskSpec: {steps: [{image: busybox, script: "cd $(workspaces.w.path); mkdir -m 755 root user; chown 1000 user"}]}
    - name: b
      runAfter: [a]
      taskSpec:
        results: [{name: modes}]
        stepTemplate: {image: busybox, workingDir: $(workspaces.w.path)/user/a/b, securityContext: {runAsUser: 1000}}
        steps:
        - {script: touch one}
        - {script: touch two ../three, securityContext: {runAsUser: 2000}}
        - {script: "touch four; echo -n $(stat -c %u:%a . ../../user ../../user/a/b) >$(results.modes.path)", workingDir: w/root/scan}
`)
	s.untilPipelineRun("r", "Succeeded")
	s.wantField("taskrun/r-b", ".status.results[0].value", "0:777 1000:755 1000:777")
}

// Kubernetes splits 12 KiB of termination messages among a pod's containers, so the init containers that create workingDir leave each step
// less room for results. A 3,800-byte result no longer fits, and the controller must read it from the first step's log.
// The second step sleeps so that the controller updates the TaskRun's status once before it reads that log.
func TestWorkingDirDoesNotLowerTheResultSizeLimit(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create(runYAML("TaskRun", "r", `taskSpec: {results: [{name: r}], steps: [
    {name: a, image: busybox, workingDir: a, script: "head -c 2850 /dev/urandom | base64 -w0 | tee copy >$(results.r.path); exit 3", onError: continue},
    {name: b, image: busybox, workingDir: b, script: "sleep 3; cat ../a/copy", securityContext: {runAsUser: 1000}}]}`))
	s.untilReason("r", "Succeeded")
	want := s.must("logs", "r-pod", "-c", "step-b")
	if len(want) != 3800 {
		t.Fatalf("the result has %d bytes, want 3800", len(want))
	}
	s.wantField("taskrun/r", ".status.results[0].value", want)
	s.wantField("taskrun/r", ".status.steps[0].terminated.exitCode", "3")
}
