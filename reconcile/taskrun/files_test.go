package taskrun

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/layout"
)

const pushReport = `{"outputs":{"w":"after"}}`

// startWithFiles starts a child with onError: continue, a timeout of 1m and two steps. It mounts "dir" of the workspace "w".
func startWithFiles(t *testing.T, inputs crds.RegistryWorkspaces, spec, declaration string) *cluster {
	t.Helper()
	inputs.Repository, inputs.Workspaces = "r.example/files", []crds.RegistryWorkspace{{Name: "w", Bindings: []string{"w"}, Inputs: []string{"before"}}}
	c := newCluster(t, fmt.Sprintf(`{metadata: {name: run, annotations: {%s: %q, pipeline.tekton.dev/pipeline-task-on-error: continue}},
  spec: {timeout: 1m, workspaces: [{name: w, subPath: dir, emptyDir: {}}], %s
    taskSpec: {workspaces: [{name: w, %s}], steps: [{name: a, image: i, command: [c]}, {name: b, image: i, command: [c]}]}}}`,
		crds.AnnotationWorkspaceInputs, inputs, spec, declaration))
	c.server.stopsSlowly = true
	c.settle(nil)
	return c
}

// shows reports the states of the pull, both steps and the push. A state is a word below, or the message of a success.
func (c *cluster) shows(states ...string) {
	now, status := metav1.Now(), corev1.PodStatus{Phase: corev1.PodFailed}
	exited := func(code int32, reason, message string) corev1.ContainerState {
		state := corev1.ContainerStateTerminated{ExitCode: code, Reason: reason, Message: message, StartedAt: now, FinishedAt: now}
		return corev1.ContainerState{Terminated: &state}
	}
	const started = `[{"key":"StartedAt","value":"2000-01-01T00:00:00.000Z","type":3}`
	for i, name := range []string{layout.PullContainer, "step-a", "step-b", layout.PushContainer} {
		state, known := map[string]corev1.ContainerState{
			"waits": {Waiting: &corev1.ContainerStateWaiting{}}, "runs": {Running: &corev1.ContainerStateRunning{StartedAt: now}},
			"noImage": {Waiting: &corev1.ContainerStateWaiting{Reason: "InvalidImageName"}},
			"done":    exited(0, "Completed", started+"]"), "signalled": exited(255, "Error", started+`,{"key":"Signalled","value":"true","type":3}]`),
			"oom": exited(137, "OOMKilled", ""), "killed": exited(137, "Error", ""), "503": exited(1, "Error", "503"),
			"pushed": exited(0, "Completed", pushReport),
		}[states[i]]
		if !known {
			state = exited(0, "Completed", states[i])
		}
		list := &status.ContainerStatuses
		if i == 0 {
			list = &status.InitContainerStatuses
		}
		*list = append(*list, corev1.ContainerStatus{Name: name, State: state})
	}
	if slices.Contains(states, "runs") {
		status.Phase = corev1.PodRunning
	}
	if (slices.Contains(states, "waits") || slices.Contains(states, "noImage")) && states[0] != "503" && states[0] != "oom" {
		status.Phase = corev1.PodPending
	}
	c.pod().Spec.NodeName = "node"
	c.kubelet(status)
	c.settle(nil)
}

func (c *cluster) after(d time.Duration) {
	time.Sleep(d)
	c.settle(nil)
}

// wantFiles compares the reason, the outputs, the lost paths and whether the pipeline must fail.
func (c *cluster) wantFiles(want string, inMessage ...string) {
	c.t.Helper()
	run := c.server.run
	problems, _ := crds.WorkspaceProblemsOf(run.Status.Annotations)
	got := slices.Concat([]string{run.Succeeded().Reason}, crds.ParseWorkspaceDigests(run.Status.Annotations[crds.StatusWorkspaceOutputs])["w"])
	for _, lost := range problems.Lost {
		got = append(got, "lost:"+strings.Join(lost.Paths, ","))
	}
	if problems.Failure != "" {
		got = append(got, "fails")
	}
	if strings.Join(got, " ") != want {
		c.t.Errorf("got %q (%s), want %q", got, run.Succeeded().Message, want)
	}
	for _, text := range inMessage {
		if !strings.Contains(run.Succeeded().Message, text) {
			c.t.Errorf("the message %q lacks %q", run.Succeeded().Message, text)
		}
	}
}

