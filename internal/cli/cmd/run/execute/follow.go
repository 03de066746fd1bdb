package execute

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/types"

	"millrace/internal/base/kubetext"
	"millrace/internal/cli/cmd/run/debugshell"
	"millrace/internal/cli/cmd/run/helperpod"
	"millrace/internal/cli/command"
	"millrace/internal/cli/describe"
	"millrace/internal/cli/logs"
	"millrace/internal/cli/runspec"
)

// follow prints the run's logs and summary, and returns the completed run. Failing to print either is only a warning, so that the exit
// code is still the run's result.
func (e *execution) follow(ctx context.Context) (runspec.Run, error) {
	defer e.view.Close()
	target := describe.Target{Kind: runspec.Kind(e.run), Namespace: e.run.GetNamespace(), Name: e.run.GetName()}
	warn := func(err error) {
		if err != nil && ctx.Err() == nil {
			e.OnScreen().Printf("millrace: warning: %v\n", err)
		}
	}
	err := e.printLogs(ctx, target)
	isFatal := errors.As(err, new(helperpod.StorageError)) || errors.As(err, new(logs.UnknownTaskError)) || errors.Is(err, logs.ErrUnreachable)
	// With --debug, a log error is fatal while the run is unfinished, because paused steps are detected only through their logs.
	hidesPauses := err != nil && e.plan.Debug
	if isFatal || hidesPauses && !e.isDone(ctx) {
		return nil, err
	}
	warn(err)
	completed, err := e.client.AwaitRun(ctx, e.run)
	if err != nil {
		return nil, err
	}
	e.view.Close()
	_, err = fmt.Fprintln(e.Out)
	warn(err)
	width, _ := command.TerminalSize(e.Out)
	options := describe.Options{Colour: e.Colour(), Width: width, LogLines: describe.DefaultLogLines, ClusterFlags: e.client.KubectlFlags, Brief: true}
	options.Hint = e.hint
	if err := describe.Print(ctx, e.client.API, target, options, e.Out); err != nil {
		warn(fmt.Errorf("%w\n%s: %s: %s", err, runspec.Name(completed), completed.Succeeded().Reason, completed.Succeeded().Message))
	}
	if e.view.Omitted() {
		_, err = fmt.Fprintf(e.Out, "\nAll logs: millrace logs %s\n", e.client.Argument(e.run))
		warn(err)
	}
	return completed, nil
}

func (e *execution) printLogs(ctx context.Context, target describe.Target) error {
	source, streams := logs.Cluster(logs.NewAPI(e.client.API)), e.OnScreen()
	shell := debugshell.New(e.client, streams)
	config := logs.Config{
		Kind: target.Kind, Follow: true, Tasks: e.Tasks, Progress: shell.Share(streams.Err), Colour: e.Colour(),
		Explain: e.helpers.ExplainWaits(e.run), Hint: e.hint, OmitFailures: true, // the summary explains them
		Terminal: command.IsTerminal(e.Out), Waits: describe.Waits(e.client.API, target),
	}
	if e.plan.Debug {
		source = shell.WatchLogs(source)
	}
	if e.view != nil {
		source = e.view.Follow(ctx, target, source, &config)
	}
	return logs.Print(ctx, source, types.NamespacedName{Namespace: target.Namespace, Name: target.Name}, config, shell.Share(streams.Out))
}

func (e *execution) isDone(ctx context.Context) bool {
	done, _ := e.client.IsDone(ctx, e.run) // a run that cannot be read may still be running
	return done
}

// hint is the logs.Config.Hint of millrace run. It only offers to end a wait for a volume, because another program may yet create a Secret.
func (e *execution) hint(message string) string {
	var advice []string
	if secret, ok := kubetext.MissingSecret(message); ok {
		advice = append(advice, fmt.Sprintf("Create the Secret %q", secret))
		if named, _ := findName(e.plan.Run, secret); named { // --secret does not reach a Task in the cluster
			advice[0] += ", or pass each of its keys to millrace run with --secret " + secret + "/KEY=env:VARIABLE"
		}
	}
	if kubetext.QuotesMountWarning(message) {
		advice = append(advice, "The task waits for that volume until it times out; to give up, press Ctrl-C or run millrace cancel "+e.client.Argument(e.run))
	}
	return strings.Join(advice, ". ")
}
