package main

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/promql/parser"
	corev1 "k8s.io/api/core/v1"
)

// A set holds the label names of a metric.
type set map[string]bool

// scraped returns the target labels that Prometheus adds to every metric.
func scraped() set {
	return set{"job": true, "namespace": true, "pod": true, "container": true, "instance": true}
}

// exposed returns the controller's metrics and their labels, from the golden file of internal/controller/metrics and the standard collectors.
func exposed(t *testing.T) map[string]set {
	t.Helper()
	found := map[string]set{}
	add := func(metric string, names ...string) {
		if found[metric] == nil {
			found[metric] = scraped()
		}
		for _, name := range names {
			found[metric][name] = true
		}
	}
	for line := range strings.Lines(read(t, "internal/controller/metrics/testdata/series.txt")) {
		series, err := promQL().ParseMetric(strings.TrimSpace(line))
		must(t, err)
		names := slices.DeleteFunc(slices.Collect(maps.Keys(series.Map())), func(name string) bool { return name == model.MetricNameLabel })
		metric := series.Get(model.MetricNameLabel)
		add(metric, names...)
		if histogram, is := strings.CutSuffix(metric, "_count"); is {
			add(histogram+"_bucket", append(names, "le")...)
		}
	}
	registry := prometheus.NewRegistry()
	registry.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	families, err := registry.Gather()
	must(t, err)
	for _, family := range families {
		add(family.GetName())
	}
	if len(found) < 60 {
		t.Fatalf("only %d metrics are known", len(found))
	}
	return found
}

// queryProblems lists the unknown metrics and labels in a PromQL query, and any selectors without job="millrace".
func queryProblems(t *testing.T, query string, metrics map[string]set) (all []string) {
	t.Helper()
	expr, err := promQL().ParseExpr(query)
	if err != nil {
		return []string{err.Error()}
	}
	known := scraped()
	parser.Inspect(expr, func(node parser.Node, _ []parser.Node) error {
		switch n := node.(type) {
		case *parser.VectorSelector:
			if n.String() == "apiserver_storage_size_bytes" || n.String() == "etcd_server_quota_backend_bytes" {
				break // the control plane exports these, under job names that differ between clusters
			}
			names, is := metrics[n.Name]
			if !is {
				all = append(all, "there is no metric "+n.Name)
			}
			maps.Copy(known, names)
			ours := false
			for _, m := range n.LabelMatchers {
				ours = ours || m.Name == "job" && m.Value == "millrace"
				if m.Name != model.MetricNameLabel && !names[m.Name] {
					all = append(all, n.Name+" has no label "+m.Name)
				}
			}
			if !ours {
				all = append(all, n.Name+" has no job matcher")
			}
		case *parser.Call:
			if n.Func.Name == "label_replace" {
				if made, is := n.Args[1].(*parser.StringLiteral); is {
					known[made.Val] = true
				}
			}
		}
		return nil
	})
	parser.Inspect(expr, func(node parser.Node, _ []parser.Node) error {
		if sum, is := node.(*parser.AggregateExpr); is {
			for _, name := range sum.Grouping {
				if !known[name] {
					all = append(all, "cannot group by unknown label "+name)
				}
			}
		}
		return nil
	})
	return all
}

func TestPrometheusRulesQueryOnlyMetricsThatTheControllerExports(t *testing.T) {
	metrics := exposed(t)
	for name, rule := range allRules(t) {
		for _, each := range queryProblems(t, rule.Expr, metrics) {
			t.Errorf("%s: %s", name, each)
		}
	}
}

// This tests the queryProblems helper itself. If the helper missed errors, the alert and dashboard tests would always pass.
func TestQueryForUnknownMetricIsDetected(t *testing.T) {
	metrics := exposed(t)
	for query, want := range map[string]string{
		`workqueue_depth{job="millrace",name="taskrun"}`:       "",
		`workqueue_deepth{job="millrace"}`:                     "there is no metric workqueue_deepth",
		`workqueue_depth{job="millrace",controller="taskrun"}`: "workqueue_depth has no label controller",
		`workqueue_depth`: "workqueue_depth has no job matcher",
		`sum by (queue) (workqueue_depth{job="millrace"})`:                     "cannot group by unknown label queue",
		`rate(workqueue_queue_duration_seconds_bucket{job="millrace"}[5m]) > `: "parse error",
		`workqueue_queue_duration_seconds{job="millrace"}`:                     "there is no metric workqueue_queue_duration_seconds",
		`go_goroutines{job="millrace"}`:                                        "",
	} {
		got := strings.Join(queryProblems(t, query, metrics), "; ")
		if want == "" && got != "" || !strings.Contains(got, want) {
			t.Errorf("%s: %q, want %q", query, got, want)
		}
	}
}

