//go:debug randseednop=0

package main

import (
	"bytes"
	"cmp"
	"context"
	"flag"
	"fmt"
	"io"
	"math"
	"math/rand"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/klog/v2"

	"millrace/internal/controller/manager"
	"millrace/test/simulation"
	"millrace/test/simulation/schedule"
	"millrace/test/util/configtest"
	"millrace/test/util/race"
)

// These environment variables select the simulations. By default, a small fixed sample runs.
//
//	SEED=7                    one seed with random faults, printing its timeline
//	PLAN='seed=7 workload=…'  the plan that a failure printed, with its timeline
//	SEEDS=500 [FROM=1]        many seeds with random faults
//	WORKLOAD=features         use the workload for the opt-in features
//	WORKLOAD=prestart         use the workload for pipelines that create their pods early
//	WORKLOAD=controls         use the workload for fail fast, parallelism limits, retry policies and quotas
//	WORKLOAD=retests          use the workload for runs with a reuse key
//	WORKLOAD=trust            use the workload for the files that caches and reuse keys pass between runs
//	WORKLOAD=deployments      use the workload for steps with effects outside the cluster
//	WORKLOAD=definitions      use the workload for runs that share remote definitions
//	REGISTRY=1                pass the workload's workspaces through a registry
//	SHARDED=1                 run four shards instead of a leader
//	REPLAYS=20 [SEEDS, FROM]  run each seed this many times and compare the hashes
//	PROCS=4                   threads for each simulation, to show a dependence on Go's scheduler. Default: 1
//	PLANS=all                 systematic plans: every crash, and a sample of the others chosen by FROM
//	PLANS=every, PLANS=10     every systematic plan, or this many of each kind
//	ONLY=pipeline             only systematic plans of workloads whose name contains this
//	SHRINK=1m                 time limit for minimizing a failing plan
//	TIMELINES=DIRECTORY       where timelines are written. Default: .build/simulation
const (
	seedEnv, planEnv, seedsEnv, fromEnv, replaysEnv, plansEnv = "SEED", "PLAN", "SEEDS", "FROM", "REPLAYS", "PLANS"
	onlyEnv, shrinkEnv, timelinesEnv, procsEnv                = "ONLY", "SHRINK", "TIMELINES", "PROCS"
)

// These are the default test sizes. fewSeeds is the number of simulations with random faults. The determinism test runs fewReplayed
// seeds, and runs each of them fewReplays times.
var fewSeeds, fewReplayed, fewReplays = race.Pick(2, 1), 1, 2

// smallSample reports whether the tests leave out their most expensive simulations.
func smallSample() bool { return testing.Short() || race.Enabled }

func TestMain(m *testing.M) {
	// Keep only apimachinery's logging error handler. Its rate-limiting handler remembers the real start time, and would sleep for decades
	// under synctest's fake clock.
	utilruntime.ErrorHandlers = utilruntime.ErrorHandlers[:1] //nolint:reassign // apimachinery has no setter
	os.Exit(m.Run())
}

// runController runs the controller on a simulated machine, with additional flags. collector receives the traces if a flag enables tracing.
func runController(ctx context.Context, on simulation.Machine, collector http.RoundTripper, more ...string) error {
	args := append([]string{
		"--pod-name=" + on.PodName, "--entrypoint-image=registry.example.com/millrace", "--workers=8", "--resolvers=git",
		// Use a long Lease, because renewals every two seconds would make up most of the simulated requests. The renew deadline is not a
		// multiple of the retry period, because timers that fire at the same instant run in random order.
		"--leader-elect-lease-duration=45s", "--leader-elect-renew-deadline=30s", "--leader-elect-retry-period=7s",
		"--resync-period=4m37s",   // short enough for two resyncs during the ten-minute check that an idle controller writes nothing
		"--debug-bind-address=",   // a simulated machine has only one listener
		"--webhook-bind-address=", // disable the webhook, whose random TLS keys would make simulations nondeterministic
	}, more...)
	cfg, err := configtest.FromFlags(args)
	if err != nil {
		return err
	}
	return manager.Run(ctx, cfg, on.RestConfig, manager.Host{
		Listen:    func(context.Context, string, string) (net.Listener, error) { return on.Listener, nil },
		Random:    on.Random,
		Handling:  on.Handling,
		Collector: collector,
		Registry:  on.Registry,
	}, start)
}

// unreachable is the controller's transport to the workspace registry, which only the simulated pods can reach.
type unreachable struct{}

func (unreachable) RoundTrip(*http.Request) (*http.Response, error) { return nil, os.ErrPermission }

// simulate runs a plan in its own synctest bubble.
func simulate(t *testing.T, p simulation.Plan) *simulation.Result {
	t.Helper()
	program, grants := installedFor(t, p)
	return simulateWith(t, p, program, grants)
}

