//go:build e2e

package e2e

import "testing"

func TestStoppedSidecarKeepsItsLogAndExitCode(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create(`
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  taskSpec:
    sidecars:
    - name: db
      image: busybox
      args: [sh, -c, 'trap "echo down; exit 3" TERM; echo up; touch /tmp/up; sleep 600 & wait']
      readinessProbe: {exec: {command: [test, -e, /tmp/up]}, periodSeconds: 1, timeoutSeconds: 10}
    steps: [{name: a, image: busybox, script: "true"}]`)
	pod := s.untilReason("run", "Succeeded").Status.PodName
	eventually(t, "the sidecar's exit code in the status", func() bool {
		return s.field("taskrun/run", "{.status.sidecars[0].terminated.exitCode}") == "3"
	})
	eventually(t, "the pod to succeed", func() bool {
		return s.field("pod/"+pod, "{.status.phase}") == "Succeeded"
	})
	if got := s.must("logs", pod, "-c", "sidecar-db"); got != "up\ndown" {
		t.Errorf("sidecar log: %q", got)
	}
}

func TestStoppedSidecarIsReportedAsCompleted(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create(runYAML("TaskRun", "run", `taskSpec: {steps: [{image: busybox, script: "true"}], sidecars: [{name: db, image: busybox,
  script: 'trap "exit 4" TERM; touch /tmp/up; sleep 600 & wait', `+
		`readinessProbe: {exec: {command: [test, -e, /tmp/up]}, periodSeconds: 1, timeoutSeconds: 10}}]}`))
	s.untilReason("run", "Succeeded")
	eventually(t, "the sidecar to terminate", func() bool {
		return s.field("taskrun/run", "{.status.sidecars[0].terminated}") != ""
	})
	s.wantField("taskrun/run", ".status.sidecars[0].terminated['reason','exitCode']", "Completed 4")
}
