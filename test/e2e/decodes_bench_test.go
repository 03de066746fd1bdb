//go:build e2e

package e2e

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// BenchmarkDecodes measures how many times the controller fully decodes a TaskRun for each TaskRun watch event. The workload is five
// sequential tasks that pass a result along. Nothing else may run on the cluster.
func BenchmarkDecodes(b *testing.B) {
	tasks := make([]string, 5)
	for i, input := 0, "start"; i < len(tasks); i, input = i+1, fmt.Sprintf("$(tasks.t%d.results.r)", i) {
		tasks[i] = fmt.Sprintf(`{name: t%d, params: [{name: p, value: %q}], taskSpec: {params: [{name: p}], results: [{name: r}], `+
			`steps: [{name: s, image: busybox, script: "printf $(params.p) > $(results.r.path)"}]}}`, i, input)
	}
	_, must := benchNamespace(b)
	counters := func() (decodes, events float64) {
		text := must("", "get", "--raw", "/api/v1/namespaces/tekton-pipelines/services/millrace-controller:metrics/proxy/metrics")
		return sumTaskRunSeries(text, "informer_decode_total"), sumTaskRunSeries(text, "informer_events_total")
	}
	ratios := make([]float64, 5)
	for round := range ratios {
		name := fmt.Sprint("r", round)
		decodesBefore, eventsBefore := counters()
		must(runYAML("PipelineRun", name, "pipelineSpec: {tasks: ["+strings.Join(tasks, ", ")+"]}"), "create", "-f", "-")
		must("", "wait", "pipelinerun/"+name, "--for=condition=Succeeded", "--timeout=5m")
		time.Sleep(3 * time.Second) // the last pod is still updated after its run completes
		decodes, events := counters()
		ratios[round] = (decodes - decodesBefore) / (events - eventsBefore)
	}
	slices.Sort(ratios)
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(ratios[len(ratios)/2], "median-decodes/event")
	b.ReportMetric(slices.Max(ratios), "max-decodes/event")
}

func sumTaskRunSeries(metrics, name string) (sum float64) {
	for line := range strings.Lines(metrics) {
		if strings.HasPrefix(line, name+`{resource="taskruns"`) && !strings.Contains(line, "BOOKMARK") {
			value, _ := strconv.ParseFloat(strings.Fields(line)[1], 64)
			sum += value
		}
	}
	return sum
}
