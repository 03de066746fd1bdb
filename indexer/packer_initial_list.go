package indexer

import (
	"context"

	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

// initialListState tracks the packing that Handle does during the initial list.
type initialListState struct {
	pendingKeys []types.NamespacedName // keys that have not been considered for packing yet
	packer      *wire.Packer           // created on first use
	dictionary  *wire.Dictionary       // the dictionary that packer uses
	stats       Sweep                  // Ratio, Freed and Took are not set
	totals      sizeTotals
	err         error
}

// Handle is an event handler that packs the initial list as it arrives, so that startup does not
// need memory for every object uncompressed. It packs on the indexer's goroutine, so the list
// cannot outrun it, and it waits for any running sweep. Register it last, so that the other
// handlers have already updated what PackConfig.Live reports. Handle ignores all other changes.
func (p *Packer) Handle(c Change) {
	if !c.Initial || c.New == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.initialList.pendingKeys = append(p.initialList.pendingKeys, c.Key)
	if keys := p.initialList.pendingKeys; len(keys) >= p.initialBatchSize() {
		p.packInitialBatch(keys)
		clear(keys) // Keys share memory with their objects.
		p.initialList.pendingKeys = keys[:0]
	}
}

// initialBatchSize returns how many keys Handle collects before it packs them.
func (p *Packer) initialBatchSize() int {
	if p.dictionary == nil {
		return p.cfg.Crowd
	}
	return swapBatchSize
}

// packInitialBatch packs the idle objects among keys. Later sweeps handle the rest.
func (p *Packer) packInitialBatch(keys []types.NamespacedName) {
	if p.initialList.err != nil {
		return
	}
	var idle []cellRef
	for _, key := range keys {
		if ref, ok := p.indexer.lookup(key); ok && p.isPackable(ref) {
			idle = append(idle, ref)
		}
	}
	p.initialList.stats.Idle += len(idle)
	if p.initialList.err = p.ensureDictionary(idle, &p.initialList.stats); p.initialList.err != nil || p.dictionary == nil {
		return
	}
	codec, err := p.initialListCodec()
	if err != nil {
		p.initialList.err = err
		return
	}
	var totals sizeTotals
	p.initialList.stats.Packed += p.packWith(context.Background(), codec, idle, &totals)
	p.initialList.totals.merge(totals)
	p.dropDictionaryIfStale(totals)
}

// initialListCodec returns a fast compressor, which is reused until the dictionary changes.
func (p *Packer) initialListCodec() (*wire.Packer, error) {
	if p.initialList.dictionary == p.dictionary {
		return p.initialList.packer, nil
	}
	codec, err := p.dictionary.QuickPacker()
	if err != nil {
		return nil, err
	}
	p.initialList.packer, p.initialList.dictionary = codec, p.dictionary
	return codec, nil
}

// takeInitialListStats returns and resets the totals of Handle. Once the cache has synced, it also
// frees Handle's compressor.
func (p *Packer) takeInitialListStats() (Sweep, sizeTotals, error) {
	state := p.initialList
	p.initialList = initialListState{pendingKeys: state.pendingKeys, packer: state.packer, dictionary: state.dictionary}
	if p.indexer.isSynced() {
		p.initialList = initialListState{}
	}
	return state.stats, state.totals, state.err
}
