package oracle

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	theirs "k8s.io/client-go/util/workqueue"
	"pgregory.net/rapid"

	ours "millrace/workqueue"
)

// An op is one work queue operation.
type op struct {
	Do    string // the queue method to call, such as Add, AddRateLimited, Get or Done, or "wait" to advance the clock
	Key   string
	Delay time.Duration // used by AddAfter and wait
}

func (o op) String() string {
	words := []string{o.Do}
	if o.Key != "" {
		words = append(words, o.Key)
	}
	if o.Delay != 0 {
		words = append(words, o.Delay.String())
	}
	return strings.Join(words, " ")
}

// Both queues use exponential backoff with these bounds.
const (
	baseDelay = 10 * time.Millisecond
	maxDelay  = 200 * time.Millisecond
)

// queues applies the same operations to client-go's queue and Millrace's queue.
type queues struct {
	theirs theirs.TypedRateLimitingInterface[string]
	ours   *ours.Queue[string]

	held   []string        // keys returned by Get and not yet Done
	failed map[string]bool // keys that have failed since Get last returned them
}

func newQueues() *queues {
	return &queues{
		theirs: theirs.NewTypedRateLimitingQueue(theirs.NewTypedItemExponentialFailureRateLimiter[string](baseDelay, maxDelay)),
		ours:   ours.New(ours.Config[string]{Limiter: ours.Exponential(baseDelay, maxDelay)}),
		failed: map[string]bool{},
	}
}

// do applies the operation to Millrace's queue and to client-go's. It then advances the clock slightly, so that no two delays expire at the same time.
func (q *queues) do(t *testing.T, o op) (mismatch string) {
	t.Helper()
	switch o.Do {
	case "Add":
		q.theirs.Add(o.Key)
		q.ours.Add(o.Key, ours.Cause{})
	case "AddAfter":
		q.theirs.AddAfter(o.Key, o.Delay)
		q.ours.AddAfter(o.Key, o.Delay, ours.Cause{})
	case "AddRateLimited", "AddRateLimitedWithin", "AddTroubled":
		q.fail(o)
	case "Forget":
		q.theirs.Forget(o.Key)
		q.ours.Forget(o.Key)
	case "Get":
		mismatch = q.get(t)
	case "Done":
		q.held = slices.DeleteFunc(q.held, func(k string) bool { return k == o.Key })
		q.theirs.Done(o.Key)
		q.ours.Done(o.Key)
	case "ShutDown":
		q.theirs.ShutDown()
		q.ours.ShutDown()
	case "wait":
		time.Sleep(o.Delay)
	default:
		t.Fatalf("no such operation: %v", o)
	}
	time.Sleep(1009 * time.Nanosecond)
	synctest.Wait()
	return mismatch
}

// fail requeues a key with backoff in both queues. It calls AddRateLimited on client-go's queue, and the method named by o.Do
// on Millrace's queue, with arguments that should give the same delay.
func (q *queues) fail(o op) {
	q.failed[o.Key] = true
	q.theirs.AddRateLimited(o.Key)
	switch o.Do {
	case "AddRateLimitedWithin":
		q.ours.AddRateLimitedWithin(o.Key, 0, 2*maxDelay, ours.Cause{})
	case "AddTroubled":
		q.ours.AddTroubled(o.Key, 0, 2*maxDelay, ours.Cause{})
	default:
		q.ours.AddRateLimited(o.Key, ours.Cause{})
	}
}

// get calls Get on both queues, unless it would block, and returns any mismatch.
func (q *queues) get(t *testing.T) string {
	t.Helper()
	if q.theirs.Len() == 0 && !q.theirs.ShuttingDown() {
		return ""
	}
	theirKey, over := q.theirs.Get()
	ourKey, _, err := q.ours.Get(t.Context())
	if theirKey != ourKey || over != (err != nil) {
		return fmt.Sprintf("client-go hands out %q (shut down: %t), ours %q (%v)", theirKey, over, ourKey, err)
	}
	if !over {
		q.held = append(q.held, ourKey)
		q.failed[ourKey] = false
	}
	return ""
}

