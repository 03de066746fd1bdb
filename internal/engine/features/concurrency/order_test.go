package concurrency

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/formats/pac"
)

// A delivery is a run for a commit.
type delivery struct {
	commit      string
	annotations map[string]string
}

func (r *fixture) deliver(name string, d delivery) {
	r.create(name, "1", crds.ConcurrencyCancel)
	run := r.runs[name]
	run.Spec.Params = crds.Params{{Name: "revision", Value: crds.NewString(d.commit)}}
	run.Annotations = collect.Merged(run.Annotations, d.annotations)
	r.store(run)
}

func TestRunOfAnEarlierCommitDoesNotCancelANewerOne(t *testing.T) {
	with := func(key, value string) map[string]string { return map[string]string{key: value} }
	pushed := func(commit, at string) delivery { return delivery{commit, with(crds.AnnotationConcurrencyOrder, at)} }
	keyed := func(key, param string) delivery { return delivery{param, with(crds.AnnotationReuseKey, key)} }
	ofPAC := func(sha, secret, event string) delivery {
		return delivery{secret, map[string]string{pac.SHA: sha, pac.EventType: event}}
	}
	a, b, c := delivery{commit: "A"}, delivery{commit: "B"}, delivery{commit: "C"}
	for name, test := range map[string]struct {
		completed, running, arriving delivery
		cancels                      bool
	}{
		"new commit":                        {completed: a, running: b, arriving: c, cancels: true},
		"same commit":                       {completed: b, running: b, arriving: b, cancels: true},
		"redelivery or force-push":          {completed: a, running: b, arriving: a},
		"redelivery with a reuse key":       {completed: keyed("A", "1"), running: keyed("B", "1"), arriving: keyed("A", "2")},
		"rerun of a deleted run":            {completed: c, running: b, arriving: delivery{"A", with(crds.AnnotationCopied, "true")}},
		"redelivery to Pipelines-as-Code":   {completed: ofPAC("A", "1", "push"), running: ofPAC("B", "2", "push"), arriving: ofPAC("A", "3", "push")},
		"/retest of a deleted run":          {completed: c, running: ofPAC("B", "2", "push"), arriving: ofPAC("A", "3", "retest-all-comment")},
		"/retest of the running commit":     {completed: c, running: ofPAC("B", "2", "push"), arriving: ofPAC("B", "3", "retest-all-comment"), cancels: true},
		"late first delivery with orders":   {completed: c, running: pushed("B", "100"), arriving: pushed("A", "99")},
		"force-push with orders":            {completed: pushed("A", "99"), running: pushed("B", "100"), arriving: pushed("A", "101"), cancels: true},
		"redelivery within a push's second": {completed: pushed("A", "99"), running: pushed("B", "99"), arriving: pushed("A", "99")},
	} {
		t.Run(name, func(t *testing.T) {
			withFixture(t, func(r *fixture) {
				r.deliver("a", test.completed)
				r.admit("a", "a")
				r.set("a", corev1.ConditionFalse, "Failed")
				r.deliver("b", test.running)
				r.admit("b", "b")
				r.deliver("c", test.arriving)
				r.admit("c", "")
				if test.cancels {
					r.wantCancelled("b")
					return
				}
				r.wantCancelled("")
				r.wantMessage("c", "; this run may be for an earlier commit, so it does not cancel the run of another commit; ")
				r.set("b", corev1.ConditionTrue, "Succeeded")
				r.admit("c", "c") // after a force-push, it is the run of the branch's head
			})
		})
	}
}

func TestNewCommitCancelsAWaitingRedelivery(t *testing.T) {
	withFixture(t, func(r *fixture) {
		for i, commit := range []string{"A", "B", "A", "C"} {
			r.deliver("abcd"[i:i+1], delivery{commit: commit})
		}
		r.admit("a", "a")
		r.set("a", corev1.ConditionFalse, "Failed")
		r.admit("bcd", "b")
		r.wantCancelled("bc")
	})
}