// installedFor returns the controller to simulate and its RBAC permissions. For the workloads that use cleanup, it enables pruning and
// adds the permissions from manifests/components/pruning.
func installedFor(t *testing.T, p simulation.Plan) (simulation.Program, []simulation.Grant) {
	t.Helper()
	var flags []string
	grants := granted(t)
	if p.Sharded {
		flags, grants = append(flags, fmt.Sprint("--shards=", shards)), append(grants, readGrants(t, shardedRBAC)...)
	}
	if slices.Contains([]string{simulation.Features, simulation.Retests, simulation.Definitions, simulation.Prestart, simulation.Controls}, p.Workload) {
		flags = append(flags, "--prune-interval=23s")
		grants = append(grants, []simulation.Grant{
			{Verb: "delete", Group: "tekton.dev", Resource: "taskruns"},
			{Verb: "delete", Group: "tekton.dev", Resource: "pipelineruns"},
			{Verb: "get", Resource: "configmaps", Name: "tekton-pruner-default-spec"},
			{Verb: "list", Resource: "configmaps", Name: "tekton-pruner-namespace-spec"},
		}...)
	}
	return func(ctx context.Context, on simulation.Machine) error { return runController(ctx, on, nil, flags...) }, grants
}

// simulateWith runs a plan with the given program and RBAC permissions.
func simulateWith(t *testing.T, p simulation.Plan, program simulation.Program, grants []simulation.Grant) (r *simulation.Result) {
	t.Helper()
	silenceKlog(t)
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(fromEnvironment(procsEnv, 1)))
	rand.Seed(int64(p.Seed)) //nolint:staticcheck // client-go draws its jitter from the global source
	c := simulation.Config{Program: program, Grants: grants, RenewDeadline: 30 * time.Second, RetryPeriod: 7 * time.Second}
	if p.Sharded {
		c.Replicas, c.Invariants, c.Stagger = shards, simulation.ShardedInvariants(), true
	}
	synctest.Test(t, func(*testing.T) { r = simulation.Simulate(p, c) })
	return r
}

// granted returns the RBAC permissions of the default installation.
func granted(t *testing.T) []simulation.Grant {
	t.Helper()
	return readGrants(t, "manifests/base/rbac.yaml")
}

func readGrants(t *testing.T, file string) []simulation.Grant {
	t.Helper()
	raw, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	grants, err := simulation.ReadGrants(raw)
	if err != nil || len(grants) == 0 {
		t.Fatalf("%d grants: %v", len(grants), err)
	}
	return grants
}

// silenceKlog discards client-go's log, which would report every injected fault. The simulation captures the controller's log.
func silenceKlog(t *testing.T) {
	t.Helper()
	flags := flag.NewFlagSet("klog", flag.ContinueOnError)
	klog.InitFlags(flags)
	for name, value := range map[string]string{"logtostderr": "false", "stderrthreshold": "FATAL"} {
		if err := flags.Set(name, value); err != nil {
			t.Fatal(err)
		}
	}
	klog.SetOutput(io.Discard)
}

// simulateAndCompare runs the simulation p. If p has a single fault, it also compares the outcome of each TaskRun and PipelineRun
// with a fault-free simulation of the same workload. The map clean caches the fault-free results.
func simulateAndCompare(t *testing.T, p simulation.Plan, clean map[string]*simulation.Result) *simulation.Result {
	t.Helper()
	r := simulate(t, p)
	if p.Crash == nil && p.StaleRestart == nil && p.MissedEvent == nil {
		return r
	}
	p.Crash, p.StaleRestart, p.MissedEvent = nil, nil, nil
	without := clean[p.String()]
	if without == nil {
		without = simulate(t, p)
		clean[p.String()] = without
	}
	r.Violations = append(r.Violations, simulation.Compare(without, r)...)
	return r
}

func randomPlan(seed int) simulation.Plan {
	p := simulation.RandomPlan(cmp.Or(os.Getenv("WORKLOAD"), simulation.Random), schedule.Seed(seed))
	p.Registry, p.Sharded = os.Getenv("REGISTRY") != "", os.Getenv("SHARDED") != ""
	return p
}

func fromEnvironment(name string, otherwise int) int {
	if n, err := strconv.Atoi(os.Getenv(name)); err == nil {
		return n
	}
	return otherwise
}

// onlyIf skips the test when the user selected other simulations with an environment variable such as SEED or PLANS. The arguments are the
// environment variables that apply to this test.
func onlyIf(t *testing.T, asked ...string) {
	t.Helper()
	others := slices.DeleteFunc([]string{seedEnv, planEnv, seedsEnv, replaysEnv, plansEnv, simulation.BatchEnv}, func(name string) bool {
		return os.Getenv(name) == "" || slices.Contains(asked, name)
	})
	if len(others) > 0 {
		t.Skipf("%q select other simulations", others)
	}
}

