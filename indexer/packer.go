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
	// After is how long an object must go without reads or writes before it is compressed. An
	// object that is read twice within After is stored uncompressed again. The default is 10
	// minutes; active objects are read every few seconds. Objects from the initial list are idle
	// from the start.
	After time.Duration

	// Every is the interval between passes over the cache that compress idle objects. The default
	// is one minute, or After if that is shorter. Compression can lag After by up to two intervals.
	Every time.Duration

	// Live, if set, reports whether an object is in use, for example by a running owner. Such an
	// object is not compressed. Live is called without any cache lock, so it may read any cache.
	Live func(*wire.Object) bool

	// InitialBatch is how many objects of the initial list Packer.Handle collects before it compresses
	// any. The default is 1024 and the minimum is 64. Handle does not compress a shorter list. A
	// higher value gives the first dictionary more samples.
	InitialBatch int

	// KeepLabels also stores the labels of a compressed object uncompressed, so that Metadata.Label is fast.
	KeepLabels bool

	// Quick uses the fast compressor for every object, instead of only for the initial list. That trades memory for CPU time.
	Quick bool

	Trace PackTrace
}

// PackTrace holds optional hooks. Run and Sweep call them without holding a lock.
type PackTrace struct {
	// Swept is called after each pass over the cache.
	Swept func(Sweep)
}

// Sweep holds the statistics of one compression pass over the cache. They include the objects that
// Packer.Handle compressed since the previous pass.
type Sweep struct {
	Idle   int // number of objects eligible for compression
	Packed int // number of objects compressed
	// Dictionary is true if a new dictionary was trained.
	Dictionary bool
	// Ratio is the compressed size divided by the original size, or 0 if nothing was compressed.
	// Freed is the number of bytes saved.
	Ratio float64
	Freed int64
	Took  time.Duration
}

// Packer compresses ("packs") the idle objects of an Indexer. Readers, handlers and the FIFO see no
// difference, except that reading a compressed object takes about 30 µs longer.
type Packer struct {
	indexer *Indexer
	cfg     PackConfig
	running atomic.Bool

	mu          sync.Mutex // held while Sweep or Handle compresses objects
	initialList initialListCompression

	// dictionary is the current compression dictionary, or nil until enough objects are idle.
	dictionary *wire.Dictionary
	// trainedCompressionRatio is how well the dictionary compressed when it was new. Later objects
	// may compress worse, and excessCompressedBytes is the memory that this has wasted so far.
	trainedCompressionRatio, excessCompressedBytes float64
}

const (
	// minDictionarySamples is the number of idle objects needed to train a dictionary.
	minDictionarySamples = 64
	// compressionRatioTolerance lets objects be 25% larger than the dictionary's trained ratio
	// predicts. Only the bytes beyond that count as wasted.
	compressionRatioTolerance = 1.25
	// dictionaryCostFactor converts a dictionary's size to its total memory use, which includes its
	// decoder and interned strings.
	dictionaryCostFactor = 2
	// storeBatchSize is how many compressed objects are stored each time the cache is locked.
	storeBatchSize = 32
)

// NewPacker returns a Packer for x. Create at most one per Indexer. It starts no goroutines.
func NewPacker(x *Indexer, cfg PackConfig) *Packer {
	if cfg.After <= 0 {
		cfg.After = 10 * time.Minute
	}
	if cfg.Every <= 0 {
		cfg.Every = min(time.Minute, cfg.After)
	}
	if cfg.InitialBatch <= 0 {
		cfg.InitialBatch = 1024
	}
	cfg.InitialBatch = max(cfg.InitialBatch, minDictionarySamples)
	if cfg.Live == nil {
		cfg.Live = func(*wire.Object) bool { return false }
	}
	ticks := (cfg.After + cfg.Every - 1) / cfg.Every
	x.objects.clock.idleThresholdTicks.Store(uint32(min(ticks, 1<<30)))
	return &Packer{indexer: x, cfg: cfg}
}

// Run compresses idle objects periodically until ctx is done, and then returns nil. It returns an
// error if it is already running, or if a compressor cannot be created.
func (p *Packer) Run(ctx context.Context) error {
	if !p.running.CompareAndSwap(false, true) {
		return fmt.Errorf("cache compressor (Packer) for %s is already running", p.indexer.name)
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
			return fmt.Errorf("compress cached %s: %w", p.indexer.name, err)
		}
	}
}

