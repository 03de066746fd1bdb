package metrics

import (
	"fmt"
	"maps"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"

	"millrace/test/util/golden"
	"millrace/test/util/require"
)

// own returns Millrace's metric families, without the Go runtime and process metrics.
func own(t *testing.T) []*dto.MetricFamily {
	t.Helper()
	families, err := wired(t).Prometheus.Gather()
	require.NoError(t, err)
	return slices.DeleteFunc(families, func(f *dto.MetricFamily) bool { return !ours(f.GetName()) })
}

func ours(name string) bool {
	return !strings.HasPrefix(name, "go_") && !strings.HasPrefix(name, "process_")
}

// labelsOf returns the sorted label names of a metric family.
func labelsOf(family *dto.MetricFamily) []string {
	names := map[string]bool{}
	for _, series := range family.GetMetric() {
		for _, label := range series.GetLabel() {
			names[label.GetName()] = true
		}
	}
	return slices.Sorted(maps.Keys(names))
}

// isStandard reports whether client-go or controller-runtime defines the metric.
func isStandard(name string) bool {
	return name != "workqueue_keys" && regexp.MustCompile(`^(workqueue|rest_client|controller_runtime)_`).MatchString(name)
}

// tableOf renders the documentation table of metrics and their labels. Metrics that client-go or controller-runtime
// define are listed below the table, without descriptions.
func tableOf(families []*dto.MetricFamily) string {
	var table, standard strings.Builder
	table.WriteString("| Metric | Type | Description |\n| --- | --- | --- |\n")
	standard.WriteString("\nThese have the same type and meaning as in client-go and controller-runtime:\n\n")
	for _, f := range families {
		name := f.GetName()
		if labels := labelsOf(f); len(labels) > 0 {
			name += "{" + strings.Join(labels, ",") + "}"
		}
		if isStandard(f.GetName()) {
			fmt.Fprintf(&standard, "- `%s`\n", name)
		} else {
			fmt.Fprintf(&table, "| `%s` | %s | %s |\n", name, strings.ToLower(f.GetType().String()), f.GetHelp())
		}
	}
	return table.String() + standard.String()
}

var page = filepath.Join("..", "..", "..", "docs", "reference", "metrics.md")

func TestDocsTableMatchesRegistry(t *testing.T) {
	const begin, end = "<!-- metrics: go test ./internal/controller/metrics -update -->\n", "<!-- end -->"
	before, rest, found := strings.Cut(require.ReadFile(t, page), begin)
	_, after, closed := strings.Cut(rest, end)
	if !found || !closed {
		t.Fatalf("%s has no markers for the table", page)
	}
	golden.Compare(t, page, before+begin+tableOf(own(t))+end+after)
}

// The documentation's table of metric labels is not generated, so this test compares that table with the registered metrics.
func TestEachMetricLabelIsDocumented(t *testing.T) {
	_, section, _ := strings.Cut(require.ReadFile(t, page), "\n## Labels\n")
	section, _, _ = strings.Cut(section, "\n#")
	explained, used := map[string]bool{}, map[string]bool{}
	for _, row := range regexp.MustCompile("(?m)^\\| `([\\w`, ]+)` \\| [^|]+ \\|$").FindAllStringSubmatch(section, -1) {
		for name := range strings.SplitSeq(row[1], "`, `") {
			explained[name] = true
		}
	}
	for _, f := range own(t) {
		for _, name := range labelsOf(f) {
			used[name] = true
			if !explained[name] {
				t.Errorf("%s has the label %s, which %s does not explain", f.GetName(), name, page)
			}
		}
	}
	for name := range explained {
		if !used[name] {
			t.Errorf("%s explains %s, and no metric has that label", page, name)
		}
	}
}

// Prometheus's Gather omits a metric that has no series or was never registered. So the registry that the tests
// build must use every metric, or the golden file and the documentation would silently omit some.
func TestFixtureRegistryExposesEveryMetric(t *testing.T) {
	source := require.ReadFile(t, "metrics_test.go")
	for method := range reflect.TypeFor[*Registry]().Methods() {
		takesAnyMetric := slices.Contains([]string{"NewCounter", "NewCounterVec", "RegisterCollector"}, method.Name)
		if !takesAnyMetric && !strings.Contains(source, "r."+method.Name+"(") {
			t.Errorf("no test calls Registry.%s", method.Name)
		}
	}
	gathered := map[string]bool{}
	for _, f := range own(t) {
		gathered[f.GetName()] = true
	}
	descs := make(chan *prometheus.Desc)
	go func() {
		defer close(descs)
		wired(t).Prometheus.Describe(descs)
	}()
	n := 0
	for desc := range descs {
		name := regexp.MustCompile(`fqName: "(\w+)"`).FindStringSubmatch(desc.String())
		if name == nil {
			t.Fatalf("no name in %s", desc)
		}
		if n++; ours(name[1]) && !gathered[name[1]] {
			t.Errorf("%s is registered, and has no series", name[1])
		}
	}
	if n < 60 {
		t.Errorf("only %d metrics are described", n)
	}
}
