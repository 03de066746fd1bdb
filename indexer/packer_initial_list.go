package indexer

import (
	"context"

	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

// initialListState tracks the compression that Packer.Handle does during the initial list.
type initialListState struct {
	pendingKeys []types.NamespacedName // keys not yet considered for compression
	compressor  *wire.Packer           // created on first use
	dictionary  *wire.Dictionary       // the dictionary that packer uses
	stats       Sweep                  // Ratio, Freed and Took are not set
	totals      sizeTotals
	err         error
}

// Handle is an event handler that compresses the initial list as it arrives, so that startup does
// not need memory for every object uncompressed. It ignores all other changes. It runs on the
// indexer's goroutine, so the list cannot outrun it, and it waits for any running sweep. Register
// it last, so that the other handlers have already updated the state that PackConfig.Live reads.
func (p *Packer) Handle(c Change) {
	if !c.Initial || c.New == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.initialList.pendingKeys = append(p.initialList.pendingKeys, c.Key)
	if keys := p.initialList.pendingKeys; len(keys) >= p.initialBatchSize() {
		p.compressInitialBatch(keys)
		clear(keys) // A stale key would keep its whole object in memory.
		p.initialList.pendingKeys = keys[:0]
	}
}

// initialBatchSize returns how many keys Handle collects before it compresses their objects.
func (p *Packer) initialBatchSize() int {
	if p.dictionary == nil {
		return p.cfg.Crowd
	}
	return storeBatchSize
}

// compressInitialBatch compresses the idle objects among keys. Later sweeps handle the rest.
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
// cache has synced, it also frees the initial list's compressor.
func (p *Packer) takeInitialListStats() (Sweep, sizeTotals, error) {
	state := p.initialList
	p.initialList = initialListState{pendingKeys: state.pendingKeys, compressor: state.compressor, dictionary: state.dictionary}
	if p.indexer.isSynced() {
		p.initialList = initialListState{}
	}
	return state.stats, state.totals, state.err
}
