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
	// Poll is the interval between Lease lists. While waiting for a range, it is divided by four.
	Poll time.Duration
	// Settle is how long to wait after a replica joins or leaves before rebalancing.
	Settle time.Duration
	// Weigh returns the size of each namespace in the current range, or false if not yet known.
	Weigh func() (Weights, bool)
	Trace Trace
}

// A Member is one sharded replica. It must hold a shard Lease for as long as Run runs.
type Member struct {
	leases       *Leases
	cfg          MemberConfig
	waitReason   atomic.Pointer[waitReason] // why the replica is waiting for a range; nil if it is not waiting
	waitLogDedup logDedup                   // used only by Run's goroutine
}

// NewMember returns a Member. Call Run to start it.
func NewMember(leases *Leases, cfg MemberConfig) *Member { return &Member{leases: leases, cfg: cfg} }

const leasePollsPerNamespaceSizeUpdate = 10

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
		m.monitorRange(ctx, r)
	})
	defer monitorDone.Wait()
	defer stop()
	return work(ctx, r)
}

// acquireRange blocks until this replica may work on a range. It returns false if ctx is cancelled.
func (m *Member) acquireRange(ctx context.Context) (Range, bool) {
	defer m.waitReason.Store(nil)
	m.waitLogDedup = logDedup{}
	var errLog logDedup
	for ctx.Err() == nil {
		r, ok, retryNow, err := m.tryClaimRange(ctx)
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

// retryDelay returns the delay before the next attempt to claim a range. The delay is longer after
// an error or while an unsharded leader is active.
func (m *Member) retryDelay(err error) time.Duration {
	if err != nil || m.Led() {
		return m.cfg.Poll
	}
	return m.cfg.Poll / 4
}

// tryClaimRange makes one attempt to claim this shard's hash range. ok means that work may start.
// retryNow means that it wrote a claim, which the next list of the Leases must confirm.
func (m *Member) tryClaimRange(ctx context.Context) (r Range, ok, retryNow bool, err error) {
	v, err := m.pollLeases(ctx)
	if err != nil {
		return Range{}, false, false, err
	}
	shard, own := m.leases.ownShardState(v)
	if own == nil {
		m.setWaiting(ctx, waitReason{message: "this replica does not hold its shard Lease"}, true)
		return Range{}, false, false, nil
	}
	leader, err := m.leases.leaderConflict(ctx)
	if err != nil {
		return Range{}, false, false, err
	}
	if leader != "" {
		m.setWaiting(ctx, waitReason{message: leader, blockedByLeader: true}, true)
		return Range{}, false, false, m.releaseRangeClaim(ctx, own.claimedRange)
	}
	return m.tryClaimAssignedRange(ctx, v, shard, own.claimedRange)
}

// tryClaimAssignedRange continues tryClaimRange once it is known that no unsharded leader is active.
func (m *Member) tryClaimAssignedRange(ctx context.Context, v leaseSnapshot, shard int, claimed *Range) (r Range, ok, retryNow bool, err error) {
	assigned, isAssigned := v.assignments.Of(shard)
	if !isAssigned {
		m.setWaiting(ctx, waitReason{message: "waiting for rebalancing"}, false)
		return Range{}, false, false, m.releaseRangeClaim(ctx, claimed)
	}
	conflict := v.conflictingClaim(shard, assigned)
	reason := conflict
	if reason == "" {
		reason = "acquiring the namespace range"
	}
	m.setWaiting(ctx, waitReason{message: reason}, conflict != "")
	switch {
	case claimed != nil && *claimed == assigned && m.leases.nextRenewalClaims(assigned):
		return assigned, conflict == "", false, nil
	case conflict != "":
		return Range{}, false, false, m.releaseRangeClaim(ctx, claimed)
	default:
		err = m.leases.writeRangeClaim(ctx, &assigned)
		return Range{}, false, err == nil, err
	}
}

func (m *Member) releaseRangeClaim(ctx context.Context, claimed *Range) error {
	if claimed == nil {
		return nil
	}
	return m.leases.writeRangeClaim(ctx, nil)
}

// monitorRange polls the Leases and publishes namespace sizes. It returns when work on r must stop.
func (m *Member) monitorRange(ctx context.Context, r Range) {
	var errLog logDedup
	for n := 0; ctx.Err() == nil; n++ {
		if n%leasePollsPerNamespaceSizeUpdate == 0 {
			w, ok := m.cfg.Weigh()
			if ok {
				m.leases.setWeights(r, w)
			} else {
				n-- // the sizes are not known yet, so try again at the next poll
			}
		}
		v, err := m.pollLeases(ctx)
		if err == nil {
			if m.mustStopWork(v, r) {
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

// shouldYieldToLeader reports whether this replica must stop so that an unsharded leader can take
// over. No replica can claim a range while the leader Lease is held, so an unclaimed range would
// stay unprocessed. If all ranges are claimed, work continues, in case the unsharded replica was
// deployed by mistake.
func (m *Member) shouldYieldToLeader(ctx context.Context, v leaseSnapshot) (bool, error) {
	if v.allRangesClaimed() {
		return false, nil
	}
	leader, err := m.leases.leaderConflict(ctx)
	return leader != "", err
}

// mustStopWork reports whether work on range r must stop: this replica's claim is gone, part of r
// was reassigned, or this shard was assigned a larger range that no other shard claims.
func (m *Member) mustStopWork(v leaseSnapshot, r Range) bool {
	shard, own := m.leases.ownShardState(v)
	if own == nil || own.claimedRange == nil || *own.claimedRange != r {
		return true
	}
	assigned, isAssigned := v.assignments.Of(shard)
	switch {
	case isAssigned && assigned == r:
		return false
	case !isAssigned || !r.Within(assigned):
		return true
	default:
		return v.conflictingClaim(shard, assigned) == ""
	}
}

// pollLeases lists the Leases. The replica with the lowest shard number also rebalances if needed.
func (m *Member) pollLeases(ctx context.Context) (leaseSnapshot, error) {
	v, err := m.leases.listLeases(ctx)
	if err != nil {
		return leaseSnapshot{}, err
	}
	members := v.heldShards()
	if shard, ok := m.leases.heldShard(); ok && len(members) > 0 && members[0] == shard {
		if next, due := v.nextAssignments(m.cfg.Settle); due {
			if err := m.leases.writeAssignments(ctx, v, next); err != nil {
				return leaseSnapshot{}, err
			}
			klog.FromContext(ctx).Info("Rebalanced the namespaces", "shards", next.shards(), "version", next.Version)
			if v, err = m.leases.listLeases(ctx); err != nil {
				return leaseSnapshot{}, err
			}
		}
	}
	if m.cfg.Trace.Looked != nil {
		m.cfg.Trace.Looked(len(members), v.assignments.Version)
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
