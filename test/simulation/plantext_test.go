package simulation

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/types"

	"millrace/test/simulation/apiserver"
)

func somePlans() []Plan {
	pod := types.NamespacedName{Namespace: "blue", Name: "a-pod"}
	return []Plan{
		{Seed: 7, Workload: Random, Chaos: 1},
		{Seed: 7, Workload: Features, Chaos: 1, Registry: true, Sharded: true},
		{Seed: 1<<64 - 1, Workload: Random, Chaos: 0.25, Only: map[string]bool{}},
		{Workload: Random, Chaos: 1, Only: map[string]bool{"another webhook's No: millrace-0.1 create pods/blue/a #1": true, `user "run": blue/a`: true}},
		{Seed: 3, Workload: "one step", Crash: &Crash{Write: 2, When: apiserver.BeforeResponse}},
		{Seed: 3, Workload: "one step", StaleRestart: &StaleRestart{Resource: "pods", Seen: 1, Lost: 4}},
		{Seed: 3, Workload: "two namespaces", MissedEvent: &MissedEvent{
			Actor: "millrace-0.2", Event: Change{"pods", pod, 3}, Until: Change{"taskruns", types.NamespacedName{Namespace: "blue", Name: "a"}, 2},
		}},
	}
}

func TestParsePlanRestoresPlanFromItsString(t *testing.T) {
	for _, p := range somePlans() {
		again, err := ParsePlan(p.String())
		if err != nil {
			t.Errorf("%s: %v", p, err)
		}
		if diff := cmp.Diff(p, again); diff != "" {
			t.Errorf("%s: %s", p, diff)
		}
		if strings.ContainsAny(p.String(), "'\n") {
			t.Errorf("%s cannot be single-quoted in a shell", p)
		}
	}
}

func TestParsePlanExplainsInvalidInput(t *testing.T) {
	for text, want := range map[string]string{
		``:                                    `names no workload`,
		`seed=7`:                              `names no workload`,
		`storm`:                               `name=value`,
		`seed=x workload="storm"`:             `invalid seed in plan`,
		`workload="storm`:                     `invalid workload in plan`,
		`workload="storm" chaos=NaN`:          `must be at least 0`,
		`workload="storm" crash=2:later`:      `must be unsent`,
		`workload="storm" stale=pods`:         `RESOURCE:SEEN:LOST`,
		`workload="storm" unseen=a:pods/x#1`:  `PROCESS:CHANGE:CHANGE`,
		`workload="storm" unseen=a:pods#1:b`:  `RESOURCE/NAMESPACE/NAME#NTH`,
		`workload="storm" weather="changing"`: `unknown key`,
	} {
		if _, err := ParsePlan(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}

func FuzzParsePlan(f *testing.F) {
	for _, p := range somePlans() {
		f.Add(p.String())
	}
	f.Fuzz(func(t *testing.T, text string) {
		p, err := ParsePlan(text)
		if err != nil {
			return
		}
		again, err := ParsePlan(p.String())
		if diff := cmp.Diff(p, again); diff != "" || err != nil {
			t.Errorf("%q is %q: %v %s", text, p, err, diff)
		}
	})
}
