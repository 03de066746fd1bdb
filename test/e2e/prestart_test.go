//go:build e2e

package e2e

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"

	"millrace/test/util/testimage"
)

// gatedPipelineRun returns a PipelineRun whose first task, "a", blocks until openGate is called and then writes the given
// value to its result "r". The last argument is the YAML of the remaining tasks.
func gatedPipelineRun(name string, prestart bool, value, next string) string {
	return fmt.Sprintf(`---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: %s, annotations: {millrace.dev/prestart: "%t"}}
spec:
  workspaces: [{name: w, emptyDir: {}}]
  pipelineSpec:
    workspaces: [{name: w}]
    tasks:
    - name: a
      taskSpec:
        results: [{name: r}, {name: list, type: array}]
        steps:
        - name: s
          image: busybox
          script: |
            until [ -s /workspace/exit ]; do sleep 0.1; done
            echo %s | base64 -d >$(results.r.path)
            printf '["one", "", "two words"]' >$(results.list.path)
            read code </workspace/exit; exit $code
%s
`, name, prestart, base64.StdEncoding.EncodeToString([]byte(value)), next)
}

// openGate unblocks the PipelineRun's first task, "a", and makes it exit with the given code.
func (s space) openGate(run string, code int) {
	s.t.Helper()
	s.untilCreated(run + "-a")
	s.until(run+"-a", "running", firstStepRuns)
	s.must("exec", run+"-a-pod", "-c", "step-s", "--", "sh", "-c", fmt.Sprintf("echo %d >/workspace/exit", code))
}

// untilWaitingPod waits until the pod that was created ahead of the given TaskRun is running, and returns the pod's UID.
func (s space) untilWaitingPod(taskRun string) (uid string) {
	s.t.Helper()
	eventually(s.t, "the waiting pod of "+taskRun, func() bool {
		uid = s.must("get", "pods", "-l", "millrace.dev/waiting=true", "--field-selector=status.phase=Running,metadata.name="+taskRun+"-pod",
			"-o", "jsonpath={.items[*].metadata.uid}")
		return uid != ""
	})
	return uid
}

func (s space) untilNoPod(taskRun string) {
	s.t.Helper()
	eventually(s.t, "the deletion of the pod of "+taskRun, func() bool {
		return s.must("get", "pod", taskRun+"-pod", "--ignore-not-found", "-o", "name") == ""
	})
}

func TestPrestartedPodGetsTheSameParamsAsANormalPod(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	const value = "$(params.p) $(HOME) $$(HOME) $$ `id` \"q\" \\n é\n-step 9\n$(steps.s.results.r) $"
	const next = `
    - name: b
      params: [{name: p, value: $(tasks.a.results.r)}, {name: list, value: "$(tasks.a.results.list[*])"}]
      workspaces: [{name: w}]
      taskSpec:
        workspaces: [{name: w}]
        params: [{name: p}, {name: list, type: array}]
        steps:
        - name: args
          image: busybox
          env: [{name: VALUE, value: $(params.p)}]
          command: [sh, -c, 'printf "[%s]" "$VALUE" "$@"', sh]
          args: [$(params.p), "$(params.list[*])"]
        - name: script
          image: busybox
          script: |
            cat <<'END'
            $(params.p)
            END`
	s.create(gatedPipelineRun("early", true, value, next) + gatedPipelineRun("plain", false, value, next))
	uid := s.untilWaitingPod("early-b")
	s.openGate("plain", 0)
	s.untilPipelineRun("plain", "Succeeded")

	// Task b's pod was created early, but must not run a step while task a is still blocked.
	if log := s.must("logs", "early-b-pod", "-c", "step-args"); log != "" {
		t.Errorf("a step ran early and logged %q", log)
	}
	if found := s.must("get", "taskrun", "early-b", "--ignore-not-found", "-o", "name"); found != "" {
		t.Errorf("%s was created early", found)
	}

	s.openGate("early", 0)
	s.untilPipelineRun("early", "Succeeded")
	s.wantField("pod/early-b-pod", ".metadata.uid", uid)
	s.wantField("pod/early-b-pod", ".metadata.ownerReferences[*].name", "early-b")
	for step, end := range map[string]string{"step-args": "[one][][two words]", "step-script": value} {
		got, want := s.must("logs", "early-b-pod", "-c", step), s.must("logs", "plain-b-pod", "-c", step)
		if got != want || !strings.HasSuffix(got, end) {
			t.Errorf("%s logged %q with prestart and %q without; want the same, ending with %q", step, got, want, end)
		}
	}
}

