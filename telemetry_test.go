package main

import (
	"context"
	"encoding/hex"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	tracepb "go.opentelemetry.io/proto/otlp/trace/v1"

	"millrace/test/simulation"
	"millrace/test/util/tracetest"
)

// traced simulates a workload with tracing enabled, and returns the trace collector and the result.
func traced(t *testing.T, workload string, more ...string) (*tracetest.Collector, *simulation.Result) {
	t.Helper()
	collector := tracetest.New()
	t.Cleanup(collector.Close)
	program := func(ctx context.Context, on simulation.Machine) error {
		return runController(ctx, on, collector, append(more, "--tracing-endpoint=http://collector:4318")...)
	}
	r := simulateWith(t, simulation.Plan{Seed: 1, Workload: workload}, program, granted(t))
	for _, v := range r.Violations {
		t.Errorf("with tracing on: %v", v)
	}
	return collector, r
}

// spans holds the collected spans by hex span ID.
type spans map[string]*tracepb.Span

func spansOf(c *tracetest.Collector) spans {
	all := spans{}
	for _, s := range c.Spans() {
		all[hex.EncodeToString(s.GetSpanId())] = s
	}
	return all
}

// parent returns the first word of the parent span's name, "-" for a root span, or "?" if the parent was not collected.
func (all spans) parent(s *tracepb.Span) string {
	if len(s.GetParentSpanId()) == 0 {
		return "-"
	}
	p, ok := all[hex.EncodeToString(s.GetParentSpanId())]
	if !ok {
		return "?"
	}
	return stage(p)
}

// stage classifies a span by the first word of its name.
func stage(s *tracepb.Span) string {
	name, _, _ := strings.Cut(s.GetName(), " ")
	switch name {
	case "taskrun", "pipelinerun":
		return "run"
	case "GET", "POST", "PUT", "PATCH", "DELETE":
		return "request"
	default:
		return name
	}
}

func TestTaskRunTraceHasSpansFromWatchEventToAPIWrite(t *testing.T) {
	onlyIf(t)
	collector, _ := traced(t, "one step")
	all := spansOf(collector)
	tree := collector.Tree()
	begins := `taskrun
  deltafifo taskruns
    queue taskrun
      reconcile taskrun ← deltafifo taskruns
        `
	if !strings.Contains(tree, begins) {
		t.Errorf("the trace does not contain\n%s", begins)
	}
	for _, want := range []string{"POST pods\n", "PATCH taskruns/status\n", "← deltafifo pods", "list taskruns\n", "watch taskruns\n"} {
		if !strings.Contains(tree, want) {
			t.Errorf("the trace does not contain %q", want)
		}
	}
	if runs := collector.Named("taskrun"); len(runs) != 1 {
		t.Errorf("got %d TaskRun spans, want 1", len(runs))
	}
	checkSpans(t, all)
	if t.Failed() {
		t.Log(tree)
	}
}

// The span of each child run, including a nested PipelineRun, must be nested under the span of the owning PipelineRun.
func TestPipelineRunTraceIncludesSpansOfChildRuns(t *testing.T) {
	onlyIf(t)
	collector, r := traced(t, "pipeline: a pipeline within")
	all := spansOf(collector)
	if got, want := len(collector.Named("taskrun")), len(r.Facts.TaskRuns); got != want || want < 4 {
		t.Errorf("got %d TaskRun spans for %d TaskRuns, want one each and at least 4", got, want)
	}
	roots := 0
	for _, s := range slices.Concat(collector.Named("taskrun"), collector.Named("pipelinerun")) {
		switch all.parent(s) {
		case "-":
			roots++
		case "run":
		default:
			t.Errorf("the span of %s has the unexpected parent %s", tracetest.Attribute(s, "millrace.key"), all.parent(s))
		}
	}
	if roots != 1 {
		t.Errorf("got %d root spans of runs, want 1", roots)
	}
	checkSpans(t, all)
	if t.Failed() {
		t.Log(collector.Tree())
	}
}

