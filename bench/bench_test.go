package main

import (
	"os"
	"strings"
	"testing"

	"millrace/bench/server"
	"millrace/wire"
)

func TestMain(m *testing.M) {
	server.Main()
	quiet()
	os.Exit(m.Run())
}

// round runs an experiment as a Go benchmark, one round per iteration, and reports the experiment's metrics.
//
//	go test -bench . -count 5 | benchstat -col /side -
func round(b *testing.B, e experiment) {
	b.Helper()
	prepared, err := e.prepare(b.Context())
	if err != nil {
		b.Fatal(err)
	}
	defer prepared.close()
	for _, s := range e.sides() {
		b.Run("side="+string(s), func(b *testing.B) {
			sums := make([]float64, len(e.metrics))
			for b.Loop() {
				numbers, err := e.measure(b.Context(), prepared, s)
				if err != nil {
					b.Fatal(err)
				}
				for i := range sums {
					sums[i] += numbers[i]
				}
			}
			for i, m := range e.metrics {
				b.ReportMetric(sums[i]/float64(b.N), m.id+"-"+strings.ReplaceAll(m.unit, " ", "-")) // a unit must not contain spaces
			}
			b.ReportMetric(0, "ns/op") // hides ns/op, which would include each round's setup
		})
	}
}

func BenchmarkEventJSON(b *testing.B)           { round(b, eventExperiments()[0]) }
func BenchmarkEventSmallJSON(b *testing.B)      { round(b, eventExperiments()[1]) }
func BenchmarkEventProtobuf(b *testing.B)       { round(b, eventExperiments()[2]) }
func BenchmarkEventJSONPlain(b *testing.B)      { round(b, eventExperiments()[3]) }
func BenchmarkEventSmallJSONPlain(b *testing.B) { round(b, eventExperiments()[4]) }
func BenchmarkEventProtobufPlain(b *testing.B)  { round(b, eventExperiments()[5]) }
func BenchmarkSync(b *testing.B)                { round(b, syncing()) }
func BenchmarkTaskRunHeap(b *testing.B)         { round(b, restingTaskRuns()) }
func BenchmarkPipelineRunHeap(b *testing.B)     { round(b, restingPipelineRuns()) }

func BenchmarkEventAllocs(b *testing.B) { round(b, allocations()) }
func BenchmarkIndex(b *testing.B)       { round(b, indexing()) }
func BenchmarkGet(b *testing.B)         { round(b, reading()) }
func BenchmarkQueue(b *testing.B)       { round(b, queueing()) }
func BenchmarkBackoff(b *testing.B)     { round(b, backingOff()) }
func BenchmarkStop(b *testing.B)        { round(b, stopping()) }
func BenchmarkPackedPod(b *testing.B) {
	round(b, packing(server.Pods, wire.Protobuf, "pod"))
}
func BenchmarkPackedTaskRun(b *testing.B) {
	round(b, packing(server.TaskRuns, wire.JSON, "taskrun"))
}
func BenchmarkPackedPipelineRun(b *testing.B) {
	round(b, packing(server.PipelineRuns, wire.JSON, "pipelinerun"))
}

func BenchmarkReconcileTaskRun(b *testing.B) { round(b, reconcileExperiments()[0]) }
func BenchmarkReconcilePod(b *testing.B)     { round(b, reconcileExperiments()[1]) }
func BenchmarkReconcileBoth(b *testing.B)    { round(b, reconcileExperiments()[2]) }
func BenchmarkGetTaskRun(b *testing.B)       { round(b, readingTaskRuns()) }
func BenchmarkListTaskRuns(b *testing.B)     { round(b, listingTaskRuns()) }
