package peer

import (
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue" //nolint:depguard // The benchmarks compare Millrace with this package.
)

// Queue is client-go's rate limiting queue.
type Queue struct {
	workqueue.TypedRateLimitingInterface[types.NamespacedName]
}

// NewQueue returns a queue with a constant backoff, or with the default rate limiter if backoff is zero.
func NewQueue(backoff time.Duration) Queue {
	limiter := workqueue.DefaultTypedControllerRateLimiter[types.NamespacedName]()
	if backoff > 0 {
		limiter = workqueue.NewTypedItemExponentialFailureRateLimiter[types.NamespacedName](backoff, backoff)
	}
	return Queue{workqueue.NewTypedRateLimitingQueue(limiter)}
}

// Get returns the next key, or false after the queue has shut down.
func (q Queue) Get() (types.NamespacedName, bool) {
	key, down := q.TypedRateLimitingInterface.Get()
	return key, !down
}
