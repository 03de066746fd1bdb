package shard

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/klog/v2"
)

// MemberConfig configures a Member.
type MemberConfig struct {
	// Poll is the interval between Lease lists. A handover polls four times as often.
	Poll time.Duration
	// Settle is how long a shard must stay newly held or vacant before it triggers a rebalance.
	Settle time.Duration
	// Weigh returns the weights of the active range, or false if they are not known yet.
	Weigh func() (Weights, bool)
	Trace Trace
}

// A Member is one sharded replica. It must hold a shard Lease for as long as Run runs.
type Member struct {
	leases  *Leases
	cfg     MemberConfig
	waiting atomic.Pointer[waitReason] // nil while working or without a Lease
	waitLog logDedup                   // used only by Run's goroutine
}

// NewMember returns a Member. Call Run to start it.
func NewMember(leases *Leases, cfg MemberConfig) *Member { return &Member{leases: leases, cfg: cfg} }

const pollsPerWeightUpdate = 10

// Run calls work with the range that this replica has exclusively claimed. When the assignment
// changes, Run cancels work, waits for it, and calls it again with the new range. Run returns nil
// when ctx is cancelled, or the first error from work.
func (m *Member) Run(ctx context.Context, work func(context.Context, Range) error) error {
	for {
		r, ok := m.acquireRange(ctx)
		if !ok {
			return nil
		}
		if err := m.runWork(ctx, r, work); err != nil {
			return err
		}
	}
}

func (m *Member) runWork(ctx context.Context, r Range, work func(context.Context, Range) error) error {
	if m.cfg.Trace.Began != nil {
		m.cfg.Trace.Began(r)
	}
	if m.cfg.Trace.Ended != nil {
		defer m.cfg.Trace.Ended(r)
	}
	klog.FromContext(ctx).Info("Starting work on the assigned namespace range", "range", r.String())
	ctx, stop := context.WithCancel(ctx)
	var monitorDone sync.WaitGroup
	monitorDone.Go(func() {
		defer stop()
		m.monitor(ctx, r)
	})
	defer monitorDone.Wait()
	defer stop()
	return work(ctx, r)
}

// acquireRange blocks until this replica may work on a range. It returns false if ctx is cancelled.
func (m *Member) acquireRange(ctx context.Context) (Range, bool) {
	defer m.waiting.Store(nil)
	m.waitLog = logDedup{}
	var errLog logDedup
	for ctx.Err() == nil {
		r, ok, retryNow, err := m.tryClaim(ctx)
		if ok {
			return r, true
		}
		if err != nil && ctx.Err() == nil {
			m.setWaiting(ctx, waitReason{message: "cannot read or update shard Leases: " + err.Error()}, false)
		}
		m.logError(ctx, &errLog, err, "Cannot acquire the shard assignment; retrying")
		if !retryNow {
			sleep(ctx, m.retryDelay(err))
		}
	}
	return Range{}, false
}

// retryDelay is short during a handover, and longer after an error or while a leader is active.
func (m *Member) retryDelay(err error) time.Duration {
	if err != nil || m.Led() {
		return m.cfg.Poll
	}
	return m.cfg.Poll / 4
}

// tryClaim takes one step towards claiming the assigned range. It returns ok when work may start,
// and retryNow after it has written a claim that the next list must confirm.
func (m *Member) tryClaim(ctx context.Context) (r Range, ok, retryNow bool, err error) {
	v, err := m.poll(ctx)
	if err != nil {
		return Range{}, false, false, err
	}
	shard, own := m.leases.ownSlot(v)
	if own == nil {
		m.setWaiting(ctx, waitReason{message: "it does not hold its Lease"}, true)
		return Range{}, false, false, nil
	}
	leader, err := m.leases.leaderConflict(ctx)
	if err != nil {
		return Range{}, false, false, err
	}
	if leader != "" {
		m.setWaiting(ctx, waitReason{message: leader, forLeader: true}, true)
		return Range{}, false, false, m.releaseClaim(ctx, own.claim)
	}
	return m.tryClaimAssigned(ctx, v, shard, own.claim)
}