// A dashboard holds the fields of a Grafana dashboard that the tests check.
type dashboard struct {
	UID        string
	Panels     []panel
	Templating struct {
		List []struct{ Name, Type, Query string }
	}
}

type panel struct {
	Title, Type, Description string
	GridPos                  struct{ X, Y, W, H int }
	Panels                   []panel
	Targets                  []struct{ Expr string }
}

func TestDashboardQueriesOnlyMetricsThatTheControllerExports(t *testing.T) {
	config := the[corev1.ConfigMap](t, rendered(t, "monitoring"))
	if config.Labels["grafana_dashboard"] != "1" {
		t.Error("the ConfigMap lacks the label grafana_dashboard=1")
	}
	var board dashboard
	must(t, json.Unmarshal([]byte(config.Data["millrace.json"]), &board))
	metrics := exposed(t)
	ask := func(where, query string) {
		// Grafana substitutes these variables before it sends the query to Prometheus.
		query = strings.NewReplacer("$__rate_interval", "5m", "$__range", "3h", "$pod", ".*").Replace(query)
		for _, each := range queryProblems(t, query, metrics) {
			t.Errorf("%s: %s", where, each)
		}
	}
	values := regexp.MustCompile(`^label_values\((.*), (\w+)\)$`)
	for _, variable := range board.Templating.List {
		if asked := values.FindStringSubmatch(variable.Query); variable.Type == "query" {
			if asked == nil {
				t.Fatalf("variable %s: %q", variable.Name, variable.Query)
			}
			ask("variable "+variable.Name, asked[1])
		}
	}
	shown := 0
	for _, p := range board.Panels {
		if p.Type != "row" && (len(p.Targets) == 0 || p.Description == "") {
			t.Errorf("panel %q has no query or no description", p.Title)
		}
		for _, target := range p.Targets {
			shown++
			ask("panel "+p.Title, target.Expr)
		}
	}
	if shown < 20 {
		t.Errorf("got %d queries, want at least 20", shown)
	}
}

// Grafana rearranges overlapping panels unpredictably.
func TestDashboardPanelsDoNotOverlap(t *testing.T) {
	var board dashboard
	must(t, json.Unmarshal([]byte(read(t, "manifests/components/monitoring/dashboard.json")), &board))
	taken := map[[2]int]string{}
	for _, p := range board.Panels {
		for x := p.GridPos.X; x < p.GridPos.X+p.GridPos.W; x++ {
			for y := p.GridPos.Y; y < p.GridPos.Y+p.GridPos.H; y++ {
				if other, is := taken[[2]int{x, y}]; is || x >= 24 {
					t.Fatalf("panel %q overlaps %q or extends past the grid", p.Title, other)
				}
				taken[[2]int{x, y}] = p.Title
			}
		}
	}
}

func promQL() parser.Parser { return parser.NewParser(parser.Options{}) }

func TestDashboardRunPanelsQueryTheExpectedMetrics(t *testing.T) {
	var board dashboard
	must(t, json.Unmarshal([]byte(the[corev1.ConfigMap](t, rendered(t, "monitoring")).Data["millrace.json"]), &board))
	const taskRuns, pipelineRuns = "taskrun_duration_seconds pipelinerun_taskrun_duration_seconds", "pipelinerun_duration_seconds"
	metric := regexp.MustCompile(`(?:tekton_pipelines_controller_)?(\w+?)(?:_bucket)?\{job`)
	got := map[string][]string{}
	for _, p := range board.Panels {
		for _, target := range p.Targets {
			var names []string
			for _, match := range metric.FindAllStringSubmatch(target.Expr, -1) {
				if !slices.Contains(names, match[1]) {
					names = append(names, match[1])
				}
			}
			got[p.Title] = append(got[p.Title], strings.Join(names, " "))
		}
	}
	for title, want := range map[string][]string{
		"Run duration":    {taskRuns, taskRuns, pipelineRuns, pipelineRuns},
		"Queued runs":     {"concurrency_queued_runs sharding_share_ratio"},
		"Wait for a slot": {"concurrency_wait_seconds", "concurrency_wait_seconds"},
		"Prestarted pods": {"prestart_pods_total"},
	} {
		if !slices.Equal(got[title], want) {
			t.Errorf("panel %q queries %q, want %q", title, got[title], want)
		}
	}
}
