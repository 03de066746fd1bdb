package stagetest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/util/transcript"
	"millrace/workqueue"
)

// take gets the next key from the queue, as a worker does, and prints why the key was enqueued.
func (w *World) take(ctx context.Context) (name string, err error) {
	ctx, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	key, causes, err := w.queue.Get(ctx)
	if err != nil {
		return "", err
	}
	because := make([]string, len(causes))
	for i, cause := range causes {
		because[i] = cause.String()
	}
	w.printf("worker", "gets %s because of %s", key, strings.Join(because, "; "))
	return key.Name, nil
}

// finish marks a key done in the work queue. It requeues the key if the command has the argument "error", "requeue" or "after=DURATION".
func (w *World) finish(name string, c transcript.Command) error {
	key := nameOf(name)
	switch after := c.Value("after"); {
	case c.Has("error"):
		w.queue.AddRateLimited(key, workqueue.Cause{Source: "reconcile", Event: "retry"})
	case c.Has("requeue"):
		w.queue.AddRateLimited(key, workqueue.Cause{Source: "reconcile", Event: "requeue"})
	case after != "":
		d, err := time.ParseDuration(after)
		if err != nil {
			return err
		}
		w.queue.Forget(key)
		w.queue.AddAfter(key, d, workqueue.Cause{Source: "reconcile", Event: "requeue-after"})
	case c.Has("no-forget"):
	default:
		w.queue.Forget(key)
	}
	w.queue.Done(key)
	return nil
}

// finishAndReport calls finish and prints the key's state transition.
func (w *World) finishAndReport(name string, c transcript.Command) error {
	key := nameOf(name)
	before := w.queue.Explain(key).State
	if err := w.finish(name, c); err != nil {
		return err
	}
	w.settle()
	if now := w.queue.Explain(key).State; now != before {
		w.printf("queue", "%s: %s → %s", key, before, now)
	}
	return nil
}

func (w *World) doWorker(ctx context.Context, c transcript.Command) (string, error) {
	switch c.Word(0) {
	case "get":
		_, err := w.take(ctx)
		return describeGetError(err)
	case "done":
		return "", w.finishAndReport(c.Word(1), c)
	default:
		return "", fmt.Errorf("unknown subcommand %q: want get or done", c.Word(0))
	}
}

// describeGetError converts the errors for an empty or shut-down queue to script output.
func describeGetError(err error) (string, error) {
	if errors.Is(err, context.DeadlineExceeded) {
		return "worker    gets nothing: no key is ready\n", nil
	}
	if errors.Is(err, workqueue.ErrShutDown) {
		return "worker    gets nothing: the queue is shut down\n", nil
	}
	return "", err
}

// doReconcile simulates one reconcile: it takes a key from the work queue and reads the object from the cache. If the cache has not yet seen
// the reconciler's last write for that key, it requeues the key instead. The argument "no-gate" skips that check.
func (w *World) doReconcile(ctx context.Context, c transcript.Command) (string, error) {
	name, err := w.take(ctx)
	if err != nil {
		return describeGetError(err)
	}
	key := nameOf(name)
	if !c.Has("no-gate") && w.isStale(ctx, key) {
		w.printf("worker", "waits: the cache has not seen what the last reconcile wrote")
		w.queue.AddAfter(key, time.Second, workqueue.Cause{Source: "reconcile", Event: "stale"})
		w.queue.Done(key)
		return "", nil
	}
	if o, ok := w.informers[crds.ResourceTaskRuns].store.Object(key); ok {
		w.printf("worker", "finds %s %s @%s in the cache", key, w.uid(o.UID()), o.ResourceVersion())
	} else {
		w.printf("worker", "finds no %s in the cache", key)
	}
	return "", w.finish(name, c)
}

// isStale reports whether the caches have yet to observe the writes of the key's last reconcile.
func (w *World) isStale(ctx context.Context, key types.NamespacedName) bool {
	ctx, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	return w.gate.Wait(ctx, key) != nil
}

func (w *World) doAdd(_ context.Context, c transcript.Command) (string, error) {
	key, cause := nameOf(c.Word(0)), workqueue.Cause{Source: "script", Event: "add"}
	after := c.Value("after")
	switch {
	case after != "":
		d, err := time.ParseDuration(after)
		if err != nil {
			return "", err
		}
		w.queue.AddAfter(key, d, cause)
	case c.Has("urgent"):
		w.queue.AddUrgent(key, cause)
	default:
		w.queue.Add(key, cause)
	}
	return "", nil
}

// doWrite simulates a write by a reconciler. It records the write's resourceVersion, which the cache must reach before the key's next reconcile.
func (w *World) doWrite(_ context.Context, c transcript.Command) (string, error) {
	kind, name, _ := strings.Cut(c.Word(0), "/")
	r, err := byKind(kind)
	if err != nil {
		return "", err
	}
	of, err := w.informerFor(r.name)
	if err != nil {
		return "", err
	}
	o, err := w.set(r, name, c)
	if err != nil {
		return "", err
	}
	w.gate.Wrote(nameOf(name), of.store, o.GetResourceVersion())
	return "", nil
}

// doDrain shuts the queue down, and prints a line once all ready and in-flight keys are done.
func (w *World) doDrain(ctx context.Context, _ transcript.Command) (string, error) {
	w.parts.Go(func() error {
		if err := w.queue.Drain(ctx); err != nil {
			return nil //nolint:nilerr // The script ended before the queue drained.
		}
		w.printf("program", "can exit: the queue is drained")
		return nil
	})
	return "", nil
}