// firstSeed returns the environment variable FROM, which defaults to 1. It determines the random seeds and which single-fault plans are sampled.
func firstSeed() int { return fromEnvironment(fromEnv, 1) }

// seeds returns random-fault plans for consecutive seeds, starting at firstSeed. The environment variable SEEDS overrides the given count.
func seeds(few int) (plans []simulation.Plan) {
	n, from := fromEnvironment(seedsEnv, few), firstSeed()
	for i := range n {
		plans = append(plans, randomPlan(from+i))
	}
	return plans
}

func TestRandomFaultsBreakNoInvariant(t *testing.T) {
	onlyIf(t, seedsEnv)
	s := total(simulateAll(t, seeds(fewSeeds)))
	checkCoverage(t, randomPlan(0).Workload, s)
	fmt.Printf("seeds=%d virtual_hours=%.0f requests=%d %s violations=%d\n",
		s.Plans, s.Lasted.Hours(), s.Requests, faultCounts(s.Faults), len(s.Violations))
}

func TestPodPrestartBreaksNoInvariantUnderFaults(t *testing.T) {
	onlyIf(t)
	simulateFirstSeeds(t, simulation.Prestart, fewPrestartSeeds)
}

func TestFailFastParallelismAndRetryControlsBreakNoInvariant(t *testing.T) {
	onlyIf(t)
	simulateFirstSeeds(t, simulation.Controls, fewControlsSeeds)
}

func TestRetestsBreakNoInvariantUnderFaults(t *testing.T) {
	onlyIf(t)
	simulateFirstSeeds(t, simulation.Retests, fewSeedsOfOtherWorkloads)
}

func TestLateReportsBreakNoInvariant(t *testing.T) {
	onlyIf(t)
	simulateFirstSeeds(t, simulation.Outages, fewSeedsOfOtherWorkloads)
}

func TestCachesAndReuseBreakNoInvariant(t *testing.T) {
	onlyIf(t)
	var plans []simulation.Plan
	for seed := range schedule.Seed(fewSeedsOfOtherWorkloads) {
		for _, chaos := range []float64{0, 1} {
			plans = append(plans, simulation.Plan{Seed: seed + 1, Workload: simulation.Trust, Chaos: chaos})
		}
	}
	if counts := total(simulateAll(t, plans)).Counts; counts["must_reuse"] == 0 || counts["must_restore"] == 0 {
		t.Errorf("got the counts %v, want seeds that require both reuse and a cache", counts)
	}
}

func TestDeploymentsBreakNoInvariant(t *testing.T) {
	onlyIf(t)
	var plans []simulation.Plan
	for seed := range schedule.Seed(fewSeedsOfOtherWorkloads) {
		plans = append(plans, simulation.RandomPlan(simulation.Deployments, seed+1))
	}
	if counts := total(simulateAll(t, plans)).Counts; counts["retests_continued"] == 0 {
		t.Errorf("got the counts %v, want a retest that reuses a task", counts)
	}
}

func TestSharedDefinitionsBreakNoInvariantUnderFaults(t *testing.T) {
	onlyIf(t)
	simulateFirstSeeds(t, simulation.Definitions, fewSeedsOfOtherWorkloads)
}

func TestRegistryWorkspacesAndControlsBreakNoInvariant(t *testing.T) {
	onlyIf(t)
	simulateAll(t, []simulation.Plan{
		{Seed: 1, Workload: simulation.Controls, Chaos: 1, Registry: true}, {Seed: 3, Workload: simulation.Prestart, Chaos: 1, Registry: true},
		{Seed: 1, Workload: simulation.Random, Chaos: 1, Registry: true}, {Seed: 1, Workload: "rerun", Registry: true},
	})
}

// simulateFirstSeeds runs seeds 1 to n of a workload with random faults.
func simulateFirstSeeds(t *testing.T, workload string, n schedule.Seed) {
	t.Helper()
	var plans []simulation.Plan
	for seed := range n {
		plans = append(plans, simulation.Plan{Seed: seed + 1, Workload: workload, Chaos: 1})
	}
	checkCoverage(t, workload, total(simulateAll(t, plans)))
}

// fewSeedsOfOtherWorkloads is for the workloads without a coverage check. TestRegressionPlansBreakNoInvariant has the seeds of simulation.Features.
const fewSeedsOfOtherWorkloads = 4

// checkCoverage applies only after this many seeds have run. The first two constants are for the workloads simulation.Prestart and
// simulation.Controls. The ResourceQuota cases of simulation.Controls need more seeds: fewQuotaSeeds.
const fewPrestartSeeds, fewControlsSeeds, fewQuotaSeeds = 8, 4, 50