func TestAttemptRecordsWhetherItsFilesWereSaved(t *testing.T) {
	const retrying = "retrying in 1s: 500\nretrying in 2s: 503; check the registry\n"
	timesOut := func(c *cluster) {
		c.shows("", "runs", "runs", "runs")
		c.after(time.Minute)
	}
	for name, test := range map[string]struct {
		spec, declaration string
		play              func(*cluster)
	}{
		"Timeout": {play: func(c *cluster) {
			timesOut(c)
			c.wantFiles("Running", "saving the workspace files")
			if *c.pod().Spec.ActiveDeadlineSeconds != layout.StopDeadline {
				c.t.Error("the steps were not stopped")
			}
			c.restart()
			c.shows("", "signalled", "signalled", "pushed")
			if c.wantFiles("TaskRunTimeout after"); c.pod() != nil {
				c.t.Error("the pod was not deleted")
			}
		}},
		"TimeoutWithoutReport": {play: func(c *cluster) {
			timesOut(c)
			c.after(44 * time.Second)
			c.wantFiles("Running")
			c.after(time.Second)
			c.wantFiles("TaskRunTimeout lost:/dir", "were not passed on")
		}},
		"TimeoutAndFailedSave": {play: func(c *cluster) {
			timesOut(c)
			c.shows("", "signalled", "signalled", "503")
			c.wantFiles("TaskRunTimeout lost:/dir", "were not passed on: 503")
		}},
		"StepIgnoresTheSignal": {play: func(c *cluster) {
			timesOut(c)
			c.shows("", "killed", "signalled", "killed")
			c.wantFiles("TaskRunTimeout lost:/dir", "the steps must exit on SIGTERM")
		}},
		"TimeoutOfAReader": {declaration: "readOnly: true", play: func(c *cluster) {
			timesOut(c)
			c.wantFiles("TaskRunTimeout")
		}},
		"TimeoutOfAnOlderPod": {play: func(c *cluster) {
			c.pod().Spec.Containers[0].Args = c.pod().Spec.Containers[0].Args[1:]
			timesOut(c)
			c.wantFiles("TaskRunTimeout lost:/dir")
		}},
		"CancelledWhileSaving": {spec: "retries: 1,", play: func(c *cluster) {
			timesOut(c)
			c.server.userPatch([]byte(`{"spec":{"status":"TaskRunCancelled"}}`))
			c.shows("", "signalled", "signalled", "pushed")
			c.wantFiles("TaskRunCancelled after")
		}},
		"OutOfMemory": {play: func(c *cluster) {
			c.shows("", "oom", "runs", "runs")
			c.shows("", "oom", "signalled", "pushed")
			c.wantFiles("FailureIgnored after", `"step-a" exited with code 137: OOMKilled`)
		}},
		"ImagePull": {play: func(c *cluster) {
			c.shows("", "runs", "noImage", "runs")
			c.shows("", "signalled", "killed", "503")
			c.wantFiles("TaskRunImagePullFailed")
		}},
		"Unscheduled": {play: func(c *cluster) {
			c.after(time.Minute)
			c.wantFiles("TaskRunTimeout")
		}},
		"DeletedAfterItsPush": {play: func(c *cluster) {
			c.shows("", "runs", "runs", "runs")
			last := c.pod()
			last.Status.ContainerStatuses[2].State = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: pushReport}}
			delete(c.server.pods, last.Name)
			c.rec.PodGone(last, true)
			c.settle(nil)
			c.wantFiles("PodDeleted after")
		}},
		"RetryRepairsALoss": {spec: "retries: 2,", play: func(c *cluster) {
			c.shows("", "runs", "runs", "runs")
			delete(c.server.pods, c.pod().Name)
			c.settle(nil)
			c.shows("", "runs", "noImage", "runs") // an attempt without commands repairs nothing
			c.shows("", "signalled", "killed", `{"outputs":{}}`)
			c.wantFiles("Pending before lost:/dir")
			c.shows("", "done", "done", "pushed")
			c.wantFiles("Succeeded after")
		}},
		"FailedPull": {play: func(c *cluster) {
			c.shows("503", "waits", "waits", "waits")
			c.wantFiles("WorkspacePullFailed fails", "503")
		}},
		"PullOutOfMemory": {play: func(c *cluster) {
			c.shows("oom", "waits", "waits", "waits")
			c.wantFiles("WorkspacePullFailed fails", "raise its memory limit")
		}},
		"PullFillsTheDisk": {play: func(c *cluster) {
			killed := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 137}}
			c.kubelet(corev1.PodStatus{
				Phase: corev1.PodFailed, Reason: "Evicted", Message: "Pod ephemeral local storage usage exceeds the total limit of containers 1Mi. ",
				InitContainerStatuses: []corev1.ContainerStatus{{Name: layout.PullContainer, State: killed}},
			})
			c.settle(nil)
			c.wantFiles("WorkspacePullFailed fails", "exceeds the total limit", "or use a PVC")
		}},
		"TimeoutDuringThePull": {play: func(c *cluster) {
			c.server.log = retrying
			c.shows("runs", "waits", "waits", "waits")
			c.after(5 * time.Second)
			c.wantFiles("Pending", `"workspace-pull" is retrying after an error: 503; check the registry`)
			c.after(time.Minute)
			c.wantFiles("WorkspacePullFailed fails", "failed to finish within", "503; check the registry")
		}},
		"TimeoutDuringThePush": {play: func(c *cluster) {
			c.server.log = retrying
			c.shows("", "done", "done", "runs")
			c.after(4 * time.Second)
			if slices.ContainsFunc(c.server.Calls, func(call string) bool { return strings.HasPrefix(call, "read log") }) {
				c.t.Error("the log of a quick push was read")
			}
			c.after(time.Second)
			c.wantFiles("Running", `"workspace-push" is retrying after an error: 503; check the registry`)
			c.after(time.Minute)
			c.shows("", "done", "done", "killed")
			c.wantFiles("WorkspacePushFailed lost:/dir fails", "failed to finish within", "503; check the registry")
		}},
		"PushOutlastsTheTimeout": {play: func(c *cluster) {
			c.shows("", "done", "done", "runs")
			c.after(time.Minute)
			c.pod().Status.ContainerStatuses[2].State = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: pushReport}}
			c.settle(nil)
			c.wantFiles("Succeeded after")
		}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				test.play(startWithFiles(t, crds.RegistryWorkspaces{}, test.spec, test.declaration))
			})
		})
	}
}

