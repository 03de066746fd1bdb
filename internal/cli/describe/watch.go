package describe

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/rest"

	"millrace/internal/base/collect"
	"millrace/internal/cli/command"
	"millrace/internal/cli/sleep"
	"millrace/internal/cli/terminal"
)

// A Screen returns the terminal's current size.
type Screen func() (width, height int)

const (
	pollInterval = time.Second
	maxPollDelay = 10 * time.Second
	pollTimeout  = time.Minute
	maxOutage    = 5 * time.Minute // as for millrace logs
)

// Watch reports a run's progress until it completes, and then prints the same as Print. With a
// screen, it redraws the summary on the terminal's alternate screen, and returns to the main screen
// before it returns, so the caller must turn SIGINT into a cancellation of ctx. Without one, it
// prints a line for each change of state. JSON output has one summary per change, each on one line.
// Read errors go to errOut.
func Watch(ctx context.Context, api rest.Interface, target Target, opts Options, screen Screen, out, errOut io.Writer) error {
	c := newClient(api, opts.LogLines)
	w := &watcher{client: c, opts: opts, screen: screen, out: out, errOut: errOut, display: display{out: out}, now: time.Now, sleep: sleep.For}
	if screen != nil {
		stop := terminal.OnSuspend(&w.display.mu, func() { _, _ = w.display.leaveLocked() }) // the next draw reports a broken terminal
		defer stop()
	}
	return w.run(ctx, target)
}

type watcher struct {
	client      *client
	opts        Options
	screen      Screen
	out, errOut io.Writer
	display     display
	now         func() time.Time
	sleep       func(context.Context, time.Duration) error

	states map[string]string // the last reported state, by task path
}

// run reports until the run completes. If it returns earlier, it copies the last frame to the main screen.
func (w *watcher) run(ctx context.Context, target Target) error {
	err := w.poll(ctx, target)
	frame, leaveErr := w.display.leave()
	return errors.Join(err, leaveErr, writeLines(w.out, frame))
}

// poll refreshes the summary until the run completes. A Kubernetes watch would not help, because a summary is built from four resource types and
// shows durations that change every second. Large runs are polled less often, to limit the load on the API server.
func (w *watcher) poll(ctx context.Context, target Target) error {
	var last *Summary
	var lastRead time.Time
	for failing := false; ; {
		start := w.now()
		pollCtx, cancel := context.WithTimeout(ctx, pollTimeout)
		s, err := w.client.summary(pollCtx, target, w.now)
		cancel()
		wasRecreated := err == nil && last != nil && s.UID != last.UID
		switch {
		case ctx.Err() != nil: // the summary may lack pods and logs
			return context.Cause(ctx)
		case last != nil && apierrors.IsNotFound(err), wasRecreated:
			return fmt.Errorf("%s %s/%s was deleted before it completed", last.Kind, last.Namespace, last.Name)
		case err == nil:
			last, lastRead, target.Kind, failing = s, w.now(), s.Kind, false
			if err := w.show(s); err != nil || s.Done {
				return err
			}
		case last == nil || apierrors.IsForbidden(err) || w.now().Sub(lastRead) > maxOutage:
			return err
		case !failing:
			failing = true
			_, leaveErr := w.display.leave()
			if _, err := fmt.Fprintf(w.errOut, "millrace: %s; retrying\n", plain(err.Error())); err != nil || leaveErr != nil {
				return errors.Join(leaveErr, err)
			}
		}
		if err := w.sleep(ctx, min(max(pollInterval, 5*w.now().Sub(start)), maxPollDelay)); err != nil {
			return err
		}
	}
}

func (w *watcher) show(s *Summary) error {
	switch {
	case w.opts.Format == "json":
		if len(w.changes(s)) == 0 {
			return nil
		}
		return command.WriteJSON(w.out, s, "")
	case w.screen != nil:
		opts := w.opts
		width, height := w.screen()
		opts.Width = width
		if s.Done {
			_, err := w.display.leave()
			return errors.Join(err, writeLines(w.out, render(s, opts, 0)))
		}
		// A frame must not scroll, because the cursor cannot return to lines that have left the screen.
		return w.display.draw(collect.Map(render(s, opts, max(height-1, 1)), func(line string) string { return truncate(line, width) }))
	case !s.Done:
		return writeLines(w.out, w.changes(s))
	case w.states == nil: // the run had already completed
		return writeLines(w.out, render(s, w.opts, 0))
	default:
		return writeLines(w.out, paragraphs(w.changes(s), render(s, w.opts, 0)))
	}
}

// changes returns a line for each task whose state or detail has changed since the last call.
func (w *watcher) changes(s *Summary) []string {
	if w.states == nil {
		w.states = map[string]string{}
	}
	var lines []string
	report := func(path string, t *Task) {
		state := styleOf(t.State).word
		if t.State == Waiting {
			state = joinNonEmpty(" ", state, plain(t.Detail))
		} else if t.Kind != kindMatrix {
			state = joinNonEmpty(": ", state, plain(t.shownDetail()))
		}
		if w.states[path] != state {
			w.states[path] = state
			lines = append(lines, fmt.Sprintf("%6s  %s %s", between(s.Phases[0].Start, s.end), plain(path), state))
		}
	}
	walk(s.Task, "", report)
	report(s.Kind+" "+s.Name, s.Task)
	return lines
}
