// Package run implements the command millrace run, by calling one package for each phase:
//
//	flags ─▶ settings ─▶ plan ─▶ check ─▶ execute
package run

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/cmd/run/check"
	"millrace/internal/cli/cmd/run/execute"
	"millrace/internal/cli/cmd/run/lastrun"
	"millrace/internal/cli/cmd/run/live"
	"millrace/internal/cli/cmd/run/plan"
	"millrace/internal/cli/cmd/run/settings"
	"millrace/internal/cli/command"
	"millrace/internal/cli/describe"
	"millrace/internal/cli/project"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/terminal"
	"millrace/internal/cli/worktree"
)

const long = "millrace run lints your files and creates one run, with the local definitions embedded. It follows the logs, prints a summary, " +
	"and exits with 0 only if the run succeeds. If the files have several runs, NAME or KIND/NAME selects one. Ctrl-C offers to cancel the run.\n\n" +
	"Without -f, it tests your working tree. It reads .tekton, tekton or the current directory, and uploads a commit of your files, " +
	"which the run's own clone then gets. It prints what it guessed, and uses the flags that --save wrote to " + project.FileName + ".\n\n" +
	"-w NAME=./DIR[,into=SUBDIR][,size=SIZE][,git=true][,credentials=true] uploads a directory, without the files that git ignores. " +
	"git=true adds enough of .git for git describe and git diff. credentials=true also uploads the untracked files that look like credentials."

const examples = `  # Test your working tree.
  millrace run

  # After a fix, run only what failed.
  millrace run --failed

  # Run one combination of a matrix whenever you save a file.
  millrace run --only 'test[python=3.13]' --watch

  # Run a file as it is written, and print the outcome as JSON.
  millrace run -f release.yaml -p os=linux -w output=emptyDir -o json`

// New returns "millrace run", which runs a Pipeline or Task from local files.
func New(streams command.Streams) *cobra.Command {
	var flags settings.Flags
	c := &cobra.Command{
		Use:     "run [NAME] [-f FILE|DIR|-] [flags]",
		Short:   "run a Pipeline or Task from local files",
		Long:    long,
		Example: examples,
		RunE: func(c *cobra.Command, args []string) error {
			if err := cmp.Or(checkQuotes("only", flags.Only, args), checkQuotes("skip", flags.Skip, args), checkQuotes("task", flags.Tasks, args)); err != nil {
				return err
			}
			if len(args) > 1 {
				return command.Usagef("put -f before each file or directory, and name at most one object to run")
			}
			s, err := settings.Resolve(c.Context(), streams, &flags, c.Flags(), strings.Join(args, ""))
			if err != nil {
				return err
			}
			r := &runner{Settings: s, Streams: streams, stdout: streams.Out, printsSummary: c.Flags().Changed("output") && !s.DryRun}
			if r.printsSummary {
				r.Out = r.Err
			}
			return r.run(c.Context())
		},
	}
	flags.AddTo(c.Flags())
	registerCompletions(c, &flags, streams.Getenv)
	return c
}

// checkQuotes returns an error if the shell has split the name of a combination into one of a flag's values and some of args.
func checkQuotes(flag string, values, args []string) error {
	start := slices.IndexFunc(values, func(value string) bool { return strings.Count(value, "[") > strings.Count(value, "]") })
	end := slices.IndexFunc(args, func(arg string) bool { return strings.Contains(arg, "]") })
	if start < 0 || end < 0 {
		return nil
	}
	first := slices.IndexFunc(args[:end], func(arg string) bool { return strings.Contains(arg, "=") }) // an earlier argument names the run
	if first < 0 {
		first = end
	}
	name := values[start] + " " + strings.Join(args[first:end+1], " ")
	return command.Usagef("the shell split the value of --%s at a space; put quotes around it: --%s %s", flag, flag, command.ShellQuote(name))
}

// A runner takes the settings through the other phases: once, or with --watch once for each change.
type runner struct {
	*settings.Settings
	command.Streams

	stdout        io.Writer // with printsSummary, Streams.Out is stderr
	printsSummary bool      // -o without --dry-run

	failed  []string // what --failed has found; nil before that
	printed []string // the lines that explained the previous plan
	saved   bool     // --save has written the file
}

