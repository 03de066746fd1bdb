package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"time"

	"golang.org/x/time/rate"

	"millrace/test/util/benchmark"
	"millrace/test/util/testcluster"
)

func main() { benchmark.Main(run) }

// A benchEnv holds the cluster and options that the scenarios share.
type benchEnv struct {
	*testcluster.Cluster
	benchmark.Options

	runs              int
	program, baseline string // controller binaries
	logs              string
	account           string
	occasionally      *rate.Sometimes // rate-limits the progress log
}

func run(ctx context.Context, args []string) (err error) {
	s := benchEnv{occasionally: &rate.Sometimes{Interval: 15 * time.Second}}
	flags := flag.NewFlagSet("scale", flag.ContinueOnError)
	flags.IntVar(&s.runs, "runs", 0, "override the number of runs in each scenario, for a quick trial")
	flags.StringVar(&s.program, "program", ".build/bin/millrace", "path of the controller binary")
	flags.StringVar(&s.baseline, "baseline", "", "path of an earlier release's controller binary, to alternate with taskruns-few")
	flags.StringVar(&s.logs, "logs", ".build/scale", "folder for the controller's logs")
	flags.StringVar(&s.account, "account", ".build/scale/controller.kubeconfig", "kubeconfig of the controller's ServiceAccount")
	kubeconfig := flags.String("kubeconfig", "", "an admin's kubeconfig, in the devcluster's state folder")
	shards := flags.Bool("shards", false, "run only the sharding benchmark; set AUDIT_LOG to the API server's audit log")
	if err := s.Parse(flags, args); err != nil {
		return err
	}
	if *kubeconfig == "" {
		return errors.New("-kubeconfig is required; make bench WHAT=scale starts its cluster")
	}
	if s.Cluster, err = testcluster.Connect(*kubeconfig, 0); err != nil {
		return err
	}
	if err := os.MkdirAll(s.logs, 0o755); err != nil {
		return err
	}
	if *shards {
		return s.compareShards(ctx, os.Getenv("AUDIT_LOG"))
	}
	selected := s.selectedWorkloads()
	if len(selected) == 0 {
		return fmt.Errorf("-only=%s matches no scenario; scale.sh lists them", s.Only)
	}
	var measured benchmark.Results
	for _, w := range selected {
		var results benchmark.Results
		if results, err = w.Run(ctx); err != nil {
			break // report the scenarios that completed
		}
		measured = append(measured, results...)
	}
	fmt.Printf("%s\n%s", table(measured), benchmark.Verdicts(targets(measured)))
	return errors.Join(err, s.Save(measured, section()))
}

// progress logs how far a phase has come, unless a progress line was logged recently.
func (s benchEnv) progress(phase string, done, all int) {
	s.occasionally.Do(func() { log.Printf("%s: %d of %d", phase, done, all) })
}