// checkSpans checks the parents, times and links of all spans from a fault-free simulation.
func checkSpans(t *testing.T, all spans) {
	t.Helper()
	below := map[string][]string{
		"run": {"-", "run"}, "deltafifo": {"run"}, "queue": {"deltafifo", "run"}, "reconcile": {"queue"},
		"request": {"reconcile"}, "list": {"-"}, "watch": {"-"},
	}
	causes := 0
	for _, s := range all {
		linked, results := map[string]bool{}, map[string]int{} // linked has the span IDs that s links to; results counts the linked events by cause
		if p := all.parent(s); !slices.Contains(below[stage(s)], p) {
			t.Errorf("span %s %s has the unexpected parent %s", s.GetName(), tracetest.Attribute(s, "millrace.key"), p)
		}
		if s.GetEndTimeUnixNano() < s.GetStartTimeUnixNano() {
			t.Errorf("%s ends before it begins", s.GetName())
		}
		for _, l := range s.GetLinks() {
			to := all[hex.EncodeToString(l.GetSpanId())]
			if to == nil {
				t.Errorf("%s links to a span that was not collected", s.GetName())
				continue
			}
			if linked[string(l.GetSpanId())] {
				t.Errorf("%s has two links to one %s", s.GetName(), to.GetName())
			}
			linked[string(l.GetSpanId())] = true
			if stage(s) == "reconcile" {
				causes++
				results[causeOf(l)] += 1 + number(t, tracetest.Attribute(to, "millrace.merged"))
				if kind := stage(to); kind != "deltafifo" && kind != "reconcile" {
					t.Errorf("a cause of %s is %s", s.GetName(), to.GetName())
				}
				if to.GetStartTimeUnixNano() > s.GetStartTimeUnixNano() {
					t.Errorf("span %s starts after the reconcile that it caused", to.GetName())
				}
			}
		}
		if stage(s) == "reconcile" {
			if want := eventsOf(t, s); !maps.Equal(results, want) {
				t.Errorf("%s of %s links to the events %v, but millrace.causes lists %v", s.GetName(), tracetest.Attribute(s, "millrace.key"), results, want)
			}
		}
	}
	if causes == 0 {
		t.Error("no reconcile has a cause")
	}
}

// causeOf returns the millrace.cause attribute of a span link, which names a source and an event type.
func causeOf(l *tracepb.Span_Link) string {
	for _, a := range l.GetAttributes() {
		if a.GetKey() == "millrace.cause" {
			return a.GetValue().GetStringValue()
		}
	}
	return ""
}

// eventsOf parses the millrace.causes attribute of a reconcile span into event counts by cause.
func eventsOf(t *testing.T, s *tracepb.Span) map[string]int {
	t.Helper()
	events := map[string]int{}
	for cause := range strings.SplitSeq(tracetest.Attribute(s, "millrace.causes"), ", ") {
		words := strings.Fields(cause)
		if len(words) < 2 {
			t.Errorf("%s has the malformed cause %q", s.GetName(), cause)
			continue
		}
		n := 1
		if times, is := strings.CutPrefix(words[len(words)-1], "×"); is {
			n = number(t, times)
		}
		events[words[0]+" "+words[1]] += n
	}
	return events
}

// number parses an attribute or a metric value. An absent one counts as 0.
func number(t *testing.T, text string) int {
	t.Helper()
	n, err := strconv.Atoi(text)
	if err != nil && text != "" {
		t.Error(err)
	}
	return n
}

func TestZeroSampleRateExportsNoSpansForSuccessfulRun(t *testing.T) {
	onlyIf(t)
	collector, _ := traced(t, "one step", "--tracing-sampling-rate-per-million=0")
	if tree := collector.Tree(); tree != "" {
		t.Errorf("the collector has\n%s", tree)
	}
}

// Several packages choose label values, so this test checks the whole controller. Searching for run names also covers
// pods and children, whose names start with the name of their run.
func TestMetricLabelsContainNoRunName(t *testing.T) {
	onlyIf(t)
	for _, workload := range []string{"retries", "pipeline: retries", "quota refuses at first"} {
		r := simulate(t, simulation.Plan{Seed: 1, Workload: workload})
		scraped := strings.Join(slices.Collect(maps.Values(r.Facts.Metrics)), "\n")
		if len(r.Facts.TaskRuns) == 0 || !strings.Contains(scraped, "reconcile_trigger_total{") {
			t.Fatalf("%s: no runs or no metrics", workload)
		}
		for _, run := range r.Facts.TaskRuns {
			label := regexp.MustCompile(`\w+="[^"]*\b(` + regexp.QuoteMeta(run.Key.Name) + "|" + string(run.UID) + `)\b[^"]*"`)
			if found := label.FindString(scraped); found != "" {
				t.Errorf("%s: label %s names the run %s", workload, found, run.Key)
			}
		}
	}
}
