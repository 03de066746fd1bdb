package concurrency

import (
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/fifo"
)

func TestOlderRunStartsFirstEvenIfItsResolutionIsSlow(t *testing.T) {
	for _, restart := range []bool{false, true} {
		withFixture(t, func(r *fixture) {
			r.create("za", "1", crds.ConcurrencyQueue) // both runs have the same creationTimestamp
			z := r.runs["z"]
			if restart {
				z.Status.Annotations = WithArrival(nil, r.Arrival(z, nil))
			}
			r.set("z", corev1.ConditionUnknown, "ResolvingTaskRef")
			if restart {
				clear(r.unjoinedRuns.byUID)
			}
			r.admit("a", "")
			time.Sleep(time.Hour)
			r.admit("a", "")
			r.wantMessage("a", `Waiting in concurrency group "g" for the older TaskRun "z"`)
			r.admit("za", "z")
			if n := len(r.unjoinedRuns.byUID); n > 0 {
				r.t.Errorf("%d unjoined runs are still tracked", n)
			}
		})
	}
}

func TestNewerRunCancelsAnOlderRunWhoseTaskRefResolvedLate(t *testing.T) {
	withFixture(t, func(r *fixture) {
		r.create("za", "1", crds.ConcurrencyCancel)
		r.set("z", corev1.ConditionUnknown, "ResolvingTaskRef")
		r.admit("a", "")
		time.Sleep(time.Hour)
		r.admit("az", "")
		if !slices.Equal(r.cancelled, []string{"z"}) {
			r.t.Errorf("cancelled %v, want z", r.cancelled)
		}
	})
}

func TestWaitingRunStartsOnceAnOlderRunTurnsOutNotToBeInItsConcurrencyGroup(t *testing.T) {
	for name, leave := range map[string]func(*fixture, *crds.TaskRun){
		"fails":   func(r *fixture, _ *crds.TaskRun) { r.set("z", corev1.ConditionFalse, "TaskRunResolutionFailed") },
		"deleted": func(r *fixture, z *crds.TaskRun) { r.apply(r.cache, r.handler, fifo.Deleted, z) },
		"starts without a group": func(r *fixture, z *crds.TaskRun) {
			z.Status.TaskSpec = &crds.TaskSpec{}
			r.set("z", corev1.ConditionUnknown, "Pending")
		},
	} {
		t.Run(name, func(t *testing.T) {
			withFixture(t, func(r *fixture) {
				r.createIn("", "z")
				z := r.runs["z"]
				z.Spec.TaskRef = &crds.TaskRef{Name: "t"}
				r.store(z)
				r.createIn("g", "a")
				r.admitsAfter("a", func() { leave(r, z) })
			})
		})
	}
}

func TestRunWithUnresolvedTaskBlocksOnlyConcurrencyGroupsThatItMightJoin(t *testing.T) {
	env := func(value string) crds.Params { return crds.Params{{Name: "env", Value: crds.NewString(value)}} }
	remote := &crds.TaskRef{Resolver: "git"}
	for name, c := range map[string]struct {
		group    string
		spec     crds.TaskRunSpec
		deleting bool
		admitted string
	}{
		"group may be in the Task": {spec: crds.TaskRunSpec{TaskRef: remote}},
		"param has the same value": {group: "to-$(params.env)", spec: crds.TaskRunSpec{Params: env("prod")}},
		"param has a default":      {group: " to-$(params.env) "},
		"embedded, no group":       {admitted: "a"},
		"another group":            {group: "test", spec: crds.TaskRunSpec{TaskRef: remote}, admitted: "a"},
		"param has another value":  {group: "to-$(params.env)", spec: crds.TaskRunSpec{Params: env("test")}, admitted: "a"},
		"another prefix":           {group: "build-$(params.env)", admitted: "a"},
		"pending":                  {group: "to-prod", spec: crds.TaskRunSpec{Status: "TaskRunPending"}, admitted: "a"},
		"another controller's":     {group: "to-prod", spec: crds.TaskRunSpec{ManagedBy: new("example.com/other")}, admitted: "a"},
		"being deleted":            {group: "to-prod", deleting: true, admitted: "a"},
	} {
		t.Run(name, func(t *testing.T) {
			withFixture(t, func(r *fixture) {
				r.createIn(c.group, "z")
				z := r.runs["z"]
				if z.Spec = c.spec; c.deleting {
					z.DeletionTimestamp = new(metav1.Now())
				}
				r.store(z)
				r.createIn("to-prod", "a")
				r.admit("a", c.admitted)
			})
		})
	}
}
