package concurrency

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

func TestDeadlockBetweenConcurrencyGroupsIsReported(t *testing.T) {
	withFixture(t, func(r *fixture) {
		r.createIn("x", "p")
		r.createIn("y", "q")
		r.createIn("z", "r")
		r.admit("pqr", "pqr")
		r.task("p", "a", "y", crds.ConcurrencyQueue)
		r.child("q", "nested")
		r.task("nested", "b", "z", crds.ConcurrencyQueue)
		r.admit("ab", "")
		r.wantMessage("a", `held by TaskRun "q"`)

		r.task("r", "c", "x", crds.ConcurrencyQueue)
		r.enqueued = nil
		r.admit("c", "")
		if !slices.Contains(r.enqueued, "a") || !slices.Contains(r.enqueued, "b") {
			r.t.Errorf("enqueued %v, want a and b", r.enqueued)
		}
		r.admit("ab", "")
		for _, name := range []string{"a", "b", "c"} {
			r.wantMessage(name, `Deadlock: concurrency groups wait for each other in a cycle: `+
				`TaskRun "p" holds "x" and waits for "y", TaskRun "q" holds "y" and waits for "z", TaskRun "r" holds "z" and waits for "x". Cancel one`)
		}

		r.set("c", corev1.ConditionFalse, "TaskRunCancelled")
		r.set("r", corev1.ConditionFalse, "Cancelled")
		r.admit("ab", "b")
		r.wantMessage("a", `held by TaskRun "q"`)
	})
}

func TestNoDeadlockIsReportedIfARunInTheCycleCanFinish(t *testing.T) {
	withFixture(t, func(r *fixture) {
		r.create("ps", "2", crds.ConcurrencyQueue)
		r.createIn("y", "q")
		r.admit("psq", "psq")
		r.task("p", "a", "y", crds.ConcurrencyQueue)
		r.task("q", "b", "g", crds.ConcurrencyQueue)
		r.runs["b"].Annotations[crds.AnnotationConcurrencyLimit] = "2"
		r.admit("ab", "")
		r.wantMessage("b", `held by TaskRun "p", TaskRun "s"`)
		r.admitsAfter("b", func() { r.set("s", corev1.ConditionTrue, "Succeeded") })
	})
}
