package crcache

import (
	"context"
	"errors"
	"time"

	"millrace/indexer"
)

// changesPerSweep limits the uncompressed objects during a mass update. A sweep compresses what has not changed since the previous one.
const changesPerSweep = 10_000

// A compressor decides when an informer's objects are compressed, and when their decoded values are dropped.
type compressor struct {
	store   *indexer.Indexer
	packer  *indexer.Packer
	period  time.Duration
	changes int // guarded by informer.mu
	due     chan struct{}
}

func newCompressor(store *indexer.Indexer, period time.Duration, decoded *decodedCache) *compressor {
	config := indexer.PackConfig{After: period, Every: period, KeepLabels: true, Quick: true}
	config.Trace.Swept = func(indexer.Sweep) { decoded.age() }
	return &compressor{store: store, packer: indexer.NewPacker(store, config), period: period, due: make(chan struct{}, 1)}
}

func (c *compressor) countChangeLocked() {
	if c.changes++; c.changes%changesPerSweep == 0 {
		signal(c.due)
	}
}

// finishInitialList frees the encoder that a long initial list has used, which is larger than a small cache.
// The packer does that in the second sweep after the last object.
func (c *compressor) finishInitialList() error {
	if c.store.Stats().Packs == 0 {
		return nil
	}
	return errors.Join(c.packer.Sweep(context.Background()), c.packer.Sweep(context.Background()))
}

func (c *compressor) run(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(c.period):
		case <-c.due:
		}
		if err := c.packer.Sweep(ctx); err != nil {
			return err
		}
	}
}
