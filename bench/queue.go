package main

import (
	"context"
	"fmt"
	"runtime"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/bench/peer"
	"millrace/workqueue"
)

// queue is the common interface of Millrace's and client-go's workqueues.
type queue interface {
	Add(key types.NamespacedName)
	// AddRateLimited adds a key after the backoff that was passed to newQueue.
	AddRateLimited(key types.NamespacedName)
	Get() (key types.NamespacedName, ok bool)
	Done(key types.NamespacedName)
	Len() int
	ShutDown()
}

// ourQueue adapts Millrace's workqueue. As in the controller, it is fair between namespaces and records why each key was added.
type ourQueue struct {
	*workqueue.Queue[types.NamespacedName]
}

func newQueue(s side, backoff time.Duration) queue {
	if s == them {
		return peer.NewQueue(backoff)
	}
	cfg := workqueue.Config[types.NamespacedName]{Namespace: func(k types.NamespacedName) string { return k.Namespace }}
	if backoff > 0 {
		cfg.Limiter = workqueue.Exponential(backoff, backoff)
	}
	return ourQueue{workqueue.New(cfg)}
}

func (q ourQueue) Add(key types.NamespacedName) {
	q.Queue.Add(key, workqueue.Cause{Source: "pods", Event: "update", OldRV: "400000001", NewRV: "400000002"})
}

func (q ourQueue) AddRateLimited(key types.NamespacedName) {
	q.Queue.AddRateLimited(key, workqueue.Cause{Source: "reconcile", Event: "retry"})
}

func (q ourQueue) Get() (types.NamespacedName, bool) {
	key, _, err := q.Queue.Get(context.Background())
	return key, err == nil
}

func someKeys(n int) []types.NamespacedName {
	keys := make([]types.NamespacedName, n)
	for i := range keys {
		keys[i] = types.NamespacedName{Namespace: fmt.Sprintf("team-%d", i%40), Name: fmt.Sprintf("run-%06d", i)}
	}
	return keys
}

// queueing measures Add, Get and Done per key, first on one goroutine and then with one producer and eight workers.
func queueing() experiment {
	const keys, times = 4096, 1_000_000
	all := someKeys(keys)
	return experiment{
		name: "queue",
		metrics: []metric{
			{id: "queue-1", unit: "ns/key", noisy: true},
			{id: "queue-8", unit: "ns/key", noisy: true},
			{id: "queue-allocs", unit: "allocs/key"},
		},
		prepare: func(context.Context) (*bench, error) {
			return &bench{run: func(_ context.Context, who side) ([]float64, error) {
				alone, allocs := oneWorker(newQueue(who, 0), all, times)
				crowd := eightWorkers(newQueue(who, 0), all, times)
				return []float64{float64(alone) / times, float64(crowd) / times, allocs}, nil
			}}, nil
		},
	}
}

// oneWorker returns the total CPU time and the allocations per key on a single goroutine.
func oneWorker(q queue, keys []types.NamespacedName, times int) (took time.Duration, allocs float64) {
	defer q.ShutDown()
	const atOnce = 16 // add keys in batches, so that the queue holds more than one
	pass := func(from, n int) {
		for i := from; i < from+n; i += atOnce {
			for j := range atOnce {
				q.Add(keys[(i+j)%len(keys)])
			}
			for range atOnce {
				key, _ := q.Get()
				q.Done(key)
			}
		}
	}
	pass(0, times/10)
	before, from := mallocs(), cpu()
	pass(0, times)
	took = cpu() - from
	return took, float64((mallocs()-before)/uint64(times/1000)) / 1000
}

// eightWorkers returns the total CPU time with eight workers. The producer pauses while the queue is long.
// Otherwise most added keys would already be queued, and the benchmark would measure only deduplication.
func eightWorkers(q queue, keys []types.NamespacedName, times int) time.Duration {
	var workers sync.WaitGroup
	from := cpu()
	for range 8 {
		workers.Go(func() {
			for {
				key, ok := q.Get()
				if !ok {
					return
				}
				q.Done(key)
			}
		})
	}
	for i := range times {
		q.Add(keys[i%len(keys)])
		for i%64 == 0 && q.Len() > 128 {
			runtime.Gosched()
		}
	}
	q.ShutDown()
	workers.Wait()
	return cpu() - from
}

// backingOff measures the memory and idle CPU use of 100,000 keys in backoff.
func backingOff() experiment {
	const keys = 100_000
	all := someKeys(keys)
	return experiment{
		name: "queue-backoff",
		metrics: []metric{
			{id: "queue-backoff-heap", unit: "B/key"},
			{id: "queue-backoff-cpu", unit: "ms/s", target: 1, absolute: true, noisy: true},
		},
		prepare: func(context.Context) (*bench, error) {
			return &bench{run: func(_ context.Context, who side) ([]float64, error) {
				before := retained()
				q := newQueue(who, time.Hour)
				defer q.ShutDown()
				for _, key := range all {
					q.AddRateLimited(key)
				}
				sleep(200 * time.Millisecond) // client-go adds delayed keys asynchronously
				after := retained()
				const still = 2 * time.Second
				from := cpu()
				sleep(still)
				idle := cpu() - from
				runtime.KeepAlive(q)
				return []float64{float64(after-before) / keys, float64(idle) / float64(time.Millisecond) / still.Seconds()}, nil
			}}, nil
		},
	}
}

func sleep(d time.Duration) { time.Sleep(d) } //nolint:forbidigo // The benchmarks measure real idle time.
