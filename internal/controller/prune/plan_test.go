package prune

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"millrace/fifo"
	"millrace/indexer"
	"millrace/test/util/require"
	"millrace/wire"
)

var now = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC) // the initial time of synctest's fake clock

// A fixture describes a run whose creation and completion times are both age minutes in the past.
type fixture struct {
	name     string
	age      int
	status   string
	metadata string
}

func (f fixture) json(tb testing.TB) []byte {
	tb.Helper()
	raw, err := yaml.YAMLToJSON(fmt.Appendf(nil, `
metadata: {namespace: ci, name: %[1]s, uid: %[1]s, resourceVersion: "1", creationTimestamp: %[2]q, %[3]s}
status: {completionTime: %[2]q, conditions: [{type: Succeeded, status: %[4]q}]}`,
		f.name, now.Add(-time.Duration(f.age)*time.Minute).Format(time.RFC3339), f.metadata, cmp.Or(f.status, "True")))
	require.NoError(tb, err)
	return raw
}

func put(tb testing.TB, cache *indexer.Indexer, scanner *wire.Scanner, raw []byte) {
	tb.Helper()
	o, err := scanner.Scan(wire.JSON, raw)
	require.NoError(tb, err)
	cache.Apply(fifo.Entry{Key: o.Key(), Deltas: []fifo.Delta{{Type: fifo.Added, Object: o, Initial: true}}})
}

func configMap(namespace, name, key, text string) *corev1.ConfigMap {
	return &corev1.ConfigMap{Namespace: namespace, Name: name, Data: map[string]string{key: "{" + text + "}"}}
}

func policyOf(global, namespace string) *policy {
	p := newPolicy(configMap("system", globalConfigMap, globalConfigKey, global))
	if namespace != "" && p.global != nil {
		p.addNamespaceConfigMap(configMap("ci", namespaceConfigMap, namespaceConfigKey, namespace))
	}
	return p
}

func names(plan Plan) string {
	var all []string
	for _, d := range plan.Deletions {
		all = append(all, d.Name)
	}
	return strings.Join(all, " ")
}

