package concurrency

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/formats/pac"
)

// markOrigin gives a run the metadata of Pipelines-as-Code for a pull request (P), a merge (M) or an incoming webhook (I),
// or that of Tekton Triggers without a branch (T), for a branch (B) or for a pull request (R).
func (r *fixture) markOrigin(name string, letter byte) {
	run := r.runs[name]
	if event, ok := map[byte]string{'P': "pull_request", 'M': "push", 'I': "incoming"}[letter]; ok {
		run.Labels = map[string]string{pac.Repository: "shop", pac.State: "started"}
		run.Annotations = collect.Merged(run.Annotations, map[string]string{
			pac.Repository: "shop", pac.EventType: event, pac.PullRequest: "12", pac.SourceBranch: "main", pac.TargetBranch: "main",
			pac.URL: "team", pac.SourceURL: map[byte]string{'P': "fork", 'M': "team"}[letter],
		})
	} else if letter != 'U' {
		run.Labels = map[string]string{"triggers.tekton.dev/eventlistener": "push", "triggers.tekton.dev/trigger": "ci"}
	}
	if branch, ok := map[byte]string{'B': "main", 'R': "pr-12"}[letter]; ok {
		run.Annotations = collect.Merged(run.Annotations, map[string]string{crds.AnnotationCacheBranch: branch})
	}
	r.store(run)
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
		{"MP", "1", "a", ""},
		{"MI", "1", "a", ""},
		{"BP", "1", "a", ""},
		{"TP", "1", "a", ""},
		{"BR", "1", "a", ""},
		{"BT", "1", "a", ""},
		{"PB", "1", "a", ""},
		{"MM", "1", "a", "a"},
		{"PM", "1", "a", "a"},
		{"RB", "1", "a", "a"},
		{"RR", "1", "a", "a"},
		{"MPP", "1", "a", "b"},
		{"MPM", "1", "a", "ab"},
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
			for i, parent := range []string{"build-r-x7k2p", "ci-b4n9q-r-m2c8d"} {
				r.createIn("", parent)
				r.markOrigin(parent, origins[i])
				if i == 1 {
					r.runs[parent].Annotations = collect.Merged(r.runs[parent].Annotations, map[string]string{crds.AnnotationCopied: "true"})
					r.store(r.runs[parent])
				}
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

func TestTaskOfAPullRequestCannotPoseAsAPush(t *testing.T) {
	withFixture(t, func(r *fixture) {
		for i, parent := range []string{"push", "pull"} {
			r.createIn("", parent)
			r.markOrigin(parent, "MP"[i])
			r.task(parent, "ab"[i:i+1], "g", crds.ConcurrencyCancel)
			r.markOrigin("ab"[i:i+1], 'M') // as taskRunSpecs can
		}
		r.admit("ab", "a")
		r.wantCancelled("")
		r.wantMessage("b", "; this run may be for a pull request, so it does not cancel a push's run; ")
	})
}
