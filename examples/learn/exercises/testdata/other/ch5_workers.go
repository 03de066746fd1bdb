package main

import (
	"context"
	"sync"
	"time"
)

// RunWorkers counts failures, and waits for each retry on a goroutine that the next reconcile cancels.
func RunWorkers(ctx context.Context, queue *WorkQueue, workers int, reconcile func(ctx context.Context, key string) error) {
	type retry struct {
		failures int
		cancel   func()
	}
	var retries sync.Map
	process := func(key string) {
		defer queue.Done(key)
		failures := 0
		if last, ok := retries.LoadAndDelete(key); ok {
			last.(retry).cancel()
			failures = last.(retry).failures
		}
		if reconcile(ctx, key) == nil {
			return
		}
		waiting, cancel := context.WithCancel(ctx)
		retries.Store(key, retry{failures + 1, cancel})
		go func() {
			select {
			case <-time.After(min(5*time.Millisecond<<min(failures, 20), time.Minute)):
				queue.Add(key)
			case <-waiting.Done():
			}
		}()
	}
	context.AfterFunc(ctx, queue.ShutDown)
	stopped := make(chan struct{})
	for range workers {
		go func() {
			for key, ok := queue.Get(); ok; key, ok = queue.Get() {
				process(key)
			}
			stopped <- struct{}{}
		}()
	}
	for range workers {
		<-stopped
	}
}