// manyTrustSeeds is the same for simulation.Trust, whose seeds have only one pipeline each.
const manyTrustSeeds = 150

// checkCoverage fails the test if no simulation exercised some feature of the workload, because that feature's invariants would then prove nothing.
func checkCoverage(t *testing.T, workload string, s simulation.Summary) {
	t.Helper()
	want := func(of string, seeds int, effects ...string) {
		for _, effect := range effects {
			if workload == of && s.Plans >= seeds && s.Counts[effect] == 0 {
				t.Errorf("%d seeds of the workload %s have the counts %v, want some %s", s.Plans, workload, s.Counts, effect)
			}
		}
	}
	fmt.Printf("workload=%s effects=%v\n", workload, s.Counts)
	want(simulation.Random, fewQuotaSeeds, "leases_regained")
	want(simulation.Prestart, fewPrestartSeeds, "adopted", "replaced", "discarded", "crashes", "failovers")
	want(simulation.Controls, fewControlsSeeds, "failed_fast", "run_full", "matrix_full", "delayed_retries", "not_retried", "crashes", "failovers")
	want(simulation.Trust, manyTrustSeeds, "verdicts", "clones_reused", "caches_restored", "must_reuse", "must_restore", "crashes")
	want(simulation.Controls, fewQuotaSeeds, "taskruns_over_quota", "pods_over_quota")
	if !randomPlan(0).Registry {
		want(simulation.Controls, fewQuotaSeeds, "persistentvolumeclaims_over_quota")
	}
}

// TestSelectedFaultPlanBreaksNoInvariant runs the plan that PLAN or SEED specifies, and prints its timeline.
func TestSelectedFaultPlanBreaksNoInvariant(t *testing.T) {
	p := randomPlan(fromEnvironment(seedEnv, 1))
	var err error
	switch text := os.Getenv(planEnv); {
	case text != "":
		if p, err = simulation.ParsePlan(text); err != nil {
			t.Fatal(err)
		}
	case os.Getenv(seedEnv) == "":
		t.Skip("set SEED or PLAN to run one plan")
	}
	r := simulateAndCompare(t, p, map[string]*simulation.Result{})
	r.Timeline(os.Stdout, nil)
	if len(r.Violations) > 0 {
		t.Error(shrinkAndExplain(t, r))
	}
	text, html := r.Report(revision())
	fmt.Println(writeReports(t, "seed-"+fmt.Sprint(p.Seed), text, html))
	fmt.Printf("plan=%q violations=%d\n", p, len(r.Violations))
}

