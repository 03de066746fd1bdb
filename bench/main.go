// Bench compares Millrace's informer pipeline with client-go's. Both run in this process and read
// the same bytes from a child process.
//
//	go run -C bench .                       all rows, in about half an hour
//	go run -C bench . -only 'event|queue'   the matching rows
//
// Each experiment measures Millrace and client-go alternately, five times, and collects garbage before each measurement.
// It reports the lowest timing, because background load can only add time, and the median of other values and of paced replays.
// The samples are also written to results.json.
//
// Bench is a separate module, so that the product does not depend on controller-runtime.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"regexp"
	"slices"

	"k8s.io/klog/v2"

	"millrace/bench/peer"
	"millrace/bench/server"
	"millrace/test/util/benchmark"
	"millrace/wire"
)

func main() {
	server.Main()
	quiet()
	benchmark.Main(run)
}

// quiet discards log output, because some experiments cause errors on purpose.
func quiet() {
	flags := flag.NewFlagSet("klog", flag.PanicOnError)
	klog.InitFlags(flags)
	_ = flags.Set("logtostderr", "false")
	_ = flags.Set("stderrthreshold", "FATAL")
	klog.SetOutput(io.Discard)
	peer.Quiet()
}

func run(ctx context.Context, args []string) error {
	flags := flag.NewFlagSet("bench", flag.ContinueOnError)
	profiles := flags.String("profiles", "", "directory for CPU profiles, one per experiment and implementation")
	o := benchmark.Options{ResultsFile: "results.json"}
	if err := o.Parse(flags, args); err != nil {
		return err
	}
	selected := chosen(experiments(), o.Only)
	if len(selected) == 0 {
		return fmt.Errorf("-only=%s matches no row; README.md lists them", o.Only)
	}
	var measured benchmark.Results
	for _, e := range selected {
		results, err := e.run(ctx, o.Rounds, *profiles)
		if err != nil {
			return err
		}
		measured = append(measured, results...)
	}
	rows := summarize(selected, measured)
	fmt.Printf("%s\n%s", table(rows), verdicts(rows))
	return o.Save(measured, section(slices.DeleteFunc(rows, func(r row) bool { return !o.Only.MatchString(r.id) })))
}

// experiments returns all experiments, in the order of the results table.
func experiments() []experiment {
	all := append(reconcileExperiments(), eventExperiments()...)
	all = append(all,
		allocations(),
		syncing(),
		restingTaskRuns(),
		restingPipelineRuns(),
		packing(server.Pods, wire.Protobuf, "pod"),
		packing(server.TaskRuns, wire.JSON, "taskrun"),
		packing(server.PipelineRuns, wire.JSON, "pipelinerun"),
		indexing(),
		reading(),
		readingTaskRuns(),
		listingTaskRuns(),
		queueing(),
		backingOff(),
		stopping(),
		managerCacheReads(),
		managerCacheUnderChurn(),
		managerCacheOfCustomResource(),
	)
	return append(all, managerCacheHeaps()...)
}

// chosen returns the experiments that measure a matching row or its baseline.
func chosen(all []experiment, pattern *regexp.Regexp) (some []experiment) {
	needed := map[string]bool{}
	for _, e := range all {
		for _, m := range e.metrics {
			if pattern.MatchString(m.id) {
				needed[m.id], needed[m.peerOf] = true, true
			}
		}
	}
	for _, e := range all {
		if slices.ContainsFunc(e.metrics, func(m metric) bool { return needed[m.id] }) {
			some = append(some, e)
		}
	}
	return some
}
