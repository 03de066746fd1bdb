//go:build !race

// It plays every workload, which takes minutes under the race detector; make sim-few plays
// it without.

package main

import (
	"context"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"millrace/internal/testing/simulation"
	"millrace/internal/testing/simulation/apiserver"
)

// unused are rights that no simulation can have used, each with its reason. One that
// a simulation comes to use is to be taken out of here.
func unused() map[string]string {
	return map[string]string{
		"create customruns.tekton.dev": "only the controls workload has custom tasks, and this test does not run it",
		"get customruns.tekton.dev":    "likewise",
		"patch customruns.tekton.dev":  "likewise",
		"get pipelines.tekton.dev":     "asked when the cache has not come to a Pipeline that was made with its run",

		"update taskruns/finalizers.tekton.dev":     "asked by an admission plugin of the API server, which the model is without",
		"update pipelineruns/finalizers.tekton.dev": "likewise",

		"create tokenreviews.authentication.k8s.io":        "asked when somebody looks at /debug from another machine: test/e2e does",
		"create subjectaccessreviews.authorization.k8s.io": "likewise",

		"get configmaps resolvers-feature-flags": "simulations use no built-in resolver: test/e2e and internal/resolver do",
		"get configmaps resolver-cache-config":   "likewise",
		"get configmaps git-resolver-config":     "likewise",
		"get configmaps bundleresolver-config":   "likewise",
		"get configmaps http-resolver-config":    "likewise",
		"get configmaps hubresolver-config":      "likewise",
		"get configmaps cluster-resolver-config": "likewise",

		"create stepactions.tekton.dev": "a dry run of a remote StepAction: test/e2e has one",

		"get statefulsets.apps":    "the model has no affinity assistants: make e2e-nodes does",
		"create statefulsets.apps": "likewise",
		"delete statefulsets.apps": "likewise",
		"get nodes":                "likewise",

		"get pods/log": "results come from the log of a sidecar only where a ConfigMap says so, and the model has no logs",
		"get secrets":  "no ServiceAccount of a simulation lists a secret",
	}
}

// That nothing is used that is not granted is an invariant of every plan (I13). That
// nothing is granted that is not used is a matter of many.
func TestRBACGrantsOnlyUsedPermissions(t *testing.T) {
	onlyIf(t)
	used := map[simulation.Grant]int{}
	count := func(p simulation.Plan) {
		for g, n := range play(t, p).Facts.Used {
			used[g] += n
		}
	}
	for _, w := range append(simulation.Workloads(), simulation.Scenarios()...) {
		if w.Name != simulation.FloodScenario { // which is large, and says no more
			count(simulation.Plan{Seed: 1, Workload: w.Name})
		}
	}
	for seed := range 6 {
		count(stormOf(seed + 1))
	}
	// Simulations are without the webhook, whose keys are never the same twice.
	for _, noWatchList := range []bool{false, true} {
		for _, e := range install(t, apiserver.Config{NoWatchList: noWatchList}, func(*installed) { time.Sleep(5 * time.Second) }) {
			if e.Actor == "millrace" {
				useOf(t, e.Request, used)
			}
		}
	}
	bothWays(t, granted(t), used, unused())
}

// bothWays tells of rights that are not used and not excused, and of excuses that are none.
func bothWays(t *testing.T, grants []simulation.Grant, used map[simulation.Grant]int, allowed map[string]string) {
	t.Helper()
	for _, g := range grants {
		reason, excused := allowed[g.String()]
		switch {
		case used[g] == 0 && !excused:
			t.Errorf("may %s, and never does", g)
		case used[g] > 0 && excused:
			t.Errorf("does %s %d times, which is said to be impossible: %s", g, used[g], reason)
		}
		delete(allowed, g.String())
	}
	for g := range allowed {
		t.Errorf("%s is excused, and not granted", g)
	}
}

