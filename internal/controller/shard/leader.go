package shard

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/klog/v2"
)

// leaderConflict describes the unsharded replica that holds the leader Lease, or returns "" if none
// does. Call it after a list has shown this replica's range claim. A leader that acquires its Lease
// after the call then sees the claim and waits.
func (l *Leases) leaderConflict(ctx context.Context) (conflict string, err error) {
	if l.cfg.Leader == "" {
		return "", nil
	}
	ctx, cancel := context.WithTimeout(ctx, l.cfg.Timeout)
	defer cancel()
	requestedAt := time.Now()
	lease, err := l.client.Get(ctx, l.cfg.Leader, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return "", nil
	}
	if err != nil {
		return "", fmt.Errorf("get the leader Lease: %w", err)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.observeLeaseLocked(lease, time.Now())
	holder := holderOf(lease)
	if holder == "" || holder == l.cfg.Identity || l.expiredLocked(lease, requestedAt) {
		return "", nil
	}
	return fmt.Sprintf("leader Lease %s is held by %s, an unsharded replica that reconciles all namespaces", lease.Name, holder), nil
}

// A Leader waits for sharded replicas to stop before an unsharded replica starts work. It is safe
// for concurrent use.
type Leader struct {
	leases       *Leases
	pollInterval time.Duration
	listErr      atomic.Pointer[error] // nil unless the last list failed
}

// NewLeader returns a Leader that lists the Leases every poll interval.
func NewLeader(leases *Leases, poll time.Duration) *Leader {
	return &Leader{leases: leases, pollInterval: poll}
}

// maxListBackoff caps the delay between failed lists, unless the poll interval is longer.
const maxListBackoff = 5 * time.Second

// AwaitUnclaimed blocks until no sharded replica claims a hash range, or until ctx is done. The
// caller must hold the Lease named by Config.Leader, so that no sharded replica starts new work.
func (l *Leader) AwaitUnclaimed(ctx context.Context) error {
	defer l.listErr.Store(nil)
	var dedup logDedup
	initialBackoff := wait.Backoff{Duration: l.pollInterval, Factor: 2, Steps: 10, Cap: max(l.pollInterval, maxListBackoff)}
	backoff := initialBackoff
	for ctx.Err() == nil {
		conflict, err := l.conflictingClaim(ctx)
		switch {
		case err == nil && conflict == "":
			return nil
		case err == nil:
			l.listErr.Store(nil)
			if dedup.shouldLog(conflict) {
				klog.FromContext(ctx).Info("Acquired leadership; waiting for sharded replicas to stop", "why", conflict)
			}
			backoff = initialBackoff
			sleep(ctx, l.pollInterval)
		case ctx.Err() == nil:
			l.listErr.Store(&err)
			if dedup.shouldLog(err.Error()) {
				klog.FromContext(ctx).Error(err, "Acquired leadership but cannot read shard Leases; retrying")
			}
			sleep(ctx, backoff.Step())
		}
	}
	return context.Cause(ctx)
}

// Ready returns an error if the leader cannot list the shard Leases. Waiting for sharded replicas
// is not an error, because a rolling update stops them only after this replica is ready.
func (l *Leader) Ready() error {
	if err := l.listErr.Load(); err != nil {
		return fmt.Errorf("acquired leadership but cannot read shard Leases: %w", *err)
	}
	return nil
}

// conflictingClaim describes a hash range that another replica claims, or returns "" if none does.
func (l *Leader) conflictingClaim(ctx context.Context) (string, error) {
	v, err := l.leases.listLeases(ctx)
	if err != nil {
		return "", err
	}
	// Ignore a claim that this replica left behind before it restarted.
	ownShard := slices.IndexFunc(v.shards, func(s shardState) bool { return s.holder == l.leases.cfg.Identity })
	return v.conflictingClaim(ownShard, Range{}), nil
}
