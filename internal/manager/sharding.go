package manager

import (
	"context"
	"errors"
	"time"

	"golang.org/x/sync/errgroup"

	"millrace/indexer"
	"millrace/internal/leader"
	"millrace/shard"
)

// shardedMode works on this replica's namespace range while it holds a shard Lease. Each new range
// gets new informers: after a change of selector, objects that left the range would look deleted.
func (p *process) shardedMode(leaseCtx context.Context, onLeaseLost context.CancelCauseFunc) runMode {
	leases := p.shardLeases()
	p.member = shard.NewMember(leases, shard.MemberConfig{
		Poll: p.cfg.RetryPeriod, Settle: p.cfg.LeaseDuration, Weigh: p.weights, Trace: p.registry.Sharding(),
	})
	runRange := func(ctx context.Context, hashRange shard.Range) error { return p.runRange(leaseCtx, ctx, hashRange) }
	return func(context.Context, *errgroup.Group) func(context.Context) error {
		return func(ctx context.Context) error {
			now := time.Now()
			p.electionStart.Store(&now)
			run := func(ctx context.Context) error { return p.member.Run(ctx, runRange) }
			return leader.Run(ctx, p.cfg, leases, run, onLeaseLost)
		}
	}
}

func (p *process) shardLeases() *shard.Leases {
	return shard.NewLeases(p.api.leases.Leases(p.cfg.Namespace), shard.Config{
		Shards: p.cfg.Shards, Identity: p.api.lock.Identity(), LeaseDuration: p.cfg.LeaseDuration, Timeout: p.cfg.RenewDeadline / 2, Leader: leader.LeaseName,
	})
}

// runRange runs the informers and workers for one range, until ctx is cancelled.
func (p *process) runRange(leaseCtx, ctx context.Context, hashRange shard.Range) error {
	s := newScope(leaseCtx, p, hashRange)
	p.scope.Store(s)
	defer func() {
		p.scope.Store(nil)
		p.registry.Part() // drops the range's metrics
	}()
	cacheCtx, stopCaches := context.WithCancel(context.WithoutCancel(ctx))
	defer stopCaches()
	group, cacheCtx := errgroup.WithContext(cacheCtx)
	s.startInformers(cacheCtx, group)
	group.Go(func() error {
		defer stopCaches()
		workCtx, stop := context.WithCancel(ctx)
		defer stop()
		defer context.AfterFunc(cacheCtx, stop)() // stop when any component fails
		return leader.UnlessStopped(ctx, s.Work)(workCtx)
	})
	return group.Wait()
}

var errAwaitingAssignment = errors.New("waiting for a shard assignment")

// shardingReady returns an error while this replica waits for its range. A new replica without a
// range stays unready for one Lease duration, because it may inherit one from a stopping replica.
func (p *process) shardingReady() error {
	if p.member == nil {
		return p.leader.Ready()
	}
	since := p.electionStart.Load()
	if p.scope.Load() == nil && (since == nil || time.Since(*since) < p.cfg.LeaseDuration) {
		return errAwaitingAssignment
	}
	return p.member.Ready()
}

// weights returns the cached bytes per namespace, or false until the caches have synced.
func (p *process) weights() (shard.Weights, bool) {
	s := p.scope.Load()
	if s == nil {
		return nil, false
	}
	weights := shard.Weights{}
	for _, c := range s.Informers() {
		if !hasSynced(c) {
			return nil, false
		}
		addWeights(weights, c.Indexer)
	}
	return weights, true
}

// addWeights counts uncompressed sizes, so that a new replica does not look heavier than an old
// one.
func addWeights(weights shard.Weights, store *indexer.Indexer) {
	for key := range store.Keys() {
		if o, ok := store.Glance(key); ok {
			weights[shard.Hash(key.Namespace)] += int64(o.PlainSize())
		}
	}
}