func TestPrunerSelectsRunsByTTLAndHistoryLimit(t *testing.T) {
	const build, byNamespace = "labels: {tekton.dev/pipeline: build, env: dev}", "enforcedConfigLevel: namespace"
	annotated := func(text string) string { return "annotations: {" + annotationPrefix + text + "}" }
	usual := []fixture{{"a", 50, "", build}, {"b", 40, "False", ""}, {"c", 30, "", build + ", annotations: {k: v}"}, {"d", 20, "False", ""}, {"e", 10, "", ""}}
	overrides := []fixture{{"pinned", 9, "", annotated("ttlSecondsAfterFinished: '-1'")}, {"long", 8, "", annotated("ttlSecondsAfterFinished: '999'")},
		{"short", 1, "", annotated("ttlSecondsAfterFinished: '5'")}}
	for _, c := range []struct {
		name, global, namespace string
		runs                    []fixture
		want, problem           string
	}{
		{name: "no limits"},
		{name: "TTL", global: "ttlSecondsAfterFinished: 1800", want: "a b c"},
		{name: "history for each outcome", global: "historyLimit: 1", want: "a b c"},
		{name: "specific limit first", global: "historyLimit: 2, failedHistoryLimit: 0", want: "a b d"},
		{name: "global level", global: "enforcedConfigLevel: global, historyLimit: 2, namespaces: {ci: {historyLimit: 0}}",
			namespace: "historyLimit: 0", want: "a"},
		{name: "an entry inherits nothing", global: "ttlSecondsAfterFinished: 0, namespaces: {ci: {failedHistoryLimit: 1}}", want: "b"},
		{name: "an entry sets the level", global: "enforcedConfigLevel: global, namespaces: {ci: {" + byNamespace + "}}",
			namespace: "historyLimit: 2", want: "a"},
		{name: "a ConfigMap inherits", global: byNamespace + ", historyLimit: 2", namespace: "failedHistoryLimit: 1", want: "a b"},
		{name: "a group counts separately", global: byNamespace, namespace: "historyLimit: 1, pipelineRuns: [{name: build, historyLimit: 2}]", want: "b"},
		{name: "name before selector", global: byNamespace,
			namespace: "pipelineRuns: [{selector: [{matchLabels: {env: dev}}], historyLimit: 0}, {name: build, historyLimit: 1}]", want: "a"},
		{name: "labels and annotations", global: byNamespace,
			namespace: "pipelineRuns: [{selector: [{matchLabels: {env: dev}, matchAnnotations: {k: v}}], historyLimit: 0}]", want: "c"},
		{name: "group of the other kind", global: byNamespace, namespace: "taskRuns: [{name: build, historyLimit: 0}]"},
		{name: "annotations", global: "ttlSecondsAfterFinished: 120", runs: overrides, want: "short"},
		{name: "annotations at the global level", global: "enforcedConfigLevel: global, ttlSecondsAfterFinished: 120", runs: overrides, want: "long"},
		{name: "expired and pinned runs do not count", global: "historyLimit: 1", runs: overrides, want: "short"},
		{name: "a history annotation spares other runs", want: "b", runs: []fixture{{"a", 4, "", build},
			{"b", 3, "", build + ", " + annotated("successfulHistoryLimit: '1'")}, {"c", 2, "", build + ", " + annotated("successfulHistoryLimit: '1'")},
			{"d", 1, "", annotated("successfulHistoryLimit: '1'")}}},
		{name: "name label", global: "namespaces: {ci: {pipelineRuns: [{name: dev, historyLimit: 0}]}}", want: "b",
			runs: []fixture{{"a", 2, "", build}, {"b", 1, "", build + ", " + annotated("resourceNameLabelKey: env")}}},
		{name: "protected runs", global: "ttlSecondsAfterFinished: 0", want: "done", runs: []fixture{
			{"done", 1, "", ""}, {"child", 1, "", "ownerReferences: [{kind: PipelineRun, uid: done}]"},
			{"labelled", 1, "", "labels: {tekton.dev/pipelineRun: p}"},
			{"parent", 1, "", ""}, {"busy", 1, "Unknown", "ownerReferences: [{kind: PipelineRun, uid: parent}]"},
			{"running", 1, "Unknown", ""}, {"terminating", 1, "", "deletionTimestamp: '2000-01-01T00:00:00Z'"}}},

		{name: "typo", global: "historyLimit: 0, namespace: {}", problem: `namespace: unknown field: did you mean "namespaces"?`},
		{name: "negative", global: "historyLimit: -1", problem: "global-config.historyLimit: -1"},
		{name: "duration", global: "ttlSecondsAfterFinished: 1h", problem: "ttlSecondsAfterFinished"},
		{name: "level", global: "historyLimit: 0, enforcedConfigLevel: cluster", problem: "enforcedConfigLevel"},
		{name: "global selector", global: "namespaces: {ci: {taskRuns: [{selector: [{}]}]}}", problem: "selector is not supported"},
		{name: "ceiling", global: byNamespace + ", historyLimit: 0", namespace: "failedHistoryLimit: 5", problem: "ns-config.failedHistoryLimit: 5 exceeds"},
		{name: "default ceiling", global: byNamespace, namespace: "ttlSecondsAfterFinished: 2592001", problem: "limit of 2592000"},
		{name: "sum", global: byNamespace, namespace: "taskRuns: [{selector: [{}], historyLimit: 60}, {selector: [{}], historyLimit: 60}]",
			problem: "add up to 120"},
		{name: "a group's TTL", global: byNamespace + ", ttlSecondsAfterFinished: 60", namespace: "pipelineRuns: [{selector: [{matchLabels: {env: dev}}], " +
			"ttlSecondsAfterFinished: 61}]", problem: "pipelineRuns[0].ttlSecondsAfterFinished: 61 exceeds"},
		{name: "a named group's history", global: byNamespace + ", historyLimit: 1", namespace: "pipelineRuns: [{name: build, failedHistoryLimit: 2}]",
			problem: "pipelineRuns[0].failedHistoryLimit: 2 exceeds"},
		{name: "a group of an entry", global: "historyLimit: 1, namespaces: {ci: {taskRuns: [{name: build, historyLimit: 2}]}}",
			problem: "ci.taskRuns[0].historyLimit: 2 exceeds"},
		{name: "historyLimit over a specific ceiling", global: byNamespace + ", failedHistoryLimit: 1", namespace: "historyLimit: 2",
			problem: "ns-config.historyLimit: 2 exceeds the cluster's limit of 1"},
		{name: "sum of mixed fields", global: byNamespace,
			namespace: "taskRuns: [{selector: [{}], historyLimit: 60}, {selector: [{}], failedHistoryLimit: 60}]", problem: "add up to 120"},
		{name: "empty group", global: byNamespace, namespace: "historyLimit: 0, taskRuns: [{historyLimit: 1}]", problem: "ns-config.taskRuns[0]"},
		{name: "aliases", global: byNamespace + ", historyLimit: 0",
			namespace: "taskRuns: [&a " + strings.Repeat("x", 200_000) + strings.Repeat(", *a", 1000) + "]", problem: "expands to more than 4 MiB"},
		{name: "bad annotation", global: "historyLimit: 0", runs: []fixture{{"a", 1, "", annotated("ttlSecondsAfterFinished: 7d")}},
			problem: `ttlSecondsAfterFinished: "7d"`},
	} {
		if c.runs == nil {
			c.runs = usual
		}
		for _, scanner := range []*wire.Scanner{wire.NewScanner(Facets("pipelineruns")...), wire.NewScanner()} {
			p := Pruner{Caches: []*indexer.Indexer{indexer.New("pipelineruns")}}
			for _, f := range c.runs {
				put(t, p.Caches[0], scanner, f.json(t))
			}
			plan := p.planFromCaches(policyOf(c.global, c.namespace), now)
			if names(plan) != c.want || (c.problem == "") != (len(plan.Problems) == 0) || !strings.Contains(fmt.Sprint(plan.Problems), c.problem) {
				t.Errorf("%s: deletes %q with problems %v; want %q and %q", c.name, names(plan), plan.Problems, c.want, c.problem)
			}
		}
	}
}

