//go:build !race

// These tests run every workload, which takes minutes under the race detector.

package main

import (
	"context"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"millrace/test/simulation"
	"millrace/test/simulation/apiserver"
)

// unused returns the RBAC permissions that no simulation uses, each with the reason. Remove an entry once it is used.
func unused() map[string]string {
	return map[string]string{
		"create customruns.tekton.dev": "only the controls workload has custom tasks, and this test does not run it",
		"get customruns.tekton.dev":    "likewise",
		"patch customruns.tekton.dev":  "likewise",

		"update taskruns/finalizers.tekton.dev":     "checked by an admission plugin that the model server lacks",
		"update pipelineruns/finalizers.tekton.dev": "likewise",

		"delete resolutionrequests.resolution.tekton.dev": "the same plugin requires it to add an owner",

		"create tokenreviews.authentication.k8s.io":        "needed for remote access to /debug, which test/e2e covers",
		"create subjectaccessreviews.authorization.k8s.io": "likewise",

		"get persistentvolumes": "the model has no PersistentVolumes: TestPrestartedStepsSeeTheSameFiles needs the permission",

		"create stepactions.tekton.dev": "a dry run of a remote StepAction: test/e2e has one",

		"get statefulsets.apps":    "the model has no affinity assistants: make e2e-nodes does",
		"create statefulsets.apps": "likewise",
		"delete statefulsets.apps": "likewise",
		"get nodes":                "likewise",

		"get deployments.apps tekton-pipelines-controller": "the model has no Deployments: make e2e WHAT=beside does",
		"get deployments.apps tekton-pipelines-webhook":    "likewise",
	}
}

// rbacPlans returns the simulations to run: each workload and scenario once without random faults, and six more with random faults.
func rbacPlans() (plans []simulation.Plan) {
	for _, w := range append(simulation.Workloads(), simulation.Scenarios()...) {
		if w.Name != simulation.FloodScenario { // the flood scenario is slow and uses no additional permission
			plans = append(plans, simulation.Plan{Seed: 1, Workload: w.Name})
		}
	}
	for seed := range 6 {
		plans = append(plans, randomPlan(seed+1))
	}
	// The pipelines of these seeds mount a ConfigMap and a Secret.
	return append(plans, simulation.Plan{Seed: 8, Workload: simulation.Trust}, simulation.Plan{Seed: 3, Workload: simulation.Trust})
}

// Every simulation checks that RBAC permits each request. This test runs many simulations to check that each granted permission is also used.
func TestRBACGrantsOnlyUsedPermissions(t *testing.T) {
	onlyIf(t)
	used := map[simulation.Grant]int{}
	for _, p := range rbacPlans() {
		for g, n := range simulate(t, p).Facts.Used {
			used[g] += n
		}
	}
	// Simulations disable the webhook because its TLS keys are random, so run it separately to record the permissions that it uses.
	readNamespaces := func(i *installation) { i.createYAML("configmaps", perNamespaceFlag) } // no simulation turns on that flag
	for _, noWatchList := range []bool{false, true} {
		for _, e := range installWith(t, apiserver.Config{NoWatchList: noWatchList}, readNamespaces, func(*installation) { time.Sleep(5 * time.Second) }) {
			if e.Actor == "millrace" {
				useOf(t, e.Request, used)
			}
		}
	}
	checkGrantsAreUsed(t, granted(t), used, unused())
}

// checkGrantsAreUsed fails the test for each unused RBAC permission that is not on the allowlist, and for each obsolete allowlist entry.
func checkGrantsAreUsed(t *testing.T, grants []simulation.Grant, used map[simulation.Grant]int, allowed map[string]string) {
	t.Helper()
	for _, g := range grants {
		reason, excused := allowed[g.String()]
		switch {
		case used[g] == 0 && !excused:
			t.Errorf("permission %s is granted but never used", g)
		case used[g] > 0 && excused:
			t.Errorf("permission %s was used %d times, but is listed as unused: %s", g, used[g], reason)
		}
		delete(allowed, g.String())
	}
	for g := range allowed {
		t.Errorf("permission %s is listed as unused, but is not granted", g)
	}
}

