//go:build e2e

package operate

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/test/util/audit"
	"millrace/test/util/testcluster"
)

const sharing = "Enable or disable sharding"

// teams lists the test namespaces. Two hash into each quarter of the hash space, so each of four equal shards gets two.
var teams = []string{"mail", "search", "shop", "web", "build", "data", "docs", "api"}

// A shardingTest changes the number of replicas while every test namespace has a run in flight.
type shardingTest struct {
	*installTest
	audited *auditRecorder
	work    []*workload
	worker  audit.Owners // for each namespace, the replicas that have written to it since the last resharding completed
}

// scaleShards goes from one replica to four shards, then two, then four, and back to one replica.
func (p *installTest) scaleShards() {
	p.t.Helper()
	logf("overlays/sharded, with work in %d namespaces", len(teams))
	sh(p.t, p.new.dir, "make build") // builds the CLI, which the test needs for `millrace why`
	c := &shardingTest{installTest: p, audited: newAuditRecorder(p.t, p.c, teams...)}
	for _, team := range teams {
		c.work = append(c.work, newWorkload(p.t, p.c, team, 1))
	}
	drain := begin(p.t, c.work...)
	c.awaitNewRuns()

	single := p.kustomization()
	sharded := strings.ReplaceAll(single, "overlays/single]", "overlays/sharded]")
	apply := p.new.take(shardingPage, sharing, "kubectl apply")
	ofLeader, ofShards, _ := strings.Cut(p.new.take(shardingPage, sharing, "kubectl -n tekton-pipelines delete lease"), "\n")
	c.scaleTo(sharded, apply, 4)
	p.new.run(ofLeader)
	p.checkInstalled("-k ../mine", 4)
	c.checkLeaseListing(p.new.take(shardingPage, "Shard assignments", "kubectl -n tekton-pipelines get leases"))
	c.checkWhyQueriesOwner()
	c.scaleTo(sharded+"\nreplicas: [{name: millrace-controller, count: 2}]", apply, 2)
	c.scaleTo(sharded, apply, 4)
	c.disableSharding(single, apply)
	p.new.run(ofShards)
	p.checkInstalled("-k ../mine", 1)

	drain()
	for _, w := range c.work {
		w.checkExactlyOnce(p.t, c.audited)
	}
	sh(p.t, p.new.dir, "kubectl delete namespace --wait=false "+strings.Join(teams, " "))
	p.validateScaledOverlay(sharded)
	p.writeKustomization(p.new, single)
}

// scaleTo switches to the given number of sharded replicas, and checks that at least two of them reconcile runs.
func (c *shardingTest) scaleTo(kustomization, apply string, replicas int) {
	c.t.Helper()
	from := time.Now()
	c.rollOut(kustomization, apply, replicas)
	testcluster.Eventually(c.t, 2*time.Minute, "the shards to cover all namespaces", func() bool { return c.c.shardsAssigned(c.t, replicas) })
	c.checkOwnership(from)
	working := c.worker.Replicas()
	for _, pod := range working {
		if n := c.c.metrics(c.t, pod).Sum("controller_runtime_reconcile_total"); n == 0 {
			c.t.Errorf("%s wrote for runs, but its reconcile counter is 0", pod)
		}
	}
	if len(working) < 2 {
		c.t.Errorf("want at least 2 of %d replicas to write, got %q", replicas, working)
	}
}

// disableSharding switches back to one replica, and checks that only the leader writes.
func (c *shardingTest) disableSharding(kustomization, apply string) {
	c.t.Helper()
	from := time.Now()
	c.rollOut(kustomization, apply, 1)
	c.checkOwnership(from)
	leader := c.c.leader(c.t, false).Name
	if working := c.worker.Replicas(); !slices.Equal(working, []string{leader}) {
		c.t.Errorf("the leader is %s, but the writers are %q", leader, working)
	}
}

// rollOut applies a kustomization, and waits until the new replicas are ready and the old ones are gone.
func (c *shardingTest) rollOut(kustomization, apply string, replicas int) {
	c.t.Helper()
	c.writeKustomization(c.new, kustomization)
	c.new.run(apply)
	sh(c.t, c.new.dir, "kubectl -n tekton-pipelines rollout status deployment/millrace-controller --timeout=300s")
	testcluster.Eventually(c.t, time.Minute, "the old replicas to terminate", func() bool {
		pods := c.c.replicas(c.t)
		return len(pods) == replicas && !slices.ContainsFunc(pods, func(p corev1.Pod) bool { return !isReady(p) })
	})
}

// checkOwnership checks which replicas wrote during and after a resharding that started at the given time. A replica must not write in a
// namespace once another replica has taken that namespace over. After the resharding, each namespace must have exactly one writer.
func (c *shardingTest) checkOwnership(from time.Time) {
	c.t.Helper()
	over := time.Now()
	c.awaitNewRuns()
	during := c.audited.ownersSince(from)
	c.worker = c.audited.ownersSince(over)
	for _, wrong := range slices.Concat(during.Problems(teams, math.MaxInt), c.worker.Problems(teams, 0)) {
		c.t.Error(wrong)
	}
	running := 0
	for _, w := range c.work {
		running += w.inFlight()
	}
	logf("rebalanced in %s: %d replicas write in %d namespaces, after %d namespace moves; %d runs in flight",
		seconds(over.Sub(from)), len(c.worker.Replicas()), len(c.worker), during.Moves(), running)
}

