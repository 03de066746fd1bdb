package simulation

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// shardViolations returns the violations that shardCachesConverge reports for a simulation that ends with the facts f.
func shardViolations(f *Facts) (found []string) {
	m := &monitor{Facts: f}
	shardCachesConverge(checker{m, func(message string) { found = append(found, message) }})
	m.finish()
	return found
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
		{"too few", []string{one, one + "x 1\n", two[len(two)/2:]}, "but the server has 3"},
		{"too many", []string{two, two}, "but the server has 3"},
		{"missing metrics", []string{one, two, ""}, "no metrics"},
		{"behind", []string{one, strings.Replace(two, "} 9", "} 8", 1)}, "want at least 9"},
		{"FIFO not drained", []string{one, two + "informer_queued_items{resource=\"pods\"} 1\n"}, "in its FIFO"},
		{"quarantined key", []string{one, two + "quarantined_keys{resource=\"pods\"} 1\n"}, "in quarantine"},
		{"work queue not drained", []string{one, two + "workqueue_depth{name=\"taskrun\"} 1\n"}, "in its queue"},
	} {
		f := &Facts{objectCounts: map[string]int{"pods": 3}, latestVersions: map[string]uint64{"pods": 9}, Metrics: map[string]string{}}
		for i, metrics := range tc.metrics {
			f.Metrics[fmt.Sprint("millrace-", i)] = metrics
		}
		found := shardViolations(f)
		caught := slices.ContainsFunc(found, func(said string) bool { return strings.Contains(said, tc.want) })
		if tc.want == "" && len(found) > 0 || tc.want != "" && !caught {
			t.Errorf("%s: got violations %q, want %q", tc.what, found, tc.want)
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
			objectCounts: map[string]int{"nodes": 2}, latestVersions: map[string]uint64{"nodes": 9},
			Metrics: map[string]string{"a": fmt.Sprintf(text, 2, 9), "b": fmt.Sprintf(text, test.nodes, test.version), "unassigned": "up 1\n"},
		}
		if violations := len(shardViolations(f)); violations != test.violations {
			t.Errorf("%d nodes at version %d: got %d violations, want %d", test.nodes, test.version, violations, test.violations)
		}
	}
}
