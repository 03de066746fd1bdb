package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/test/util/benchmark"
	"millrace/test/util/cgroup"
	"millrace/test/util/testcluster"
)

// The names of the values that describe a cost. The engine is Millrace, or Tekton's controller, webhook and resolvers together.
const (
	apiCPU, apiMemory                   = "api-cpu", "api-memory"
	engineCPU, engineMemory, enginePeak = "engine-cpu", "engine-memory", "engine-peak"
	etcdTotal                           = "etcd"
)

const (
	settleTime = 5 * time.Second // long enough for the kubelet's last pod updates
	mebibyte   = 1 << 20
)

func engineNamespaces() []string {
	return []string{testcluster.SystemNamespace, testcluster.SystemNamespace + "-resolvers"}
}

// measureCost returns a job's duration, its CPU seconds and etcd kilobytes less those of the idle cluster, and the memory in use afterwards.
func (c *cluster) measureCost(ctx context.Context, job func() error) (benchmark.Sample, error) {
	before, err := c.readCounters(ctx)
	if err != nil {
		return nil, err
	}
	err = job()
	duration := time.Since(before.at)
	if err := errors.Join(err, testcluster.Sleep(ctx, settleTime)); err != nil {
		return nil, err
	}
	after, err := c.readCounters(ctx)
	if err != nil {
		return nil, err
	}
	cost, err := c.costBetween(ctx, before, after)
	for name, rate := range c.idleRates {
		cost[name] -= rate * after.at.Sub(before.at).Seconds()
	}
	cost[total] = duration.Seconds()
	cost[apiMemory], cost[engineMemory], cost[enginePeak] = after.api.RSS/mebibyte, after.engine.RSS/mebibyte, after.engine.PeakRSS/mebibyte
	return cost, err
}

// measureIdle records what each second costs without any run.
func (c *cluster) measureIdle(ctx context.Context) error {
	const period = 20 * time.Second // a multiple of the intervals of Lease renewals and probes
	before, err := c.readCounters(ctx)
	if err := errors.Join(err, testcluster.Sleep(ctx, period)); err != nil {
		return err
	}
	after, err := c.readCounters(ctx)
	if err != nil {
		return err
	}
	c.idleRates, err = c.costBetween(ctx, before, after)
	for name := range c.idleRates {
		c.idleRates[name] /= after.at.Sub(before.at).Seconds()
	}
	return err
}

type counters struct {
	at          time.Time
	api, engine testcluster.Usage
	revision    int64
}

func (c *cluster) costBetween(ctx context.Context, before, after counters) (benchmark.Sample, error) {
	cost := benchmark.Sample{apiCPU: after.api.CPU - before.api.CPU, engineCPU: after.engine.CPU - before.engine.CPU}
	written, err := c.EtcdWrites(ctx, before.revision, after.revision)
	for resource, size := range written {
		if !slices.Contains([]string{"pods", "taskruns", "pipelineruns"}, resource) {
			resource = "other"
		}
		cost[resource] += float64(size) / 1000
		cost[etcdTotal] += float64(size) / 1000
	}
	return cost, err
}

func (c *cluster) readCounters(ctx context.Context) (now counters, err error) {
	if now.engine, err = c.engineUsage(ctx); err != nil {
		return now, err
	}
	server, err := c.Process("kube-apiserver")
	if err != nil {
		return now, err
	}
	if now.api, err = server.Usage(); err != nil {
		return now, err
	}
	now.at = time.Now()
	now.revision, err = c.EtcdRevision(ctx)
	return now, err
}

// engineUsage adds up the usage of the engine's processes. It fails if one of them has restarted, because its counters would start again.
func (c *cluster) engineUsage(ctx context.Context) (sum testcluster.Usage, err error) {
	for _, namespace := range engineNamespaces() {
		pods, err := c.CoreV1().Pods(namespace).List(ctx, metav1.ListOptions{})
		if err != nil {
			return sum, err
		}
		for _, pod := range pods.Items {
			if pod.Labels["app.kubernetes.io/name"] == "events" { // Tekton's events controller is optional, so it does not count
				continue
			}
			pids, err := cgroup.Find(string(pod.UID), "millrace", "controller", "webhook", "resolvers")
			if err != nil {
				return sum, err
			}
			if len(pids) != 1 || pod.Status.ContainerStatuses[0].RestartCount > 0 {
				return sum, fmt.Errorf("pod %s has %d engine processes or has restarted; delete it and measure again", pod.Name, len(pids))
			}
			usage, err := testcluster.Process(pids[0]).Usage()
			if err != nil {
				return sum, err
			}
			sum.CPU, sum.RSS, sum.PeakRSS = sum.CPU+usage.CPU, sum.RSS+usage.RSS, sum.PeakRSS+usage.PeakRSS
		}
	}
	return sum, nil
}