// awaitNewRuns waits until a new run has started and completed in every namespace.
func (c *shardingTest) awaitNewRuns() {
	c.t.Helper()
	until := map[*workload]int{}
	for _, w := range c.work {
		until[w] = w.ended() + 2 // wait for two completions, because the first may be a run that was already in flight
	}
	testcluster.Eventually(c.t, patience, "a new run to complete in each namespace", func() bool {
		for _, w := range c.work {
			must(c.t, w.failed())
			if w.ended() < until[w] {
				return false
			}
		}
		return true
	})
}

// checkLeaseListing runs the documented command that lists the shard Leases. The output must show each replica with its range of namespace hashes.
func (c *shardingTest) checkLeaseListing(command string) {
	c.t.Helper()
	logf("$ %s", strings.Join(strings.Fields(strings.ReplaceAll(command, "\\\n", "")), " "))
	list := sh(c.t, c.new.dir, command)
	for _, pod := range c.c.replicas(c.t) {
		row := slices.ContainsFunc(strings.Split(list, "\n"), func(line string) bool {
			return strings.HasPrefix(line, "millrace-shard-") && strings.Contains(line, pod.Name+" ") && strings.Contains(line, " 0x")
		})
		if !row {
			c.t.Errorf("the Lease listing has no hash range for %s:\n%s", pod.Name, list)
		}
	}
}

// checkWhyQueriesOwner checks that the `millrace why` command contacts only the replica that owns the run's namespace.
func (c *shardingTest) checkWhyQueriesOwner() {
	c.t.Helper()
	for _, w := range c.work {
		var run string
		testcluster.Eventually(c.t, patience, "a completed run that still exists", func() bool { run = w.last(); return run != "" })
		from := time.Now()
		history := sh(c.t, c.new.dir, ".build/bin/millrace why "+run)
		if !strings.Contains(history, " "+run+",") || !strings.Contains(history, "success in ") {
			c.t.Errorf("millrace why %s does not show a successful reconcile of the run:\n%s", run, history)
		}
		var proxied []string
		testcluster.Eventually(c.t, 10*time.Second, "the pods/proxy request in the audit log", func() bool {
			proxied = slices.Compact(c.audited.proxiedSince(from)) // drop duplicates, because the command sends one request per kind of run
			return len(proxied) > 0
		})
		if want := []string{"http:" + c.worker[w.ns][0] + ":6060"}; !slices.Equal(proxied, want) {
			c.t.Errorf("millrace why %s queried %q, want %q", run, proxied, want)
		}
	}
	logf("millrace why queried only the owning replica for each of %d namespaces", len(c.work))
}

// validateScaledOverlay checks that the documented kustomization for more replicas passes a strict server-side dry
// run. A test in hack/tools/manifests checks the rendered objects.
func (p *installTest) validateScaledOverlay(sharded string) {
	p.t.Helper()
	p.writeKustomization(p.new, sharded+"\n"+p.new.take(shardingPage, "Change the replica count", "replicas:"))
	sh(p.t, p.new.dir, "kubectl apply -k ../mine --dry-run=server --validate=strict --warnings-as-errors")
}

// last returns the most recently completed run as NAMESPACE/NAME, or "" if all completed runs have been deleted.
func (w *workload) last() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.completed) == 0 {
		return ""
	}
	return w.ns + "/" + w.completed[len(w.completed)-1].name
}

// replicas returns the controller's pods, including terminating ones.
func (c *cluster) replicas(t *testing.T) []corev1.Pod {
	t.Helper()
	pods, err := c.CoreV1().Pods(system).List(t.Context(), metav1.ListOptions{LabelSelector: "app.kubernetes.io/component=controller"})
	must(t, err)
	return pods.Items
}

// shardsAssigned reports whether the given number of replicas exist and have divided all namespaces among them. Each must own a shard.
func (c *cluster) shardsAssigned(t *testing.T, replicas int) bool {
	t.Helper()
	pods, all := c.replicas(t), 0.0
	for _, pod := range pods {
		m := c.metrics(t, pod.Name)
		part := m.Sum("sharding_share_ratio")
		if part == 0 || m.Sum("sharding_members") != float64(replicas) {
			return false
		}
		all += part
	}
	return len(pods) == replicas && all > 0.999 && all < 1.001
}

// metrics scrapes one replica.
func (c *cluster) metrics(t *testing.T, pod string) testcluster.Metrics {
	t.Helper()
	text, err := c.CoreV1().Pods(system).ProxyGet("http", pod, "9090", "metrics", nil).DoRaw(t.Context())
	must(t, err)
	m, err := testcluster.ParseMetrics(text)
	must(t, err)
	return m
}
