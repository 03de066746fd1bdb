// Package run implements the command millrace run, by calling one package for each phase:
//
//	flags ─▶ settings ─▶ plan ─▶ check ─▶ execute
package run

import (
	"context"
	"errors"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"millrace/internal/cli/check"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/command"
	"millrace/internal/cli/execute"
	"millrace/internal/cli/live"
	"millrace/internal/cli/plan"
	"millrace/internal/cli/project"
	"millrace/internal/cli/settings"
	"millrace/internal/cli/terminal"
)

// projectHelp is the help text that "millrace run" shows about running without -f.
const projectHelp = "Without -f, it tests your working tree. It reads .tekton, tekton or the current directory, uploads the\n" +
	"repository in place of the task that clones it, and takes that task's results from your checkout. It\n" +
	"prints what it guessed. It also reads the flags that --save wrote to " + project.FileName + "."

// localHelp is the help text that "millrace run" shows about uploads and downloads.
const localHelp = "-w NAME=./DIR[,into=SUBDIR][,size=SIZE][,git=true] uploads a directory to a PVC before the tasks start,\n" +
	"without .git and the files that git ignores. git=true adds enough of .git for git describe and git diff,\n" +
	"without credentials or hooks. The PVC follows the run's own volumeClaimTemplate, or\n" +
	"has 1Gi plus about four times the upload. An upload or download may take up to an hour.\n" +
	"If git ignores DIR itself, its files are uploaded, but those that look like credentials need credentials=true.\n" +
	"A second run sends only the files that have changed, and still starts from exactly the local files.\n" +
	"Your next upload of DIR reuses or deletes the PVC, unless the run is one of the two latest failures of its name."

// New returns the command.
func New(streams command.Streams) *cobra.Command {
	var flags settings.Flags
	c := &cobra.Command{
		Use:   "run [NAME] [-f FILE|DIR|-] [flags]",
		Short: "run a Pipeline or Task from local files",
		Long: "millrace run lints the files and creates one run, with the local definitions embedded. It\n" +
			"follows the logs, prints a summary, and exits with 1 unless the run succeeds.\n" +
			"It runs the only PipelineRun or TaskRun in the files, or else the only top-level Pipeline, or\n" +
			"else the only Task. NAME or KIND/NAME selects among several. Ctrl-C offers to cancel the run.\n" +
			"An error in an object that the run does not use is only a warning. An exported run starts fresh.\n\n" +
			projectHelp + "\n\n" + localHelp,
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) > 1 {
				return command.Usagef("put -f before each file or directory, and name at most one object to run")
			}
			s, err := settings.Resolve(c.Context(), streams, &flags, c.Flags(), strings.Join(args, ""))
			if err != nil {
				return err
			}
			return (&runner{Settings: s, Streams: streams}).run(c.Context())
		},
	}
	flags.AddTo(c.Flags())
	return c
}

// A runner takes the settings through the other phases: once, or with --watch once for each change.
type runner struct {
	*settings.Settings
	command.Streams

	printed []string // the lines that explained the previous plan
	saved   bool     // --save has written the file
}

func (r *runner) run(ctx context.Context) error {
	first := r.plan(ctx)
	switch {
	case first.err != nil && (!r.Watch || !errors.As(first.err, new(command.InputError))): // --watch waits for the user to correct a file
		return first.err
	case r.DryRun:
		return command.PrintJSONOrYAML(r.Out, r.Format, first.plan.Run)
	}
	ctx, streams, stop := r.CatchSignals(ctx)
	defer stop()
	options := execute.Options{Streams: streams, Screen: r.newScreen(), Tasks: r.Tasks}
	if options.Screen != nil {
		defer options.Screen.Close()
	}
	var err error
	if r.Watch {
		err = r.watch(ctx, first, options)
	} else {
		err = r.checkAndExecute(ctx, first.plan, options)
	}
	if err != nil && ctx.Err() != nil && !errors.Is(err, command.ErrReported) {
		return command.Interruption(ctx)
	}
	return err
}

func (r *runner) checkAndExecute(ctx context.Context, p *plan.Plan, options execute.Options) error {
	client, err := r.connect(p, options.OnScreen().Err)
	if err != nil {
		return err
	}
	if report := check.Cluster(ctx, client, p); report.Blocked {
		return errors.New(report.Message)
	} else if report.Message != "" {
		options.Printf("millrace: warning: %s\n", report.Message)
	}
	return execute.Run(ctx, client, p, options)
}

// connect returns a client for the namespace of the plan, or else of the kubeconfig context.
func (r *runner) connect(p *plan.Plan, stderr io.Writer) (*cluster.Client, error) {
	if r.Debug && !r.DryRun && r.Keyboard() == nil {
		return nil, command.Usagef("--debug opens a shell, so standard input must be a terminal; remove the flag or the redirection")
	}
	flags := r.Cluster
	flags.Namespace, flags.Linted = p.Run.GetNamespace(), true
	return flags.ConnectCurrent(stderr)
}

// newScreen returns the screen for the live view, or nil if the output must be plain lines.
func (r *runner) newScreen() *live.Screen {
	out, ok := r.Out.(*os.File)
	width, height := command.TerminalSize(r.Out)
	if !ok || width == 0 || height == 0 || r.Plain || r.Debug || r.Getenv("TERM") == "dumb" || terminal.InBackground(out) {
		return nil
	}
	return live.NewScreen(out)
}
