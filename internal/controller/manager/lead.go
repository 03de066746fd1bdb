package manager

import (
	"context"
	"errors"
	"sync"

	"golang.org/x/sync/errgroup"

	"millrace/workqueue"
)

// TakeOver switches this replica from standby to leader, and enqueues every cached run.
func (s *Scope) TakeOver() {
	for _, c := range s.controllers {
		s.standby.TakeOver(c.activeRuns, c.queue)
	}
	for _, takeOver := range s.onTakeOver {
		takeOver()
	}
}

// OnStepDown registers functions that drop what only a leader may trust. They are called after the last reconcile of a term.
func (s *Scope) OnStepDown(forget ...func()) { s.onStepDown = append(s.onStepDown, forget...) }

// lead does the leader's work for one term, until ctx is cancelled. Meanwhile it runs the pruner and the CloudEvents sender.
//
// If held is cancelled first, the Lease is lost. The workers then stay, idle, and lead can be called again. Otherwise they drain and exit.
func (s *Scope) lead(ctx, held context.Context) (err error) {
	s.term.Begin(held)
	s.TakeOver()
	sending, stopSending := context.WithCancel(context.WithoutCancel(ctx))
	var sender errgroup.Group
	sender.Go(func() error { return s.CloudEvents.Run(sending) })
	pruning, stopPruning := context.WithCancel(ctx)
	var pruner sync.WaitGroup
	pruner.Go(func() { s.runPruner(pruning) })

	s.workers.start()
	select {
	case <-ctx.Done():
	case <-s.workers.exited:
	}
	if held.Err() == nil {
		err = s.workers.drain()
	} else {
		s.stepDown()
	}

	stopPruning()
	pruner.Wait()
	stopSending()
	return errors.Join(err, sender.Wait())
}

// stepDown makes this replica a standby again.
func (s *Scope) stepDown() {
	s.standby.StepDown()
	s.term.End()
	for _, forget := range s.onStepDown {
		forget()
	}
	for _, c := range s.controllers { // the idle workers drop these keys, along with their timers and backoffs
		for _, run := range c.activeRuns.Unfinished() {
			c.queue.AddUrgent(run.Key(), workqueue.Cause{Source: c.resource, Event: "step-down"})
		}
	}
}

// workers runs a scope's pools from its first term on. A pool cannot be restarted, so it outlives a lost Lease.
type workers struct {
	start  func() // does nothing after the first call
	stop   context.CancelFunc
	exited chan struct{}
	err    error // set before exited is closed
}

func newWorkers(ctx context.Context, group *errgroup.Group, run func(context.Context) error) *workers {
	ctx, stop := context.WithCancel(ctx)
	started := make(chan struct{})
	w := &workers{start: sync.OnceFunc(func() { close(started) }), stop: stop, exited: make(chan struct{})}
	group.Go(func() error {
		defer close(w.exited)
		select {
		case <-started:
			w.err = run(ctx)
		case <-ctx.Done():
		}
		return nil
	})
	return w
}

// drain lets the reconciles in flight finish, and ends the workers.
func (w *workers) drain() error {
	w.stop()
	<-w.exited
	return w.err
}

func (w *workers) haveExited() bool {
	select {
	case <-w.exited:
		return true
	default:
		return false
	}
}