// compare returns any mismatch in queue length or failure counts. It does not modify the queues.
func (q *queues) compare() string {
	if their, our := q.theirs.Len(), q.ours.Len(); their != our {
		return fmt.Sprintf("client-go has %d keys ready, ours %d", their, our)
	}
	if q.theirs.ShuttingDown() {
		return "" // after shutdown, client-go still counts failures for keys that it drops
	}
	for _, key := range queueKeys {
		if their, our := q.theirs.NumRequeues(key), q.ours.NumRequeues(key); their != our {
			return fmt.Sprintf("client-go counts %d failures of %s, ours %d", their, key, our)
		}
	}
	return ""
}

// perform applies ops to Millrace's queue and to client-go's, and returns the first mismatch, or "". It skips operations on which the queues differ by design.
func perform(t *testing.T, ops []op, skipped map[queueException]int) (mismatch string) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		t.Helper()
		q := newQueues()
		defer q.theirs.ShutDown()
		for i, o := range slices.Concat(ops, drainOps) {
			if x, meant := q.exception(o); meant {
				skipped[x]++
				continue
			}
			mismatch = q.do(t, o)
			if mismatch == "" {
				mismatch = q.compare()
			}
			if mismatch != "" {
				mismatch = fmt.Sprintf("operation %d, %v: %s", i+1, o, mismatch)
				return
			}
		}
	})
	return mismatch
}

var queueKeys = []string{"a", "b", "c", "d"}

// drainOps lists the operations that empty both queues: wait for all delays to expire, shut down, and get the remaining keys.
// Both queues must return those keys in the same order.
var drainOps = slices.Concat(
	[]op{{Do: "wait", Delay: 2 * time.Second}}, forEachKey("Get"), forEachKey("Done"),
	[]op{{Do: "wait", Delay: 2 * time.Second}, {Do: "ShutDown"}}, forEachKey("Get"), forEachKey("Done"), forEachKey("Get"),
)

func forEachKey(do string) (ops []op) {
	for _, key := range queueKeys {
		o := op{Do: do}
		if do != "Get" {
			o.Key = key
		}
		ops = append(ops, o)
	}
	return ops
}

// anyOp generates a random operation. ShutDown is rare, because most operations are no-ops after it.
func anyOp() *rapid.Generator[op] {
	return rapid.Custom(func(t *rapid.T) op {
		kinds := []string{"Get", "Add", "Done", "AddRateLimited", "AddAfter", "wait", "Forget", "AddRateLimitedWithin", "AddTroubled"}
		o := op{Do: rapid.SampledFrom(kinds).Draw(t, "do")}
		if rapid.IntRange(0, 60).Draw(t, "rare") == 60 {
			o.Do = "ShutDown"
		}
		switch o.Do {
		case "Add", "AddAfter", "AddRateLimited", "AddRateLimitedWithin", "AddTroubled", "Forget", "Done":
			o.Key = rapid.SampledFrom(queueKeys).Draw(t, "key")
		}
		switch o.Do {
		case "AddAfter":
			o.Delay = time.Duration(rapid.IntRange(-1, 100).Draw(t, "ms")) * time.Millisecond
		case "wait":
			o.Delay = time.Duration(rapid.IntRange(1, 100).Draw(t, "ms")) * time.Millisecond
		}
		return o
	})
}

func TestQueueMatchesClientGoOnRandomOperations(t *testing.T) {
	skipped := map[queueException]int{}
	rapid.Check(t, func(r *rapid.T) {
		ops := rapid.SliceOfN(anyOp(), 1, 80).Draw(r, "operations")
		if mismatch := perform(t, ops, skipped); mismatch != "" {
			r.Fatalf("%s\n%v", mismatch, ops)
		}
	})
	for x := range queueScenarios {
		if skipped[x] == 0 {
			t.Errorf("no operation triggered the exception: %s", x)
		}
	}
}
