package shard

import (
	"context"
	"errors"

	"k8s.io/klog/v2"
)

// Trace holds optional hooks, which Run's goroutines call.
type Trace struct {
	// Looked is called after each poll, with the member count and the division's version.
	Looked func(members, version int)
	// Began and Ended are called when work on a range starts and stops.
	Began, Ended func(Range)
}

// A waitReason explains why a member is not working.
type waitReason struct {
	message   string
	forLeader bool // an unsharded leader holds its Lease
}

// Ready returns an error while the member waits for a range, unless it is waiting for a leader.
func (m *Member) Ready() error {
	if w := m.waiting.Load(); w != nil && !w.forLeader {
		return errors.New("the shard assignment is changing: " + w.message)
	}
	return nil
}

// Led reports whether the member is waiting for an unsharded leader to stop.
func (m *Member) Led() bool {
	w := m.waiting.Load()
	return w != nil && w.forLeader
}

// setWaiting records the reason for Ready, and logs a new reason if log is true.
func (m *Member) setWaiting(ctx context.Context, reason waitReason, log bool) {
	m.waiting.Store(&reason)
	if log && m.waitLog.shouldLog(reason.message) {
		klog.FromContext(ctx).Info("Waiting for a shard assignment", "why", reason.message)
	}
}

// logError logs err unless it repeats the previous error. A nil err resets the deduplication.
func (m *Member) logError(ctx context.Context, dedup *logDedup, err error, message string) {
	switch {
	case ctx.Err() != nil:
	case err == nil:
		*dedup = logDedup{}
	case dedup.shouldLog(err.Error()):
		klog.FromContext(ctx).Error(err, message)
	}
}

// logDedup suppresses repeated log messages in a polling loop. It is not safe for concurrent use.
type logDedup struct{ last string }

// shouldLog reports whether text differs from the previous message. An empty text only resets d.
func (d *logDedup) shouldLog(text string) bool {
	previous := d.last
	d.last = text
	return text != "" && text != previous
}