func TestRegressionPlansBreakNoInvariant(t *testing.T) {
	onlyIf(t)
	const fewSeedsOfFeatures = 3 // each takes several times as long as any other plan
	features, clean := 0, map[string]*simulation.Result{}
	for _, text := range []string{
		// At a PipelineRun's deadline, a pod is deleted and the status write fails. The TaskRun must be cancelled, and not report a lost pod.
		`seed=449903958 workload="storm" chaos=1`,
		// A 410 ends the replay of a missing child's history. Invariant I16 must allow the run to name that child.
		`seed=449904153 workload="storm" chaos=1`,
		// A pull request's own YAML calls a shared PVC an upload. A rerun must not reuse the clone there.
		`seed=71002 workload="trust" chaos=1`,
		// A pod is scheduled and runs between the read that found it unscheduled and its deletion. Its files must not be lost in silence.
		`seed=902065 workload="outages" chaos=1`,
		`seed=902078 workload="outages" chaos=1`,
		// Another program changes the owner of a pod whose kubelet reports late. The steps must not run again once that pod is deleted.
		`seed=903098 workload="outages" chaos=1`,
		// A standby replica sees the deletion of a child run and then becomes the leader. It must not recreate the child run.
		`seed=407 workload="features" chaos=1`,
		// An outage begins while a new leader works through 39 runs. Each run backs off separately, and invariant I11 must allow that.
		`seed=1052937035 workload="features" chaos=1`,
		// The controller never learns that it created a child: the response is lost, list requests fail, and the child is deleted.
		// The check against duplicate creates (invariant I3) must allow the controller to create the child again.
		`seed=1788644916 workload="features" chaos=1`,
		// A child run that is exempt from cleanup loses its labels and drops out of the cache. Cleanup must not delete its parent, which would delete it too.
		`seed=400777374 workload="features" chaos=1`,
		// Restoring a backup erases the ConfigMap that protects a namespace's runs from cleanup. Invariant I20b must then allow their deletion.
		`seed=613554817 workload="features" chaos=1 only="restore of a backup: at about 32m30s" only="user run: overruled/run"`,
		// The controller tries to cancel a superseded run, but a stale cache makes the write fail. The controller must wait before it tries again.
		`seed=400777233 workload="features" chaos=1`,
		// No pod events arrive while a timed-out TaskRun pushes its workspace files to the registry. The controller must not report the files as lost.
		`seed=1161067988 workload="prestart" chaos=1 registry=true`,
		// A network stall delays a Lease renewal, so the leader steps down early.
		`seed=982187276 workload="storm" chaos=1`,
		// Another client keeps editing a run whose Task is missing, and each edit causes a Task lookup. The retry rate check (invariant I11b) must allow that.
		`seed=1781754523 workload="storm" chaos=1`,
		// The cache size check (invariant I10) must allow for deletions that a slow list or watch has not delivered yet.
		`seed=270 workload="features" chaos=1`, `seed=316 workload="features" chaos=1`, `seed=368 workload="features" chaos=1`,
		// A pod starts and is deleted, and its shard's range changes before the status shows the start. Invariant I3 must allow a new pod.
		`seed=721608043 workload="features" chaos=1 sharded=true`,
		// A TaskRun's pod loses its owner reference, and then the TaskRun times out. The TaskRun must not be retried while that pod is running.
		`seed=462 workload="storm" chaos=1`,
		// When a webhook denies a pod, the controller must back off between its attempts to create the pod.
		`seed=211 workload="storm" chaos=1`,
		// The read that follows a denied pod fails. The controller must still wait before it tries the pod and its simpler variants again.
		`seed=735774296 workload="trust" chaos=1`,
		// The same holds after the first denial, and if the status write that reports the denial fails.
		`seed=1042379377 workload="trust" chaos=1`,
		// A rerun gets a new PVC if only a finally task has succeeded, or if it repeats the one task that did.
		`seed=461524907 workload="trust" chaos=1`, `seed=655818620 workload="trust" chaos=1`,
		// A user copies a rerun before the controller has seen it. The copy is then a rerun of the same run, and may be refused too.
		`seed=269268757 workload="trust" chaos=1`, `seed=269268760 workload="trust" chaos=1`,
		// A rerun of a refused rerun is refused too.
		`seed=655818624 workload="trust"`,
		// While pods are forbidden, a run with a volumeClaimTemplate must not read its missing pod once more for each retry.
		`seed=853211321 workload="storm" chaos=1`,
		// A TaskRun waits for quota and then gets a pod. The controller must keep the pod even if a stale cache shows an older TaskRun status.
		`seed=20787 workload="quota refuses at first" stale=taskruns:3:12`,
		// The controller crashes at a pod that exceeds the quota, and restarts with a stale cache. Invariant I25 must give it time to recover.
		`seed=902976870 workload="prestart: quota" stale=taskruns:11:12`,
		// The controller crashes before it adopts a waiting pod, and the pod's history is unavailable. The run must not fail, because the pod is unchanged.
		`seed=1 workload="prestart: quota" stale=pods:23:28`,
		// A stale cache shows a completed child run as running. The controller must not cancel the child run.
		`seed=20787 workload="pipeline: restart in the middle" stale=taskruns:20:21`,
		// A PipelineRun must continue without a resync if a child completes before childReferences lists it.
		`seed=20787 workload="pipeline: retries" only="user run: blue/p" stale=pipelineruns:1:3`,
		// A task fails during a controller restart, so another task never starts. The outcome check (invariant I16) must accept that.
		`seed=20787 workload="pipeline: finally after a failure" stale=pipelineruns:1:3`,
		// A stale cache shows a cancelled PipelineRun as running. The controller must not start another task.
		`seed=20787 workload="pipeline: cancel" stale=pipelineruns:8:20`,
		// A PVC is deleted while in use, and a stale cache shows its pod as not started. The controller must not recreate the PVC.
		`seed=20787 workload="a claim that is lost" unseen=millrace-0.1:pods/blue/a-pod#2:taskruns/blue/a#3`,
		// After a restart, a stale cache lacks the pod that has used a deleted PVC. The controller must not recreate the PVC.
		`seed=42989483 workload="a claim that is lost" stale=pods:3:4`,
		// After a restart, a stale cache shows the deletion of a pod that has since been replaced. The run must not fail.
		`seed=42989483 workload="pod deleted before its first step" stale=pods:3:6`,
		// After a crash, the other of two simultaneous retests reuses the first run.
		`seed=42989483 workload="reuse key" crash=41:unsent`,
		// A pod that reaches the cache only after its run has completed must be stopped.
		`seed=20787 workload="a sidecar that never comes up" stale=pods:2:7`,
		// With keep-pod-on-cancel, the controller must keep a started pod even if a stale cache shows the pod as not started.
		`seed=20787 workload="cancel of a run whose pod is kept" stale=pods:2:5`,
		// A terminated step must keep its results even if a stale cache shows the step as running.
		`seed=20788 workload="a StepAction and its results" stale=pods:3:4`,
		// If a run's pod loses its owner reference, the run must not start a retry while that pod is still running.
		`seed=20893012 workload="storm" chaos=1 only="pod loses its owner: at about 12m30s" only="user run: red/run-19"`,
		// A run's pod loses its owner reference, so the run fails and is not retried. The retry policy check (invariant I28) must accept that.
		`seed=78055402 workload="controls" chaos=1`,
		// Watch events for a pod's start and deletion arrive during a reconcile. The controller must not recreate the pod.
		`seed=6352222 workload="storm" chaos=1`,
		// A started pod is deleted, and its run is deleted during the next reconcile. The controller must not recreate the pod.
		`seed=900095 workload="storm" chaos=1`,
		// An incomplete list shows that a pod has started, and a lagging server could show it as pending again. The pod must not be recreated.
		`seed=718790409 workload="retests" chaos=1`,
		// A list damages the metadata of a child that the cache lacks, and the child is then deleted. It must not be created again.
		`seed=87162982 workload="definitions" chaos=1`,
		// After a wait for quota, the controller sees the pod late while the server's clock is ahead. The run must start when the pod was created.
		`seed=580868529 workload="features" chaos=1`,
		// A starting pod loses its labels, and another client keeps editing its run. The controller must not send a create for each edit.
		`seed=789787589 workload="features" chaos=1`,
		// A relist has an item without a readable name. That run must stay cached, or a newer run of its concurrency group starts first.
		`seed=1046154888 workload="features" chaos=1`,
		// A started pod is deleted, and its namespace moves before the status shows the start. The new shard had dropped the pod's events (invariant I3).
		`seed=708779078 workload="features" chaos=1 sharded=true`,
		// As before, but the new shard had released another range, whose filter still applied.
		`seed=471169940 workload="features" chaos=1 sharded=true`,
		// The same happens to a child run that childReferences does not list yet.
		`seed=200683440 workload="features" chaos=1 sharded=true`,
		// A started pod is deleted while the controller is still receiving a slow streaming list that includes the pod. The pod must not be recreated.
		`seed=920012 workload="controls" chaos=1 registry=true`,
		// The Task CRD returns just before a run is created. The simulated user must create the run's Task first.
		`seed=303774161 workload="trust" chaos=1 only="CRD of Tasks removed: at about 2m30s" only="user run: blue/build-9"`,
		// A PipelineRun must not wait for the quota that its own PVC uses.
		`seed=1 workload="quota: room for one PVC" crash=3:unanswered`,
		// A conflict on the patch that stops sidecars must not count as success.
		`seed=45 workload="storm" chaos=1 only="conflict: millrace-0.1 patch pods/blue/run-21-pod #2" only="user run: blue/run-21"`,
		// An attempt times out before the status names its pod, which is orphaned and terminating on a lost node. The retry must wait for it.
		`seed=444127435 workload="storm" chaos=1`,
		// A step killed by the timeout must not be reported as StepFailed.
		`seed=110 workload="storm" chaos=1`,
		// A submitted child is missing and its history has expired, so the run fails fast. The next process gets the history, and must keep the verdict.
		`seed=139108 workload="controls" chaos=1`,
		// The replay of a missing child's history gets only old bookmarks. Fail fast may name that child's task (invariant I26).
		`seed=139109 workload="controls" chaos=1`,
		// A PipelineRun must start immediately even if the server's clock is an hour ahead.
		`seed=5 workload="storm" chaos=1 only="server's clock an hour ahead: at about 37m30s" only="user run: red/pipe-2"`,
	} {
		p, err := simulation.ParsePlan(text)
		if err != nil {
			t.Fatal(err)
		}
		if p.Workload == simulation.Features {
			if features++; features > fewSeedsOfFeatures && testing.Short() {
				continue
			}
		}
		if r := simulateAndCompare(t, p, clean); len(r.Violations) > 0 {
			t.Error(shrinkAndExplain(t, r))
		}
	}
}

