package main

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"time"

	"millrace/bench/objects"
	"millrace/bench/server"
	"millrace/fifo"
	"millrace/indexer"
	"millrace/transform"
	"millrace/wire"
)

const manyPacked = 20_000

// packing measures the memory per compressed object in the cache. It measures twice: with a compression dictionary
// trained on other runs of the same Tasks, and with a dictionary trained on different Tasks (metric suffix "-new").
func packing(resource server.Resource, f wire.Format, row string) experiment {
	return experiment{
		name: "heap-packed-" + row,
		metrics: []metric{
			{id: "heap-packed-" + row, unit: "B/object", target: 0.08, peerOf: "heap-plain-" + row},
			{id: "heap-packed-" + row + "-new", unit: "B/object", target: 0.12, peerOf: "heap-plain-" + row},
		},
		prepare: func(context.Context) (*bench, error) {
			training, err := objects.New(8, objects.Dictionary)
			if err != nil {
				return nil, err
			}
			measured, err := objects.New(7, objects.Measured)
			if err != nil {
				return nil, err
			}
			run := func(ctx context.Context, _ side) ([]float64, error) {
				usual, err := packed(ctx, resource, f, training, measured)
				if err != nil {
					return nil, err
				}
				freeMemory()
				unseen, err := packed(ctx, resource, f, training.EveryOther(true), measured.EveryOther(false))
				return []float64{usual, unseen}, err
			}
			return &bench{run: run}, nil
		},
	}
}

// packed returns the heap bytes that the cache uses per compressed object. Before it measures, it adds and deletes a separate
// set of training objects, from which the cache builds its compression dictionary.
func packed(ctx context.Context, resource server.Resource, f wire.Format, training, measured *objects.Maker) (perObject float64, err error) {
	samples, err := server.Spec{Resource: resource, Objects: 2000}.Scanned(f, training)
	if err != nil {
		return 0, err
	}
	all, err := server.Spec{Resource: resource, Objects: manyPacked}.Scanned(f, measured)
	if err != nil {
		return 0, err
	}
	empty := retained()
	var last indexer.Sweep
	x := indexer.New(string(resource))
	p := indexer.NewPacker(x, indexer.PackConfig{After: time.Minute, Every: time.Minute, Trace: indexer.PackTrace{Swept: func(s indexer.Sweep) { last = s }}})
	if err := fill(x, samples, fifo.Added); err != nil {
		return 0, err
	}
	if err := settle(ctx, x, p); err != nil {
		return 0, fmt.Errorf("compress the training objects: %w", err)
	}
	if err := fill(x, samples, fifo.Deleted); err != nil {
		return 0, err
	}
	if err := fill(x, all, fifo.Added); err != nil {
		return 0, err
	}
	if err := settle(ctx, x, p); err != nil {
		return 0, fmt.Errorf("compress the measured objects: %w", err)
	}
	if last.Dictionary || x.Stats().Dictionaries != 1 {
		return 0, errors.New("the measured objects trained a new dictionary, which invalidates the measurement")
	}
	full := retained()
	runtime.KeepAlive(samples)
	runtime.KeepAlive(all)
	runtime.KeepAlive(x)
	runtime.KeepAlive(p)
	return float64(full-empty) / manyPacked, nil
}

// fill applies one delta per object to the store, after the default transform.
func fill(x *indexer.Indexer, all []*wire.Object, what fifo.DeltaType) error {
	cut := transform.Default()
	for _, o := range all {
		kept, err := cut(o)
		if err != nil {
			return err
		}
		x.Apply(fifo.Entry{Key: o.Key(), ResourceVersion: o.ResourceVersion(), Deltas: []fifo.Delta{{Type: what, Object: kept.Own(), UID: o.UID()}}})
	}
	return nil
}

// settle runs the sweeps that compress a store's idle objects, and checks that at least 99% of the objects end up compressed.
func settle(ctx context.Context, x *indexer.Indexer, p *indexer.Packer) error {
	for range 3 {
		if err := p.Sweep(ctx); err != nil {
			return err
		}
	}
	if s := x.Stats(); s.Plain.Objects*100 > s.Objects {
		return fmt.Errorf("%d of %d objects are not compressed", s.Plain.Objects, s.Objects)
	}
	return nil
}
