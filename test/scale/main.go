package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"regexp"
	"syscall"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, os.Args[1:]); err != nil && !errors.Is(err, flag.ErrHelp) {
		fmt.Fprintln(os.Stderr, "scale:", err)
		os.Exit(1) //nolint:gocritic // skipping the deferred stop is harmless on exit
	}
}

type options struct {
	only    *regexp.Regexp
	runs    int
	program string
	image   string
	logs    string
	results string
	page    string
	shards  bool

	baseline       string
	rounds         int
	state, account string
}

func parse(args []string) (options, error) {
	var o options
	flags := flag.NewFlagSet("scale", flag.ContinueOnError)
	only := flags.String("only", "", "run only the scenarios whose names match this regular expression")
	flags.IntVar(&o.runs, "runs", 0, "override the number of runs in each scenario, for a quick trial")
	flags.StringVar(&o.program, "program", ".build/bin/millrace", "path of the controller binary")
	flags.StringVar(&o.baseline, "baseline", "", "path of an earlier release's controller binary, to alternate with taskruns-few")
	flags.StringVar(&o.image, "entrypoint-image", "localhost/millrace:scale", "entrypoint image name; kwok nodes never pull it")
	flags.StringVar(&o.logs, "logs", ".build/scale", "folder for the controller's logs and heap profiles")
	flags.StringVar(&o.results, "results", "", "JSON file to merge the results into; other scenarios keep their results")
	flags.StringVar(&o.page, "write-docs", "", "page to write the table into, between its markers")
	flags.BoolVar(&o.shards, "shards", false, "run only the sharding benchmark; set AUDIT_LOG to the API server's audit log")
	flags.IntVar(&o.rounds, "rounds", minSamples, "number of alternating rounds of the taskruns-few and floor scenarios")
	flags.StringVar(&o.state, "state", "devcluster/.state/scale", "the devcluster's state folder")
	flags.StringVar(&o.account, "account", ".build/scale/controller.kubeconfig", "kubeconfig of the controller's ServiceAccount")
	if err := flags.Parse(args); err != nil {
		return o, err
	}
	if o.rounds < 1 {
		return o, fmt.Errorf("-rounds=%d must be at least 1", o.rounds)
	}
	var err error
	if o.only, err = regexp.Compile(*only); err != nil {
		return o, fmt.Errorf("-only=%s: %w", *only, err)
	}
	return o, nil
}

func run(ctx context.Context, args []string) error {
	o, err := parse(args)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(o.logs, 0o755); err != nil {
		return err
	}
	cluster, err := connect()
	if err != nil {
		return err
	}
	s := benchEnv{cluster: cluster, options: o, progress: newProgress(os.Stderr)}
	if o.shards {
		return benchmarkSharding(ctx, s, os.Getenv("AUDIT_LOG"))
	}
	var measured []result
	for _, group := range groups(parts(o.runs), o.only) {
		results, err := alternate(ctx, s, withBaseline(group, o.baseline))
		if err != nil {
			addRatios(measured) // still report the scenarios that finished
			return errors.Join(err, report(os.Stdout, o, measured))
		}
		measured = append(measured, results...)
	}
	if len(measured) == 0 {
		return fmt.Errorf("-only=%s matches none of %v", o.only, names(parts(0)))
	}
	addRatios(measured)
	return report(os.Stdout, o, measured)
}
