package shard

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/fnv"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
)

// Get implements resourcelock.Interface. It returns the Lease that this replica holds or could
// acquire. An expired Lease is returned without a holder.
func (l *Leases) Get(ctx context.Context) (*resourcelock.LeaderElectionRecord, []byte, error) {
	l.mu.Lock()
	held, shard := l.holdsLease, l.ownShard
	l.mu.Unlock()
	if held {
		lease, err := l.client.Get(ctx, leaseName(shard), metav1.GetOptions{})
		if err != nil {
			return nil, nil, err
		}
		l.mu.Lock()
		defer l.mu.Unlock()
		l.ownLease = lease
		return electionRecord(lease, holderOf(lease))
	}
	v, err := l.listLeases(ctx)
	if err != nil {
		return nil, nil, err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.ownShard, l.ownLease = l.chooseShardLocked(v), nil
	switch {
	case l.ownShard < 0:
		// All shards are taken, so report a lock that is held by others. Leader election treats a
		// lock whose raw record stops changing as expired, so the record is the time.
		others := &resourcelock.LeaderElectionRecord{HolderIdentity: "others", LeaseDurationSeconds: int(l.cfg.LeaseDuration / time.Second)}
		return others, fmt.Append(nil, time.Now()), nil
	case v.shards[l.ownShard].lease == nil:
		return nil, nil, apierrors.NewNotFound(schema.GroupResource{Group: coordinationv1.GroupName, Resource: "leases"}, leaseName(l.ownShard))
	}
	l.ownLease = v.shards[l.ownShard].lease
	return electionRecord(l.ownLease, v.shards[l.ownShard].holder)
}

func electionRecord(lease *coordinationv1.Lease, holder string) (*resourcelock.LeaderElectionRecord, []byte, error) {
	record := resourcelock.LeaseSpecToLeaderElectionRecord(&lease.Spec)
	record.HolderIdentity = holder
	raw, err := json.Marshal(record)
	return record, raw, err
}

// chooseShardLocked picks a shard to acquire, or -1. It prefers the shard that this replica held
// before a restart, then a free shard that has a range, then any free shard. Replicas start
// searching at different offsets to avoid contention.
func (l *Leases) chooseShardLocked(v leaseSnapshot) int {
	heldBySelf := func(i int) bool { return v.shards[i].holder == l.cfg.Identity }
	orphaned := func(i int) bool { _, has := v.assignments.Of(i); return has && v.shards[i].holder == "" }
	free := func(i int) bool { return v.shards[i].holder == "" }
	identityHash := fnv.New32a()
	_, _ = identityHash.Write([]byte(l.cfg.Identity)) // hash writes never fail
	for _, eligible := range []func(int) bool{heldBySelf, orphaned, free} {
		for i := range l.cfg.Shards {
			if i = (i + int(identityHash.Sum32()%uint32(l.cfg.Shards))) % l.cfg.Shards; eligible(i) {
				return i
			}
		}
	}
	return -1
}

// Create implements resourcelock.Interface.
func (l *Leases) Create(ctx context.Context, record resourcelock.LeaderElectionRecord) error {
	return l.writeOwnLeaseSerially(ctx, func() (*coordinationv1.Lease, error) {
		lease := &coordinationv1.Lease{Spec: resourcelock.LeaderElectionRecordToLeaseSpec(&record)}
		if lease.Name = l.setClaimAndWeightAnnotations(lease); lease.Name == "" {
			return nil, errors.New("cannot create a shard Lease: other replicas hold every shard")
		}
		lease.Labels = leaseLabels()
		return l.client.Create(ctx, lease, metav1.CreateOptions{})
	})
}

// Update implements resourcelock.Interface.
func (l *Leases) Update(ctx context.Context, record resourcelock.LeaderElectionRecord) error {
	return l.writeOwnLeaseSerially(ctx, func() (*coordinationv1.Lease, error) {
		lease, held := l.cachedLease()
		if lease == nil {
			return nil, errors.New("cannot update the shard Lease before getting or creating it")
		}
		if record.HolderIdentity == "" { // the Lease is being released, so all work has stopped
			if !held {
				return nil, errors.New("cannot release the shard Lease: another replica holds it")
			}
			l.setClaimedRange(nil)
		}
		lease.Spec = resourcelock.LeaderElectionRecordToLeaseSpec(&record)
		l.setClaimAndWeightAnnotations(lease)
		return l.client.Update(ctx, lease, metav1.UpdateOptions{})
	})
}

// RecordEvent implements resourcelock.Interface. It does nothing.
func (l *Leases) RecordEvent(string) {}

// Identity implements resourcelock.Interface.
func (l *Leases) Identity() string { return l.cfg.Identity }

// Describe implements resourcelock.Interface.
func (l *Leases) Describe() string { return leasePrefix + "*" }
