// Package cli is the millrace command line: the controller and its subcommands, each of which has a package under cmd.
package cli

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"runtime/debug"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/klog/v2"

	"millrace/internal/cli/cmd/attach"
	"millrace/internal/cli/cmd/caches"
	"millrace/internal/cli/cmd/cancel"
	"millrace/internal/cli/cmd/config"
	"millrace/internal/cli/cmd/deleteruns"
	"millrace/internal/cli/cmd/describe"
	"millrace/internal/cli/cmd/download"
	"millrace/internal/cli/cmd/initrepo"
	"millrace/internal/cli/cmd/lint"
	"millrace/internal/cli/cmd/list"
	"millrace/internal/cli/cmd/logs"
	"millrace/internal/cli/cmd/man"
	"millrace/internal/cli/cmd/preflight"
	"millrace/internal/cli/cmd/prune"
	"millrace/internal/cli/cmd/rerun"
	"millrace/internal/cli/cmd/resources"
	"millrace/internal/cli/cmd/run"
	"millrace/internal/cli/cmd/version"
	"millrace/internal/cli/cmd/why"
	"millrace/internal/cli/command"
	"millrace/internal/cli/runarg"
	"millrace/internal/controller/manager"
)

// App holds the version and the controller's dependencies, which package main provides.
type App struct {
	Version string
	Wiring  manager.Wiring
}

// rootCommand returns the command tree. Without a subcommand, it runs the controller.
func (a App) rootCommand(streams command.Streams) *cobra.Command {
	root := a.controllerCommand(streams)
	root.SetOut(streams.Out)
	root.SetErr(streams.Err)
	root.AddCommand(
		attach.New(streams),
		caches.New(streams),
		cancel.New(streams),
		config.New(streams),
		deleteruns.New(streams),
		describe.New(streams),
		download.New(streams),
		initrepo.New(streams),
		lint.New(streams),
		list.New(streams),
		logs.New(streams),
		man.New(streams),
		preflight.New(streams),
		prune.New(streams),
		rerun.New(streams),
		resources.New(streams),
		run.New(streams),
		version.New(streams, a.Version),
		why.New(streams),
	)
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	for _, c := range root.Commands() {
		switch c.Name() {
		case "help":
			c.Short, c.Long = "show help for a command", ""
			c.Example = "  millrace help run\n  millrace help " + controllerTopic
			c.Run, c.RunE = nil, runHelp
		case "completion":
			c.Use, c.DisableFlagsInUseLine = "completion SHELL", true
			c.Short, c.Long = "print a shell completion script", ""
			c.Example = "  source <(millrace completion bash)"
		}
	}
	runarg.RegisterFlagCompletions(root)
	return root
}

// Execute runs the command in args and returns the exit code.
func (a App) Execute(ctx context.Context, args []string, getenv func(string) string, out, errOut io.Writer) int {
	build, _ := debug.ReadBuildInfo()
	a.Version = resolveVersion(a.Version, versionFile, build)
	streams := command.Streams{In: os.Stdin, Out: out, Err: errOut, Getenv: getenv}
	root := a.rootCommand(streams)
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
	executed, err := root.ExecuteContextC(ctx)
	if err != nil && !started { // cobra has rejected a flag or an argument
		if executed == root && !strings.HasPrefix(args[0], "-") { // the flag may be right for the command that was meant
			err = cmp.Or(suggestCommand(root, args[:1]), err)
		}
		err = command.UsageError{Err: err}
	}
	startsController := executed == root && (len(args) == 0 || strings.HasPrefix(args[0], "-"))
	switch {
	case err == nil, errors.Is(err, command.ErrReported), errors.As(err, new(command.InterruptedError)):
	case errors.As(err, new(command.UsageError)) && startsController:
		streams.Printf("millrace: %v (see millrace help %s)\n", err, controllerTopic)
	case errors.As(err, new(command.UsageError)):
		streams.Printf("millrace: %v (see %s --help)\n", err, executed.CommandPath())
	default:
		streams.Printf("millrace: %v\n", err)
	}
	return command.ExitCode(err)
}