// useOf counts the rights that a request takes: one that is for an object of that name
// before one that is for any, which somebody else may need.
func useOf(t *testing.T, r apiserver.Request, used map[simulation.Grant]int) {
	t.Helper()
	suit := slices.DeleteFunc(granted(t), func(g simulation.Grant) bool { return !g.Allows(r) })
	if len(suit) == 0 {
		t.Errorf("%s: the manifests grant nobody that", r)
		return
	}
	if named := slices.IndexFunc(suit, func(g simulation.Grant) bool { return g.Name != "" }); named >= 0 {
		used[suit[named]]++
		return
	}
	for _, g := range suit {
		used[g]++
	}
}

// served is the only namespace that the program of these simulations serves.
const served = "blue"

// grantedThere are the rights of manifests/overlays/namespaced, where the program is
// installed in the namespace that it serves. Here it is installed beside it, for the runs
// of a simulation are elsewhere; so the one right of those on runs that it needs for its
// own ConfigMaps, to tell of them in an event, is granted for both. That it makes a Role of the
// ClusterRole for runs, and has no other but the Role of the install, a test of
// hack/tools/manifests holds it to.
func grantedThere(t *testing.T) []simulation.Grant {
	t.Helper()
	raw, err := os.ReadFile("manifests/base/rbac.yaml")
	if err != nil {
		t.Fatal(err)
	}
	kept := slices.DeleteFunc(strings.Split(string(raw), "\n---\n"), func(document string) bool {
		return !strings.Contains(document, "kind: ClusterRole\nmetadata:\n  name: millrace-controller\n") &&
			!strings.Contains(document, "kind: Role\nmetadata:\n  name: millrace-install\n")
	})
	grants, err := simulation.ReadGrants([]byte(strings.Join(kept, "\n---\n")))
	if err != nil || len(kept) != 2 {
		t.Fatalf("%d roles: %v", len(kept), err)
	}
	for i := range grants {
		if grants[i].Namespace == "" {
			grants[i].Namespace = served
		}
	}
	return append(grants, simulation.Grant{Verb: "create", Resource: "events", Namespace: "tekton-pipelines"})
}

// Where one namespace is served its runs come to their end, others are left as they were
// created, and the rights that the overlay grants there are those that are used.
func TestRBACForOneNamespaceGrantsOnlyUsedPermissions(t *testing.T) {
	onlyIf(t)
	grants, used := grantedThere(t), map[simulation.Grant]int{}
	program := func(ctx context.Context, on simulation.Machine) error {
		return simulatedWith(ctx, on, "--watch-namespace="+served)
	}
	var plans []simulation.Plan
	for seed := range 6 {
		plans = append(plans, stormOf(seed+1))
	}
	for _, w := range append(simulation.Workloads(), simulation.Scenarios()...) {
		if w.Name != simulation.FloodScenario {
			plans = append(plans, simulation.Plan{Seed: 1, Workload: w.Name})
		}
	}
	ended, left := 0, 0
	for _, p := range plans {
		r := playWith(t, p, program, grants)
		for g, n := range r.Facts.Used {
			used[g] += n
		}
		for _, v := range r.Violations {
			if v.Invariant == "I13" {
				t.Errorf("%s: %s", p, v.Message)
			}
		}
		for uid, run := range r.Facts.Runs {
			switch done := !run.Completed.IsZero(); {
			case run.Key.Namespace != served && (done || r.Facts.PodsCreated[uid] > 0):
				t.Errorf("%s: %s is of another namespace, and was worked on", p, run.Key)
			case run.Key.Namespace != served:
				left++
			case !done && !run.Deleted:
				t.Errorf("%s: %s has not come to its end", p, run.Key)
			default:
				ended++
			}
		}
	}
	if ended < 100 || left < 50 {
		t.Errorf("%d runs have ended, and %d were left alone", ended, left)
	}
	excused := unused()
	excused["get serviceaccounts"] = "asked when the cache has not come to the account of a namespace that is new; this one is there from the start"
	for _, right := range []string{"get nodes", "create tokenreviews.authentication.k8s.io", "create subjectaccessreviews.authorization.k8s.io"} {
		delete(excused, right) // is not granted here
	}
	bothWays(t, grants, used, excused)
}
