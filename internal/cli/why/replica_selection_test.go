package why

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	rbac "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/types"
	coordination "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	"sigs.k8s.io/yaml"

	"millrace/internal/controller/shard"
	"millrace/test/util/require"
)

// Guarantee 1: a query goes only to the replica whose shard owns the run's namespace.
// The Leases are not fixtures: two real shard.Member instances write them.
func TestWhyCommandQueriesTheReplicaThatOwnsTheRunsNamespace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.leads("") // the former leader has released its Lease
		client := coordination.NewForConfigOrDie(c.Config())
		var mu sync.Mutex
		at := map[string]shard.Range{}
		for _, name := range []string{"millrace-a", "millrace-b"} {
			startShardMember(t, client.Leases("tekton-pipelines"), name, func(r shard.Range) {
				mu.Lock()
				defer mu.Unlock()
				at[name] = r
			})
		}
		synctest.Wait() // let both replicas finish the Lease poll that is due now
		mu.Lock()
		defer mu.Unlock()
		if len(at) != 2 || at["millrace-a"].Overlaps(at["millrace-b"]) {
			t.Fatalf("got the ranges %v, want two that do not overlap", at)
		}
		for name, r := range at {
			namespace := ""
			for i := 0; namespace == "" || !r.Holds(shard.Hash(namespace)); i++ {
				namespace = strings.Repeat("n", i+1)
			}
			q := Question{Key: types.NamespacedName{Namespace: namespace, Name: "build"}, Controllers: []string{"taskrun"}}
			err := In(t.Context(), c.Config(), install(), q, io.Discard)
			if asked := c.whoWasAsked(); err == nil || !slices.Equal(asked, []string{name}) {
				t.Errorf("namespace %s: want a query to %s, got queries to %v: %v", namespace, name, asked, err)
			}
		}
	})
}

// startShardMember runs a shard.Member for the named replica. It renews the replica's Lease for 30 seconds, so that the namespace ranges can settle.
func startShardMember(t *testing.T, leases coordination.LeaseInterface, name string, works func(shard.Range)) {
	t.Helper()
	lock := shard.NewLeases(leases, shard.Config{Shards: 2, Identity: name, LeaseDuration: time.Hour})
	if _, _, err := lock.Get(t.Context()); err == nil {
		t.Fatal("found a free shard Lease, want none")
	}
	record := resourcelock.LeaderElectionRecord{HolderIdentity: name, LeaseDurationSeconds: 3600}
	require.NoError(t, lock.Create(t.Context(), record))
	member := shard.NewMember(lock, shard.MemberConfig{Poll: time.Second, Settle: 5 * time.Second, Weigh: func() (shard.Weights, bool) { return nil, true }})
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() {
		ended <- member.Run(ctx, func(ctx context.Context, r shard.Range) error {
			works(r)
			<-ctx.Done()
			return nil
		})
	}()
	t.Cleanup(func() {
		stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	for range 30 {
		time.Sleep(time.Second) // virtual time
		require.NoError(t, lock.Update(t.Context(), record))
	}
}

// Guarantee 2: while a namespace moves between shards, no replica owns it, so `millrace why` queries every controller pod.
func TestAllPodsAreQueriedIfNoShardOwnsTheNamespace(t *testing.T) {
	c := newCluster(t)
	c.leads("")
	for lease, claim := range map[string]string{
		"millrace-shard-0": shard.Range{From: shard.Hash("ci") + 1}.String(),
		"millrace-shard-1": "not a range",
		"millrace-shard-2": shard.Range{}.String(), // left by a killed replica
	} {
		c.claims(lease, map[string]string{"millrace-shard-2": "millrace-c"}[lease], claim)
	}
	_, err := c.ask(t, "build")
	if asked := c.whoWasAsked(); err != nil || !slices.Equal(asked, []string{"millrace-a", "millrace-b"}) {
		t.Errorf("queried %v, want both pods: %v", asked, err)
	}
}

const report = "pipelinerun   ci/build, at now\n"

func respondWith(code int, text string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(code)
		io.WriteString(w, text) //nolint:errcheck // writes to a response recorder cannot fail
	})
}

// standbyReplica responds like a replica that has the run in its cache but is not the leader.
func standbyReplica() http.Handler {
	return respondWith(http.StatusOK, report+"replica       does not lead: query the leader for the queue state\n")
}

func unassignedReplica() http.Handler {
	return respondWith(http.StatusNotFound, "parameter controller=taskrun: there is none of that name; there are: \n")
}

// Guarantee 1: while sharding is being disabled, the new leader (millrace-a) waits for the sharded replica
// millrace-b to stop. Until then, millrace-b reconciles the run, so `millrace why` must query millrace-b.
func TestWhyCommandQueriesTheOldShardUntilTheNewLeaderTakesOver(t *testing.T) {
	for name, s := range map[string]struct {
		leader http.Handler
		hidden []string
		asked  []string
		want   string
	}{
		"waiting leader has the run cached": {standbyReplica(), nil, []string{"millrace-a", "millrace-b"}, "create →7"},
		"waiting leader has empty caches":   {unassignedReplica(), nil, []string{"millrace-a", "millrace-b"}, "create →7"},
		"shard Leases are forbidden":        {standbyReplica(), []string{"/leases"}, []string{"millrace-a", "millrace-0", "millrace-b"}, "create →7"},
		"leader Lease is forbidden":         {standbyReplica(), []string{"/leases/millrace-controller"}, []string{"millrace-b"}, "create →7"},
		"only the active leader is queried": {respondWith(http.StatusOK, report), nil, []string{"millrace-a"}, report},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			c.addReplica("millrace-a", s.leader)
			c.addReplica("millrace-0", standbyReplica()) // this pod is listed first, but owns a different namespace range
			c.leads("millrace-a")
			c.claims("millrace-shard-0", "millrace-b", shard.Range{To: shard.Hash("ci") + 1}.String())
			c.claims("millrace-shard-1", "millrace-0", shard.Range{From: shard.Hash("ci") + 1}.String())
			for _, path := range s.hidden {
				c.Forbid(path + "$")
			}
			out, err := c.ask(t, "build")
			asked := c.whoWasAsked()
			if err != nil || !strings.Contains(out, s.want) || strings.Contains(out, "does not lead") || !slices.Equal(asked, s.asked) {
				t.Errorf("queried %v, want %v: %v\n%s", asked, s.asked, err, out)
			}
		})
	}
}

