package oracle

import (
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/client-go/util/workqueue"
)

type retryQueue = workqueue.TypedRateLimitingInterface[string]

// newRetryQueue returns a client-go queue whose backoff starts at a minute.
func newRetryQueue(t *testing.T) retryQueue {
	t.Helper()
	q := workqueue.NewTypedRateLimitingQueue(workqueue.NewTypedItemExponentialFailureRateLimiter[string](time.Minute, time.Hour))
	t.Cleanup(q.ShutDown)
	return q
}

// processAfter waits for d, processes every ready key and returns those keys.
func processAfter(q retryQueue, d time.Duration) (processed []string) {
	for elapse(d); q.Len() > 0; {
		key, _ := q.Get()
		q.Done(key)
		processed = append(processed, key)
	}
	return processed
}

func TestClientGoQueueMergesEventsAndRetriesOnlyOnRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := newRetryQueue(t)
		q.Add("a")
		q.Add("a")
		expectEqual(t, "after two events", processAfter(q, 0), []string{"a"})
		expectEqual(t, "without Forget", processAfter(q, time.Hour), nil)
		q.AddRateLimited("a")
		expectEqual(t, "NumRequeues", q.NumRequeues("a"), 1)
		q.Forget("a")
		expectEqual(t, "retry that Forget did not remove", processAfter(q, time.Minute), []string{"a"})
	})
}

func TestClientGoKeyWithoutDoneIsNeverProcessedAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := newRetryQueue(t)
		q.Add("a")
		q.Get()
		q.Add("a")
		q.Add("b")
		expectEqual(t, "without Done", processAfter(q, time.Hour), []string{"b"})
		q.Done("a")
		expectEqual(t, "after Done", processAfter(q, 0), []string{"a"})
	})
}

func TestClientGoQueueKeepsTheEarlierTimerAcrossAReconcile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := newRetryQueue(t)
		q.AddAfter("a", time.Minute)
		q.AddAfter("a", time.Hour)
		q.Add("a")
		expectEqual(t, "immediately", processAfter(q, 0), []string{"a"})
		expectEqual(t, "after the earlier delay", processAfter(q, time.Minute), []string{"a"})
		expectEqual(t, "after the later delay", processAfter(q, time.Hour), nil)
	})
}

func TestClientGoEventBypassesBackoffButKeepsTheFailureCount(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := newRetryQueue(t)
		q.AddRateLimited("a")
		expectEqual(t, "during the backoff", processAfter(q, time.Second), nil)
		q.Add("a")
		expectEqual(t, "after an event", processAfter(q, 0), []string{"a"})
		expectEqual(t, "NumRequeues", q.NumRequeues("a"), 1)
	})
}
