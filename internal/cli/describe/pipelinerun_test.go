package describe

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"millrace/crds"
	"millrace/test/util/require"
)

// states lists the path and state of each task.
func states(s *Summary) string {
	var all []string
	walk(s.Task, "", func(path string, t *Task) { all = append(all, path+"="+string(t.State)) })
	return strings.Join(all, " ")
}

func TestCriticalPathIncludesACancelledTaskOnlyIfTheRunWaitedForIt(t *testing.T) {
	for _, test := range []struct {
		reason string
		end    int
		want   []string
	}{
		{"CustomRunCancelled", 17, []string{"bad", "slow"}},
		{"Aborted", 17, []string{"bad", "slow"}},
		{"CustomRunCancelled", 2, []string{"bad"}},
	} {
		c := newCluster(t)
		p := c.pipelineRun("run", `{tasks: [{name: bad}, {name: slow}]}`)
		p.Status.Annotations = map[string]string{crds.StatusFailedFirst: "bad"}
		p.custom("bad", 0).Status = crds.CustomRunStatus{CompletionTime: new(at(2)), Conditions: condition("False", "Failed", "")}
		slow := p.custom("slow", 0)
		slow.Spec.Status = crds.CustomRunSpecStatusCancelled
		slow.Status = crds.CustomRunStatus{CompletionTime: new(at(test.end)), Conditions: condition("False", test.reason, "")}
		p.complete(test.end, "False", "Failed", "")
		s := c.summary("run", 100)
		if !slices.Equal(s.CriticalPath, test.want) || *s.Seconds != (Seconds{Steps: int64(test.end)}) || states(s) != "bad=failed slow=cancelled" {
			t.Errorf("%+v: got %q, %+v and %s", test, s.CriticalPath, *s.Seconds, states(s))
		}
	}
}

func TestCriticalPathIncludesACancelledCombinationThatTheRunWaitedFor(t *testing.T) {
	c := newCluster(t)
	p := c.pipelineRun("run", `{tasks: [{name: test, `+shards(3)+`}]}`)
	p.Status.Annotations = map[string]string{crds.StatusFailedFirst: "test"}
	p.task("test#0", 0).scheduled(0).cancelled(1, 20, "")
	p.task("test#1", 0).scheduled(0).ran(1, 5, 1)
	p.task("test#2", 0).scheduled(0).cancelled(1, 6, "")
	p.complete(20, "False", "Failed", "")
	require.Equal(t, c.summary("run", 100).CriticalPath, []string{"test[shard=1]", "test[shard=0]"})
}

func TestCriticalPathEndsIfTheFailureDependsOnATaskThatSeemsToCompleteLater(t *testing.T) {
	c := newCluster(t)
	p := c.pipelineRun("run", `{tasks: [{name: a}, {name: b, runAfter: [a]}]}`)
	p.Status.Annotations = map[string]string{crds.StatusFailedFirst: "b"}
	p.task("a", 0).scheduled(0).cancelled(1, 20, "")
	p.task("b", 2).scheduled(2).ran(3, 5, 1)
	require.Equal(t, c.summary("run", 100).CriticalPath, []string{"b", "a"})
}

func TestCompletedRunShowsItsUnconfirmedCancellationsAsCancelled(t *testing.T) {
	c := newCluster(t)
	p := c.pipelineRun("run", `{tasks: [{name: approve}, {name: started}, {name: test, `+shards(2)+`}, {name: inner}]}`)
	p.custom("approve", 0).Spec.Status = crds.CustomRunSpecStatusCancelled
	started := p.custom("started", 0)
	started.Spec.Status, started.Status.Conditions = crds.CustomRunSpecStatusCancelled, condition("Unknown", "Running", "")
	p.task("test#0", 0).scheduled(0).running(1).Spec.Status = crds.TaskRunSpecStatusCancelled
	p.task("test#1", 0).Spec.Status = crds.TaskRunSpecStatusCancelled
	inner := p.nested("inner", 0, `{tasks: [{name: a}, {name: b}, {name: c, runAfter: [b]}]}`)
	inner.Spec.Status = crds.PipelineRunSpecStatusCancelled
	inner.task("a", 0).scheduled(0).ran(1, 2, 0)
	inner.task("b", 0).scheduled(0)
	if got := c.summary("run", 4).Tasks[0].State; got != Queued {
		t.Errorf("while the run waits for the custom task: got %s", got)
	}
	p.complete(5, "False", "PipelineRunTimeout", "")
	s := c.summary("run", 100)
	const want = "approve=cancelled started=cancelled test=cancelled test[shard=0]=cancelled test[shard=1]=cancelled " +
		"inner=cancelled inner/a=succeeded inner/b=cancelled inner/c=notRun"
	if got := states(s); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	if steps := s.Tasks[2].Tasks[0].Steps; steps[0].State != Cancelled || steps[1].State != Skipped {
		t.Errorf("got the steps %+v and %+v", steps[0], steps[1])
	}
}

