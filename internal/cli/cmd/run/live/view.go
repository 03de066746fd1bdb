// Package live shows a run in a terminal while it is in progress.
//
//	scrollback   messages, the last lines of each completed step, and the whole log of each failed step   (steplog.go)
//	frame        upload progress, and the table of tasks with the last lines of each running step        (view.go)
//
// Guarantees:
//
//  1. The frame only repeats or previews information. Messages and failed steps' logs go to the scrollback.
//  2. Memory does not grow with a step's output.
//  3. A step's output cannot move the cursor or change the terminal's state.
//  4. The terminal needs no restoring, even if the process is killed (screen.go).
package live

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/internal/cli/describe"
	"millrace/internal/cli/logs"
	"millrace/internal/cli/sleep"
)

const (
	frameInterval = 100 * time.Millisecond
	// The table is read again soon after the logs show activity, and less often while they do not.
	minRefreshDelay, maxRefreshDelay = time.Second, 8 * time.Second
)

// A View shows one run on a Screen.
type View struct {
	screen   *Screen
	colour   bool
	table    *describe.Live
	done     <-chan struct{}
	cancel   context.CancelFunc
	workers  sync.WaitGroup
	activity chan struct{}
	status   atomic.Pointer[string]
	omitted  atomic.Bool
	steps    sync.Map // maps a TaskRun's name to the *stepLog of its current step

	printing sync.Mutex // held while a step's log is printed, so that it stays in one piece
	queued   []byte     // lines to print with the next frame; guarded by printing
}

// NewView returns a View that shows nothing until Show is called.
func NewView(screen *Screen, colour bool) *View {
	return &View{screen: screen, colour: colour, cancel: func() {}, activity: make(chan struct{}, 1)}
}

// SetStatus sets a line to show below the table, such as a progress bar. An empty line removes it.
func (v *View) SetStatus(line string) { v.status.Store(&line) }

// Show draws table until ctx is done or Close is called.
func (v *View) Show(ctx context.Context, table *describe.Live) {
	ctx, v.cancel = context.WithCancel(ctx)
	v.table, v.done = table, ctx.Done()
	v.workers.Go(func() {
		defer v.screen.draw(nil)
		ticker := time.NewTicker(frameInterval)
		defer ticker.Stop()
		for {
			select {
			case <-v.done:
				return
			case <-ticker.C:
				if v.printing.TryLock() {
					v.flush()
					v.printing.Unlock()
				}
				v.screen.draw(v.frame())
			}
		}
	})
}

func (v *View) frame() []string {
	width, height := v.screen.size()
	var status []string
	if line := v.status.Load(); line != nil && *line != "" {
		status = []string{*line}
	}
	return slices.Concat(v.table.Render(describe.Options{Colour: v.colour, Width: width}, max(height-len(status), 0), time.Now(), v.lastLines), status)
}

func (v *View) lastLines(taskRun string) []string {
	stored, _ := v.steps.Load(taskRun)
	if step, ok := stored.(*stepLog); ok {
		return step.lastLines(false)
	}
	return nil
}

// Follow keeps the table up to date with the run. The caller must pass the result and cfg to logs.Print. The logs of cfg.Tasks are printed in full.
func (v *View) Follow(ctx context.Context, run describe.Target, cluster logs.Cluster, cfg *logs.Config) logs.Cluster {
	ctx, cancel := context.WithCancel(ctx)
	v.workers.Go(func() {
		<-v.done
		cancel()
	})
	v.workers.Go(func() { v.refresh(ctx, run) })
	inFull := len(cfg.Tasks) > 0
	cfg.OpenStep = func(taskRun, prefix string) logs.StepLog {
		v.noteActivity()
		if inFull {
			return echoedLog{v, prefix}
		}
		step := &stepLog{view: v, taskRun: taskRun, prefix: prefix}
		v.steps.Store(taskRun, step)
		return step
	}
	return observedCluster{cluster, v}
}

func (v *View) refresh(ctx context.Context, run describe.Target) {
	for delay := minRefreshDelay; ctx.Err() == nil; delay = min(2*delay, maxRefreshDelay) {
		start := time.Now()
		v.table.Refresh(ctx, run)
		_ = sleep.For(ctx, min(max(minRefreshDelay, 5*time.Since(start)), maxRefreshDelay)) // a large run is read less often
		select {
		case <-ctx.Done():
		case <-time.After(delay - minRefreshDelay):
		case <-v.activity:
			delay = minRefreshDelay / 2
		}
	}
}

func (v *View) noteActivity() {
	select {
	case v.activity <- struct{}{}:
	default:
	}
}

// An observedCluster tells a View about the watch events that logs.Print receives, so that the View needs no watches of its own.
type observedCluster struct {
	logs.Cluster

	view *View
}

func (c observedCluster) News(ctx context.Context, resource string, key types.NamespacedName, version string) error {
	err := c.Cluster.News(ctx, resource, key, version)
	if err == nil {
		c.view.noteActivity()
	}
	return err
}

// Close removes the frame. It may be called more than once, and on a nil View.
func (v *View) Close() {
	if v != nil {
		v.cancel()
		v.workers.Wait()
	}
}

// Omitted reports whether the scrollback lacks some lines of the logs. A nil View omits nothing.
func (v *View) Omitted() bool { return v != nil && v.omitted.Load() }
