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
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/klog/v2"

	"millrace/internal/config"
	"millrace/internal/manager"
	"millrace/internal/testing/race"
	"millrace/internal/testing/simulation"
	"millrace/internal/testing/simulation/schedule"
)

// Which simulations are played is for the environment to say:
//
//	SEED=7                    the storm of one seed, with its whole timeline
//	PLAN='seed=7 workload=…'  one plan, as a failure prints it, with its whole timeline
//	SEEDS=500 [FROM=1]        the storms of many seeds
//	WORKLOAD=features         storms of the opt-in features instead
//	WORKLOAD=prestart         storms of pipelines that create their pods early
//	WORKLOAD=controls         storms of fail fast, parallelism limits, retry policies and quotas
//	REPLAYS=20 [SEEDS, FROM]  the storms of some seeds, so many times each
//	PLANS=all                 systematic plans: all crashes, of the rest a sample chosen by FROM;
//	                          PLANS=every: all; PLANS=10: so many of each kind
//	                          none of them: a few of each, always the same
//	ONLY=pipeline             of these, those of workloads whose names have that in them
//	SHRINK=1m                 how long a failing plan is made smaller
//	TIMELINES=DIRECTORY       where timelines are written. Default: .build/simulation
const (
	seedEnv, planEnv, seedsEnv, fromEnv, replaysEnv, plansEnv = "SEED", "PLAN", "SEEDS", "FROM", "REPLAYS", "PLANS"
	onlyEnv, shrinkEnv, timelinesEnv                          = "ONLY", "SHRINK", "TIMELINES"
)

// The default numbers of storms, replayed storms, replays of each, and systematic
// plans of each kind for each workload.
var fewStorms, fewReplayed, fewReplays, fewPlans = race.Pick(2, 1), 1, 2, race.Pick(1, 0)

func TestMain(m *testing.M) {
	// The handlers after the first keep the time of their making, which is not a
	// bubble's time: their first call in a bubble would sleep for decades.
	utilruntime.ErrorHandlers = utilruntime.ErrorHandlers[:1] //nolint:reassign // there is no other door
	os.Exit(m.Run())
}

// simulatedWith is the program as a simulation runs it, with more flags.
func simulatedWith(ctx context.Context, on simulation.Machine, more ...string) error {
	args := append([]string{
		"--pod-name=" + on.PodName, "--entrypoint-image=registry.example.com/millrace", "--workers=8", "--resolvers=git",
		// A Lease that is renewed every two seconds would be most of the work. The
		// deadline is no multiple of the period: what is due at once has no order.
		"--leader-elect-lease-duration=45s", "--leader-elect-renew-deadline=30s", "--leader-elect-retry-period=7s",
		"--resync-period=4m37s",   // twice in the quiet at the end, when it must change nothing
		"--debug-bind-address=",   // there is one door
		"--webhook-bind-address=", // keys and certificates are never the same twice
	}, more...)
	cfg, err := config.Parse(args, func(string) string { return "" })
	if err != nil {
		return err
	}
	return manager.Run(ctx, cfg, on.RestConfig, manager.Host{
		Listen:   func(context.Context, string, string) (net.Listener, error) { return on.Listener, nil },
		Random:   on.Random,
		Handling: on.Handling,
	}, wiring)
}

// play plays a plan in a bubble of its own.
func play(t *testing.T, p simulation.Plan) *simulation.Result {
	t.Helper()
	program, grants := installedFor(t, p)
	return playWith(t, p, program, grants)
}

// installedFor returns the program and its permissions. The features, prestart and controls
// workloads also get those of manifests/components/pruning.
func installedFor(t *testing.T, p simulation.Plan, flags ...string) (simulation.Program, []simulation.Grant) {
	t.Helper()
	grants := granted(t)
	if slices.Contains([]string{simulation.Features, simulation.Prestart, simulation.Controls}, p.Workload) {
		flags = append(flags, "--prune-interval=23s")
		grants = append(grants, []simulation.Grant{
			{Verb: "delete", Group: "tekton.dev", Resource: "taskruns"},
			{Verb: "delete", Group: "tekton.dev", Resource: "pipelineruns"},
			{Verb: "get", Resource: "configmaps", Name: "tekton-pruner-default-spec"},
			{Verb: "list", Resource: "configmaps", Name: "tekton-pruner-namespace-spec"},
		}...)
	}
	return func(ctx context.Context, on simulation.Machine) error { return simulatedWith(ctx, on, flags...) }, grants
}