// tryClaimAssigned is the part of tryClaim that runs when there is no leader.
func (m *Member) tryClaimAssigned(ctx context.Context, v snapshot, shard int, claimed *Range) (r Range, ok, retryNow bool, err error) {
	assigned, isAssigned := v.division.Of(shard)
	if !isAssigned {
		m.setWaiting(ctx, waitReason{message: "waiting for rebalancing"}, false)
		return Range{}, false, false, m.releaseClaim(ctx, claimed)
	}
	conflict := v.conflictingClaim(shard, assigned)
	reason := conflict
	if reason == "" {
		reason = "the range is being acquired"
	}
	m.setWaiting(ctx, waitReason{message: reason}, conflict != "")
	switch {
	case claimed != nil && *claimed == assigned && m.leases.wantsClaim(assigned):
		return assigned, conflict == "", false, nil
	case conflict != "":
		return Range{}, false, false, m.releaseClaim(ctx, claimed)
	default:
		err = m.leases.writeClaim(ctx, &assigned)
		return Range{}, false, err == nil, err
	}
}

func (m *Member) releaseClaim(ctx context.Context, claimed *Range) error {
	if claimed == nil {
		return nil
	}
	return m.leases.writeClaim(ctx, nil)
}

// monitor publishes weights and polls the Leases. It returns when work on r must stop.
func (m *Member) monitor(ctx context.Context, r Range) {
	var errLog logDedup
	for n := 0; ctx.Err() == nil; n++ {
		if n%pollsPerWeightUpdate == 0 {
			w, ok := m.cfg.Weigh()
			if ok {
				m.leases.setWeights(r, w)
			} else {
				n-- // try again at the next poll
			}
		}
		v, err := m.poll(ctx)
		if err == nil {
			if m.mustStop(v, r) {
				return
			}
			var yield bool
			if yield, err = m.shouldYieldToLeader(ctx, v); yield {
				return
			}
		}
		m.logError(ctx, &errLog, err, "Cannot read shard Leases; retrying")
		sleep(ctx, m.cfg.Poll)
	}
}

// shouldYieldToLeader reports whether a leader is waiting while some range is unclaimed, which no
// member could then start. While all ranges are claimed the leader waits: it may be a bad rollout.
func (m *Member) shouldYieldToLeader(ctx context.Context, v snapshot) (bool, error) {
	if v.fullyClaimed() {
		return false, nil
	}
	leader, err := m.leases.leaderConflict(ctx)
	return leader != "", err
}

// mustStop reports whether r's claim is missing from v, part of r was reassigned, or the assigned
// range has grown and the added part is free.
func (m *Member) mustStop(v snapshot, r Range) bool {
	shard, own := m.leases.ownSlot(v)
	if own == nil || own.claim == nil || *own.claim != r {
		return true
	}
	assigned, isAssigned := v.division.Of(shard)
	switch {
	case isAssigned && assigned == r:
		return false
	case !isAssigned || !r.Within(assigned):
		return true
	default:
		return v.conflictingClaim(shard, assigned) == ""
	}
}

// poll lists the Leases. The member with the lowest shard number also rebalances when necessary.
func (m *Member) poll(ctx context.Context) (snapshot, error) {
	v, err := m.leases.list(ctx)
	if err != nil {
		return snapshot{}, err
	}
	members := v.members()
	if shard, ok := m.leases.heldShard(); ok && len(members) > 0 && members[0] == shard {
		if next, due := v.nextDivision(m.cfg.Settle); due {
			if err := m.leases.writeDivision(ctx, v, next); err != nil {
				return snapshot{}, err
			}
			klog.FromContext(ctx).Info("Rebalanced the namespaces", "shards", next.shards(), "version", next.Version)
			if v, err = m.leases.list(ctx); err != nil {
				return snapshot{}, err
			}
		}
	}
	if m.cfg.Trace.Looked != nil {
		m.cfg.Trace.Looked(len(members), v.division.Version)
	}
	return v, nil
}

func sleep(ctx context.Context, d time.Duration) {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
	case <-ctx.Done():
	}
}
