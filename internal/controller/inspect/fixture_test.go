package inspect_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"millrace/fifo"
	"millrace/handler"
	"millrace/indexer"
	"millrace/internal/controller/inspect"
	"millrace/predicate"
	"millrace/reconcile"
	"millrace/reflector"
	"millrace/test/util/require"
	"millrace/wire"
	"millrace/workqueue"
)

// A fixture connects TaskRun and pod informers to a workqueue and a worker pool, as the controller does.
// The reflectors are not started: tests inject watch events with sendEvent.
type fixture struct {
	t         testing.TB
	inspector *inspect.Inspector
	control   *inspect.Controller
	queue     *workqueue.Queue[types.NamespacedName]
	pool      *reconcile.Pool
	fifos     map[string]*fifo.FIFO
	fn        reconcile.Func
	stop      func()
}

var build = types.NamespacedName{Namespace: "ci", Name: "build"}

func newFixture(tb testing.TB) *fixture {
	tb.Helper()
	r := &fixture{t: tb, fifos: map[string]*fifo.FIFO{}}
	r.fn = func(context.Context, types.NamespacedName) (reconcile.Result, error) { return reconcile.Result{}, nil }
	r.inspector = inspect.New("v1.2.3", func() bool { return true })
	r.control = r.inspector.Controller("taskrun", "taskruns")
	r.queue = workqueue.New(workqueue.Config[types.NamespacedName]{Limiter: workqueue.Exponential(time.Second, time.Minute),
		Trace: r.control.Queue(workqueue.Trace[types.NamespacedName]{})})
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 3)
	startInformer := func(resource string, handlers ...func(indexer.Change)) {
		x := indexer.New(resource)
		f := fifo.New(x, fifo.Config{})
		shown := r.inspector.Resource(resource)
		shown.Attach(reflector.New(&rest.RESTClient{}, resource, f, reflector.Config{Trace: shown.Source(reflector.Trace{})}), f, x)
		r.fifos[resource] = f
		go func() { ended <- x.Run(ctx, f, handlers...) }()
	}
	startInformer("taskruns", handler.WhenElse(predicate.GenerationChanged,
		handler.Enqueue("taskruns", r.queue), handler.Enqueue("taskruns", r.control.Dropped("its spec has not changed"))))
	startInformer("pods", handler.EnqueueOwner("pods", schema.GroupKind{Group: "tekton.dev", Kind: "TaskRun"}, r.queue))
	r.pool = reconcile.NewPool("taskrun", r.queue, func(ctx context.Context, key types.NamespacedName) (reconcile.Result, error) { return r.fn(ctx, key) },
		reconcile.PoolConfig{Workers: 2, ThrottleHotLoops: true, Trace: r.control.Pool(reconcile.Trace{})})
	r.control.Attach(r.queue, r.pool)
	go func() { ended <- r.pool.Run(ctx) }()
	r.stop = func() {
		cancel()
		for range 3 {
			if err := <-ended; err != nil && !errors.Is(err, context.Canceled) {
				tb.Error(err)
			}
		}
	}
	return r
}

// withFixture runs test with a new fixture under synctest's fake clock.
func withFixture(t *testing.T, test func(r *fixture)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		r := newFixture(t)
		defer r.stop()
		test(r)
	})
}

// sendEvent delivers a watch event to the informer of the given resource.
func (r *fixture) sendEvent(resource, name string, version, generation int, owner string) {
	r.t.Helper()
	o, err := wire.Scan(wire.JSON, fmt.Appendf(nil,
		`{"metadata":{"name":%q,"namespace":"ci","uid":"uid-of-%s","resourceVersion":"%d","generation":%d,`+
			`"ownerReferences":[{"apiVersion":"tekton.dev/v1","kind":"TaskRun","name":%q,"uid":"u"}]}}`,
		name, name, version, generation, owner))
	require.NoError(r.t, err)
	require.NoError(r.t, r.fifos[resource].Update(o))
}
