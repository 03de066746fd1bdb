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

// some is the work of this replica's share, while it holds the Lease of a shard. Each
// time the share changes, the workers end, then the caches, and then others may take
// what was given up; and it begins anew, with caches that are empty. To ask a source
// that has caches for something else would not do: what is no more in the answer would
// look as if it had been deleted.
func (p *program) some(mayWork context.Context, lose context.CancelCauseFunc) work {
	leases := p.shardLeases()
	p.member = shard.NewMember(leases, shard.MemberConfig{
		Poll: p.cfg.RetryPeriod, Settle: p.cfg.LeaseDuration, Weigh: p.weigh, Trace: p.registry.Sharding(),
	})
	begin := func(ctx context.Context, of shard.Range) error { return p.workOn(mayWork, ctx, of) }
	return func(context.Context, *errgroup.Group) func(context.Context) error {
		return func(ctx context.Context) error {
			now := time.Now()
			p.contends.Store(&now)
			run := func(ctx context.Context) error { return p.member.Run(ctx, begin) }
			return leader.Run(ctx, p.cfg, leases, run, lose)
		}
	}
}

// shardLeases are those of all shards, as this replica sees them.
func (p *program) shardLeases() *shard.Leases {
	return shard.NewLeases(p.api.leases.Leases(p.cfg.Namespace), shard.Config{
		Shards: p.cfg.Shards, Identity: p.api.lock.Identity(), LeaseDuration: p.cfg.LeaseDuration, Timeout: p.cfg.RenewDeadline / 2, Leader: leader.LeaseName,
	})
}

// workOn is all of a share's life.
func (p *program) workOn(mayWork, ctx context.Context, of shard.Range) error {
	s := newScope(mayWork, p, of)
	p.share.Store(s)
	defer func() {
		p.share.Store(nil)
		p.registry.Part() // which has nothing
	}()
	caching, stopCaching := context.WithCancel(context.WithoutCancel(ctx))
	defer stopCaching()
	parts, caching := errgroup.WithContext(caching)
	s.keep(caching, parts)
	parts.Go(func() error {
		defer stopCaching()
		working, stop := context.WithCancel(ctx)
		defer stop()
		defer context.AfterFunc(caching, stop)() // a part that fails takes the others with it
		return leader.UnlessStopped(ctx, s.Work)(working)
	})
	return parts.Wait()
}

var errShareMayCome = errors.New("waiting for a shard assignment")

// shared is why this replica does not work on its share, if it has one, or on everything,
// if it leads. A new one that has none may get that of a replica which is ending, and only
// then is the update at the next.
func (p *program) shared() error {
	if p.member == nil {
		return p.leader.Ready()
	}
	since := p.contends.Load()
	if p.share.Load() == nil && (since == nil || time.Since(*since) < p.cfg.LeaseDuration) {
		return errShareMayCome
	}
	return p.member.Ready()
}

// weigh is what the objects of the share take while they are plain, by namespace; false
// while its caches fill.
func (p *program) weigh() (shard.Weights, bool) {
	s := p.share.Load()
	if s == nil {
		return nil, false
	}
	weights := shard.Weights{}
	for _, c := range s.Informers() {
		if !synced(c) {
			return nil, false
		}
		addWeights(weights, c.Indexer)
	}
	return weights, true
}

// addWeights adds a store's. What is packed weighs as much as what is not: it takes a
// tenth, and a replica that has just begun, with all of it plain, is no heavier than
// one that has been there for an hour.
func addWeights(weights shard.Weights, store *indexer.Indexer) {
	for key := range store.Keys() {
		if o, ok := store.Glance(key); ok {
			weights[shard.Hash(key.Namespace)] += int64(o.PlainSize())
		}
	}
}
