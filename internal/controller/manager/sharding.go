package manager

import (
	"context"
	"errors"
	"time"

	"golang.org/x/sync/errgroup"

	"millrace/indexer"
	"millrace/internal/controller/leader"
	"millrace/shard"
)

// shardedMode reconciles this replica's namespace range while it holds a shard Lease. It builds new
// informers for each range. Reused informers would report objects outside the new range as deleted.
func (p *process) shardedMode(leaseCtx context.Context, onLeaseLost context.CancelCauseFunc) runMode {
	leases := p.shardLeases()
	p.shardMember = shard.NewMember(leases, shard.MemberConfig{
		Poll: p.cfg.RetryPeriod, Settle: p.cfg.LeaseDuration, Weigh: p.namespaceWeights, Trace: p.registry.Sharding(),
	})
	runRange := func(ctx context.Context, hashRange shard.Range) error {
		return p.runNamespaceRange(leaseCtx, ctx, hashRange)
	}
	return func(context.Context, *errgroup.Group) func(context.Context) error {
		return func(ctx context.Context) error {
			now := time.Now()
			p.electionStart.Store(&now)
			run := func(ctx context.Context) error { return p.shardMember.Run(ctx, runRange) }
			return leader.Run(ctx, p.cfg, leases, run, onLeaseLost)
		}
	}
}

func (p *process) shardLeases() *shard.Leases {
	return shard.NewLeases(p.clients.leases.Leases(p.cfg.Namespace), shard.Config{
		Shards: p.cfg.Shards, Identity: p.clients.leaderLock.Identity(), LeaseDuration: p.cfg.LeaseDuration,
		Timeout: p.cfg.RenewDeadline / 2, Leader: leader.LeaseName,
	})
}

// runNamespaceRange runs the informers and workers for one range, until ctx is cancelled.
func (p *process) runNamespaceRange(leaseCtx, ctx context.Context, hashRange shard.Range) error {
	defer func() {
		p.currentScope.Store(nil)
		p.registry.Part() // Part discards the previous child registry, which holds this range's metrics
	}()
	cacheCtx, stopCaches := context.WithCancel(context.WithoutCancel(ctx))
	defer stopCaches()
	group, cacheCtx := errgroup.WithContext(cacheCtx)
	lead := newScope(leaseCtx, p, hashRange).start(cacheCtx, group)
	group.Go(func() error {
		defer stopCaches()
		workCtx, stop := context.WithCancel(ctx)
		defer stop()
		defer context.AfterFunc(cacheCtx, stop)() // stop when any component fails
		return leader.UnlessStopped(ctx, lead)(workCtx)
	})
	return group.Wait()
}

var errNoShardAssignment = errors.New("waiting for a shard assignment")

// checkShardingReady returns an error while this replica waits for a namespace range. A new replica
// stays unready for up to one Lease duration, in case a stopping replica releases a range to it.
func (p *process) checkShardingReady() error {
	if p.shardMember == nil {
		return p.unshardedLeader.Ready()
	}
	since := p.electionStart.Load()
	if p.currentScope.Load() == nil && (since == nil || time.Since(*since) < p.cfg.LeaseDuration) {
		return errNoShardAssignment
	}
	return p.shardMember.Ready()
}

// namespaceWeights returns the cached bytes per namespace, or false until the caches have synced.
func (p *process) namespaceWeights() (shard.Weights, bool) {
	s := p.currentScope.Load()
	if s == nil {
		return nil, false
	}
	weights := shard.Weights{}
	for _, c := range s.Informers() {
		if !hasSynced(c) {
			return nil, false
		}
		addNamespaceWeights(weights, c.Indexer)
	}
	return weights, true
}

// addNamespaceWeights adds each object's size to its namespace's weight. It uses uncompressed
// sizes, so that the result does not depend on how much a replica has compressed.
func addNamespaceWeights(weights shard.Weights, store *indexer.Indexer) {
	for key := range store.Keys() {
		if o, ok := store.Glance(key); ok {
			weights[shard.Hash(key.Namespace)] += int64(o.PlainSize())
		}
	}
}