func TestCompletedRunShowsAChildThatItLeftRunning(t *testing.T) {
	c := newCluster(t)
	p := c.pipelineRun("run", `{tasks: [{name: a}]}`)
	p.task("a", 0).scheduled(0).running(1)
	p.complete(5, "False", "CreateRunFailed", "")
	if a := c.summary("run", 100).Tasks[0]; a.State != Running || a.Detail != "step main (1 of 2); the run completed without cancelling it" {
		t.Errorf("got %s: %s", a.State, a.Detail)
	}
}

func TestEmptyArrayInAMatrixAddsNoCombination(t *testing.T) {
	for _, values := range []string{
		`[x, "$(tasks.emit.results.none[*])"]`,
		`[x, "$(params.none[*])"]`,
		`["$(tasks.emit.results.one[*])", "$(tasks.emit.results.none[*])"]`,
	} {
		c := newCluster(t)
		p := c.pipelineRun("run", `{tasks: [{name: emit}, {name: fan, matrix: {params: [{name: shard, value: `+values+`}]}}]}`)
		p.task("emit", 0).scheduled(0).ran(1, 2, 0)
		p.task("fan#0", 2).scheduled(2).ran(3, 4, 0)
		p.complete(4, "True", "Succeeded", "")
		if fan := c.summary("run", 100).Tasks[1]; fan.State != Succeeded || fan.NotStarted != 0 {
			t.Errorf("%s: got %s with %d not started", values, fan.State, fan.NotStarted)
		}
	}
}

func TestHintNamesTheSettingThatKeepsTheLogOfAStoppedTask(t *testing.T) {
	const timedOut = `TaskRun "run-a" failed to finish within "9s"`
	timeOut := func(f *taskFixture) *taskFixture { return f.ran(1, 9, 1).reports("False", "TaskRunTimeout", timedOut) }
	for name, test := range map[string]struct {
		change func(*taskFixture)
		hint   bool
	}{
		"timeout":         {func(f *taskFixture) { timeOut(f).podDeleted() }, true},
		"ignored timeout": {func(f *taskFixture) { timeOut(f).reports("False", "FailureIgnored", timedOut).podDeleted() }, true},
		"retried timeout": {func(f *taskFixture) { timeOut(f).podDeleted().toBeRetried("").scheduled(10).ran(11, 12, 0) }, true},
		"terminating pod": {func(f *taskFixture) { timeOut(f).pod.DeletionTimestamp = new(at(9)) }, true},
		"cancellation":    {func(f *taskFixture) { f.cancelled(1, 9, "") }, true},
		"cannot list pods": {func(f *taskFixture) {
			timeOut(f).cluster.Forbid("/pods$")
			f.cluster.Fail("/log$", apierrors.NewNotFound(corev1.Resource("pods"), f.pod.Name))
		}, true},
		"cannot list the kept pod": {func(f *taskFixture) { timeOut(f).cluster.Forbid("/pods$") }, false},
		"kept pod":                 {func(f *taskFixture) { timeOut(f) }, false},
		"kept and pruned pod": {func(f *taskFixture) {
			timeOut(f).podDeleted().Status.Provenance = &crds.Provenance{FeatureFlags: map[string]any{"enableKeepPodOnCancel": true}}
		}, false},
		"failed and pruned pod": {func(f *taskFixture) { f.ran(1, 9, 1).podDeleted() }, false},
		"no step started":       {func(f *taskFixture) { f.reports("False", "TaskRunTimeout", timedOut).podDeleted() }, false},
	} {
		c := newCluster(t)
		test.change(c.pipelineRun("run", `{tasks: [{name: a}]}`).task("a", 0).scheduled(0))
		for run, task := range map[string]string{"run": "a", "run-a": "run-a"} {
			var want []string
			if test.hint {
				want = []string{fmt.Sprintf("A timeout or cancellation deleted the pod and log of %q. "+
					`To keep them in later runs, set keep-pod-on-cancel: "true" in the feature-flags ConfigMap.`, task)}
			}
			if got := c.summary(run, 100).Hints; !slices.Equal(got, want) {
				t.Errorf("%s, %s: got %q, want %q", name, run, got, want)
			}
		}
	}
}
