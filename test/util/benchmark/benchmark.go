// Package benchmark is the shared harness of the benchmark programs in the directories bench, test/latency and test/scale.
//
// A [Workload] measures several implementations ("sides") in turn, and returns [Results]. A program arranges the medians and ratios in
// a [Table], and calls [Verdicts] to show whether its performance targets were met. [Options.Save] stores the results, and writes the
// program's [Section] of bench/README.md.
package benchmark

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"maps"
	"os"
	"os/signal"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"
)

// PublishedRounds is the default for -rounds, and the minimum that -write-docs accepts. A round measures each [Side] once.
const PublishedRounds = 5

// Main calls the function run with the program's arguments and a context that is cancelled on SIGINT or SIGTERM. It exits with status 1 on error.
func Main(run func(ctx context.Context, args []string) error) {
	log.SetFlags(log.Ltime)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, os.Args[1:])
	stop()
	if err != nil && !errors.Is(err, flag.ErrHelp) {
		log.Fatal(err)
	}
}

// Options holds the flags that all benchmarks have.
type Options struct {
	Only        *regexp.Regexp
	Rounds      int
	ResultsFile string // set by -results; a value assigned before Parse becomes the flag's default
	Page        string
}

// Parse adds the flags that all benchmarks share to the given flag set, and parses args.
func (o *Options) Parse(flags *flag.FlagSet, args []string) (err error) {
	only := flags.String("only", "", "measure only what matches this regular expression")
	flags.IntVar(&o.Rounds, "rounds", PublishedRounds, "number of samples of each side")
	flags.StringVar(&o.ResultsFile, "results", o.ResultsFile, "JSON file to merge the samples into; other workloads keep theirs")
	flags.StringVar(&o.Page, "write-docs", "", "Markdown file whose table to update")
	if err := flags.Parse(args); err != nil {
		return err
	}
	switch {
	case o.Rounds < 1:
		return fmt.Errorf("-rounds=%d must be at least 1", o.Rounds)
	case o.Page != "" && (o.Rounds < PublishedRounds || o.ResultsFile == ""):
		return fmt.Errorf("-write-docs needs -results and at least %d rounds", PublishedRounds)
	}
	if o.Only, err = regexp.Compile(*only); err != nil {
		return fmt.Errorf("-only=%s: %w", *only, err)
	}
	return nil
}

// A Sample holds the values of one measurement, by name.
type Sample map[string]float64

func (s Sample) String() string {
	parts := make([]string, 0, len(s))
	for _, name := range slices.Sorted(maps.Keys(s)) {
		parts = append(parts, name+"="+Number(s[name]))
	}
	return strings.Join(parts, " ")
}

// A Side is one of the things that a workload compares, such as Millrace or Tekton.
type Side struct {
	Name  string
	Title string // the heading of its column, if that differs from Name
	// Measure takes one sample. Rounds count from 0.
	Measure func(ctx context.Context, round int) (Sample, error)
}

// A Workload is one job that several sides do.
type Workload struct {
	Name    string
	Cluster string // the type of cluster that is measured; set only by benchmarks that store separate results for each type
	Sides   []Side
	Rounds  int
	// Mirrored makes every other round measure the Sides in reverse order: A B, B A, A B.
	Mirrored bool
}

// Run measures each Side once per round, and returns one Result per Side. The Sides take turns, so that a slow period on the machine affects them all.
func (w Workload) Run(ctx context.Context) (Results, error) {
	results := make(Results, len(w.Sides))
	for i, side := range w.Sides {
		results[i] = Result{Cluster: w.Cluster, Workload: w.Name, Side: side.Name, Title: side.Title, Cores: runtime.NumCPU(), Rounds: w.Rounds}
	}
	for round := range w.Rounds {
		order := slices.All(w.Sides)
		if w.Mirrored && round%2 == 1 {
			order = slices.Backward(w.Sides)
		}
		for i, side := range order {
			start := time.Now()
			sample, err := side.Measure(ctx, round)
			if err != nil {
				return nil, fmt.Errorf("%s, %s: %w", w.Name, side.Name, err)
			}
			results[i].Seconds += time.Since(start).Seconds()
			results[i].Samples = append(results[i].Samples, sample)
			log.Printf("%s %d/%d, %s: %s", w.Name, round+1, w.Rounds, side.Name, sample)
		}
	}
	return results, nil
}
