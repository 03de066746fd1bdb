// Bench compares Millrace's informer pipeline with client-go's. Both run in this process and read
// the same bytes from a child process.
//
//	go run -C bench .                       all rows, in several minutes
//	go run -C bench . -only 'event|queue'   the matching rows
//	go test -C bench -bench . -count 5      the same as Go benchmarks, for benchstat
//
// Each benchmark measures Millrace and client-go alternately, five times, and collects garbage before each measurement.
// It reports the lowest timing, because background load can only add time, and the median of other values and of paced replays.
// The results are also written to results.json and bench/README.md.
//
// Bench is a separate module, so that the product does not depend on controller-runtime.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"regexp"
	"slices"
	"syscall"
	"time"

	"golang.org/x/term"
	"k8s.io/klog/v2"

	"millrace/bench/peer"
	"millrace/bench/server"
	"millrace/test/util/benchreport"
	"millrace/wire"
)

// publishedRounds is the minimum number of samples per side in a published row.
const publishedRounds = 5

func main() {
	server.Main()
	quiet()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, os.Args[1:]); err != nil && !errors.Is(err, flag.ErrHelp) {
		fmt.Fprintln(os.Stderr, "bench:", err)
		os.Exit(1) //nolint:gocritic // An exiting process need not unregister its signal handler.
	}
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
	only := flags.String("only", "", "measure only the rows whose id matches this pattern")
	rounds := flags.Int("rounds", publishedRounds, "number of rounds per experiment")
	results := flags.String("results", "results.json", "JSON file to write the results to; empty disables it")
	docs := flags.String("write-docs", "", "Markdown file whose results table to update; rows that -only excludes are kept")
	profiles := flags.String("profiles", "", "directory for CPU profiles, one per experiment and implementation")
	if err := flags.Parse(args); err != nil {
		return err
	}
	if *rounds <= 0 {
		*rounds = publishedRounds
	}
	if *docs != "" && *rounds < publishedRounds {
		return fmt.Errorf("-write-docs needs at least %d rounds", publishedRounds)
	}
	pattern, err := regexp.Compile(*only)
	if err != nil {
		return fmt.Errorf("-only=%s: %w", *only, err)
	}
	if *profiles != "" {
		if err := os.MkdirAll(*profiles, 0o755); err != nil {
			return err
		}
	}
	m := runner{began: time.Now(), progress: os.Stderr, profiles: *profiles, rounds: *rounds}
	all, err := m.all(ctx, chosen(experiments(), pattern))
	if err != nil {
		return err
	}
	table(os.Stdout, all, isTerminal(os.Stdout))
	if *results != "" {
		if err := writeResults(*results, all); err != nil {
			return err
		}
	}
	if *docs != "" {
		all = slices.DeleteFunc(all, func(r row) bool { return !pattern.MatchString(r.id) })
		return benchreport.UpdatePage(*docs, func(page []byte) ([]byte, error) { return withTable(page, all) })
	}
	return nil
}

// experiments returns all experiments, in the order of the results table.
func experiments() []experiment {
	all := append(reconcileExperiments(), eventExperiments()...)
	return append(all,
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
	)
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

func isTerminal(f *os.File) bool {
	return term.IsTerminal(int(f.Fd()))
}
