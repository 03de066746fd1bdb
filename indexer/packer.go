package indexer

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"millrace/wire"
)

// PackConfig configures which objects are compressed, and when. The zero value is valid.
type PackConfig struct {
	// After is how long an object must go without reads or writes before it is packed. Two reads
	// within After unpack it. The default is 10 minutes; active objects are read every few seconds.
	// Objects from the initial list are idle from the start.
	After time.Duration

	// Every is the interval between sweeps. The default is one minute, or After if that is shorter.
	// An idle object is packed at most two sweeps late.
	Every time.Duration

	// Live, if set, reports whether an object is in use, for example by a running owner. Such an
	// object is not packed. Live is called without any cache lock, so it may read any cache.
	Live func(*wire.Object) bool

	// Crowd is how many objects of the initial list Handle collects before it starts packing. The
	// default is 1024 and the minimum is 64. A higher value lets a small list sync without packing,
	// and gives the first dictionary more samples.
	Crowd int

	Trace PackTrace
}

// PackTrace holds optional hooks. Run and Sweep call them without holding a lock.
type PackTrace struct {
	// Swept is called after each sweep.
	Swept func(Sweep)
}

// Sweep describes one pass over the cache, including what Handle packed since the previous pass.
type Sweep struct {
	Idle   int // objects that were eligible for packing
	Packed int // objects that were packed
	// Dictionary is true if a new dictionary was trained.
	Dictionary bool
	// Ratio is the packed size divided by the plain size, or 0 if nothing was packed. Freed is the
	// difference in bytes.
	Ratio float64
	Freed int64
	Took  time.Duration
}

// Packer compresses ("packs") the idle objects of an Indexer. Readers, handlers and the FIFO see no
// difference, except that reading a packed object takes about 30 µs longer.
type Packer struct {
	indexer *Indexer
	cfg     PackConfig
	running atomic.Bool

	mu          sync.Mutex // held while a sweep or Handle is packing
	initialList initialListState

	// dictionary is the current compression dictionary, or nil until enough objects are idle.
	dictionary *wire.Dictionary
	// baselineRatio is the dictionary's compression ratio when it was trained. lostBytes is the
	// memory lost since then by compressing worse than that.
	baselineRatio, lostBytes float64
}

const (
	// minSamples is the fewest idle objects that are representative enough to train a dictionary.
	minSamples = 64
	// ratioTolerance allows for normal variation between sweeps before lostBytes grows.
	ratioTolerance = 1.25
	// dictionaryCostFactor estimates a dictionary's memory from its size: the decoder and the
	// shared strings double it.
	dictionaryCostFactor = 2
	// swapBatchSize is how many packed objects are stored per acquisition of the cache's lock.
	swapBatchSize = 32
)

// NewPacker returns a Packer for x, which must have only one. It starts no goroutines.
func NewPacker(x *Indexer, cfg PackConfig) *Packer {
	if cfg.After <= 0 {
		cfg.After = 10 * time.Minute
	}
	if cfg.Every <= 0 {
		cfg.Every = min(time.Minute, cfg.After)
	}
	if cfg.Crowd <= 0 {
		cfg.Crowd = 1024
	}
	cfg.Crowd = max(cfg.Crowd, minSamples)
	if cfg.Live == nil {
		cfg.Live = func(*wire.Object) bool { return false }
	}
	ticks := (cfg.After + cfg.Every - 1) / cfg.Every
	x.clock.idleTicks.Store(uint32(min(ticks, 1<<30)))
	return &Packer{indexer: x, cfg: cfg}
}

// Run sweeps periodically until ctx is done, and then returns nil. It returns an error if it is
// already running, or if a compressor cannot be created.
func (p *Packer) Run(ctx context.Context) error {
	if !p.running.CompareAndSwap(false, true) {
		return fmt.Errorf("packer of %s runs already", p.indexer.name)
	}
	defer p.running.Store(false)
	ticker := time.NewTicker(p.cfg.Every)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		}
		if err := p.Sweep(ctx); err != nil {
			return fmt.Errorf("pack %s: %w", p.indexer.name, err)
		}
	}
}