func (r *runner) run(ctx context.Context) error {
	first := r.plan(ctx)
	lacksFailedTasks := r.OnlyFailed && r.failed == nil
	waitsForCorrection := r.Watch && !lacksFailedTasks && errors.As(first.err, new(command.InputError))
	switch {
	case first.err != nil && !waitsForCorrection:
		return first.err
	case r.DryRun:
		return command.PrintJSONOrYAML(r.Out, r.Format, first.plan.Run)
	}
	ctx, streams, stop := r.CatchSignals(ctx)
	defer stop()
	options := execute.Options{Streams: streams, Screen: r.newScreen(), Tasks: r.Tasks, Detach: r.Detach}
	if options.Screen != nil {
		defer options.Screen.Close()
	}
	var err error
	if r.Watch {
		err = r.watch(ctx, first, options)
	} else {
		err = r.checkAndExecute(ctx, first, options)
	}
	if err != nil && ctx.Err() != nil && !errors.Is(err, command.ErrReported) {
		return command.Interruption(ctx)
	}
	return err
}

func (r *runner) checkAndExecute(ctx context.Context, this *round, options execute.Options) error {
	p := this.plan
	client, err := r.connect(p, options.OnScreen().Err)
	if err != nil {
		return err
	}
	r.identify(ctx, p)
	report := check.Cluster(ctx, client, p)
	if options.Warn(report.Warnings...); report.Blocked {
		return errors.New(report.Message)
	} else if report.Message != "" {
		options.Printf("millrace: warning: %s\n", report.Message)
	}
	var started runspec.Run
	options.OnStart = func(run runspec.Run) {
		started = run
		if err := lastrun.Of(client, this.input.Definitions.Target).Add(run, r.OnlyFailed || r.IsPartial()); err != nil {
			options.OnScreen().Warn("--failed will not find this run: " + err.Error())
		}
	}
	if err = execute.Run(ctx, client, p, options); started == nil || ctx.Err() != nil || errors.Is(err, execute.ErrOutdated) {
		return err
	}
	for _, line := range p.NotFullRun() {
		options.Println(line)
	}
	if printErr := r.printOutcome(ctx, client, started); printErr != nil && (err == nil || errors.Is(err, command.ErrReported)) {
		return printErr
	}
	return err
}

// identify marks the run as one of the current checkout. If it uploads a directory, its repository and its caches are that directory's.
func (r *runner) identify(ctx context.Context, p *plan.Plan) {
	id := project.Identity(ctx, ".", r.Getenv)
	if len(p.Uploads) > 0 {
		i := slices.IndexFunc(p.Uploads, func(s worktree.Source) bool { return s.IsRepository })
		files := project.Identity(ctx, p.Uploads[max(i, 0)].Root, r.Getenv)
		id.Repository = files.Repository
		p.Run.SetAnnotations(collect.Merged(p.Run.GetAnnotations(), map[string]string{crds.AnnotationUploadedFrom: files.Checkout}))
	}
	id.Mark(p.Run)
}

// printOutcome prints what -o or --detach promises on stdout.
func (r *runner) printOutcome(ctx context.Context, client *cluster.Client, run runspec.Run) (err error) {
	if r.printsSummary {
		target := describe.Target{Kind: runspec.Kind(run), Namespace: run.GetNamespace(), Name: run.GetName()}
		err = describe.Print(ctx, client.API, target, describe.Options{Format: r.Format, LogLines: describe.DefaultLogLines}, r.stdout)
	} else if r.Detach {
		_, err = io.WriteString(r.stdout, run.GetName()+"\n")
	}
	return err
}

// connect returns a client for the namespace of the plan, or else of the kubeconfig context.
func (r *runner) connect(p *plan.Plan, stderr io.Writer) (*cluster.Client, error) {
	return r.connectTo(p.Run.GetNamespace(), stderr)
}

func (r *runner) connectTo(namespace string, stderr io.Writer) (*cluster.Client, error) {
	if r.Debug && !r.DryRun && r.Keyboard() == nil {
		return nil, command.Usagef("--debug opens a shell, so standard input must be a terminal; remove the flag or the redirection")
	}
	flags := r.Cluster
	flags.Namespace, flags.Linted = namespace, true
	return flags.ConnectCurrent(stderr)
}

// newScreen returns the screen for the live view, or nil if the output must be plain lines.
func (r *runner) newScreen() *live.Screen {
	out, ok := r.Out.(*os.File)
	width, height := command.TerminalSize(r.Out)
	hasSize := width != 0 && height != 0
	canRedraw := ok && hasSize && r.Getenv("TERM") != "dumb"
	wantsLines := r.Plain || r.Detach || r.Debug
	if !canRedraw || wantsLines || terminal.InBackground(out) {
		return nil
	}
	return live.NewScreen(out)
}
