// Package ch3 puts a queue between the watch and the handler.
package ch3

import (
	"context"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"millrace/examples/learn/ch2"
)

// endOfList follows the first list through the queue. No object has this key.
const endOfList = ""

// A DeltaFIFO queues keys in arrival order, each with its pending deltas.
type DeltaFIFO struct {
	Synced chan struct{} // closed when the first list has been processed

	mu      sync.Mutex
	order   []string
	pending map[string][]ch2.Delta
	known   map[string]metav1.Object // what the cache will hold once the queue is empty
	listed  bool
	wake    chan struct{}
}

// NewDeltaFIFO returns an empty queue.
func NewDeltaFIFO() *DeltaFIFO {
	return &DeltaFIFO{Synced: make(chan struct{}), pending: map[string][]ch2.Delta{}, known: map[string]metav1.Object{}, wake: make(chan struct{}, 1)}
}

// Apply queues a delta. It never waits for the handler.
func (f *DeltaFIFO) Apply(d ch2.Delta) {
	key := d.Object.GetName()
	if d.Type == ch2.Deleted {
		delete(f.known, key)
	} else {
		f.known[key] = d.Object
	}
	f.push(key, d)
}

// Replace compares a list with known, because the cache lacks objects that are still queued.
// Only the Reflector's goroutine uses known and listed.
func (f *DeltaFIFO) Replace(listed map[string]metav1.Object) {
	for _, d := range ch2.Diff(f.known, listed) {
		f.Apply(d)
	}
	if !f.listed {
		f.listed = true
		f.push(endOfList, ch2.Delta{})
	}
}

func (f *DeltaFIFO) push(key string, d ch2.Delta) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.pending[key] == nil {
		f.order = append(f.order, key)
	}
	f.pending[key] = append(f.pending[key], d)
	select {
	case f.wake <- struct{}{}:
	default: // a wake-up is already pending
	}
}

// Run passes the queued deltas to process until ctx is done.
func (f *DeltaFIFO) Run(ctx context.Context, process func(ch2.Delta)) {
	for {
		select {
		case <-f.wake:
		case <-ctx.Done():
			return
		}
		f.mu.Lock()
		order, pending := f.order, f.pending
		f.order, f.pending = nil, map[string][]ch2.Delta{}
		f.mu.Unlock()
		for _, key := range order {
			if key == endOfList {
				close(f.Synced)
				continue
			}
			for _, d := range pending[key] {
				process(d)
			}
		}
	}
}

// An Informer connects a Reflector, a DeltaFIFO, an Indexer and a handler.
type Informer struct {
	Reflector ch2.Reflector
	FIFO      *DeltaFIFO
	Cache     *ch2.Indexer
}

// NewInformer returns an informer for one resource in one namespace.
func NewInformer(client rest.Interface, namespace, resource string, handler func(ch2.Delta)) *Informer {
	fifo := NewDeltaFIFO()
	return &Informer{ch2.Reflector{Client: client, Namespace: namespace, Resource: resource, Store: fifo}, fifo, ch2.NewIndexer(handler)}
}

// Run reads the watch on one goroutine and calls the handler on another.
func (i *Informer) Run(ctx context.Context) {
	var wg sync.WaitGroup
	wg.Go(func() { i.Reflector.Run(ctx) })
	wg.Go(func() { i.FIFO.Run(ctx, i.Cache.Apply) })
	wg.Wait()
}
