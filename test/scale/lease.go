package main

import (
	"context"
	"fmt"
	"slices"
	"syscall"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/test/util/benchmark"
	"millrace/test/util/testcluster"
)

// regainLease measures how soon a controller that has lost its Lease resumes work, in a cluster with n completed runs.
func (s benchEnv) regainLease(ctx context.Context, n int) (benchmark.Sample, error) {
	where := spread(completed) // that scenario is next, and removes these runs
	c, err := s.startShipped(ctx, lease)
	if err != nil {
		return nil, err
	}
	defer c.stop(syscall.SIGTERM)
	if err := s.fill(ctx, n, where, s.awaitConverted); err != nil {
		return nil, err
	}
	isIdle := func(m testcluster.Metrics) (bool, error) {
		return int(m.Sum("informer_store_objects", "resource", "taskruns")) >= n && m.Sum("workqueue_depth") == 0 &&
			m.Sum("leader_election_master_status") == 1, nil
	}
	trials := make([]float64, s.Rounds)
	for i := range trials {
		if err := c.untilMetrics(ctx, "be idle with every run cached", isIdle); err != nil {
			return nil, err
		}
		if trials[i], err = s.takeAndFreeLease(ctx, c, where[0]); err != nil {
			return nil, err
		}
	}
	slices.Sort(trials)
	return benchmark.Sample{"resume-median": trials[len(trials)/2], "resume-max": trials[len(trials)-1]}, nil
}

// takeAndFreeLease creates a run while the controller stands by. It returns the seconds from the free Lease to that run's pod.
func (s benchEnv) takeAndFreeLease(ctx context.Context, c *controller, namespace string) (seconds float64, _ error) {
	if err := s.setLeaseHolder(ctx, "benchmark"); err != nil {
		return 0, err
	}
	err := c.untilMetrics(ctx, "stand by", func(m testcluster.Metrics) (bool, error) { return m.Sum("leader_election_master_status") == 0, nil })
	if err != nil {
		return 0, err
	}
	run, err := s.createOne(ctx, "resumed", namespace)
	if err != nil {
		return 0, err
	}
	start := time.Now()
	if err := s.setLeaseHolder(ctx, ""); err != nil {
		return 0, err
	}
	err = s.awaitPod(ctx, c, namespace, run)
	return time.Since(start).Seconds(), err
}

func (s benchEnv) setLeaseHolder(ctx context.Context, holder string) error {
	patch := fmt.Appendf(nil, `{"spec": {"holderIdentity": %q, "leaseDurationSeconds": 3600}}`, holder)
	_, err := s.CoordinationV1().Leases(testcluster.SystemNamespace).Patch(ctx, "millrace-controller", types.MergePatchType, patch, metav1.PatchOptions{})
	return err
}