func TestSimulationIsDeterministic(t *testing.T) {
	onlyIf(t, replaysEnv, seedsEnv)
	replays, some := fromEnvironment(replaysEnv, fewReplays), seeds(fewReplayed)
	if os.Getenv(replaysEnv) == "" && os.Getenv(seedsEnv) != "" {
		t.Skip("SEEDS is set without REPLAYS")
	}
	if os.Getenv(seedsEnv) == "" && !smallSample() {
		some = append(some, randomPlan(207911)) // with this seed, an outage fails several requests at the same instant
	}
	var all []simulation.Plan
	for range replays {
		all = append(all, some...)
	}
	hashes := map[string]map[uint64]bool{}
	for _, s := range simulateAll(t, all) {
		plan := s.Plan.String()
		if hashes[plan] == nil {
			hashes[plan] = map[uint64]bool{}
		}
		hashes[plan][s.Hash] = true
	}
	different := 0
	for _, p := range some {
		if n := len(hashes[p.String()]); n > 1 {
			different += n - 1
			t.Errorf("%d replays of %s gave %d different hashes: %s", replays, p, n, firstDifference(t, p))
		}
	}
	fmt.Printf("seeds=%d replays=%d different=%d\n", len(some), replays, different)
}

// firstDifference replays a plan until two timelines differ, and describes the first difference. It uses several threads, because a
// difference that needs a preempted goroutine is rare with one.
func firstDifference(t *testing.T, p simulation.Plan) string {
	t.Helper()
	t.Setenv(procsEnv, "4")
	a := simulate(t, p)
	for range 20 {
		if diff := difference(a, simulate(t, p)); diff != "" {
			return diff
		}
	}
	return "the difference did not recur in 20 more replays"
}

