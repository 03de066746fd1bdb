package manager

import (
	"context"
	"errors"
	"time"

	"golang.org/x/sync/errgroup"

	"millrace/indexer"
	"millrace/internal/controller/leader"
	"millrace/internal/controller/shard"
)

// shardedMode reconciles this replica's namespace range while it holds a shard Lease. It builds new
// informers for each range. Reused informers would report objects outside the new range as deleted.
func (p *process) shardedMode() runMode {
	trace := p.registry.Sharding()
	newMember := func() *shard.Leases { // for each election, so that it trusts nothing that it saw in an earlier term
		leases := p.shardLeases()
		p.shardMember.Store(shard.NewMember(leases, shard.MemberConfig{
			Poll: p.cfg.RetryPeriod, Settle: p.cfg.LeaseDuration, Weigh: p.namespaceWeights, Trace: trace,
		}))
		return leases
	}
	newMember()
	return func(context.Context, *errgroup.Group) func(context.Context) error {
		return func(ctx context.Context) error {
			now := time.Now()
			p.electionStart.Store(&now)
			scopes := &shardScopes{process: p, shuttingDown: func() bool { return ctx.Err() != nil }}
			err := leader.Repeat(ctx, func(held context.Context, onLost context.CancelCauseFunc) error {
				lock := watchedLock{newMember(), scopes.dropIdle}
				runRange := func(ctx context.Context, r shard.Range) error { return scopes.run(ctx, held, r) }
				return leader.Run(ctx, p.electionTiming(), lock, func(ctx context.Context) error { return p.shardMember.Load().Run(ctx, runRange) }, onLost)
			})
			return errors.Join(err, scopes.dropIdle())
		}
	}
}

func (p *process) shardLeases() *shard.Leases {
	return shard.NewLeases(p.clients.leases.Leases(p.cfg.Namespace), shard.Config{
		Shards: p.cfg.Shards, Identity: p.clients.leaderLock.Identity(), LeaseDuration: p.cfg.LeaseDuration,
		Timeout: p.cfg.RenewDeadline / 2, Leader: leader.LeaseName,
	})
}

var errNoShardAssignment = errors.New("waiting for a shard assignment")

// checkShardingReady returns an error while this replica waits for a namespace range. A new replica
// stays unready for up to one Lease duration, in case a stopping replica releases a range to it.
func (p *process) checkShardingReady() error {
	member := p.shardMember.Load()
	if member == nil {
		return p.unshardedLeader.Ready()
	}
	since := p.electionStart.Load()
	if p.currentScope.Load() == nil && (since == nil || time.Since(*since) < p.cfg.LeaseDuration) {
		return errNoShardAssignment
	}
	return member.Ready()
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
		if o, ok := store.Metadata(key); ok {
			weights[shard.Hash(key.Namespace)] += int64(o.PlainSize())
		}
	}
}
