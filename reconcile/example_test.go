package reconcile_test

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/reconcile"
	"millrace/workqueue"
)

// This example runs one worker, which reconciles a key three times. The third reconcile stops the pool, as SIGTERM would.
func Example() {
	q := workqueue.New(workqueue.Config[types.NamespacedName]{Name: "foo"})
	ctx, stop := context.WithCancel(context.Background())

	attempt := 0
	reconcileFoo := func(ctx context.Context, key types.NamespacedName) (reconcile.Result, error) {
		attempt++
		fmt.Println("reconcile", key, "because of", reconcile.Causes(ctx))
		switch attempt {
		case 1:
			return reconcile.Result{Requeue: true}, nil
		case 2:
			return reconcile.Result{RequeueAfter: time.Millisecond}, nil
		default:
			stop()
			return reconcile.Result{}, reconcile.Terminal(nil)
		}
	}
	synced := make(chan struct{})
	pool := reconcile.NewPool("foo", q, reconcileFoo, reconcile.PoolConfig{
		Workers: 1,
		Sources: []reconcile.Source{{Name: "foos", Synced: synced}},
		Trace: reconcile.Trace{OnReconcile: func(r reconcile.Reconciled) {
			fmt.Println("         ", r.Outcome)
		}},
	})

	q.AddLow(types.NamespacedName{Namespace: "ci", Name: "bar"}, workqueue.Cause{Source: "foos", Event: "initial"})
	close(synced) // mark the cache as synced, as an indexer does after its initial list
	fmt.Println("stopped:", pool.Run(ctx))
	// Output:
	// reconcile ci/bar because of [foos initial]
	//           requeue
	// reconcile ci/bar because of [foo requeue]
	//           requeue_after
	// reconcile ci/bar because of [foo requeue-after]
	//           success
	// stopped: <nil>
}

// This example stops a pool during a reconcile, as SIGTERM would. Workers take no new keys. After the drain
// timeout the reconcile's context is cancelled, and Run waits for the reconcile to return.
func Example_shuttingDown() {
	q := workqueue.New(workqueue.Config[types.NamespacedName]{
		Name: "foo",
		// An interrupted reconcile counts as failed, and shutdown drops keys in backoff. Use a long backoff so
		// that the key cannot become ready first and change the output.
		Limiter: workqueue.Exponential(time.Minute, time.Hour),
	})
	signalled, signal := context.WithCancel(context.Background())
	begun := make(chan struct{})
	slow := func(ctx context.Context, key types.NamespacedName) (reconcile.Result, error) {
		fmt.Println("reconcile", key)
		close(begun)
		<-signalled.Done()
		fmt.Println("soft stop: it goes on")
		<-ctx.Done()
		fmt.Println("hard stop:", context.Cause(ctx))
		return reconcile.Result{}, ctx.Err()
	}
	pool := reconcile.NewPool("foo", q, slow, reconcile.PoolConfig{Workers: 1, DrainTimeout: 2 * time.Second})
	stopped := make(chan error)
	go func() { stopped <- pool.Run(signalled) }()

	for _, name := range []string{"slow", "next"} {
		q.Add(types.NamespacedName{Namespace: "ci", Name: name}, workqueue.Cause{Source: "foos", Event: "create"})
	}
	<-begun
	fmt.Println("signal")
	signal()
	fmt.Println("stopped:", <-stopped)
	fmt.Println("left for the next process:", q.Len())
	// Output:
	// reconcile ci/slow
	// signal
	// soft stop: it goes on
	// hard stop: the drain timeout expired during shutdown
	// stopped: pool foo: interrupted the reconciles that were still running 2s after shutdown began
	// left for the next process: 1
}

// laggingCache is a fake cache that advances only when it receives a resourceVersion.
type laggingCache struct {
	versions chan string
	at       string
}

func (c *laggingCache) WaitFor(ctx context.Context, resourceVersion string) error {
	fmt.Println("   the gate waits for", resourceVersion)
	select {
	case c.at = <-c.versions:
		fmt.Println("   the cache is at", c.at)
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

func (*laggingCache) Rewinds() int { return 0 }

// A reconcile creates a pod and is requeued before the pod reaches the cache. The Gate delays the second
// reconcile, which would otherwise create a duplicate pod.
func Example_readYourWrites() {
	q := workqueue.New(workqueue.Config[types.NamespacedName]{Name: "foo"})
	pods, gate := &laggingCache{versions: make(chan string, 1)}, reconcile.NewGate()
	ctx, stop := context.WithCancel(context.Background())

	reconcileFoo := func(_ context.Context, key types.NamespacedName) (reconcile.Result, error) {
		if pods.at == "12" {
			fmt.Println("reconcile", key, "sees its pod")
			stop()
			return reconcile.Result{}, nil
		}
		fmt.Println("reconcile", key, "sees no pod, and makes one")
		gate.Wrote(key, pods, "12")                                           // the resourceVersion from the create response
		time.AfterFunc(20*time.Millisecond, func() { pods.versions <- "12" }) // the watch event arrives later
		return reconcile.Result{RequeueAfter: time.Nanosecond}, nil
	}
	pool := reconcile.NewPool("foo", q, reconcileFoo, reconcile.PoolConfig{Gate: gate})
	q.Add(types.NamespacedName{Namespace: "ci", Name: "bar"}, workqueue.Cause{Source: "foos", Event: "create"})
	fmt.Println("stopped:", pool.Run(ctx))
	// Output:
	// reconcile ci/bar sees no pod, and makes one
	//    the gate waits for 12
	//    the cache is at 12
	// reconcile ci/bar sees its pod
	// stopped: <nil>
}

// Retrying cannot fix an invalid spec, so the error is marked terminal.
func ExampleTerminal() {
	err := fmt.Errorf("read spec of ci/bar: %w", reconcile.Terminal(errors.New("replicas is negative")))
	fmt.Println(err)
	fmt.Println(reconcile.IsTerminal(err))
	// Output:
	// read spec of ci/bar: replicas is negative
	// true
}
