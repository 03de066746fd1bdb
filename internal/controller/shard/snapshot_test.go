package shard

import (
	"context"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
)

// A shard without objects must report its load (Weights) as zero, not as unknown. Otherwise rebalancing would never assign namespaces to it.
func TestShardWithoutObjectsReportsZeroLoad(t *testing.T) {
	l := NewLeases(nil, Config{Shards: 2, Identity: "a", LeaseDuration: time.Minute})
	half, holder := Range{To: 1 << 63}, "a"
	lease := &coordinationv1.Lease{Name: leaseName(0), Annotations: map[string]string{rangeClaimAnnotation: half.String()}}
	lease.Spec.HolderIdentity = &holder
	l.observeLeaseLocked(lease, time.Now())
	if s := l.parseShardLeaseLocked(context.Background(), lease, time.Now()); s.hasCurrentWeights() {
		t.Error("weights are current before any were set")
	}
	l.claimedRange = &half
	l.setWeights(half, Weights{})
	l.setClaimAndWeightAnnotations(lease)
	if s := l.parseShardLeaseLocked(context.Background(), lease, time.Now()); !s.hasCurrentWeights() || len(s.hashBuckets) > 0 {
		t.Errorf("want current, empty weights: %+v", s)
	}
}
