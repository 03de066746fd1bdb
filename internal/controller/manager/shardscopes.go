package manager

import (
	"cmp"
	"context"
	"sync"

	"golang.org/x/sync/errgroup"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	"k8s.io/klog/v2"

	"millrace/internal/controller/leader"
	"millrace/internal/controller/shard"
)

// shardScopes starts a Scope for each namespace range of a sharded replica. If the Lease is lost, it keeps that
// Scope's caches, because the replica usually gets the same range back.
type shardScopes struct {
	process      *process
	shuttingDown func() bool

	mu   sync.Mutex
	idle *startedScope // nil during work
}

type startedScope struct {
	*Scope

	onFailure func(func()) (stop func() bool) // registers a callback for when an informer fails
	stop      func() error
}

// run works on one range until ctx is cancelled. held is as for Scope.lead.
func (ss *shardScopes) run(ctx, held context.Context, hashRange shard.Range) error {
	s, err := ss.take(ctx, hashRange)
	if err != nil {
		return err
	}
	workCtx, stop := context.WithCancel(ctx)
	defer stop()
	defer s.onFailure(stop)()
	err = leader.UnlessStopped(ctx, func(ctx context.Context) error { return s.lead(ctx, held) })(workCtx)
	if err != nil && ctx.Err() != nil && !ss.shuttingDown() {
		// A slow reconcile was interrupted. The workers have exited, and the run's next owner repeats the reconcile.
		klog.FromContext(ctx).Error(err, "Workers did not stop cleanly for a change of the namespace range; continuing")
		err = nil
	}
	if s.workers.haveExited() {
		return cmp.Or(s.stop(), err)
	}
	ss.mu.Lock()
	defer ss.mu.Unlock()
	ss.idle = s
	return err
}

// take returns the idle scope if it has this range, and otherwise replaces it.
func (ss *shardScopes) take(ctx context.Context, hashRange shard.Range) (*startedScope, error) {
	ss.mu.Lock()
	defer ss.mu.Unlock()
	if s := ss.idle; s != nil && s.namespaceRange == hashRange {
		ss.idle = nil
		return s, nil
	}
	if err := ss.dropIdleLocked(); err != nil {
		return nil, err
	}
	p := ss.process
	cacheCtx, stopCaches := context.WithCancel(context.WithoutCancel(ctx))
	group, cacheCtx := errgroup.WithContext(cacheCtx)
	s := newScope(p, hashRange)
	s.start(cacheCtx, group)
	onFailure := func(f func()) func() bool { return context.AfterFunc(cacheCtx, f) }
	return &startedScope{s, onFailure, func() error {
		stopCaches()
		err := group.Wait()
		p.currentScope.Store(nil)
		p.registry.Part() // Part discards the previous child registry, which holds this range's metrics
		return err
	}}, nil
}

func (ss *shardScopes) dropIdle() error {
	ss.mu.Lock()
	defer ss.mu.Unlock()
	return ss.dropIdleLocked()
}

func (ss *shardScopes) dropIdleLocked() error {
	s := ss.idle
	if s == nil {
		return nil
	}
	ss.idle = nil
	return s.stop()
}

// A watchedLock calls onTaken whenever it finds that other replicas hold the Leases that this one could have.
type watchedLock struct {
	resourcelock.Interface

	onTaken func() error
}

// Get implements resourcelock.Interface.
func (l watchedLock) Get(ctx context.Context) (*resourcelock.LeaderElectionRecord, []byte, error) {
	record, raw, err := l.Interface.Get(ctx)
	if err == nil && record.HolderIdentity != "" && record.HolderIdentity != l.Identity() {
		err = l.onTaken()
	}
	return record, raw, err
}