// The test changes each input in the place of the task "a", once the pods of the later tasks have read it.
func TestPrestartedTaskSeesWhatAnEarlierTaskDeployed(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	image := "registry.test/" + s.ns + "/app:dev" // its pull policy is IfNotPresent, and no node has it yet
	push := func(version string) {
		testimage.Load(t, testimage.Debian(t, []string{"/usr/bin/true"}, map[string]string{"version": version}), image)
	}
	push("good")
	s.must("create", "configmap", "app", "--from-literal=CONFIG=good")
	s.must("create", "secret", "generic", "app", "--from-literal=LOGIN=good")
	s.must("create", "configmap", "steady", "--from-literal=CONFIG=steady")
	s.create(gatedPipelineRun("r", true, "", `
    - name: env
      runAfter: [a]
      taskSpec:
        steps: [{name: s, image: busybox, envFrom: [{configMapRef: {name: app}}, {secretRef: {name: app}}], script: 'echo $CONFIG $LOGIN'}]
    - name: file
      runAfter: [a]
      taskSpec:
        volumes: [{name: v, secret: {secretName: app}}]
        steps: [{name: s, image: busybox, volumeMounts: [{name: v, mountPath: /login, subPath: LOGIN}], script: cat /login}]
    - {name: image, runAfter: [a], taskSpec: {steps: [{name: s, image: "`+image+`", script: cat /version}]}}
    - name: steady
      runAfter: [a]
      taskSpec:
        steps: [{name: s, image: busybox, envFrom: [{configMapRef: {name: steady, optional: true}}], script: 'echo $CONFIG'}]`))
	want, waiting := map[string]string{"env": "broken bad", "file": "bad", "image": "broken", "steady": "steady"}, map[string]string{}
	for task := range want {
		waiting[task] = s.untilWaitingPod("r-" + task)
	}
	s.must("patch", "configmap/app", "-p", `{"data":{"CONFIG":"broken"}}`)
	s.must("patch", "secret/app", "-p", `{"stringData":{"LOGIN":"bad"}}`) // too short to be masked
	push("broken")
	s.openGate("r", 0)
	s.untilPipelineRun("r", "Succeeded")
	for task, log := range want {
		if got := s.must("logs", "r-"+task+"-pod", "-c", "step-s"); got != log {
			t.Errorf("the task %s logged %q, want %q", task, got, log)
		}
	}
	s.wantField("pod/r-steady-pod", ".metadata.uid", waiting["steady"])
}

func TestPrestartedTaskGetsTheVariablesOfANewService(t *testing.T) {
	slow(t)
	t.Parallel()
	s := newSpace(t)
	s.create(gatedPipelineRun("r", true, "", `
    - {name: b, runAfter: [a], taskSpec: {steps: [{name: s, image: busybox, script: 'echo "${APP_SERVICE_PORT-unset}"'}]}}`))
	s.untilWaitingPod("r-b")
	s.must("create", "service", "clusterip", "app", "--tcp=8080")
	s.openGate("r", 0)
	s.untilPipelineRun("r", "Succeeded")
	if got := s.must("logs", "r-b-pod", "-c", "step-s"); got != "8080" {
		t.Errorf("got the port %q, want 8080", got)
	}
}

func TestPrestartedPodIsDeletedIfItsTaskNeverRuns(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	const next = `
    - name: b
      when: [{input: $(tasks.a.results.r), operator: in, values: [deploy]}]
      taskSpec: {steps: [{image: busybox, script: echo}]}`
	ends := map[string]string{"skipped": "Completed", "failed": "Failed", "cancelled": "Cancelled"}
	for name := range ends {
		s.create(gatedPipelineRun(name, true, "other", next))
	}
	for name := range ends {
		s.untilWaitingPod(name + "-b")
	}
	s.openGate("skipped", 0)
	s.openGate("failed", 1)
	s.must("patch", "pipelinerun/cancelled", "--type=merge", "-p", `{"spec":{"status":"Cancelled"}}`)
	for name, reason := range ends {
		s.untilPipelineRun(name, reason)
		s.untilNoPod(name + "-b")
	}
	if found := s.must("get", "taskruns", "-l", "tekton.dev/pipelineTask=b", "-o", "name"); found != "" {
		t.Errorf("TaskRuns of the branches exist: %s", found)
	}
}

