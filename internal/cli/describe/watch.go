package describe

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/rest"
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
func Watch(ctx context.Context, rc *rest.Config, target Target, opts Options, screen Screen, out, errOut io.Writer) error {
	c, err := newClient(rc, opts.LogLines)
	if err != nil {
		return err
	}
	w := &watcher{client: c, opts: opts, screen: screen, out: out, errOut: errOut, display: display{out: out}, now: time.Now, sleep: sleep}
	if screen != nil && !opts.JSON {
		stop := w.display.leaveOnSuspend()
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
		switch {
		case ctx.Err() != nil: // the summary may lack pods and logs
			return context.Cause(ctx)
		case last != nil && (apierrors.IsNotFound(err) || err == nil && s.UID != last.UID):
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

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-time.After(d):
		return nil
	}
}

func (w *watcher) show(s *Summary) error {
	switch {
	case w.opts.JSON:
		if len(w.changes(s)) == 0 {
			return nil
		}
		return writeJSON(w.out, s, "")
	case w.screen != nil:
		opts := w.opts
		width, height := w.screen()
		opts.Width = width
		if s.Done {
			_, err := w.display.leave()
			return errors.Join(err, writeLines(w.out, render(s, opts, 0)))
		}
		return w.display.draw(w.fitScreen(s, opts, width, max(height-1, 1)))
	case !s.Done:
		return writeLines(w.out, w.changes(s))
	case w.states == nil: // the run had already completed
		return writeLines(w.out, render(s, w.opts, 0))
	default:
		return writeLines(w.out, paragraphs(w.changes(s), render(s, w.opts, 0)))
	}
}

// fitScreen renders a frame that does not scroll, because the cursor cannot return to lines that
// have left the screen. It truncates the lines that are wider than the screen.
func (w *watcher) fitScreen(s *Summary, opts Options, width, height int) []string {
	lines := render(s, opts, height)
	for i, line := range lines {
		if bare := sgrPattern.ReplaceAllString(line, ""); columns(bare) > width {
			lines[i] = truncate(bare, width)
		}
	}
	return lines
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
