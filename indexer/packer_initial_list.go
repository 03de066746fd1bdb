package indexer

import (
	"context"

	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

// initialListCompression tracks the compression that Packer.Handle does during the initial list.
type initialListCompression struct {
	pendingKeys []types.NamespacedName // keys not yet considered for compression
	compressor  *wire.Packer           // created on first use
	dictionary  *wire.Dictionary       // the dictionary that compressor uses
	stats       Sweep                  // Ratio, Freed and Took are not set
	totals      sizeTotals
	err         error
}

// Handle is an event handler that compresses the initial list as it arrives, which lowers peak
// memory at startup. It ignores all other changes. It blocks the indexer while it compresses or
// waits for Sweep, so uncompressed objects cannot pile up. Register it last, so that the other
// handlers have already updated the state that PackConfig.Live reads.
func (p *Packer) Handle(c Change) {
	if !c.Initial || c.New == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.initialList.pendingKeys = append(p.initialList.pendingKeys, c.Key)
	if keys := p.initialList.pendingKeys; len(keys) >= p.initialBatchSize() {
		p.compressInitialBatch(keys)
		clear(keys) // A key's name shares memory with its object, so do not retain the keys.
		p.initialList.pendingKeys = keys[:0]
	}
}

// initialBatchSize returns how many keys Handle collects before it compresses their objects.
func (p *Packer) initialBatchSize() int {
	if p.dictionary == nil {
		return p.cfg.InitialBatch
	}
	return storeBatchSize
}

// compressInitialBatch compresses the idle objects among keys, and leaves the rest to Sweep.
func (p *Packer) compressInitialBatch(keys []types.NamespacedName) {
	if p.initialList.err != nil {
		return
	}
	var idle []objectRef
	for _, key := range keys {
		if ref, ok := p.indexer.lookup(key); ok && p.shouldCompress(ref) {
			idle = append(idle, ref)
		}
	}
	p.initialList.stats.Idle += len(idle)
	if p.initialList.err = p.ensureDictionary(idle, &p.initialList.stats); p.initialList.err != nil || p.dictionary == nil {
		return
	}
	codec, err := p.initialListCompressor()
	if err != nil {
		p.initialList.err = err
		return
	}
	var totals sizeTotals
	p.initialList.stats.Packed += p.compressAndStore(context.Background(), codec, idle, &totals)
	p.initialList.totals.merge(totals)
	p.dropDictionaryIfStale(totals)
}

// initialListCompressor returns a fast compressor, which is reused until the dictionary changes.
func (p *Packer) initialListCompressor() (*wire.Packer, error) {
	if p.initialList.dictionary == p.dictionary {
		return p.initialList.compressor, nil
	}
	codec, err := p.dictionary.QuickPacker()
	if err != nil {
		return nil, err
	}
	p.initialList.compressor, p.initialList.dictionary = codec, p.dictionary
	return codec, nil
}

// takeInitialListStats returns and resets the compression statistics of the initial list. Once the
// cache has synced, or if Handle has been idle since the previous call, it also frees the initial list's compressor.
func (p *Packer) takeInitialListStats() (Sweep, sizeTotals, error) {
	state := p.initialList
	p.initialList = initialListCompression{pendingKeys: state.pendingKeys, compressor: state.compressor, dictionary: state.dictionary}
	if p.indexer.isSynced() || state.stats.Idle == 0 && state.compressor != nil {
		p.initialList = initialListCompression{}
	}
	return state.stats, state.totals, state.err
}