// difference describes where two timelines first differ. It is empty if they are equal.
func difference(a, b *simulation.Result) string {
	for i := range min(len(a.Lines), len(b.Lines)) {
		if a.Lines[i] != b.Lines[i] {
			return fmt.Sprintf("line %d is %v once, and then %v", i, a.Lines[i], b.Lines[i])
		}
	}
	if len(a.Lines) != len(b.Lines) {
		return fmt.Sprintf("%d lines once, and then %d", len(a.Lines), len(b.Lines))
	}
	return ""
}

// plans returns the single-fault plans that the environment variables PLANS, ONLY and FROM select.
func plans(t *testing.T) (all []simulation.Plan) {
	t.Helper()
	for i, w := range simulation.Workloads() {
		if !strings.Contains(w.Name, os.Getenv(onlyEnv)) {
			continue
		}
		r := simulate(t, simulation.Plan{Seed: schedule.Seed(firstSeed()), Workload: w.Name})
		if len(r.Violations) > 0 {
			t.Error(shrinkAndExplain(t, r))
		}
		most := fromEnvironment(plansEnv, 1)
		limits := simulation.Limits{Crash: most, StaleRestart: most, MissedEvent: most}
		switch {
		case os.Getenv(plansEnv) == "all":
			limits = simulation.Limits{Crash: math.MaxInt, StaleRestart: 50, MissedEvent: 80}
		case os.Getenv(plansEnv) == "every":
			limits = simulation.Limits{Crash: math.MaxInt, StaleRestart: math.MaxInt, MissedEvent: math.MaxInt}
		case most == 0, os.Getenv(plansEnv) == "" && smallSample(): // one plan, whose kind rotates
			limits = simulation.Limits{}
			*[]*int{&limits.Crash, &limits.StaleRestart, &limits.MissedEvent}[(i+firstSeed())%3] = 1
		}
		all = slices.Concat(all, simulation.Systematic(r, limits))
	}
	return all
}

func TestSystematicFaultsDoNotChangeRunOutcomes(t *testing.T) {
	onlyIf(t, plansEnv)
	var distinct []simulation.Summary
	kinds := map[string]int{}
	traces := map[uint64]bool{}
	for _, one := range simulateAll(t, plans(t)) {
		if traces[one.Hash] {
			kinds["the same as another"]++
			continue
		}
		traces[one.Hash] = true
		switch {
		case one.Plan.Crash != nil:
			kinds["crash"]++
		case one.Plan.StaleRestart != nil:
			kinds["stale"]++
		default:
			kinds["unobserved"]++
		}
		distinct = append(distinct, one)
	}
	s := total(distinct)
	if same := kinds["the same as another"]; same > 0 {
		fmt.Printf("%d plans duplicate another plan's timeline and are not counted\n", same)
	}
	fmt.Printf("plans=%d crash=%d stale=%d unobserved=%d violations=%d\n", s.Plans, kinds["crash"], kinds["stale"], kinds["unobserved"], len(s.Violations))
}

// shrinkAndExplain minimizes a failing plan, writes its reports and returns the text report.
func shrinkAndExplain(t *testing.T, r *simulation.Result) string {
	t.Helper()
	limit, err := time.ParseDuration(os.Getenv(shrinkEnv))
	if err != nil {
		limit = time.Minute
	}
	ctx, cancel := context.WithTimeout(t.Context(), limit)
	defer cancel()
	violation := r.Violations[0]
	if len(r.Fired) > 0 {
		smallest := simulation.Shrink(ctx, r, violation, parallelReproducer(ctx, violation.Invariant))
		if s := simulateAndCompare(t, smallest, map[string]*simulation.Result{}); len(s.Violations) > 0 {
			r = s
		}
	}
	text, html := r.Report(revision())
	return text + writeReports(t, fmt.Sprintf("seed-%d-%s", r.Plan.Seed, violation.Invariant), text, html)
}

