package indexer_test

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/klog/v2"
	"k8s.io/klog/v2/ktesting"

	"millrace/fifo"
	"millrace/indexer"
	"millrace/wire"
)

// pipeline is a FIFO and the indexer that consumes it.
type pipeline struct {
	f *fifo.FIFO
	x *indexer.Indexer
}

func newPipeline() *pipeline {
	x := indexer.New("things")
	return &pipeline{fifo.New(x, fifo.Config{}), x}
}

// start runs a new FIFO and indexer until the test ends.
func start(t *testing.T, handlers ...func(indexer.Change)) *pipeline {
	t.Helper()
	c := newPipeline()
	runUntilTestEnds(t, func(ctx context.Context) error { return c.x.Run(ctx, c.f, handlers...) })
	return c
}

func (c *pipeline) list(t *testing.T, version string, objects ...*wire.Object) {
	t.Helper()
	c.f.Begin()
	for _, o := range objects {
		must(t, c.f.Item(o))
	}
	c.f.Commit(version)
}

func synced(x *indexer.Indexer) bool {
	select {
	case <-x.Synced():
		return true
	default:
		return false
	}
}

// Guarantee 4: event handlers run one at a time, in order, after the cache has been updated.
func TestHandlersRunInOrderAfterCacheUpdate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var reported []string
		var c *pipeline
		see := func(who string) func(indexer.Change) {
			return func(change indexer.Change) {
				held := "gone"
				if o, ok := c.x.Object(change.Key); ok {
					held = o.ResourceVersion()
				}
				reported = append(reported, who+" "+show(change)+", store: "+held)
			}
		}
		ready := make(chan struct{})
		first := func(change indexer.Change) { <-ready; see("first")(change) }
		c = start(t, first, func(change indexer.Change) { see("second")(change) })
		c.list(t, "2", obj(t, "a", "u1", "1"))
		close(ready)
		synctest.Wait()
		must(t, c.f.Update(obj(t, "a", "u1", "3")))
		synctest.Wait()
		must(t, c.f.Delete(obj(t, "a", "u1", "4")))
		synctest.Wait()
		want := []string{
			"first create a - u1@1 initial, store: 1",
			"second create a - u1@1 initial, store: 1",
			"first update a u1@1 u1@3, store: 3",
			"second update a u1@1 u1@3, store: 3",
			"first delete a u1@4 -, store: gone",
			"second delete a u1@4 -, store: gone",
		}
		if got := strings.Join(reported, "\n"); got != strings.Join(want, "\n") {
			t.Errorf("handler calls:\n%s\nwant:\n%s", got, strings.Join(want, "\n"))
		}
	})
}

// Guarantee 5: the cache is synced only after handlers have received the initial list.
func TestSyncedMeansThatHandlersHaveSeenAllInitialObjects(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		seen := 0
		c := start(t, func(indexer.Change) { time.Sleep(time.Second); seen++ })
		var objects []*wire.Object
		for name := range strings.FieldsSeq("a b c d e") {
			objects = append(objects, obj(t, name, "u", "1"))
		}
		c.list(t, "2", objects...)
		time.Sleep(4500 * time.Millisecond)
		if synced(c.x) {
			t.Errorf("synced after the handler saw %d objects, want only after all 5", seen)
		}
		<-c.x.Synced()
		if seen != 5 || c.x.Stats().Objects != 5 {
			t.Errorf("synced after the handler saw %d objects and %d were cached, want 5 and 5", seen, c.x.Stats().Objects)
		}
	})
}

func TestCacheBecomesSyncedAfterEmptyInitialList(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := start(t)
		synctest.Wait()
		if synced(c.x) {
			t.Error("synced before the initial list")
		}
		c.list(t, "7")
		<-c.x.Synced()
		must(t, c.x.WaitFor(t.Context(), "7"))
	})
}

func TestRunReturnsPromptlyOnCancel(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, begin := newPipeline(), time.Now()
		ctx, cancel := context.WithCancel(t.Context())
		time.AfterFunc(time.Second, cancel)
		if err := c.x.Run(ctx, c.f); err != nil || time.Since(begin) != time.Second {
			t.Errorf("Run returned %v after %v, want nil when it is cancelled after 1s", err, time.Since(begin))
		}
	})
}

func TestRunDrainsClosedFIFO(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newPipeline()
		x := c.x
		c.list(t, "3", obj(t, "a", "u1", "1"), obj(t, "b", "u2", "2"))
		c.f.Close()
		must(t, x.Run(t.Context(), c.f))
		if x.Stats().Objects != 2 || x.ResourceVersion() != "3" || !synced(x) {
			t.Errorf("after Run, Stats = %+v at version %s, want 2 objects at version 3 in a synced cache", x.Stats(), x.ResourceVersion())
		}
	})
}

func TestRunReturnsErrorIfIndexerIsAlreadyRunning(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := start(t)
		synctest.Wait()
		if err := c.x.Run(t.Context(), c.f); err == nil {
			t.Error("a second Run returned nil, want an error")
		}
	})
}

func TestHandlerPanicPropagatesAndLeavesCacheIntact(t *testing.T) {
	c := newPipeline()
	x := c.x
	c.list(t, "3", obj(t, "a", "u1", "1"))
	func() {
		defer func() {
			if recover() != "boom" {
				t.Error("the handler's panic did not reach the caller of Run")
			}
		}()
		_ = x.Run(t.Context(), c.f, func(indexer.Change) { panic("boom") })
	}()
	if o, ok := x.Object(key("a")); !ok || o.ResourceVersion() != "1" || x.ResourceVersion() != "3" {
		t.Error("the cache lacks the change that the handler received")
	}
	c.f.Close()
	if err := x.Run(t.Context(), c.f); err != nil || !synced(x) {
		t.Errorf("a second Run returned %v and synced is %v, want nil and true", err, synced(x))
	}
}

func TestResyncReplaysCacheToHandlers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var reported []string
		c := start(t, func(change indexer.Change) { reported = append(reported, show(change)) })
		c.list(t, "3", obj(t, "b", "u2", "2"), obj(t, "a", "u1", "1"))
		<-c.x.Synced()
		reported = nil
		c.f.Resync()
		synctest.Wait()
		if got := strings.Join(reported, "\n"); got != "update a u1@1 u1@1 resync\nupdate b u2@2 u2@2 resync" {
			t.Errorf("handler calls:\n%s", got)
		}
	})
}

// Guarantee 12: if an index function panics on an object, other objects and indexes are unaffected.
func TestOnlyTheFirstPanicOfAnIndexFunctionIsLogged(t *testing.T) {
	c := newPipeline()
	x := c.x
	indexer.AddIndex(x, "picky", func(*wire.Object, func(string)) { panic("boom") })
	c.list(t, "3", obj(t, "a", "u1", "1"), obj(t, "b", "u2", "2"))
	c.f.Close()
	logger := ktesting.NewLogger(t, ktesting.NewConfig(ktesting.BufferLogs(true)))
	must(t, x.Run(klog.NewContext(t.Context(), logger), c.f))
	logs := logger.GetSink().(ktesting.Underlier).GetBuffer().String()
	if strings.Count(logs, "\n") != 1 || !strings.Contains(logs, `err="panic: boom" indexer="things" index="picky"`) {
		t.Errorf("two panics logged %q, want one line that names the panic, the indexer and the index", logs)
	}
	if len(x.Failures()) != 2 || x.Stats().Objects != 2 || !synced(x) {
		t.Errorf("Failures = %v and Stats = %+v, want 2 failures and 2 objects in a synced cache", x.Failures(), x.Stats())
	}
}