// Sweep makes one pass over the cache: it advances the access clock and compresses the idle
// objects. It stops early if ctx is done. Use either Sweep or Run, not both.
func (p *Packer) Sweep(ctx context.Context) error {
	s, err := p.compressionPass(ctx)
	if err == nil && p.cfg.Trace.Swept != nil {
		p.cfg.Trace.Swept(s)
	}
	return err
}

func (p *Packer) compressionPass(ctx context.Context) (Sweep, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	start := time.Now()
	p.indexer.objects.clock.ticks.Add(1)
	p.indexer.forgetDecodedUnless(p.cfg.Live)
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
		packed, err := p.compressIdle(ctx, idle, &s)
		if err != nil {
			return s, err
		}
		totals.merge(packed)
	}
	s.Ratio, s.Freed = totals.compressionRatio(), int64(totals.uncompressedBytes-totals.compressedBytes)
	s.Took = time.Since(start)
	return s, nil
}

func (p *Packer) idleObjects() []objectRef {
	snap := p.indexer.snapshotNamespace("")
	var idle []objectRef
	for ref := range snap.iterate {
		if p.shouldCompress(ref) {
			idle = append(idle, ref)
		}
	}
	return idle
}

func (p *Packer) shouldCompress(ref objectRef) bool {
	return ref.stored.uncompressed != nil && p.indexer.objects.clock.isIdle(ref.lastAccess.Load()) && !p.cfg.Live(ref.stored.uncompressed)
}

// compressIdle compresses the idle objects. Objects from the initial list use the fast compressor,
// because there may be many and startup needs the CPU. The rest use the stronger compressor.
func (p *Packer) compressIdle(ctx context.Context, idle []objectRef, s *Sweep) (totals sizeTotals, err error) {
	i := moveMatchesToFront(idle, func(ref objectRef) bool { return p.cfg.Quick || ref.lastAccess.Load() < firstTick })
	for _, part := range []struct {
		packer func() (*wire.Packer, error)
		refs   []objectRef
	}{{p.dictionary.QuickPacker, idle[:i]}, {p.dictionary.Packer, idle[i:]}} {
		if len(part.refs) == 0 {
			continue
		}
		codec, err := part.packer() // A compressor takes several megabytes, so it is not kept between passes.
		if err != nil {
			return totals, err
		}
		s.Packed += p.compressAndStore(ctx, codec, part.refs, &totals)
	}
	p.dropDictionaryIfStale(totals)
	return totals, nil
}

// moveMatchesToFront moves the matching refs to the front and returns their count.
func moveMatchesToFront(refs []objectRef, matches func(objectRef) bool) (n int) {
	for i, ref := range refs {
		if matches(ref) {
			refs[n], refs[i] = refs[i], refs[n]
			n++
		}
	}
	return n
}

// compressAndStore compresses objects outside the cache's lock, and returns how many it stored.
func (p *Packer) compressAndStore(ctx context.Context, codec *wire.Packer, idle []objectRef, totals *sizeTotals) (n int) {
	codec.KeepLabels = p.cfg.KeepLabels
	batch := make([]compressedReplacement, 0, storeBatchSize)
	for i := 0; i < len(idle) && ctx.Err() == nil; i++ {
		ref := idle[i]
		packed := codec.Pack(ref.stored.uncompressed)
		if packed == nil {
			p.indexer.objects.clock.recordWrite(ref.lastAccess, false) // The object cannot be compressed. Reset its idle time to delay the next attempt.
			continue
		}
		if batch = append(batch, compressedReplacement{ref, packed}); len(batch) == storeBatchSize {
			n += p.indexer.storeCompressed(batch, totals)
			batch = batch[:0]
		}
	}
	return n + p.indexer.storeCompressed(batch, totals)
}

// compressedReplacement pairs a cached object with the compressed copy that will replace it.
type compressedReplacement struct {
	objectRef
	compressed *wire.Packed
}

// storeCompressed replaces objects with their compressed copies, unless they were read or written
// in the meantime. It returns how many it stored, and adds their sizes to totals.
func (x *Indexer) storeCompressed(batch []compressedReplacement, totals *sizeTotals) (n int) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, d := range batch {
		if x.objects.clock.isIdle(d.lastAccess.Load()) && x.replaceIfUnchangedLocked(d.objectRef, storedObject{compressed: d.compressed}) {
			totals.add(d.stored.uncompressed, d.compressed)
			n++
		}
	}
	x.counts.compressions.Add(int64(n))
	return n
}