var unfitForFiles = regexp.MustCompile(`[^A-Za-z0-9.-]+`)

// writeReports writes the text and HTML reports, and returns a line with their paths.
func writeReports(t *testing.T, name, text string, html []byte) string {
	t.Helper()
	dir := os.Getenv(timelinesEnv)
	if dir == "" {
		dir = filepath.Join(".build", "simulation")
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		t.Error(err)
	}
	file := filepath.Join(dir, unfitForFiles.ReplaceAllString(name, "-"))
	for end, content := range map[string][]byte{".txt": []byte(text), ".html": html} {
		if err := os.WriteFile(file+end, content, 0o644); err != nil {
			t.Error(err)
		}
	}
	return fmt.Sprintf("  timeline: %s.txt, and %s.html for a browser", file, file)
}

func revision() string {
	out, err := exec.Command("git", "rev-parse", "--short", "HEAD").Output()
	if err != nil {
		return version
	}
	return strings.TrimSpace(string(out))
}

// The scenarios cover fairness between namespaces, hanging requests, rejected pods and invalid settings.
func TestFaultScenariosBreakNoInvariant(t *testing.T) {
	onlyIf(t)
	for _, w := range simulation.Scenarios() {
		if w.Name == simulation.FloodScenario && smallSample() {
			continue
		}
		t.Run(w.Name, func(t *testing.T) {
			r := simulate(t, simulation.Plan{Seed: 1, Workload: w.Name})
			if len(r.Violations) > 0 {
				var text bytes.Buffer
				r.Explain(&text, revision())
				t.Errorf("%.20000s", text.String())
			}
			if counts := r.Facts.Counts; counts["last_create_ms"] > 0 { // a scenario in which runs wait for a quota
				t.Log(counts)
			}
			if f := r.Facts.Flood; f.Waiting > 0 {
				t.Logf("with a backlog of %d runs that take %s each, the run in another namespace got its pod after %s", f.Waiting, f.Service, f.Wait)
			}
		})
	}
}

// shards is the number of replicas in a sharded plan. The simulated server does not filter watches by shard.
const shards = 4

// shardedRBAC is the file with the RBAC permissions that the sharded Kustomize overlay adds.
const shardedRBAC = "manifests/overlays/sharded/rbac.yaml"

// sharedEnv names the environment variable that sets how many seeds the sharded simulations run. By default, they run only a few.
const sharedEnv = "SHARED"

// shardedPlans returns the plans for sharded simulations. They run sequentially, without worker processes.
func shardedPlans() []simulation.Plan {
	plans := seeds(cmp.Or(fromEnvironment(sharedEnv, 0), fewSeeds))
	for i := range plans {
		plans[i].Sharded = true
	}
	return plans
}

// Under random crashes, restarts and partitions, each write must come from the shard that owns the namespace at that
// time. Every permission that the sharded overlay adds must be used.
func TestShardsWriteOnlyTheirNamespaces(t *testing.T) {
	onlyIf(t)
	used := map[simulation.Grant]int{}
	for _, p := range shardedPlans() {
		r := simulate(t, p)
		if len(r.Violations) > 0 {
			t.Error(shrinkAndExplain(t, r))
		}
		for g, n := range r.Facts.Used {
			used[g] += n
		}
	}
	for _, g := range readGrants(t, shardedRBAC) {
		if used[g] == 0 {
			t.Errorf("permission %s is granted but never used", g)
		}
	}
}

// In this plan, a request outlasts the drain timeout while a shard's range changes.
func TestShardKeepsRunningAfterAnInterruptedDrain(t *testing.T) {
	onlyIf(t)
	r := simulate(t, simulation.Plan{Seed: 580868158, Workload: simulation.Features, Chaos: 1, Sharded: true})
	if len(r.Violations) > 0 {
		t.Error(r.Violations)
	}
	if !strings.Contains(r.Facts.Logs(), "Workers did not stop cleanly") {
		t.Error("the plan no longer interrupts a drain; choose a seed that does")
	}
}

func TestShardedSimulationIsDeterministic(t *testing.T) {
	onlyIf(t, replaysEnv)
	for _, p := range shardedPlans() {
		first := simulate(t, p)
		for range fromEnvironment(replaysEnv, fewReplays) - 1 {
			if diff := difference(first, simulate(t, p)); diff != "" {
				t.Errorf("%s: %s", p, diff)
				break
			}
		}
	}
}
