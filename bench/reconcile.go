package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/bench/server"
	"millrace/wire"
)

// A replay is a benchmark that measures the CPU time per watch event, from reading the socket until a worker has read the cached objects.
// As in the TaskRun controller, each event of a TaskRun or its pod enqueues the TaskRun, and each reconcile reads both objects.
//
// A replay can also measure only TaskRuns or only pods. It then neither watches nor reads the other resource.
// A timer enqueues the TaskRun whenever the unwatched resource would have had an event.
type replay struct {
	spec    server.Spec
	watched []server.Resource
	// sampleEvery makes the worker save every Nth object that it reads from the cache.
	// After the measurement, the saved objects are compared with those that the server sent.
	sampleEvery int
	// tolerance is the fraction by which the number of cache reads may differ from the expected number. There are fewer reads when the
	// workqueue merges several events into one reconcile.
	tolerance float64
}

func reconcileExperiments() []experiment {
	of := func(watched ...server.Resource) replay {
		spec := server.Spec{Objects: 1000, Seed: 7, Replay: server.Replay{Runs: 500, Window: 7 * time.Second}}
		return replay{spec: spec, watched: watched, sampleEvery: 53, tolerance: 0.02}
	}
	return []experiment{
		of(server.TaskRuns).experiment("taskrun"),
		of(server.Pods).experiment("pod"),
		of(server.TaskRuns, server.Pods).experiment("both"),
	}
}

func (r replay) experiment(name string) experiment {
	return experiment{
		name: "reconcile-cpu-" + name,
		metrics: []metric{
			// Do not set noisy, which reports the fastest round. A busy machine handles several events per wake-up, so its CPU time per event is too low.
			{id: "reconcile-cpu-" + name, unit: "µs/event", target: reconcileTarget},
			{id: "reconcile-reads-" + name, unit: "reads/event"},
		},
		prepare: r.prepare,
	}
}

func formatOf(r server.Resource) wire.Format {
	if r == server.Pods {
		return wire.Protobuf
	}
	return wire.JSON
}

func (r replay) prepare(ctx context.Context) (*bench, error) {
	t, err := newTraffic(r.spec, r.watched)
	if err != nil {
		return nil, err
	}
	var servers []*server.Server
	done := func() {
		for _, s := range servers {
			s.Close()
		}
	}
	for _, resource := range r.watched {
		spec := r.spec
		spec.Resource, spec.Formats = resource, []wire.Format{formatOf(resource)}
		s, err := server.Start(ctx, spec)
		if err != nil {
			done()
			return nil, err
		}
		servers = append(servers, s)
	}
	return &bench{func(ctx context.Context, who side) ([]float64, error) { return r.measure(ctx, who, t, servers) }, done}, nil
}

func (r replay) measure(ctx context.Context, who side, t *traffic, servers []*server.Server) ([]float64, error) {
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	c, err := who.controller(ctx, servers...)
	if err != nil {
		return nil, err
	}
	defer c.Stop()
	w := &worker{replay: r, controller: c, traffic: t, unread: t.finalVersions(), done: make(chan struct{})}
	var working sync.WaitGroup
	working.Go(func() { c.Work(ctx, w.reconcile) })
	freeMemory()
	from := cpu()
	err = w.play(ctx, servers)
	took := cpu() - from
	cancel()
	working.Wait()
	if err := errors.Join(err, w.err, t.checkValues(w.samples), t.checkReads(w.reads, r.tolerance)); err != nil {
		return nil, err
	}
	events := float64(len(t.digests))
	return []float64{float64(took) / float64(time.Microsecond) / events, float64(w.reads) / events}, nil
}

// A worker stands in for a reconciler during one benchmark round. It reads the cached objects of each queued key.
type worker struct {
	replay
	controller controller
	traffic    *traffic

	unread  map[string]bool // the objects' final resourceVersions that the worker has not read yet
	done    chan struct{}   // closed when unread is empty
	reads   int             // reads that found an object
	samples []metav1.Object
	err     error
}

// play tells the servers to send their watch events, and waits until the worker has read the final version of every object.
func (w *worker) play(ctx context.Context, servers []*server.Server) error {
	for _, s := range servers {
		if err := s.Begin(ctx); err != nil {
			return err
		}
	}
	err := server.Play(ctx, w.traffic.unwatchedTimes, func(i int) error {
		w.controller.Enqueue(w.traffic.unwatchedKeys[i])
		return nil
	})
	select {
	case <-w.done:
		return err
	case <-ctx.Done():
		return fmt.Errorf("wait for the worker to read the final versions: %w", ctx.Err())
	}
}

func (w *worker) reconcile(key types.NamespacedName) {
	pod, replayed := w.traffic.podOf[key]
	if !replayed {
		return // a completed run from the initial list
	}
	if slices.Contains(w.watched, server.TaskRuns) {
		w.record(w.controller.TaskRun(key))
	}
	if slices.Contains(w.watched, server.Pods) {
		w.record(w.controller.Pod(pod))
	}
}

func (w *worker) record(o metav1.Object, found bool, err error) {
	if err != nil {
		w.err = err
	}
	if !found {
		return
	}
	if w.reads++; w.reads%w.sampleEvery == 0 {
		w.samples = append(w.samples, o)
	}
	if version := o.GetResourceVersion(); w.unread[version] {
		if delete(w.unread, version); len(w.unread) == 0 {
			close(w.done)
		}
	}
}