func TestPrestartedPodIsDeletedToFreeQuota(t *testing.T) {
	slow(t)
	t.Parallel()
	s := newSpace(t)
	s.must("create", "quota", "two", "--hard=pods=2")
	eventually(t, "the quota to apply", func() bool { return s.field("quota/two", "{.status.used.pods}") == "0" })
	s.create(gatedPipelineRun("r", true, "x", `    - {name: b, runAfter: [a], taskSpec: {steps: [{image: busybox, script: echo}]}}`))
	s.untilWaitingPod("r-b")

	// The quota allows two pods and the first task still uses one, so this run can start only if the prestarted pod is deleted.
	s.create(runYAML("TaskRun", "real", "taskSpec: {steps: [{image: busybox, script: echo}]}"))
	s.untilReason("real", "Succeeded")
	s.openGate("r", 0)
	s.untilPipelineRun("r", "Succeeded")
}

// The first task builds its files only once the other tasks' pods exist. Those must neither disturb it nor miss a change.
func TestPrestartedStepsSeeTheSameFiles(t *testing.T) {
	slow(t)
	t.Parallel()
	s := newSpace(t)
	const run = `---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: NAME, annotations: {millrace.dev/prestart: "PRESTART"}}
spec:
  taskRunTemplate: {podTemplate: {securityContext: {fsGroup: 7}}}
  workspaces: [{name: w, volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}}]
  pipelineSpec:
    workspaces: &w [{name: w}]
    tasks:
    - name: a
      workspaces: *w
      taskSpec:
        steps:
        - name: s
          image: busybox
          script: until [ -s /workspace/exit ]; do sleep 0.1; done; cd /workspace/w; ls -A; chmod 755 .; mkdir src; ln -s src link; touch file
    - name: root
      runAfter: [a]
      workspaces: *w
      taskSpec:
        steps:
        - {name: s, image: busybox, workingDir: w/link, script: "pwd -P; stat -c '%a %u' . ../new/dir"}
        - {name: t, image: busybox, workingDir: w/new/dir, script: "true"}
    - name: user
      runAfter: [a]
      workspaces: *w
      taskSpec: {steps: [{name: s, image: busybox, securityContext: {runAsUser: 5}, workingDir: w/denied, script: "pwd -P; stat -c '%a %u' ."}]}
    - name: file
      runAfter: [a]
      workspaces: *w
      taskSpec: {steps: [{name: s, image: busybox, script: touch /workspace/w/ran}, {name: t, image: busybox, workingDir: w/file, script: "true"}]}
    finally: [{name: last, workspaces: *w, taskSpec: {steps: [{name: s, image: busybox, script: "ls /workspace/w | xargs"}]}}]
`
	s.create(strings.NewReplacer("NAME", "early", "PRESTART", "shared-files").Replace(run) +
		strings.NewReplacer("NAME", "plain", "PRESTART", "false").Replace(run))
	pods := map[string]string{"root": s.untilWaitingPod("early-root"), "file": s.untilWaitingPod("early-file")}
	s.must("wait", "pod/early-user-pod", "--for=create", "--timeout=5m")
	pods["user"] = s.field("pod/early-user-pod", "{.metadata.uid}")
	for _, name := range []string{"early", "plain"} {
		s.openGate(name, 0)
		s.untilPipelineRun(name, "Failed")
		for task, want := range map[string]string{
			"a": "", "root": "/workspace/w/src\n755 0\n777 0", "user": "/workspace/w/denied\n755 0", "last": "denied file link new src",
		} {
			if got := s.must("logs", name+"-"+task+"-pod", "-c", "step-s"); got != want {
				t.Errorf("%s-%s logged %q, want %q", name, task, got, want)
			}
		}
		code := "128" // in a prestarted pod, the entrypoint finds the mistake instead of the runtime
		if other := map[string]string{runtimeCRIO: "1", runtimeDocker: "127"}[containerRuntime(t)]; name == "plain" && other != "" {
			code = other
		}
		s.wantField("taskrun/"+name+"-file", ".status.steps[1].terminated.exitCode", code)
	}
	for task, uid := range pods {
		s.wantField("pod/early-"+task+"-pod", ".metadata.uid", uid)
	}
}
