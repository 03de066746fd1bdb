package fifo_test

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"

	"k8s.io/apimachinery/pkg/types"

	"millrace/fifo"
)

// lockedStore is a store that the producer and the consumer can use concurrently.
type lockedStore struct {
	sync.Mutex
	store
}

func (s *lockedStore) Known(key types.NamespacedName) (types.UID, string, bool) {
	s.Lock()
	defer s.Unlock()
	return s.store.Known(key)
}

func (s *lockedStore) take(e fifo.Entry) error {
	s.Lock()
	defer s.Unlock()
	return s.store.take(e)
}

// Guarantee 14: a full queue blocks the producer only during the initial list, never during a watch or a relist.
// The initial list queues a copy of every object, so without blocking the queue's memory use would have no limit.
func TestFullQueueBlocksProducerOnlyDuringInitialList(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &lockedStore{store: store{}}
		q := fifo.New(s, fifo.Config{MaxInitialBacklog: 10})
		give := func(n int, take func(i int)) (given *int, over chan struct{}) {
			given, over = new(int), make(chan struct{})
			go func() {
				defer close(over)
				for *given < n {
					q.Room(t.Context())
					take(*given)
					*given++
				}
			}()
			return given, over
		}
		pop := func() {
			if err := q.Pop(t.Context(), s.take); err != nil {
				t.Error(err)
			}
			synctest.Wait()
		}
		item := func(i int) { _ = q.Item(obj(t, fmt.Sprintf("pod-%03d", i), "u", fmt.Sprint(i+1))) }
		q.Begin()
		given, over := give(100, item)
		synctest.Wait()
		if *given != 10 || q.Len() != 10 {
			t.Errorf("with no consumer: %d produced and %d queued, want 10 each", *given, q.Len())
		}
		pop()
		if *given != 11 {
			t.Errorf("%d produced after one Pop, want 11", *given)
		}
		for range 89 {
			pop()
		}
		<-over
		if q.Len() != 10 {
			t.Errorf("%d queued at the end of the list, want 10", q.Len())
		}
		q.Commit("100")
		_, over = give(100, func(i int) { _ = q.Update(obj(t, fmt.Sprintf("pod-%03d", i), "u", fmt.Sprint(i+200))) })
		<-over
		q.Begin()
		_, over = give(100, func(i int) { _ = q.Item(obj(t, fmt.Sprintf("pod-%03d", i), "u", fmt.Sprint(i+400))) })
		<-over // a relist needs no backpressure: most of its objects are already cached
		if q.Len() != 100 {
			t.Errorf("%d queued, want 100", q.Len())
		}
	})
}

func TestBlockedProducerResumesOnCancelOrClose(t *testing.T) {
	for name, end := range map[string]func(*fifo.FIFO, context.CancelFunc){
		"context cancelled": func(_ *fifo.FIFO, stop context.CancelFunc) { stop() },
		"queue closed":      func(q *fifo.FIFO, _ context.CancelFunc) { q.Close() },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, stop := context.WithCancel(t.Context())
				defer stop()
				q := fifo.New(store{}, fifo.Config{MaxInitialBacklog: 1})
				q.Begin()
				_ = q.Item(obj(t, "pod", "u", "1"))
				over := make(chan struct{})
				go func() {
					defer close(over)
					q.Room(ctx)
				}()
				synctest.Wait()
				select {
				case <-over:
					t.Error("Room did not block")
				default:
				}
				end(q, stop)
				<-over
			})
		})
	}
}