// playWith plays a plan with a program that is granted that.
func playWith(t *testing.T, p simulation.Plan, program simulation.Program, grants []simulation.Grant) (r *simulation.Result) {
	t.Helper()
	hush(t)
	rand.Seed(int64(p.Seed)) //nolint:staticcheck // client-go draws its jitter there
	synctest.Test(t, func(*testing.T) {
		r = simulation.Simulate(p, simulation.Config{Program: program, Grants: grants, RenewDeadline: 30 * time.Second, RetryPeriod: 7 * time.Second})
	})
	return r
}

// granted are the rights that the manifests give the program.
func granted(t *testing.T) []simulation.Grant {
	t.Helper()
	raw, err := os.ReadFile("manifests/base/rbac.yaml")
	if err != nil {
		t.Fatal(err)
	}
	grants, err := simulation.ReadGrants(raw)
	if err != nil || len(grants) == 0 {
		t.Fatalf("%d grants: %v", len(grants), err)
	}
	return grants
}

// hush keeps client-go's own log, which goes on about the troubles that it is
// given, out of the tests' output. The program's is kept by the simulation.
func hush(t *testing.T) {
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

// judged plays a plan, and holds what it comes to against what the same comes to
// without its one fault, if it has one.
func judged(t *testing.T, p simulation.Plan, clean map[string]*simulation.Result) *simulation.Result {
	t.Helper()
	r := play(t, p)
	if p.Chaos > 0 {
		return r
	}
	p.Crash, p.StaleRestart, p.MissedEvent = nil, nil, nil
	without := clean[p.String()]
	if without == nil {
		without = play(t, p)
		clean[p.String()] = without
	}
	r.Violations = append(r.Violations, simulation.Compare(without, r)...)
	return r
}

func stormOf(seed int) simulation.Plan {
	return simulation.Plan{Seed: schedule.Seed(seed), Workload: cmp.Or(os.Getenv("WORKLOAD"), simulation.Random), Chaos: 1}
}

func fromEnvironment(name string, otherwise int) int {
	if n, err := strconv.Atoi(os.Getenv(name)); err == nil {
		return n
	}
	return otherwise
}

// onlyIf skips the test when the environment asks for others.
func onlyIf(t *testing.T, asked ...string) {
	t.Helper()
	others := slices.DeleteFunc([]string{seedEnv, planEnv, seedsEnv, replaysEnv, plansEnv, childEnv}, func(name string) bool {
		return os.Getenv(name) == "" || slices.Contains(asked, name)
	})
	if len(others) > 0 {
		t.Skipf("%q ask for others", others)
	}
}

// firstSeed selects the storms and the sample of plans. It is fixed unless FROM is set.
func firstSeed() int { return fromEnvironment(fromEnv, 1) }

// seeds returns SEEDS storms, or few of them, starting at firstSeed.
func seeds(few int) (plans []simulation.Plan) {
	n, from := fromEnvironment(seedsEnv, few), firstSeed()
	for i := range n {
		plans = append(plans, stormOf(from+i))
	}
	return plans
}

func TestRandomFaultsBreakNoInvariant(t *testing.T) {
	onlyIf(t, seedsEnv)
	var s summary
	for _, one := range playAll(t, seeds(fewStorms)) {
		s.add(one)
	}
	switch stormOf(0).Workload {
	case simulation.Prestart:
		checkPrestartCoverage(t, s)
	case simulation.Controls:
		checkControlsCoverage(t, s)
	}
	fmt.Printf("seeds=%d virtual_hours=%.0f requests=%d faults=%d least_hit=%s violations=%d\n",
		s.Plans, s.Lasted.Hours(), s.Requests, s.all(), s.least(), len(s.Violations))
}

func TestPrestartBreaksNoInvariant(t *testing.T) {
	onlyIf(t)
	checkPrestartCoverage(t, playFirstSeeds(t, simulation.Prestart, fewPrestartStorms))
}

func TestControlsBreakNoInvariant(t *testing.T) {
	onlyIf(t)
	checkControlsCoverage(t, playFirstSeeds(t, simulation.Controls, fewControlsStorms))
}

// playFirstSeeds runs seeds 1 to n of a workload with random faults.
func playFirstSeeds(t *testing.T, workload string, n schedule.Seed) (s summary) {
	t.Helper()
	var plans []simulation.Plan
	for seed := range n {
		plans = append(plans, simulation.Plan{Seed: seed + 1, Workload: workload, Chaos: 1})
	}
	for _, one := range playAll(t, plans) {
		s.add(one)
	}
	return s
}

// fewControlsStorms are enough for every control to have an effect.
const fewControlsStorms = 4

// fewQuotaStorms are enough for each kind of quota to be reached, whatever the first seed.
const fewQuotaStorms = 50

// checkControlsCoverage fails if the invariants held only because a control had no effect.
func checkControlsCoverage(t *testing.T, s summary) {
	t.Helper()
	c := s.Controls
	fmt.Printf("failed_fast=%d run_full=%d matrix_full=%d delayed_retries=%d not_retried=%d crashes=%d failovers=%d\n",
		c.FailedFast, c.RunFull, c.MatrixFull, c.Delayed, c.NotRetried, s.Crashes, s.Failovers)
	fmt.Printf("over_quota: taskruns=%d pods=%d pvcs=%d\n", c.TaskRunsOverQuota, c.PodsOverQuota, c.PVCsOverQuota)
	if s.Plans >= fewQuotaStorms && min(c.TaskRunsOverQuota, c.PodsOverQuota, c.PVCsOverQuota) == 0 {
		t.Error("want rejections by each kind of quota")
	}
	if s.Plans >= fewControlsStorms && min(c.FailedFast, c.RunFull, c.MatrixFull, c.Delayed, c.NotRetried, s.Crashes, s.Failovers) == 0 {
		t.Error("want an effect of each control, crashes and failovers")
	}
}

// fewPrestartStorms are enough for every fate of a waiting pod.
const fewPrestartStorms = 8

// checkPrestartCoverage fails if the invariants held only because pods were not prestarted.
func checkPrestartCoverage(t *testing.T, s summary) {
	t.Helper()
	c := s.Prestart
	fmt.Printf("waiting_pods=%d adopted=%d replaced=%d discarded=%d crashes=%d failovers=%d\n", c.Created, c.Adopted, c.Replaced, c.Discarded, s.Crashes, s.Failovers)
	if s.Plans >= fewPrestartStorms && min(c.Adopted, c.Replaced, c.Discarded, s.Crashes, s.Failovers) == 0 {
		t.Error("want adopted, replaced and discarded pods, crashes and failovers")
	}
}

// The plan that PLAN or SEED names, and nothing else.
func TestOnePlan(t *testing.T) {
	p := stormOf(fromEnvironment(seedEnv, 1))
	var err error
	switch text := os.Getenv(planEnv); {
	case text != "":
		if p, err = simulation.ParsePlan(text); err != nil {
			t.Fatal(err)
		}
	case os.Getenv(seedEnv) == "":
		t.Skip("SEED or PLAN asks for one")
	}
	r := judged(t, p, map[string]*simulation.Result{})
	r.Timeline(os.Stdout, nil)
	if len(r.Violations) > 0 {
		t.Error(explained(t, r))
	}
	text, html := r.Report(revision())
	fmt.Println(wrote(t, "seed-"+fmt.Sprint(p.Seed), text, html))
	fmt.Printf("plan=%q violations=%d\n", p, len(r.Violations))
}

// Plans that once broke something, and must not again.
func TestRegressionPlans(t *testing.T) {
	onlyIf(t)
	for _, text := range []string{
		// A standby saw a child without a reference deleted, took over, and created it again.
		`seed=407 workload="features" chaos=1`,
		// I10 must allow for deletions that a slow relist, first list or watch has yet to deliver.
		`seed=270 workload="features" chaos=1`, `seed=316 workload="features" chaos=1`, `seed=368 workload="features" chaos=1`,
		// A run timed out just after its pod lost its owner reference, and was retried beside that pod.
		`seed=462 workload="storm" chaos=1`,
		// A pod that a webhook denied was retried too often during the grace period.
		`seed=211 workload="storm" chaos=1`,
		// A pod was deleted on the word of a run from before it had waited for quota.
		`seed=20787 workload="quota refuses at first" stale=taskruns:3:12`,
		// A child that had ended was asked to stop, on an old view of it.
		`seed=20787 workload="pipeline: restart in the middle" stale=taskruns:20:21`,
		// A child that had ended before anybody wrote it down was the last that its pipeline
		// heard of, until the resync.
		`seed=20787 workload="pipeline: retries" only="user run: blue/p" stale=pipelineruns:1:3`,
		// A task had failed before anybody was shown its pipeline: the other one, which nobody
		// had begun, rightly did not begin, and the oracle held that to be wrong.
		`seed=20787 workload="pipeline: finally after a failure" stale=pipelineruns:1:3`,
		// A task began, on an old view of a run that had been cancelled and had ended.
		`seed=20787 workload="pipeline: cancel" stale=pipelineruns:8:20`,
		// A claim was made again for a pod that, on an old view, had not begun.
		`seed=20787 workload="a claim that is lost" unseen=millrace-0.1:pods/blue/a-pod#2:taskruns/blue/a#3`,
		// A pod whose run had ended came to the cache late, and went on.
		`seed=20787 workload="a sidecar that never comes up" stale=pods:2:7`,
		// A pod that was to be kept with its logs was deleted, on an old view in which it had
		// not begun.
		`seed=20787 workload="cancel of a run whose pod is kept" stale=pods:2:5`,
		// A step that had ended lost its results, on an old view in which it went on.
		`seed=20788 workload="a StepAction and its results" stale=pods:3:4`,
		// A run whose pod lost its owner must not start a retry beside that pod.
		`seed=20893012 workload="storm" chaos=1 only="pod loses its owner: at about 12m30s" only="user run: red/run-19"`,
		// A pod must not be recreated if the watch shows its start and deletion during the reconcile.
		`seed=6352222 workload="storm" chaos=1`,
		// A PipelineRun must not wait for the quota that its own PVC uses.
		`seed=1 workload="quota: room for one PVC" crash=3:unanswered`,
		// A conflict on the patch that stops sidecars must not count as success.
		`seed=45 workload="storm" chaos=1 only="conflict: millrace-0.1 patch pods/blue/run-21-pod #2" only="user run: blue/run-21"`,
		// A step killed by the timeout must not be reported as StepFailed.
		`seed=110 workload="storm" chaos=1`,
		// A PipelineRun that a server an hour ahead had made started in an hour.
		`seed=5 workload="storm" chaos=1 only="server's clock an hour ahead: at about 37m30s" only="user run: red/pipe-2"`,
	} {
		p, err := simulation.ParsePlan(text)
		if err != nil {
			t.Fatal(err)
		}
		if r := judged(t, p, map[string]*simulation.Result{}); len(r.Violations) > 0 {
			t.Error(explained(t, r))
		}
	}
}

func TestSimulationIsDeterministic(t *testing.T) {
	onlyIf(t, replaysEnv, seedsEnv)
	replays, some := fromEnvironment(replaysEnv, fewReplays), seeds(fewReplayed)
	if os.Getenv(replaysEnv) == "" && os.Getenv(seedsEnv) != "" {
		t.Skip("SEEDS asks for one play of each")
	}
	if os.Getenv(seedsEnv) == "" && !race.Enabled {
		some = append(some, stormOf(207911)) // an outage breaks several requests at one instant
	}
	var all []simulation.Plan
	for range replays {
		all = append(all, some...)
	}
	hashes := map[string]map[uint64]bool{}
	for _, s := range playAll(t, all) {
		if hashes[s.Plan] == nil {
			hashes[s.Plan] = map[uint64]bool{}
		}
		hashes[s.Plan][s.Hash] = true
	}
	different := 0
	for _, p := range some {
		if n := len(hashes[p.String()]); n > 1 {
			different += n - 1
			t.Errorf("%d plays of %s are %d different ones: %s", replays, p, n, firstDifference(t, p))
		}
	}
	fmt.Printf("seeds=%d replays=%d different=%d\n", len(some), replays, different)
}

// firstDifference plays a plan until two plays are not the same, and says where.
func firstDifference(t *testing.T, p simulation.Plan) string {
	t.Helper()
	a := play(t, p)
	for range 20 {
		if diff := difference(a, play(t, p)); diff != "" {
			return diff
		}
	}
	return "not here, in 20 plays"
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

// plans are systematic plans of every workload: as many of each kind as PLANS says,
// or all; of what is not a crash, a sample chosen by firstSeed.
func plans(t *testing.T) (all []simulation.Plan) {
	t.Helper()
	for i, w := range simulation.Workloads() {
		if !strings.Contains(w.Name, os.Getenv(onlyEnv)) {
			continue
		}
		r := play(t, simulation.Plan{Seed: schedule.Seed(firstSeed()), Workload: w.Name})
		if len(r.Violations) > 0 {
			t.Error(explained(t, r))
		}
		most := fromEnvironment(plansEnv, fewPlans)
		limits := simulation.Limits{Crash: most, StaleRestart: most, MissedEvent: most}
		switch {
		case os.Getenv(plansEnv) == "all":
			limits = simulation.Limits{Crash: math.MaxInt, StaleRestart: 50, MissedEvent: 80}
		case os.Getenv(plansEnv) == "every":
			limits = simulation.Limits{Crash: math.MaxInt, StaleRestart: math.MaxInt, MissedEvent: math.MaxInt}
		case most == 0:
			*[]*int{&limits.Crash, &limits.StaleRestart, &limits.MissedEvent}[(i+firstSeed())%3] = 1
		}
		all = slices.Concat(all, simulation.Systematic(r, limits))
	}
	return all
}

func TestSystematicFaultsKeepOutcomes(t *testing.T) {
	onlyIf(t, plansEnv)
	var s summary
	kinds := map[string]int{}
	traces := map[uint64]bool{}
	for _, one := range playAll(t, plans(t)) {
		if traces[one.Hash] {
			kinds["the same as another"]++
			continue
		}
		traces[one.Hash] = true
		kinds[one.Kind]++
		s.add(one)
	}
	if same := kinds["the same as another"]; same > 0 {
		fmt.Printf("%d more came to the same trace as another one, and are not counted\n", same)
	}
	fmt.Printf("plans=%d crash=%d stale=%d unobserved=%d violations=%d\n", s.Plans, kinds["crash"], kinds["stale"], kinds["unobserved"], len(s.Violations))
}

// explained makes a failing plan smaller, and tells of it.
func explained(t *testing.T, r *simulation.Result) string {
	t.Helper()
	limit, err := time.ParseDuration(os.Getenv(shrinkEnv))
	if err != nil {
		limit = time.Minute
	}
	ctx, cancel := context.WithTimeout(t.Context(), limit)
	defer cancel()
	breach := r.Violations[0]
	if len(r.Fired) > 0 {
		smallest := simulation.Shrink(ctx, r, breach, inChildren(ctx, t, breach.Invariant))
		if s := judged(t, smallest, map[string]*simulation.Result{}); len(s.Violations) > 0 {
			r = s
		}
	}
	text, html := r.Report(revision())
	return text + wrote(t, fmt.Sprintf("seed-%d-%s", r.Plan.Seed, breach.Invariant), text, html)
}

var unfitForFiles = regexp.MustCompile(`[^A-Za-z0-9.-]+`)

// wrote writes a timeline, as text and as a page, and says where.
func wrote(t *testing.T, name, text string, html []byte) string {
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

// Each scenario asks one question: does one namespace's flood leave another its
// turn, do calls that hang hold up others, does a run whose pod is refused wait, and
// say why.
func TestScenarios(t *testing.T) {
	onlyIf(t)
	for _, w := range simulation.Scenarios() {
		if w.Name == simulation.FloodScenario && race.Enabled {
			continue
		}
		t.Run(w.Name, func(t *testing.T) {
			r := play(t, simulation.Plan{Seed: 1, Workload: w.Name})
			if len(r.Violations) > 0 {
				var text bytes.Buffer
				r.Explain(&text, revision())
				t.Errorf("%.20000s", text.String())
			}
			if f := r.Facts.Flood; f.Waiting > 0 {
				t.Logf("%d runs of another namespace wait, each takes a worker %s; the only one of its namespace began after %s", f.Waiting, f.Service, f.Wait)
			}
		})
	}
}

// playShared plays a plan with four replicas that share the work, on a server that does
// not select by shard.
func playShared(t *testing.T, p simulation.Plan) (r *simulation.Result) {
	t.Helper()
	hush(t)
	rand.Seed(int64(p.Seed)) //nolint:staticcheck // client-go draws its jitter there
	program, grants := installedFor(t, p, "--shards=4")
	synctest.Test(t, func(*testing.T) {
		r = simulation.Simulate(p, simulation.Config{
			Program:  program,
			Grants:   append(grants, grantedToShards(t)...),
			Replicas: 4, Invariants: simulation.ShardedInvariants(), Stagger: true,
			RenewDeadline: 30 * time.Second, RetryPeriod: 7 * time.Second,
		})
	})
	return r
}

// grantedToShards are the rights that the overlay adds.
func grantedToShards(t *testing.T) []simulation.Grant {
	t.Helper()
	raw, err := os.ReadFile("manifests/overlays/sharded/rbac.yaml")
	if err != nil {
		t.Fatal(err)
	}
	grants, err := simulation.ReadGrants(raw)
	if err != nil || len(grants) == 0 {
		t.Fatalf("%d grants: %v", len(grants), err)
	}
	return grants
}

// sharedEnv is how many storms go over replicas that share the work, from FROM (1) on; where
// it is not set, a few do.
const sharedEnv = "SHARED"

// sharedStorms are played one by one: SEEDS asks for the storms that children play.
func sharedStorms() (plans []simulation.Plan) {
	n := fromEnvironment(sharedEnv, 0)
	if n == 0 {
		return seeds(fewStorms)
	}
	for i := range n {
		plans = append(plans, stormOf(fromEnvironment(fromEnv, 1)+i))
	}
	return plans
}

// A storm goes over replicas that share the work: they crash, are stopped and cut off,
// and every write is made by who claims its namespace then. Of the rights that the
// overlay adds, none is without use.
func TestShardsWriteOnlyTheirNamespaces(t *testing.T) {
	onlyIf(t)
	used := map[simulation.Grant]int{}
	for _, p := range sharedStorms() {
		r := playShared(t, p)
		if len(r.Violations) > 0 {
			text, html := r.Report(revision())
			t.Errorf("%v: %v\n  again: WORKLOAD=%s SHARED=1 FROM=%d go test -run %s .\n%s",
				p, r.Violations, p.Workload, p.Seed, t.Name(), wrote(t, fmt.Sprint("sharded-", p.Seed), text, html))
		}
		for g, n := range r.Facts.Used {
			used[g] += n
		}
	}
	for _, g := range grantedToShards(t) {
		if used[g] == 0 {
			t.Errorf("may %s, and never does", g)
		}
	}
}

func TestShardedSimulationIsDeterministic(t *testing.T) {
	onlyIf(t, replaysEnv)
	for _, p := range sharedStorms() {
		first := playShared(t, p)
		for range fromEnvironment(replaysEnv, fewReplays) - 1 {
			if diff := difference(first, playShared(t, p)); diff != "" {
				t.Errorf("%s: %s", p, diff)
				break
			}
		}
	}
}