// Guarantee 2: if the user may not read Leases to find the leader, `millrace why` queries every controller pod instead.
func TestAllPodsAreQueriedIfReadingLeasesIsForbidden(t *testing.T) {
	broken := respondWith(http.StatusInternalServerError, "encode the report: no\n")
	for name, s := range map[string]struct {
		a, b    http.Handler
		want    string
		wantErr string
	}{
		"second pod reconciles the run":    {unassignedReplica(), respondWith(http.StatusOK, report), report, ""},
		"first pod is a standby":           {standbyReplica(), respondWith(http.StatusOK, report), report, ""},
		"only a standby knows the run":     {standbyReplica(), unassignedReplica(), "does not lead", ""},
		"first pod returns an error":       {broken, respondWith(http.StatusOK, report), report, ""},
		"run is unknown and one pod fails": {broken, unassignedReplica(), "", "query controller pod millrace-a: "},
		"no pod has a shard":               {unassignedReplica(), unassignedReplica(), "", "no taskrun or pipelinerun of that name is known: ci/build"},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			c.Forbid("/leases")
			c.addReplica("millrace-a", s.a)
			c.addReplica("millrace-b", s.b)
			out, err := c.ask(t, "build")
			if (err != nil) != (s.wantErr != "") || err != nil && !strings.Contains(err.Error(), s.wantErr) || !strings.Contains(out, s.want) {
				t.Errorf("got the error %v and the output %q, want %q and %q", err, out, s.wantErr, s.want)
			}
		})
	}
}

// A missing pods/proxy permission applies to every pod, so the command stops after the first one.
func TestMissingPodProxyPermissionIsReportedOnceForAllPods(t *testing.T) {
	c := newCluster(t)
	c.leads("")
	c.Forbid("/proxy/debug/key$")
	_, err := c.ask(t, "build")
	if asked := c.whoWasAsked(); strings.Count(fmt.Sprint(err), "you need permission to get pods/proxy") != 1 || len(asked) != 1 {
		t.Errorf("got %v after querying %v, want one permission error from one pod", err, asked)
	}
}

// The Role in docs/operate/security.md must allow exactly the requests that millrace why sends, with and without sharding.
func TestDocumentedRBACRoleAllowsExactlyTheRequestsOfTheWhyCommand(t *testing.T) {
	rules := roleInTheDocs(t).Rules
	used := make([]bool, len(rules))
	c := newCluster(t)
	for _, holder := range []string{"millrace-b", ""} {
		c.leads(holder)
		if _, err := c.ask(t, "build"); err != nil {
			t.Fatal(err)
		}
	}
	for _, asked := range c.TakeRequests() {
		if asked, _, _ = strings.Cut(asked, "?"); strings.HasSuffix(asked, "reviews") {
			continue // Token and access reviews come from the replicas, not the CLI.
		}
		i := slices.IndexFunc(rules, func(r rbac.PolicyRule) bool { return allows(r, asked) })
		if i < 0 {
			t.Errorf("the documented Role does not allow %s", asked)
			continue
		}
		used[i] = true
	}
	for i, was := range used {
		if !was {
			t.Errorf("no request needs the documented rule %v", rules[i])
		}
	}
}

func roleInTheDocs(t *testing.T) (role rbac.Role) {
	t.Helper()
	page := require.ReadFile(t, "../../../docs/operate/security.md")
	block := regexp.MustCompile(`(?m)(^    .*\n)*^    kind: Role\n(^    .*\n)*?^      name: millrace-why\n(^    .*\n)*`).FindString(page)
	first, _, _ := strings.Cut(strings.ReplaceAll("\n"+block, "\n    ", "\n"), "\n---\n")
	if err := yaml.UnmarshalStrict([]byte(first), &role); err != nil || role.Namespace != "tekton-pipelines" {
		t.Fatalf("%v in\n%s", err, block)
	}
	return role
}

// allows reports whether the rule permits a request of the form "METHOD …/RESOURCE[/NAME[/SUBRESOURCE]]".
func allows(r rbac.PolicyRule, asked string) bool {
	method, path, _ := strings.Cut(asked, " ")
	group, after, _ := strings.Cut(strings.TrimPrefix(path, "/apis/"), "/v1/namespaces/tekton-pipelines/")
	if strings.HasPrefix(path, "/api/v1/") {
		group, after = "", strings.TrimPrefix(path, "/api/v1/namespaces/tekton-pipelines/")
	}
	parts := append(strings.SplitN(after, "/", 4), "", "")
	resource, name := parts[0], parts[1]
	verb := map[string]string{http.MethodGet: "get", http.MethodPost: "create"}[method]
	if name == "" {
		verb = "list"
	} else if parts[2] != "" {
		resource += "/" + parts[2]
	}
	return slices.Contains(r.APIGroups, group) && slices.Contains(r.Resources, resource) && slices.Contains(r.Verbs, verb) &&
		(len(r.ResourceNames) == 0 || slices.Contains(r.ResourceNames, name))
}
