package pipelinerun

import (
	"context"
	"fmt"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/formats/pac"
	"millrace/internal/formats/runmessage"
	"millrace/reconcile/call"
)

// A cancellation holds a request to cancel a child run and, after the API call, its outcome.
type cancellation struct {
	planner.CancelChild

	newVersion string // the child's resourceVersion after the patch; empty if it was not patched
	err        error  // a Conflict if the child has changed; a deleted or recreated child is not an error
	panicked   string // the value and stack of a panic in the client
}

// leadingCancels returns the CancelChild actions that come before the first action of any other type.
func leadingCancels(actions []planner.Action) (cancels []*cancellation) {
	for _, action := range actions {
		a, ok := action.(planner.CancelChild)
		if !ok {
			break
		}
		cancels = append(cancels, &cancellation{CancelChild: a})
	}
	return cancels
}

// showFirstFailure helps Pipelines-as-Code to show why a run failed fast. It quotes only the TaskRun that completed first, by whole
// seconds, and skips TaskRuns with a reason that it does not know. So the cancellations repeat the failure's message,
// and must wait for the returned time.
func (p *Pass) showFirstFailure(cancels []*cancellation) (wait time.Duration) {
	task := p.Run.Status.Annotations[crds.StatusFailedFirst]
	if task == "" || !pac.Created(p.Run) {
		return 0
	}
	i := slices.IndexFunc(p.Children, func(c *dag.Child) bool {
		failedByItself := c.Status == corev1.ConditionFalse && !c.Cancelled
		return c.PipelineTask == task && c.Kind == crds.KindTaskRun && failedByItself
	})
	if i < 0 {
		return 0
	}
	failed, _, _ := p.r.parts.Caches.TaskRun(p.Named(p.Children[i].Name))
	if failed.Status.CompletionTime == nil {
		return 0
	}
	for _, c := range cancels {
		if runmessage.SiblingFailed.In(c.Message) {
			c.Message += fmt.Sprintf(" Its failure: %s: %.300s.", failed.Succeeded().Reason, strings.TrimSpace(failed.Succeeded().Message))
		}
	}
	if wait = time.Until(failed.Status.CompletionTime.Add(time.Second)); wait > time.Second {
		return 0 // another replica's clock is ahead
	}
	return wait
}

// cancelChildren cancels children concurrently, and returns the first failure in the order of cancels. After a failure it sends
// no more requests, and waits for those in flight. If pastConflicts is true, a Conflict error does not stop it, so
// one changed child does not delay the other cancellations until the next reconcile.
func (p *Pass) cancelChildren(ctx context.Context, cancels []*cancellation, pastConflicts bool) (failed planner.Action, err error) {
	returned := make(chan *cancellation)
	inFlight := 0
	for _, next := range cancels {
		if inFlight == max(p.r.parts.ConcurrentCancels, 1) {
			inFlight--
			c := <-returned
			isTolerated := pastConflicts && apierrors.IsConflict(c.err)
			if c.panicked != "" || c.err != nil && !isTolerated {
				break
			}
		}
		inFlight++
		go next.send(ctx, p.API, p.Named(next.Name), returned)
	}
	for range inFlight {
		<-returned
	}
	return p.recordCancels(cancels)
}

// recordCancels reports each successful cancellation to the Gate, so that the next reconcile waits until the cache shows the cancellation.
// It returns the first failure. If a request panicked, it panics again on the worker's goroutine, where the worker pool can recover.
func (p *Pass) recordCancels(cancels []*cancellation) (failed planner.Action, err error) {
	var panicked string
	for _, c := range cancels {
		switch {
		case c.panicked != "":
			panicked = c.panicked
		case c.newVersion != "":
			p.r.parts.Gate.Wrote(p.Key, p.r.parts.Caches.cacheForKind(c.Kind), c.newVersion)
		case c.err == nil:
		case err == nil:
			failed, err = c.CancelChild, c.err
		case call.InDoubt(c.err): // the write may have succeeded, and the caller sees only the first error
			p.r.parts.Gate.Doubt(p.Key)
		}
	}
	if panicked != "" {
		panic(panicked)
	}
	return failed, err
}

// send makes the API request and stores its outcome in c. It then sends c on the channel, even after a panic.
func (c *cancellation) send(ctx context.Context, client Client, child types.NamespacedName, returned chan<- *cancellation) {
	defer func() {
		if v := recover(); v != nil {
			c.panicked = fmt.Sprintf("%v\n%s", v, debug.Stack())
		}
		returned <- c
	}()
	var version string
	switch c.Kind {
	case crds.KindCustomRun:
		version, c.err = client.CancelCustomRun(ctx, child, c.UID, c.Version, c.Message)
	case crds.KindPipelineRun:
		version, c.err = client.EndPipelineRun(ctx, child, c.UID, c.Version, c.As, c.Message)
	default:
		version, c.err = client.CancelTaskRun(ctx, child, c.UID, c.Version, c.Message)
	}
	switch {
	case c.err == nil:
		c.newVersion = version
	case !apierrors.IsConflict(c.err):
		c.err = call.UnlessGone(c.err)
	}
}
