package fifo

import "context"

// Room applies backpressure to the initial list. It blocks while at least Config.MaxInitialBacklog entries of
// that list are queued. It returns early if ctx is done or the FIFO is closed. The producer calls
// it before each Item.
//
// Without backpressure, startup could queue every object uncompressed, at ten times its cached
// size. A list can safely wait: if the server drops it, the retry skips the objects already
// received. A watch must not wait, because the server closes slow watches, which forces a relist.
func (f *FIFO) Room(ctx context.Context) {
	for f.initialListFillsQueue() {
		select {
		case <-f.wakeProducer:
		case <-ctx.Done():
			return
		}
	}
}

func (f *FIFO) initialListFillsQueue() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.initialListPending && f.notYetListed != nil && !f.closed && len(f.entriesByKey) >= f.cfg.MaxInitialBacklog
}
