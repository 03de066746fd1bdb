package main

import "context"

// RunWorkers takes keys from queue and reconciles them, on the given number of goroutines.
//
//   - If reconcile fails, retry the key after 5 ms. Double the delay after each further failure of that key, up to a
//     limit of one minute. Never give up. After a success, keep nothing about the key.
//   - While a key waits for its retry, the workers reconcile other keys. A key has at most one pending retry.
//   - Pass ctx to reconcile, so that a shutdown cancels its requests.
//   - When ctx is done, shut the queue down. Return once the running reconciles have finished.
func RunWorkers(ctx context.Context, queue *WorkQueue, workers int, reconcile func(ctx context.Context, key string) error) {
}