func lostAt(path string) []crds.LostFiles {
	return []crds.LostFiles{{Workspace: "w", Paths: []string{path}, Task: "build", Cause: "evicted"}}
}

const lostMessage = `the changes of task "build" to workspace "w" are lost (evicted); run that task again, and give it retries to survive such a loss`

func TestTaskDoesNotStartOnLostFiles(t *testing.T) {
	for path, overlaps := range map[string]bool{"/": true, "/dir": true, "/dir/sub": true, "/dir2": false, "/di": false} {
		synctest.Test(t, func(t *testing.T) {
			c := startWithFiles(t, crds.RegistryWorkspaces{Lost: lostAt(path)}, "retries: 1,", "readOnly: true")
			if (c.pod() == nil) != overlaps {
				t.Errorf("%s: the run has a pod: %t", path, !overlaps)
			}
			if overlaps {
				c.wantFiles("WorkspacePullFailed fails", lostMessage)
			}
		})
	}
}

func TestCleanupRunsOnIncompleteFilesAndSaysSo(t *testing.T) {
	for _, test := range []struct{ lost, report, wantWarning, wantIncomplete string }{
		{"/other", "", "", ""},
		{"/other", `{"warning":"merged"}`, "merged", ""},
		{"/other", `{"warning":"mer`, `mer (see the log of "workspace-pull")`, ""},
		{"/other", `{"conflict":"diff`, `diff (see the log of "workspace-pull")`, `diff (see the log of "workspace-pull")`},
		{"/", `{"conflict":"differ","warning":"merged"}`, lostMessage + "; differ; merged", lostMessage + "; differ"},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := startWithFiles(t, crds.RegistryWorkspaces{Lost: lostAt(test.lost), AllowIncomplete: true}, "retries: 1,", "")
			c.shows(test.report, "runs", "runs", "runs")
			if got := c.server.run.Status.Annotations[crds.StatusWorkspaceWarning]; got != test.wantWarning {
				t.Errorf("got the warning %q, want %q", got, test.wantWarning)
			}
			c.shows(test.report, "done", "done", "pushed")
			c.wantFiles("Succeeded after")
			if got, _ := crds.WorkspaceProblemsOf(c.server.run.Status.Annotations); got.Incomplete != test.wantIncomplete {
				t.Errorf("got %+v, want %q", got, test.wantIncomplete)
			}
		})
	}
}

func TestTransferGetsOnlyTheFlagsThatItNeeds(t *testing.T) {
	for _, allow := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			c := startWithFiles(t, crds.RegistryWorkspaces{AllowIncomplete: allow}, "", "")
			want := ""
			if allow {
				want = "cache,$$x"
				c.server.userPatch(fmt.Appendf(nil, `{"metadata":{"annotations":{%q:"cache,$x"}}}`, crds.AnnotationWorkspaceExclude))
				delete(c.server.pods, c.pod().Name)
				c.settle(nil)
			}
			pod := c.pod().Spec
			pull, push := pod.InitContainers[len(pod.InitContainers)-1], pod.Containers[2]
			if slices.Contains(pull.Args, "-allow_conflicts") != allow || flagOf(pull, "-exclude") != want || flagOf(push, "-exclude") != want {
				t.Errorf("the pull got %q and the push %q", pull.Args, push.Args)
			}
		})
	}
}
