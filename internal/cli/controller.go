package cli

import (
	"context"
	"flag"
	"log/slog"
	"os"
	"os/signal"
	"strconv"
	"syscall"

	"github.com/spf13/cobra"
	"k8s.io/klog/v2"

	"millrace/internal/cli/cmd/version"
	"millrace/internal/cli/command"
	"millrace/internal/controller/config"
	"millrace/internal/controller/manager"
)

func (a App) controllerCommand(streams command.Streams) *cobra.Command {
	var showVersion bool
	c := &cobra.Command{
		Use:   "millrace [flags]",
		Short: "millrace serves Tekton's API (tekton.dev/v1) on a Kubernetes cluster.",
		Example: "  millrace run              # test your working tree in the cluster\n" +
			"  millrace list             # show the latest runs\n" +
			"  millrace describe --last  # show why the newest run failed",
		Args: suggestCommand,

		SuggestionsMinimumDistance: 2,
		RunE: func(c *cobra.Command, _ []string) error {
			if showVersion {
				return version.Print(streams.Out, "text", a.Version)
			}
			cfg, _, err := config.Read(c.Flags(), streams.Getenv)
			if err == nil {
				if err = cfg.CheckStart(); err != nil && c.Flags().NFlag() == 0 {
					return printShortHelp(c, streams)
				}
			}
			if err != nil {
				return command.UsageError{Err: err}
			}
			cfg.Version = a.Version
			return a.runController(c.Context(), cfg)
		},
	}
	config.AddFlags(c.Flags())
	c.Flags().BoolVar(&showVersion, "version", false, "print the version and exit")
	return c
}

func (a App) runController(ctx context.Context, cfg config.Config) error {
	setUpLog(cfg)
	defer klog.Flush()
	ctx, stop := command.SignalContext(ctx)
	defer stop()
	restConfig, err := cfg.RESTConfig()
	if err == nil {
		err = manager.Run(ctx, cfg, restConfig, manager.Host{}, a.Wiring)
	}
	if err != nil {
		klog.ErrorS(err, "Millrace is exiting")
		return command.ErrReported
	}
	return nil
}

// setUpLog makes klog write text or JSON to stderr. It also keeps SIGPIPE from killing the process
// when stderr is closed.
func setUpLog(cfg config.Config) {
	signal.Ignore(syscall.SIGPIPE)
	flags := flag.NewFlagSet("klog", flag.PanicOnError)
	klog.InitFlags(flags)
	flags.Set("v", strconv.Itoa(cfg.Verbosity)) //nolint:errcheck // cannot fail: the value is a number
	if cfg.LogFormat == "json" {
		// In slog, more verbose levels are negative: klog's V(4) is slog level -4.
		level := slog.Level(-cfg.Verbosity)
		klog.SetSlogLogger(slog.New(slog.NewJSONHandler(os.Stderr, &slog.HandlerOptions{Level: level})))
	}
}
