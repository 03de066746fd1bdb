package concurrency

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

// markOrigin gives a run the labels of Pipelines-as-Code (P) or Tekton Triggers (T).
func (r *fixture) markOrigin(name string, letter byte) {
	r.runs[name].Labels = map[byte]map[string]string{
		'P': {"pipelinesascode.tekton.dev/repository": "shop", "pipelinesascode.tekton.dev/state": "started"},
		'T': {"triggers.tekton.dev/eventlistener": "push", "triggers.tekton.dev/trigger": "ci"},
	}[letter]
	r.store(r.runs[name])
}

func (r *fixture) wantCancelled(want string) {
	r.t.Helper()
	if got := strings.Join(slices.Compact(slices.Sorted(slices.Values(r.cancelled))), ""); got != want {
		r.t.Errorf("cancelled %q, want %q", got, want)
	}
}

func TestCancelInProgressSparesRunsOfAHigherOrigin(t *testing.T) {
	for _, c := range []struct{ origins, limit, admitted, cancelled string }{ // the runs are a, b and c; U is a user's
		{"PU", "1", "a", ""},
		{"TU", "1", "a", ""},
		{"PT", "1", "a", ""},
		{"PP", "1", "a", "a"},
		{"TT", "1", "a", "a"},
		{"UP", "1", "a", "a"},
		{"PUU", "1", "a", "b"},
		{"PUP", "1", "a", "ab"},
		{"PUU", "2", "ab", "b"},
		{"PPU", "2", "ab", ""},
	} {
		t.Run(c.origins+c.limit, func(t *testing.T) {
			withFixture(t, func(r *fixture) {
				names := "abc"[:len(c.origins)]
				r.create(names, c.limit, crds.ConcurrencyCancel)
				for i := range names {
					r.markOrigin(names[i:i+1], c.origins[i])
				}
				r.admit(names, c.admitted)
				r.wantCancelled(c.cancelled)
			})
		})
	}
}

func TestNewerLocalRunDoesNotSaveAnOutdatedCommit(t *testing.T) {
	withFixture(t, func(r *fixture) {
		r.create("abc", "1", crds.ConcurrencyCancel)
		r.markOrigin("a", 'P')
		r.markOrigin("b", 'P')
		r.admit("acb", "a")
		r.wantCancelled("a")
	})
}

func TestTaskOfARerunWaitsAndSaysWhy(t *testing.T) {
	for creator, origins := range map[string]string{"Pipelines-as-Code": "PU", "Tekton Triggers": "TT"} {
		withFixture(t, func(r *fixture) {
			for i, parent := range []string{"ci-x7k2p", "ci-b4n9q-r-m2c8d"} {
				r.createIn("", parent)
				r.markOrigin(parent, origins[i])
				r.task(parent, "ab"[i:i+1], "g", crds.ConcurrencyCancel)
			}
			r.admit("ab", "a")
			r.wantCancelled("")
			r.wantMessage("b", `held by TaskRun "a"; this run does not cancel runs that `+creator+" created; ")
			r.set("a", corev1.ConditionTrue, "Succeeded")
			r.admit("b", "b")
		})
	}
}
