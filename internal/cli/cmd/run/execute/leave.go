package execute

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/wait"

	"millrace/internal/base/collect"
	"millrace/internal/cli/cmd/run/helperpod"
	"millrace/internal/cli/cmd/run/plan"
	"millrace/internal/cli/command"
	"millrace/internal/cli/logs"
	"millrace/internal/cli/runspec"
)

// leave is called when the command stops following an unfinished run. Normally the run continues, unless the user chooses to cancel it.
// With --debug, or if a PVC or StorageClass is missing, the run would hang until its timeout, so leave cancels it.
func (e *execution) leave(ctx context.Context, cause error) error {
	name := runspec.Name(e.run)
	if apierrors.IsNotFound(cause) {
		return fmt.Errorf("%s was deleted before its result could be read", name)
	}
	defer e.uploader.Volumes.Release(ctx, e.run)
	stalled, replaced := errors.As(cause, new(helperpod.StorageError)), errors.Is(cause, ErrOutdated)
	mustCancel, question := e.plan.Debug || stalled || replaced, "Cancel "+name+"?"
	if e.Watcher != nil {
		question = "Stopped watching. " + question
	}
	if !mustCancel && ctx.Err() == nil && !errors.As(cause, new(logs.UnknownTaskError)) {
		return fmt.Errorf("read the result of %s, which may still be running: %w\n%s", name, cause, strings.TrimSuffix(e.detachHelp(), "\n"))
	}
	if !mustCancel && !e.ConfirmAfterInterrupt(ctx, question) {
		e.Printf("\n%s", e.client.Farewell(ctx, e.run, e.detachHelp()))
		return cause
	}
	switch err := e.client.CancelRun(ctx, e.run, false); {
	case err == nil && replaced:
		e.Printf("\n%s is cancelled, because files have changed.\n", name)
		e.uploader.Volumes.Supersede(ctx)
		// After a timeout the next run starts anyway, but it needs another PVC.
		_ = wait.PollUntilContextTimeout(ctx, 250*time.Millisecond, cancelPatience, false, func(ctx context.Context) (bool, error) {
			return e.isDone(ctx), nil
		})
	case err == nil:
		e.Printf("\n%s is cancelled.\n", name)
	case e.isDone(ctx):
		e.Printf("\n%s has already completed.\n", name)
	default:
		e.Printf("\n%s may still be running, because it could not be cancelled: %v\n%s", name, err, e.detachHelp())
	}
	return cause
}

// cancelPatience is how long --watch waits for a cancelled run to complete.
const cancelPatience = 30 * time.Second

// detachHelp returns the commands for a run that keeps running.
func (e *execution) detachHelp() string {
	argument := e.client.Argument(e.run)
	help := fmt.Sprintf("To reattach:\n  millrace logs %s -f\nTo cancel:\n  millrace cancel %[1]s\n", argument)
	if e.plan.Debug {
		help += fmt.Sprintf("To open a shell in a paused step:\n  millrace attach %s\n", argument)
	}
	if outputs := collect.Map(e.plan.Outputs, func(o plan.Output) string { return command.ShellQuote(o.String() + "=" + o.Dir) }); len(outputs) > 0 {
		help += fmt.Sprintf("To download the files of --out after it completes:\n  millrace download %s %s\n", argument, strings.Join(outputs, " "))
	}
	return help
}