// useOf marks the RBAC permissions that allow a request as used. If a permission with resourceNames allows the request, only that permission is
// marked, so that an unnecessary broader permission is still reported as unused.
func useOf(t *testing.T, r apiserver.Request, used map[simulation.Grant]int) {
	t.Helper()
	suit := slices.DeleteFunc(granted(t), func(g simulation.Grant) bool { return !g.Allows(r) })
	if len(suit) == 0 {
		t.Errorf("%s: no RBAC rule in the manifests permits this request", r)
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

// watchedNamespace is the value of --watch-namespace in these simulations.
const watchedNamespace = "blue"

// namespacedGrants returns the RBAC permissions of manifests/overlays/namespaced: the Role millrace-install, plus the ClusterRole
// millrace-controller limited to the watched namespace. A test in hack/tools/manifests checks that the overlay grants exactly these.
// The simulated controller runs outside the watched namespace, so the result allows the resolvers' ConfigMaps, and Events, in its own.
func namespacedGrants(t *testing.T) []simulation.Grant {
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
			grants[i].Namespace = watchedNamespace
		}
	}
	return append(grants, simulation.Grant{Verb: "get", Resource: "configmaps", Namespace: "tekton-pipelines"},
		simulation.Grant{Verb: "create", Resource: "events", Namespace: "tekton-pipelines"})
}

// With --watch-namespace, runs in that namespace must also complete, and runs elsewhere must stay untouched.
func TestRBACForOneNamespaceGrantsOnlyUsedPermissions(t *testing.T) {
	onlyIf(t)
	grants, used := namespacedGrants(t), map[simulation.Grant]int{}
	program := func(ctx context.Context, on simulation.Machine) error {
		return runController(ctx, on, nil, "--watch-namespace="+watchedNamespace)
	}
	ended, left := 0, 0
	for _, p := range rbacPlans() {
		r := simulateWith(t, p, program, grants)
		for g, n := range r.Facts.Used {
			used[g] += n
		}
		for _, v := range r.Violations {
			if v.Invariant == "I13" {
				t.Errorf("%s: %s", p, v.Message)
			}
		}
		for _, run := range r.Facts.TaskRuns {
			switch done := !run.Completed.IsZero(); {
			case run.Key.Namespace != watchedNamespace && (done || len(run.Pods) > 0):
				t.Errorf("%s: %s was reconciled outside the watched namespace", p, run.Key)
			case run.Key.Namespace != watchedNamespace:
				left++
			case !done && !run.Deleted:
				t.Errorf("%s: %s has not completed", p, run.Key)
			default:
				ended++
			}
		}
	}
	if ended < 100 || left < 50 {
		t.Errorf("%d runs completed and %d were ignored, want at least 100 and 50", ended, left)
	}
	setup := func(i *installation) { // no simulation turns on per-namespace-configuration
		i.flags = []string{"--watch-namespace=" + watchedNamespace}
		i.createYAML("configmaps", perNamespaceFlag)
	}
	for _, noWatchList := range []bool{false, true} {
		for _, e := range installWith(t, apiserver.Config{NoWatchList: noWatchList}, setup, func(*installation) { time.Sleep(5 * time.Second) }) {
			for _, g := range grants {
				if e.Actor == "millrace" && g.Resource == "configmaps" && g.Allows(e.Request) {
					used[g]++
				}
			}
		}
	}
	excused := unused()
	for _, right := range []string{
		"get nodes", "get persistentvolumes", "create tokenreviews.authentication.k8s.io", "create subjectaccessreviews.authorization.k8s.io",
		"get deployments.apps tekton-pipelines-controller", "get deployments.apps tekton-pipelines-webhook",
	} {
		delete(excused, right) // the namespaced overlay does not grant this permission, so it needs no allowlist entry
	}
	checkGrantsAreUsed(t, grants, used, excused)
}
