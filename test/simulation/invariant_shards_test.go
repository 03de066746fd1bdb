package simulation

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/test/simulation/apiserver"
)

func TestInvariantDetectsWriteToAnotherShardsNamespace(t *testing.T) {
	const first, second = "0x0000000000000000-0x8000000000000000", "0x8000000000000000-0x10000000000000000"
	mine, others := first, second
	if !(&assignment{text: first}).holds("blue") {
		mine, others = second, first
	}
	lease := types.NamespacedName{Namespace: namespace, Name: "millrace-shard-0"}
	for _, tc := range []struct {
		what   string
		claims string
		then   string // the Lease's namespace range at the time of the write
		holder string
		later  time.Duration
		caught bool
	}{
		{"own namespace", mine, mine, "millrace-0", time.Second, false},
		{"namespace of another shard", others, others, "millrace-0", time.Second, true},
		{"released namespace", mine, others, "millrace-0", time.Second, true},
		{"Lease held by another replica", mine, mine, "millrace-1", time.Second, true},
		{"expired Lease", mine, mine, "millrace-0", 31 * time.Second, true},
	} {
		var found []string
		f := &Facts{RenewDeadline: 30 * time.Second}
		check := shardsWriteOwnNamespaces(f, func(format string, _ ...any) { found = append(found, format) })
		server := apiserver.New(apiserver.Config{OnExchange: check.OnExchange})
		holder := "millrace-0"
		x := &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: lease.Name,
			Annotations: map[string]string{"millrace/claim": tc.claims}}}
		x.Spec.HolderIdentity = &holder
		if _, err := server.Actor(leader).Create("leases", x); err != nil {
			t.Fatal(err)
		}
		if _, err := apiserver.Change(server.Actor(tc.holder+".1"), "leases", "", lease, func(x *coordinationv1.Lease) {
			x.Annotations["millrace/claim"], x.Spec.HolderIdentity = tc.then, &tc.holder
		}); err != nil {
			t.Fatal(err)
		}
		at := time.Now().Add(tc.later)
		check.OnExchange(apiserver.Exchange{
			Request: apiserver.Request{Actor: leader, Verb: "create", Resource: "pods", Key: aPod},
			Sent:    at, At: at, Code: 201, After: &apiserver.Object{},
		})
		if caught := len(found) > 0; caught != tc.caught {
			t.Errorf("%s: got violations %q", tc.what, found)
		}
	}
}

func TestShardCacheCheckReportsWrongObjectCountsStaleCachesAndNonEmptyQueues(t *testing.T) {
	const (
		one   = "informer_store_objects{resource=\"pods\",tier=\"plain\"} 1\ninformer_store_resource_version{resource=\"pods\"} 5\n"
		two   = "informer_store_objects{resource=\"pods\",tier=\"plain\"} 2\ninformer_store_resource_version{resource=\"pods\"} 9\n"
		empty = "up 1\n" // the metrics of a replica without a shard
	)
	for _, tc := range []struct {
		what    string
		metrics []string
		want    string
	}{
		{"converged", []string{one, two, empty}, ""},
		{"too few", []string{one, one + "x 1\n", two[len(two)/2:]}, "in total"},
		{"too many", []string{two, two}, "in total"},
		{"missing metrics", []string{one, two, ""}, "no metrics"},
		{"behind", []string{one, strings.Replace(two, "} 9", "} 8", 1)}, "the newest cache"},
		{"FIFO not drained", []string{one, two + "informer_queued_items{resource=\"pods\"} 1\n"}, "in its FIFO"},
		{"quarantined key", []string{one, two + "quarantined_keys{resource=\"pods\"} 1\n"}, "in quarantine"},
		{"work queue not drained", []string{one, two + "workqueue_depth{name=\"taskrun\"} 1\n"}, "in its queue"},
	} {
		var found []string
		f := &Facts{ObjectCounts: map[string]int{"pods": 3}, LatestVersions: map[string]uint64{"pods": 9}, Metrics: map[string]string{}}
		for i, metrics := range tc.metrics {
			f.Metrics[fmt.Sprint("millrace-", i)] = metrics
		}
		shardCachesConverge(f, func(format string, args ...any) { found = append(found, fmt.Sprintf(format, args...)) }).OnEnd()
		caught := slices.ContainsFunc(found, func(said string) bool { return strings.Contains(said, tc.want) })
		if tc.want == "" && len(found) > 0 || tc.want != "" && !caught {
			t.Errorf("%s: got violations %q", tc.what, found)
		}
	}
}

func TestShardCacheCheckReportsReplicaWithMissingOrStaleNodes(t *testing.T) {
	const text = `informer_store_objects{resource="pods",tier="plain"} 0
informer_store_objects{resource="nodes",tier="plain"} %d
informer_store_resource_version{resource="nodes"} %d
`
	for _, test := range []struct{ nodes, version, violations int }{{2, 9, 0}, {1, 9, 1}, {0, 9, 1}, {2, 8, 1}} {
		f := &Facts{
			ObjectCounts: map[string]int{"nodes": 2}, LatestVersions: map[string]uint64{"nodes": 9},
			Metrics: map[string]string{"a": fmt.Sprintf(text, 2, 9), "b": fmt.Sprintf(text, test.nodes, test.version), "unassigned": "up 1\n"},
		}
		violations := 0
		shardCachesConverge(f, func(string, ...any) { violations++ }).OnEnd()
		if violations != test.violations {
			t.Errorf("%d nodes at version %d: got %d violations, want %d", test.nodes, test.version, violations, test.violations)
		}
	}
}
