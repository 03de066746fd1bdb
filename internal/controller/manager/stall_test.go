package manager

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/fifo"
	"millrace/handler"
	"millrace/indexer"
	"millrace/wire"
	"millrace/workqueue"
)

// A stallFixture has two informers. The event handler of the pods informer can be blocked.
type stallFixture struct {
	t           *testing.T
	pods, tasks Informer
	stall       chan struct{} // if non-nil, the handler blocks until this is closed
	queue       *workqueue.Queue[types.NamespacedName]
}

func (s *stallFixture) handle(indexer.Change) {
	if s.stall != nil {
		<-s.stall
	}
}

// sendUpdate delivers an update with resourceVersion n to an informer.
func (s *stallFixture) sendUpdate(c Informer, name string, n int) {
	s.t.Helper()
	o, err := wire.Scan(wire.JSON, fmt.Appendf(nil, `{"metadata":{"namespace":"ci","name":%q,"uid":"of-%s","resourceVersion":"%d"}}`, name, name, n))
	must(s.t, err)
	must(s.t, c.FIFO.Update(o))
}

// An event handler that blocks for ten minutes delays only its own informer. Updates are coalesced per object
// in the meantime, and all are delivered when the handler resumes.
func TestStalledHandlerBlocksOnlyItsInformer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const objects, changes = 100, 50
		s := &stallFixture{t: t, stall: make(chan struct{}), queue: workqueue.New(workqueue.Config[types.NamespacedName]{})}
		ctx, stop := context.WithCancel(t.Context())
		ended := make(chan error)
		for _, c := range []*Informer{&s.pods, &s.tasks} {
			*c = Informer{Indexer: indexer.New("things")}
			c.FIFO = fifo.New(c.Indexer, fifo.Config{})
			c.FIFO.Begin()
			c.FIFO.Commit("1")
		}
		go func() { ended <- s.pods.Run(ctx, s.pods.FIFO, s.handle, handler.Enqueue("pods", s.queue)) }()
		go func() { ended <- s.tasks.Run(ctx, s.tasks.FIFO) }()

		version := 1
		for range changes {
			for i := range objects {
				version++
				s.sendUpdate(s.pods, fmt.Sprint("pod-", i), version)
			}
			time.Sleep(10 * time.Minute / changes)
			s.sendUpdate(s.tasks, "task", version)
		}
		synctest.Wait()
		if n := s.pods.FIFO.Len(); n > objects {
			t.Errorf("%d entries wait for a stalled handler, of %d objects", n, objects)
		}
		if got, want := s.tasks.ResourceVersion(), fmt.Sprint(version); got != want {
			t.Errorf("the other resource's cache is at %s, want %s", got, want)
		}

		close(s.stall)
		synctest.Wait()
		if got, want := s.pods.ResourceVersion(), fmt.Sprint(version); got != want || s.pods.FIFO.Len() != 0 {
			t.Errorf("when the handler has gone on the cache is at %s, want %s, and %d entries wait", got, want, s.pods.FIFO.Len())
		}
		if n := s.queue.Len(); n != objects {
			t.Errorf("%d of %d keys were enqueued", n, objects)
		}
		stop()
		for range 2 {
			if err := <-ended; err != nil {
				t.Error(err)
			}
		}
	})
}
