package stagetest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"millrace/reflector"
	"millrace/test/util/transcript"
)

// A verb implements one command of a test script. Its returned text is printed after the output of the informers and the work queue.
type verb func(context.Context, transcript.Command) (string, error)

// verbs returns the commands that scripts can use.
func (w *World) verbs() map[string]verb {
	return map[string]verb{
		"start":     w.doStart,     // start taskruns|pods [selector=k=v] [via=predicate] [resync=30s] [always-back-off]: start an informer
		"via":       w.doVia,       // via taskruns|pods [predicate]: replace or remove the handler's predicate
		"server":    w.doServer,    // server set|delete kind/name …, has RESOURCE, or drop|tear|expire|down|up: change, list or disrupt the server
		"relist":    w.doRelist,    // relist: after "server up until-410", wait until the reflectors have listed again
		"step":      w.doStep,      // step taskruns|pods [all]: the indexer takes an entry out of the FIFO
		"show":      w.doShow,      // show deltas|stripped|cache taskruns, queue, index pods owner=taskrun/a
		"resync":    w.doResync,    // resync taskruns: trigger a resync
		"advance":   w.doAdvance,   // advance 5s: advance the clock
		"worker":    w.doWorker,    // worker get, or done NAME [error] [after=1m] [requeue] [no-forget]
		"reconcile": w.doReconcile, // reconcile [error] [after=1m] [requeue] [no-forget] [no-gate]: get a key, read the cache, call Done
		"add":       w.doAdd,       // add NAME [after=1m] [urgent]: enqueue a key
		"write":     w.doWrite,     // write taskrun/a status=x: write as a reconciler that must later read its own write
		"await":     w.doAwait,     // await taskruns 5: has the cache seen that resourceVersion?
		"drain":     w.doDrain,     // drain: start a graceful shutdown
	}
}

// Do runs a command and returns its output. It returns an error if the command is invalid.
func (w *World) Do(ctx context.Context, c transcript.Command) (string, error) {
	do := w.verbs()[c.Verb]
	if do == nil {
		return "", fmt.Errorf("no command %q", c.Verb)
	}
	shown, err := do(ctx, c)
	if err != nil {
		return "", fmt.Errorf("%s: %w", c.Verb, err)
	}
	w.settle()
	return w.takeOutput() + shown, nil
}

func (w *World) informerFor(name string) (*informer, error) {
	c := w.informers[name]
	if c == nil {
		return nil, fmt.Errorf("no informer is running for %q: start it first, or use one of %s", name, strings.Join(w.names, ", "))
	}
	return c, nil
}

func (w *World) doStart(ctx context.Context, c transcript.Command) (string, error) {
	r, err := byKind(c.Word(0))
	if err != nil {
		return "", err
	}
	cfg := reflector.Config{LabelSelector: c.Value("selector")}
	if c.Has("always-back-off") { // otherwise a reflector retries at once after a long watch, so the output would depend on a reader's pace
		cfg.HealthyAfter, cfg.WatchTimeout = 24*time.Hour, 24*time.Hour
	}
	if text := c.Value("resync"); text != "" {
		if cfg.ResyncPeriod, err = time.ParseDuration(text); err != nil {
			return "", err
		}
	}
	return "", w.start(ctx, r, c.Value("via"), cfg)
}

func (w *World) doVia(_ context.Context, c transcript.Command) (string, error) {
	r, err := byKind(c.Word(0))
	if err != nil {
		return "", err
	}
	of, err := w.informerFor(r.name)
	if err != nil {
		return "", err
	}
	return "", w.handle(r, of, c.Word(1))
}

func (w *World) doRelist(context.Context, transcript.Command) (string, error) {
	w.atGone = false
	return "", nil
}

func (w *World) doStep(ctx context.Context, c transcript.Command) (string, error) {
	of, err := w.informerFor(c.Word(0))
	if err != nil {
		return "", err
	}
	if len(of.fifo.Waiting(1)) == 0 {
		return "nothing waits\n", nil
	}
	for all := c.Word(1) == "all"; ; {
		if err := w.step(ctx, c.Word(0), of); err != nil {
			return "", err
		}
		if !all || len(of.fifo.Waiting(1)) == 0 {
			return "", nil
		}
	}
}

func (w *World) doShow(_ context.Context, c transcript.Command) (string, error) {
	if c.Word(0) == "queue" {
		return w.queued(), nil
	}
	of, err := w.informerFor(c.Word(1))
	if err != nil {
		return "", err
	}
	switch c.Word(0) {
	case "deltas":
		return w.deltas(of), nil
	case "stripped":
		return stripped(of), nil
	case "cache":
		return w.cache(of), nil
	case "index":
		return w.found(of, c)
	default:
		return "", fmt.Errorf("unknown subcommand %q: want deltas, stripped, cache, queue or index", c.Word(0))
	}
}

// stripped reports how many bytes the informer's transform removed and kept, for each object that is pending in the FIFO.
func stripped(of *informer) string {
	var out strings.Builder
	for _, e := range of.fifo.Waiting(1000) {
		for _, d := range e.Deltas {
			if d.Object != nil {
				fmt.Fprintf(&out, "transform %s: stripped %d bytes, kept %d\n", e.Key, d.Object.Saved(), len(d.Object.Bytes()))
			}
		}
	}
	return out.String()
}

// found returns the keys that a cache index finds. The command gives the query: owner=taskrun/a, first-owner=taskrun/a or app=web.
func (w *World) found(of *informer, c transcript.Command) (string, error) {
	if label := c.Value("app"); label != "" {
		return keys(of.byLabel.Keys(label)), nil
	}
	for name, index := range of.owners() {
		if owner := c.Value(name); owner != "" {
			o, err := w.object(owner)
			if err != nil {
				return "", err
			}
			return keys(index.Keys(o.GetUID())), nil
		}
	}
	return "", errors.New("want owner=, first-owner= or app=")
}

func (w *World) doResync(_ context.Context, c transcript.Command) (string, error) {
	of, err := w.informerFor(c.Word(0))
	if err == nil {
		of.fifo.Resync()
	}
	return "", err
}

func (w *World) doAdvance(ctx context.Context, c transcript.Command) (string, error) {
	d, err := time.ParseDuration(c.Word(0))
	if err != nil {
		return "", err
	}
	select {
	case <-time.After(d):
		return "", nil
	case <-ctx.Done():
		return "", ctx.Err()
	}
}

// doAwait implements the script command that reports whether a cache has reached a resourceVersion. Reconcilers make the same check after a write.
func (w *World) doAwait(ctx context.Context, c transcript.Command) (string, error) {
	of, err := w.informerFor(c.Word(0))
	if err != nil {
		return "", err
	}
	ctx, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	if err := of.store.WaitFor(ctx, c.Word(1)); err != nil {
		return fmt.Sprintf("not yet: the cache is at @%s\n", of.store.ResourceVersion()), nil
	}
	return fmt.Sprintf("it has: the cache is at @%s\n", of.store.ResourceVersion()), nil
}

// commandTimeout limits commands that could otherwise block forever.
const commandTimeout = time.Millisecond
