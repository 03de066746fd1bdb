// Package cli is the millrace command line: the controller and its subcommands.
package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime/debug"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/klog/v2"

	"millrace/internal/controller/config"
	"millrace/internal/controller/manager"
)

// App holds the version and the controller's dependencies, which package main provides.
type App struct {
	Version string
	Wiring  manager.Wiring
}

// rootCommand returns the command tree. Without a subcommand, it runs the controller.
func (a App) rootCommand(getenv func(string) string, out, errOut io.Writer) *cobra.Command {
	root := a.controllerCommand(getenv)
	root.SetOut(out)
	root.SetErr(errOut)
	root.AddCommand(
		attachCommand(getenv),
		cancelCommand(),
		configCommand(getenv),
		describeCommand(getenv),
		downloadCommand(),
		lintCommand(),
		listCommand(),
		logsCommand(getenv),
		manCommand(),
		preflightCommand(),
		pruneCommand(),
		rerunCommand(getenv),
		runCommand(getenv),
		versionCommand(a.Version),
		whyCommand(),
	)
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	for _, c := range root.Commands() {
		switch c.Name() {
		case "help":
			c.Short, c.Long = "show help for a command", ""
			c.Run, c.RunE = nil, runHelp
		case "completion":
			c.Use, c.DisableFlagsInUseLine = "completion SHELL", true
			c.Short, c.Long = "print a shell completion script", ""
		}
	}
	registerFlagCompletions(root)
	return root
}

// Exit codes.
const (
	exitFailed     = 1
	exitUsage      = 2   // a flag, an environment variable or the config file is invalid
	exitSignalBase = 128 // the signal's number is added to this code
)

// Execute runs the command in args and returns the exit code.
func (a App) Execute(ctx context.Context, args []string, getenv func(string) string, out, errOut io.Writer) int {
	build, _ := debug.ReadBuildInfo()
	a.Version = resolveVersion(a.Version, versionFile, build)
	root := a.rootCommand(getenv, out, errOut)
	root.SetArgs(append([]string{}, args...)) // never pass nil, or cobra uses os.Args
	root.SetHelpFunc(func(c *cobra.Command, _ []string) {
		io.WriteString(c.OutOrStdout(), helpText(c)) //nolint:errcheck // a write error has nowhere to be reported
	})
	// Errors are printed below, once and without the usage text.
	root.SilenceErrors, root.SilenceUsage = true, true
	started := false
	root.PersistentPreRun = func(c *cobra.Command, _ []string) {
		if started = true; c != root { // discard client-go's log, which reports even a cancelled request as an error
			c.SetContext(klog.NewContext(c.Context(), klog.Logger{}))
		}
	}
	command, err := root.ExecuteContextC(ctx)
	var usage *usageError
	var interrupted interruptedError
	switch {
	case err == nil:
		return 0
	case errors.Is(err, errAlreadyReported):
		return exitFailed
	case errors.Is(err, errInvalidInput):
		return exitUsage
	case errors.As(err, &interrupted):
		return exitSignalBase + int(interrupted.signal)
	case started && !errors.As(err, &usage):
		root.PrintErrln("millrace:", err)
		return exitFailed
	default:
		root.PrintErrf("millrace: %v (see %s --help)\n", err, command.CommandPath())
		return exitUsage
	}
}

// A usageError reports an invalid invocation.
type usageError struct{ error }

func (e *usageError) Unwrap() error { return e.error }

// errAlreadyReported means that the command has already printed or logged its error.
var errAlreadyReported = errors.New("told")

// errInvalidInput is like errAlreadyReported, but the command exits with exitUsage.
var errInvalidInput = errors.New("invalid input")

func (a App) controllerCommand(getenv func(string) string) *cobra.Command {
	var showVersion bool
	c := &cobra.Command{
		Use:   "millrace [flags]",
		Short: "millrace serves Tekton's API (tekton.dev/v1) on a Kubernetes cluster.",
		Args:  cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if showVersion {
				return printVersion(c.OutOrStdout(), "text", a.Version)
			}
			cfg, _, err := config.Read(c.Flags(), getenv)
			if err == nil {
				err = cfg.CheckStart()
			}
			if err != nil {
				return &usageError{err}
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
	ctx, stop := signalContext(ctx)
	defer stop()
	restConfig, err := cfg.RESTConfig()
	if err == nil {
		err = manager.Run(ctx, cfg, restConfig, manager.Host{}, a.Wiring)
	}
	if err != nil {
		klog.ErrorS(err, "Millrace is exiting")
		return errAlreadyReported
	}
	return nil
}

// signalContext returns a context that is canceled by the first SIGINT or SIGTERM. Call stop after
// shutdown. A second signal exits the process with 128 plus the signal number. If left to the Go
// runtime, PID 1 would exit with code 2, which this command reserves for usage errors.
func signalContext(ctx context.Context) (signalCtx context.Context, stop func()) {
	signalCtx, cancel := context.WithCancel(ctx)
	signals, done := make(chan os.Signal, 2), make(chan struct{})
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	var wg sync.WaitGroup
	wg.Go(func() {
		for {
			select {
			case s := <-signals:
				if number, ok := s.(syscall.Signal); ok && signalCtx.Err() != nil {
					logForcedExit(s)
					os.Exit(exitSignalBase + int(number))
				}
				cancel()
			case <-done:
				return
			}
		}
	})
	return signalCtx, func() {
		signal.Stop(signals)
		close(done)
		wg.Wait()
		cancel()
	}
}

// logForcedExit logs why the process exits. It waits at most a second, because the write blocks if
// nothing reads stderr.
func logForcedExit(s os.Signal) {
	logged := make(chan struct{})
	go func() {
		defer close(logged)
		klog.InfoS("Received a second signal during shutdown; exiting immediately", "signal", s.String())
		klog.Flush()
	}()
	select {
	case <-logged:
	case <-time.After(time.Second):
	}
}

// runHelp implements the help command. Unlike cobra's, it fails for an unknown command.
func runHelp(c *cobra.Command, name []string) error {
	target, rest, err := c.Root().Find(name)
	if err != nil || len(rest) > 0 {
		return &usageError{fmt.Errorf("unknown command %q", strings.Join(name, " "))}
	}
	return target.Help()
}

// helpText returns a command's usage, subcommands and flags, with each flag's environment variable.
func helpText(c *cobra.Command) string {
	var text strings.Builder
	text.WriteString(cmp.Or(c.Long, c.Short) + "\n\nusage: " + c.UseLine() + "\n")
	if c.HasAvailableSubCommands() {
		text.WriteString("\n")
		for _, sub := range c.Commands() {
			fmt.Fprintf(&text, "  %-11s %s\n", sub.Name(), sub.Short)
		}
	}
	text.WriteString("\n")
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if f.Name == "help" {
			return
		}
		text.WriteString("  ")
		if f.Shorthand != "" {
			text.WriteString("-" + f.Shorthand + ", ")
		}
		text.WriteString("--" + f.Name)
		if env := f.Annotations[config.EnvAnnotation]; len(env) > 0 {
			text.WriteString(" (" + env[0] + ")")
		}
		text.WriteString("\n        " + f.Usage)
		if f.DefValue != "" && !strings.Contains(f.Usage, "(default:") {
			text.WriteString(" (default " + f.DefValue + ")")
		}
		text.WriteString("\n")
	})
	return text.String()
}