// Sweep advances the access clock and packs idle objects until ctx is done. Use either Sweep or
// Run, not both.
func (p *Packer) Sweep(ctx context.Context) error {
	s, err := p.sweep(ctx)
	if err == nil && p.cfg.Trace.Swept != nil {
		p.cfg.Trace.Swept(s)
	}
	return err
}

func (p *Packer) sweep(ctx context.Context) (Sweep, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	start := time.Now()
	p.indexer.clock.ticks.Add(1)
	s, totals, err := p.takeInitialListStats()
	if err != nil {
		return s, err
	}
	idle := p.idleObjects()
	s.Idle += len(idle)
	if err := p.ensureDictionary(idle, &s); err != nil {
		return s, err
	}
	if p.dictionary != nil && len(idle) > 0 {
		packed, err := p.pack(ctx, idle, &s)
		if err != nil {
			return s, err
		}
		totals.merge(packed)
	}
	s.Ratio, s.Freed = totals.ratio(), int64(totals.plainBytes-totals.packedBytes)
	s.Took = time.Since(start)
	return s, nil
}

func (p *Packer) idleObjects() []cellRef {
	snap := p.indexer.snapshot("")
	var idle []cellRef
	for ref := range snap.all {
		if p.isPackable(ref) {
			idle = append(idle, ref)
		}
	}
	return idle
}

func (p *Packer) isPackable(ref cellRef) bool {
	return ref.cell.plain != nil && p.indexer.clock.isIdle(ref.lastAccess.Load()) && !p.cfg.Live(ref.cell.plain)
}

// pack compresses the idle objects. Objects from the initial list use the fast compressor, because
// there may be many and startup needs the CPU. The rest use the stronger compressor.
func (p *Packer) pack(ctx context.Context, idle []cellRef, s *Sweep) (totals sizeTotals, err error) {
	i := partition(idle, func(ref cellRef) bool { return ref.lastAccess.Load() < firstTick })
	for _, part := range []struct {
		packer func() (*wire.Packer, error)
		refs   []cellRef
	}{{p.dictionary.QuickPacker, idle[:i]}, {p.dictionary.Packer, idle[i:]}} {
		if len(part.refs) == 0 {
			continue
		}
		codec, err := part.packer() // takes several megabytes, so it is not kept between sweeps
		if err != nil {
			return totals, err
		}
		s.Packed += p.packWith(ctx, codec, part.refs, &totals)
	}
	p.dropDictionaryIfStale(totals)
	return totals, nil
}

// partition moves the matching refs to the front and returns their count.
func partition(refs []cellRef, matches func(cellRef) bool) (n int) {
	for i, ref := range refs {
		if matches(ref) {
			refs[n], refs[i] = refs[i], refs[n]
			n++
		}
	}
	return n
}

// packWith compresses objects outside the cache's lock, and returns how many it stored.
func (p *Packer) packWith(ctx context.Context, codec *wire.Packer, idle []cellRef, totals *sizeTotals) (n int) {
	batch := make([]packedCell, 0, swapBatchSize)
	for i := 0; i < len(idle) && ctx.Err() == nil; i++ {
		ref := idle[i]
		packed := codec.Pack(ref.cell.plain)
		if packed == nil {
			p.indexer.clock.recordWrite(ref.lastAccess, false) // Otherwise every sweep would retry this object.
			continue
		}
		if batch = append(batch, packedCell{ref, packed}); len(batch) == swapBatchSize {
			n += p.indexer.storePacked(batch, totals)
			batch = batch[:0]
		}
	}
	return n + p.indexer.storePacked(batch, totals)
}

// packedCell pairs a packed object with the cell that it was packed from.
type packedCell struct {
	cellRef
	packed *wire.Packed
}

// storePacked stores packed objects, except those that were read or written in the meantime. It
// returns how many it stored, and adds their sizes to totals.
func (x *Indexer) storePacked(batch []packedCell, totals *sizeTotals) (n int) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, d := range batch {
		if x.clock.isIdle(d.lastAccess.Load()) && x.swapLocked(d.cellRef, cell{packed: d.packed}) {
			totals.add(d.cell.plain, d.packed)
			n++
		}
	}
	x.packs.Add(int64(n))
	return n
}
