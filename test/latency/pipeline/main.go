// Pipeline benchmarks a PipelineRun's time overhead and the bytes that it writes to etcd. It runs the same workloads in several
// setups: bare pods, this checkout with and without prestart (early pod creation), and optionally an earlier Millrace
// release and Tekton. Only one setup is timed at once.
//
// Each controller has its own devcluster; pipeline.sh starts them. A test checks that the tables in
// bench/README.md match results.json.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/signal"
	"regexp"
	"runtime"
	"slices"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"
)

func main() {
	if err := run(os.Args[1:]); err != nil && !errors.Is(err, flag.ErrHelp) {
		fmt.Fprintln(os.Stderr, "bench-pipeline:", err)
		os.Exit(1)
	}
}

// These constants name the compared setups, and are the column titles of the results table.
const (
	bare     = "Bare pods"
	tekton   = "Tekton"
	released = "0.2.0"
	current  = "Millrace"
	prestart = "With prestart"
)

// A side is one of the compared setups, such as bare pods or Tekton, with the cluster that it runs on.
type side struct {
	*cluster

	name string
}

// publishedRounds is the minimum number of samples behind a published value.
const publishedRounds = 5

type options struct {
	current, released, tekton string // the kubeconfig path of each controller's cluster
	variant, results, page    string
	workloads                 []workload
}

func parse(args []string) (o options, err error) {
	flags := flag.NewFlagSet("pipeline", flag.ContinueOnError)
	flags.StringVar(&o.current, "current", "", "kubeconfig of a devcluster that runs this checkout")
	flags.StringVar(&o.released, "released", "", "kubeconfig of a devcluster that runs "+released+" (optional)")
	flags.StringVar(&o.tekton, "tekton", "", "kubeconfig of a devcluster that runs Tekton (optional)")
	flags.StringVar(&o.variant, "variant", "", "text to add to the Kubernetes version in the title")
	flags.StringVar(&o.results, "results", "", "file to merge the samples into")
	flags.StringVar(&o.page, "write-docs", "", "page to write the tables of -results into")
	only := flags.String("only", "", "pattern that selects workloads: noop, chain, pull, etcd")
	rounds := flags.Int("rounds", publishedRounds, "samples of each workload")
	if err := flags.Parse(args); err != nil {
		return o, err
	}
	pattern, err := regexp.Compile(*only)
	if err != nil {
		return o, fmt.Errorf("-only=%s: %w", *only, err)
	}
	o.workloads = slices.DeleteFunc(workloads(*rounds), func(w workload) bool { return !pattern.MatchString(w.name) })
	switch {
	case len(o.workloads) == 0:
		return o, fmt.Errorf("-only=%s matches no workload; use noop, chain, pull or etcd", *only)
	case *rounds < 1:
		return o, fmt.Errorf("-rounds=%d must be at least 1", *rounds)
	case o.page != "" && *rounds < publishedRounds:
		return o, fmt.Errorf("-write-docs needs at least %d rounds", publishedRounds)
	case o.current == "":
		return o, errors.New("-current is required; make bench WHAT=pipeline starts its cluster")
	case (o.results == "") != (o.page == ""):
		return o, errors.New("set both -results and -write-docs, or neither")
	}
	return o, nil
}

func run(args []string) error {
	o, err := parse(args)
	if err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	sides, err := connectSides(ctx, o)
	if err != nil {
		return err
	}
	version, err := tektonVersion(ctx, sides)
	if err != nil {
		return err
	}
	for _, s := range sides {
		if s.name == bare || s.name == prestart {
			continue // these two setups share a cluster with another setup, whose warm-up run is enough
		}
		if _, err := noop(ctx, s, "warm-up"); err != nil { // a warm-up run pulls the images before timing starts
			return fmt.Errorf("%s, warm-up: %w", s.name, err)
		}
	}
	title := "Kubernetes " + sides[0].version + o.variant
	var measured []result
	for _, w := range o.workloads {
		var samples map[string][]sample
		if samples, err = collect(ctx, w, sides); err != nil {
			break // report the workloads that completed
		}
		measured = append(measured, result{Cluster: title, Workload: w.name, Cores: runtime.NumCPU(), Samples: samples, Tekton: version})
	}
	fmt.Print(text(measured))
	if o.results != "" {
		err = errors.Join(err, save(o.results, o.page, measured))
	}
	return err
}

// connectSides connects to the cluster of each compared setup. It orders the setups to avoid using one cluster twice in a row.
func connectSides(ctx context.Context, o options) ([]side, error) {
	ours, err := connect(ctx, o.current)
	if err != nil {
		return nil, err
	}
	sides := []side{{ours, bare}}
	for _, each := range []struct{ name, kubeconfig string }{{released, o.released}, {current, o.current}, {tekton, o.tekton}, {prestart, o.current}} {
		c := ours
		if each.kubeconfig == "" {
			continue
		} else if each.kubeconfig != o.current {
			if c, err = connect(ctx, each.kubeconfig); err != nil {
				return nil, err
			}
		}
		if c.version != ours.version {
			return nil, fmt.Errorf("%s runs on Kubernetes %s and %s on %s; use the same version", each.name, c.version, current, ours.version)
		}
		sides = append(sides, side{c, each.name})
	}
	return sides, nil
}

// collect takes a workload's samples. A workload that is not timed runs on all clusters at once.
func collect(ctx context.Context, w workload, sides []side) (map[string][]sample, error) {
	if w.timed {
		return alternate(ctx, w, sides)
	}
	sidesOf := map[*cluster][]side{}
	for _, s := range sides {
		sidesOf[s.cluster] = append(sidesOf[s.cluster], s)
	}
	var mu sync.Mutex
	all := map[string][]sample{}
	group, ctx := errgroup.WithContext(ctx)
	for _, sharing := range sidesOf {
		group.Go(func() error {
			samples, err := alternate(ctx, w, sharing)
			mu.Lock()
			defer mu.Unlock()
			maps.Copy(all, samples)
			return err
		})
	}
	return all, group.Wait()
}

// alternate measures a workload on each compared setup in turn, for several rounds.
func alternate(ctx context.Context, w workload, sides []side) (map[string][]sample, error) {
	samples := map[string][]sample{}
	for turn := range w.turns {
		for i, s := range sides {
			if s.name == w.without {
				continue
			}
			// The kubelet polls containers once a second. Wait a random time so that measurements do not line up with that polling.
			if err := pause(ctx, rand.N(time.Second)); err != nil {
				return nil, err
			}
			got, err := w.measure(ctx, s, fmt.Sprintf("%s-%d%c", w.name, turn, 'a'+i))
			if err != nil {
				return nil, fmt.Errorf("%s, %s: %w", s.name, w.name, err)
			}
			fmt.Fprintf(os.Stderr, "%s %s %d/%d, %s: %.2f\n", s.version, w.name, turn+1, w.turns, s.name, got[total])
			samples[s.name] = append(samples[s.name], got)
		}
	}
	return samples, nil
}

func pause(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
