package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"millrace/test/util/benchmark"
	"millrace/test/util/testcluster"
)

// These constants name the sides, and are the column titles of the results table.
const (
	bare          = "Bare pods"
	tekton        = "Tekton"
	tunedTekton   = "Tekton, tuned"
	released      = "Release"
	current       = "Millrace"
	tuned         = "Millrace, tuned"
	prestart      = "With prestart"
	baseline      = "Baseline with prestart"
	plainBaseline = "Baseline"
)

// A comparison runs benchmark workloads on several setups ("sides"), such as bare pods, Millrace and Tekton. Each controller has its own local cluster.
type comparison struct {
	benchmark.Options

	sides  []side
	titles map[string]string // result column titles by setup name; the default title is the name itself
	kind   string            // describes the clusters, such as "Kubernetes 1.37"
}

func comparePipelines(ctx context.Context, args []string) error {
	flags := flag.NewFlagSet("pipeline", flag.ContinueOnError)
	ours := flags.String("current", "", "kubeconfig of a devcluster that runs this checkout")
	earlier := flags.String("released", "", "kubeconfig of a devcluster that runs an earlier release (optional)")
	base := flags.String("baseline", "", "kubeconfig of a devcluster that runs another commit, to measure like this checkout (optional)")
	login := flags.Bool("git-login", false, "give every task a git login, which turns masking on")
	theirs := flags.String("tekton", "", "kubeconfig of a devcluster that runs Tekton (optional)")
	variant := flags.String("variant", "", "text to add to the Kubernetes version in the title")
	builds := flags.Int("builds", activeBuilds, "how many builds the workload scale starts")
	c := comparison{titles: map[string]string{}}
	if err := c.Parse(flags, args); err != nil {
		return err
	}
	selected := slices.DeleteFunc(workloads(), func(w workload) bool { return !c.Only.MatchString(w.name) })
	if len(selected) == 0 {
		return fmt.Errorf("-only=%s matches no workload; pipeline.sh lists them", c.Only)
	}
	if *ours == "" {
		return errors.New("-current is required; make bench WHAT=pipeline starts its cluster")
	}
	// The setups are measured in this order, which alternates between this checkout's cluster and the other clusters.
	clusters := map[string]*cluster{}
	for _, each := range []struct{ name, kubeconfig string }{
		{bare, *ours}, {released, *earlier}, {plainBaseline, *base}, {current, *ours}, {tekton, *theirs}, {tuned, *ours}, {tunedTekton, *theirs},
		{baseline, *base}, {prestart, *ours},
	} {
		if each.kubeconfig == "" {
			continue
		}
		if clusters[each.kubeconfig] == nil {
			connected, err := connect(ctx, each.kubeconfig)
			if err != nil {
				return fmt.Errorf("%s: %w", each.kubeconfig, err)
			}
			defer connected.close(ctx)
			clusters[each.kubeconfig], connected.hasGitLogin = connected, *login
		}
		c.sides = append(c.sides, side{cluster: clusters[each.kubeconfig], name: each.name, builds: *builds})
	}
	c.kind = "Kubernetes " + c.sides[0].version + *variant
	if err := c.prepare(ctx); err != nil {
		return err
	}
	measured, err := c.runAll(ctx, selected)
	fmt.Print(report(measured))
	return errors.Join(err, c.Save(measured, section()))
}

// prepare checks the clusters' versions, and pulls the images with a run that is not timed.
func (c *comparison) prepare(ctx context.Context) error {
	for _, s := range c.sides {
		if want := c.sides[0].version; s.version != want {
			return fmt.Errorf("%s runs on Kubernetes %s and %s on %s; use the same version", s.name, s.version, current, want)
		}
		if s.name == tekton {
			version, err := s.tektonVersion(ctx)
			if err != nil {
				return err
			}
			c.titles[tekton], c.titles[tunedTekton] = tekton+" "+version, tekton+" "+version+", tuned"
		}
		if slices.Contains([]string{bare, tuned, tunedTekton, prestart, baseline}, s.name) {
			continue // they share another side's cluster
		}
		if err := s.addGitLogin(ctx); err != nil {
			return err
		}
		if _, err := noop(ctx, s, "warm-up"); err != nil {
			return fmt.Errorf("%s, warm-up: %w", s.name, err)
		}
	}
	return nil
}

// runAll measures the workloads in order. On error, it also returns the results of those that completed.
func (c *comparison) runAll(ctx context.Context, selected []workload) (measured benchmark.Results, err error) {
	for _, w := range selected {
		results, err := benchmark.Workload{Name: w.name, Cluster: c.kind, Sides: c.sidesOf(w), Rounds: cmp.Or(w.rounds, c.Rounds)}.Run(ctx)
		if err != nil {
			return measured, err
		}
		measured = append(measured, results...)
	}
	return measured, nil
}

// sidesOf returns the setups that do a workload.
func (c *comparison) sidesOf(w workload) (sides []benchmark.Side) {
	for i, s := range c.sides {
		if slices.Contains(w.without, cmp.Or(map[string]string{baseline: prestart, plainBaseline: current}[s.name], s.name)) {
			continue
		}
		sides = append(sides, benchmark.Side{
			Name: s.name, Title: c.titles[s.name],
			Measure: func(ctx context.Context, round int) (benchmark.Sample, error) {
				if err := s.setFlags(ctx, s.name == tuned || s.name == tunedTekton); err != nil {
					return nil, err
				}
				// The kubelet polls containers once a second. Wait a random time, so that the samples do not all start at the same point in that cycle.
				if err := testcluster.Sleep(ctx, rand.N(time.Second)); err != nil {
					return nil, err
				}
				return w.measure(ctx, s, fmt.Sprintf("%s-%d%c", w.name, round, 'a'+i))
			},
		})
	}
	return sides
}
