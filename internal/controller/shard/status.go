package shard

import (
	"context"
	"errors"

	"k8s.io/klog/v2"
)

// Trace holds optional hooks, which Run's goroutines call.
type Trace struct {
	// Looked is called after each poll, with the number of held shards and the assignment version.
	Looked func(members, version int)
	// Began and Ended are called when work on a range starts and stops.
	Began, Ended func(Range)
}

type waitReason struct {
	message         string
	blockedByLeader bool // the replica is waiting for an unsharded leader to release its Lease
}

// Ready returns an error while the replica waits for a range, unless an unsharded leader is active.
func (m *Member) Ready() error {
	if w := m.waitReason.Load(); w != nil && !w.blockedByLeader {
		return errors.New("the shard assignment is changing: " + w.message)
	}
	return nil
}

// Led reports whether this replica is waiting for an unsharded leader to stop.
func (m *Member) Led() bool {
	w := m.waitReason.Load()
	return w != nil && w.blockedByLeader
}

// setWaiting records why the replica is waiting. If log is true, it logs a changed reason.
func (m *Member) setWaiting(ctx context.Context, reason waitReason, log bool) {
	m.waitReason.Store(&reason)
	if log && m.waitLogDedup.shouldLog(reason.message) {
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
type logDedup struct{ lastMessage string }

// shouldLog reports whether text differs from the previous message. An empty text only resets d.
func (d *logDedup) shouldLog(text string) bool {
	previous := d.lastMessage
	d.lastMessage = text
	return text != "" && text != previous
}
