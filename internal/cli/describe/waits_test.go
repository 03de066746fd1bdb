package describe

import (
	"fmt"
	"io"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/test/util/require"
)

const refused = "Readiness probe failed: dial tcp 10.0.0.5:5432: connect: connection refused"

func (c *fakeCluster) failProbe() {
	c.events = []corev1.Event{{Reason: "Unhealthy", Message: refused, InvolvedObject: corev1.ObjectReference{FieldPath: "spec.containers{sidecar-db}"}}}
}

func TestWaitsThatNoConditionShowsAreExplained(t *testing.T) {
	running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	for want, arrange := range map[string]func(p pipelineFixture){
		"5s waiting for sidecar db to be ready: " + refused: func(p pipelineFixture) {
			p.task("a", 0).scheduled(0).running(4).pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "sidecar-db"}}
			p.cluster.failProbe()
		},
		"5s waiting for sidecar db to be ready": func(p pipelineFixture) {
			p.task("a", 0).scheduled(0).pod.Status.InitContainerStatuses = []corev1.ContainerStatus{{Name: "sidecar-db", State: running}}
		},
		`30s waiting for an image: Pulling image "big"`: func(p pipelineFixture) {
			p.task("a", 0).scheduled(0).pod.Status.Phase = corev1.PodPending
			p.cluster.events = []corev1.Event{{Reason: "Pulling", Message: `Pulling image "big"`}}
		},
		"30s waiting for init container prepare to complete": func(p pipelineFixture) {
			p.task("a", 0).scheduled(0).pod.Status.InitContainerStatuses = []corev1.ContainerStatus{{Name: "prepare", State: running}}
		},
		"10s waiting for sidecar db to stop": func(p pipelineFixture) {
			pod := p.task("a", 0).scheduled(0).ran(1, 2, 0).reports("Unknown", "Running", "").pod
			pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "sidecar-db", State: running, Ready: true}}
		},
		"30s its pod has completed, and the controller has not recorded that" + checkController: func(p pipelineFixture) {
			p.task("a", 0).scheduled(0).running(1).pod.Status.Phase = corev1.PodSucceeded
		},
		"5s waiting for the controller of custom task Approval":                                  func(p pipelineFixture) { p.custom("a", 0) },
		"30s no task is running, and the controller has not continued the run" + checkController: func(pipelineFixture) {},
		"": func(p pipelineFixture) { p.task("a", 0).scheduled(0).running(1) },
	} {
		c := newCluster(t)
		arrange(c.pipelineRun("run", `{tasks: [{name: a}]}`))
		var got []string
		for _, w := range Waits(c.store(), Target{Namespace: "ci", Name: "run"})(t.Context()) {
			got = append(got, fmt.Sprint(w.Patience, " ", w.Text))
		}
		require.Equal(t, strings.Join(got, "\n"), want)
	}
}

func TestFailureNamesTheContainerThatCausedIt(t *testing.T) {
	for message, want := range map[string]string{
		`Failed to create pod due to config error: step "report": secret "absent" not found`: "a failed in step report",
		`Failed to create pod due to config error: sidecar "db": couldn't find key k`:        "a failed",
		`Failed to create pod due to config error`:                                           "a failed",
		`the step "report" in TaskRun "run-a" failed to pull the image "nope"`:               "a failed in step report",
		`the sidecar "db" in TaskRun "run-a" failed to start`:                                "a failed",
		`"sidecar-db" exited with code 3: Error; "step-main" exited with code 1`:             "a failed in sidecar db",
		`init container failed, "prepare" exited with code 1: Error`:                         "a failed in init container prepare",
	} {
		c := newCluster(t)
		c.pipelineRun("run", `{tasks: [{name: a}]}`).task("a", 0).scheduled(0).ran(1, 2, 1).reports("False", "Failed", message)
		require.Contains(t, c.text("run", 100), "\n✗ "+want+"\n")
	}
}

func BenchmarkPrint(b *testing.B) {
	for _, shape := range []struct{ tasks, combinations int }{{20, 1}, {200, 1}, {2, 25}, {2, 250}} {
		b.Run(fmt.Sprintf("%+v", shape), func(b *testing.B) {
			c, tasks := newCluster(b), []string{"{name: t0, " + shards(shape.combinations) + "}"}
			for i := 1; i < shape.tasks; i++ {
				tasks = append(tasks, fmt.Sprintf("{name: t%d, runAfter: [t%d], %s}", i, i-1, shards(shape.combinations)))
			}
			p := c.pipelineRun("run", "{tasks: ["+strings.Join(tasks, ",")+"]}")
			for i := range shape.tasks * shape.combinations {
				p.task(fmt.Sprintf("t%d#%d", i%shape.tasks, i/shape.tasks), i).scheduled(i).ran(i, i+1, 0)
			}
			api := c.store()
			for b.Loop() {
				require.NoError(b, Print(b.Context(), api, Target{Namespace: "ci", Name: "run"}, Options{Usage: true}, io.Discard))
			}
		})
	}
}