// counted wraps the run cache to count how many runs are decompressed (calls to Peek).
type counted struct {
	indexer.Metadata

	peeks *int
}

func (c counted) Peek() *wire.Object {
	*c.peeks++
	return c.Metadata.Peek()
}

// compressed returns a cache of n compressed TaskRuns of 4 KiB.
func compressed(tb testing.TB, n int) *indexer.Indexer {
	tb.Helper()
	cache, scanner := indexer.New("taskruns"), wire.NewScanner(Facets("taskruns")...)
	for i := range n {
		put(tb, cache, scanner,
			fixture{fmt.Sprint("run-", i), i, "", "labels: {tekton.dev/task: build}, annotations: {text: " + strings.Repeat("word ", 800) + "}"}.json(tb))
	}
	require.NoError(tb, indexer.NewPacker(cache, indexer.PackConfig{}).Sweep(tb.Context()))
	return cache
}

// keepTen plans a cleanup with historyLimit 10, and returns how many runs were decompressed. The group argument is YAML that selects the runs.
func keepTen(tb testing.TB, cache *indexer.Indexer, seen *annotationCache, group string) (peeks int) {
	tb.Helper()
	p, n := newPlanner(policyOf("enforcedConfigLevel: namespace", "taskRuns: [{historyLimit: 10, "+group+"}]"), now), 0
	p.previousAnnotations, *seen = *seen, p.annotationsByUID
	for key := range cache.Keys() {
		run, _ := cache.Metadata(key)
		if _, packed := run.Size(); !packed {
			tb.Fatalf("%s is not compressed", key)
		}
		p.addRun(cache.Name(), counted{run, &peeks})
		n++
	}
	if got := len(p.buildPlan().Deletions); got != n-10 {
		tb.Errorf("%d deletions, want %d", got, n-10)
	}
	return peeks
}

const byName, bySelector = "name: build", "selector: [{matchLabels: {tekton.dev/task: build}}]"

func TestPlanningACleanupLeavesCachedRunsCompressed(t *testing.T) {
	cache, seen := compressed(t, 600), new(annotationCache)
	if first := keepTen(t, cache, seen, byName); first != 600 {
		t.Errorf("the first pass opened %d runs, want 600", first)
	}
	for range 4 { // The cache keeps a run uncompressed after three reads. Plan four times to show that the pruner's reads do not count.
		if names, selectors := keepTen(t, cache, seen, byName), keepTen(t, cache, seen, bySelector); names != 0 || selectors != 600 {
			t.Errorf("opened %d runs for a name and %d for a selector, want 0 and 600", names, selectors)
		}
	}
}

func BenchmarkPlan50000(b *testing.B) {
	cache, seen := compressed(b, 50_000), new(annotationCache)
	b.Run("first", func(b *testing.B) {
		for b.Loop() {
			keepTen(b, cache, new(annotationCache), byName)
		}
	})
	keepTen(b, cache, seen, byName)
	for _, group := range []string{byName, bySelector} {
		b.Run(strings.Split(group, ":")[0], func(b *testing.B) {
			b.ReportAllocs()
			peeks := 0
			for b.Loop() {
				peeks = keepTen(b, cache, seen, group)
			}
			b.ReportMetric(float64(peeks), "decompressed/op")
		})
	}
}

func FuzzPolicy(f *testing.F) {
	f.Add("enforcedConfigLevel: namespace, historyLimit: 1, namespaces: {ci: , b: {historyLimit: 0}}",
		"ttlSecondsAfterFinished: 0, taskRuns: [{selector: [{}]}]")
	p := Pruner{Caches: []*indexer.Indexer{indexer.New("taskruns")}}
	for _, run := range []fixture{{"done", 1, "", ""}, {"running", 1, "Unknown", ""}} {
		put(f, p.Caches[0], wire.NewScanner(Facets("taskruns")...), run.json(f))
	}
	f.Fuzz(func(t *testing.T, global, namespace string) {
		if plan := p.planFromCaches(policyOf(global, namespace), now); names(plan) != "" && (names(plan) != "done" || len(plan.Problems) > 0) {
			t.Errorf("deletes %q with problems %v", names(plan), plan.Problems)
		}
	})
}
