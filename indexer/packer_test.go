package indexer_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/fifo"
	"millrace/indexer"
	"millrace/wire"
)

// pod returns a pod that is large enough to be worth compressing.
func pod(tb testing.TB, name, version, phase string, labels ...string) *wire.Object {
	tb.Helper()
	head := string(obj(tb, name, "uid-of-"+name, version, append(labels, "app=web", "^run-of-"+name)...).Bytes())
	var containers []string
	for i := range 3 {
		containers = append(containers, fmt.Sprintf(`{"name":"step-%d",`+
			`"image":"registry.example.com/ci/go@sha256:2c1f0d3a90bd4d5c9d55","args":["-post_file","/tekton/run/%d/out","--","%s"]}`, i, i, name))
	}
	return scan(tb, strings.TrimSuffix(head, "}")+fmt.Sprintf(`,"spec":{"containers":[%s],`+
		`"restartPolicy":"Never"},"status":{"phase":%q,"podIP":"10.0.0.7"}}`, strings.Join(containers, ","), phase))
}

// makePods returns n similar, completed pods.
func makePods(tb testing.TB, n int) []*wire.Object {
	tb.Helper()
	pods := make([]*wire.Object, n)
	for i := range pods {
		pods[i] = pod(tb, fmt.Sprintf("p%03d", i), fmt.Sprint(i+1), "Succeeded")
	}
	return pods
}

// startPacker runs a Packer, which compresses idle objects in x, until the test ends.
func startPacker(t *testing.T, x *indexer.Indexer, cfg indexer.PackConfig) *indexer.Packer {
	t.Helper()
	packer := indexer.NewPacker(x, cfg)
	runUntilTestEnds(t, packer.Run)
	return packer
}

func expectPacked(t *testing.T, x *indexer.Indexer, plain, packed int) {
	t.Helper()
	synctest.Wait()
	if s := x.Stats(); s.Plain.Objects != plain || s.Packed.Objects != packed || s.Objects != plain+packed || s.Bytes != s.Plain.Bytes+s.Packed.Bytes {
		t.Errorf("%+v, want %d plain, %d packed", s, plain, packed)
	}
	must(t, x.Check())
}

// after advances the clock by d, plus one second so that a background compression pass can finish.
func after(d time.Duration) {
	time.Sleep(d + time.Second)
	synctest.Wait()
}

// Guarantee 11: compressing cached objects affects only speed and memory.
func TestIdleObjectIsKeptCompressedUntilItIsReadRepeatedly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pods := makePods(t, 100)
		x := indexerWith(t, pods...)
		startPacker(t, x, indexer.PackConfig{After: 10 * time.Minute})
		before := x.Stats().Bytes
		after(9 * time.Minute)
		x.Object(key("p000"))
		expectPacked(t, x, 100, 0)
		after(2 * time.Minute)
		expectPacked(t, x, 1, 99)
		s := x.Stats()
		if s.Packs != 99 || s.Unpacks != 0 || s.Dictionaries != 1 || s.DictionaryBytes == 0 || s.Bytes > before/2 {
			t.Errorf("Stats = %+v, want 99 Packs, no Unpacks, one dictionary and at most %d bytes", s, before/2)
		}
		after(9 * time.Minute)
		expectPacked(t, x, 0, 100)

		read := func(name string) {
			t.Helper()
			if o, ok := x.Object(key(name)); !ok || o.String() != "n/"+name+"@"+fmt.Sprint(1+num(name)) {
				t.Errorf("%s is %v", name, o)
			}
		}
		read("p001")
		expectPacked(t, x, 0, 100)
		after(11 * time.Minute) // wait until the object counts as idle again after the previous read
		read("p001")
		expectPacked(t, x, 0, 100)
		after(5 * time.Minute)
		read("p001")
		expectPacked(t, x, 1, 99)
		read("p001")
		if s := x.Stats(); s.Unpacks != 3 {
			t.Errorf("decompressed %d times, want 3", s.Unpacks)
		}
		after(11 * time.Minute)
		expectPacked(t, x, 0, 100)
	})
}

func num(name string) (n int) {
	_, _ = fmt.Sscanf(name, "p%d", &n)
	return n
}

// listed adds objects to the cache as part of the initial list.
func listed(x *indexer.Indexer, objects ...*wire.Object) {
	for _, o := range objects {
		d := added(o)
		d.Initial = true
		x.Apply(fifo.Entry{Key: o.Key(), Deltas: []fifo.Delta{d}})
	}
}

// Guarantee 11: compressing cached objects affects only speed and memory.
// Objects from the initial list may have been idle for a long time, so they are compressed without the usual idle period.
// A single read, as in a new leader's first reconcile, does not prevent that.
func TestInitiallyListedObjectsAreCompressedWithoutWaitingForIdlePeriod(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := indexer.New("things")
		listed(x, makePods(t, 100)...)
		startPacker(t, x, indexer.PackConfig{After: 10 * time.Minute, Live: func(o *wire.Object) bool { return o.Key().Name == "p042" }})
		after(50 * time.Second)
		expectPacked(t, x, 100, 0)
		x.Object(key("p001"))
		x.Object(key("p002"))
		x.Object(key("p002"))
		put(x, pod(t, "new", "900", "Running"))
		x.Apply(entry("p003", "", updated(pod(t, "p003", "901", "Succeeded"))))
		after(20 * time.Second)
		expectPacked(t, x, 4, 97) // the pods named "p042", "p002", "p003" and "new" stay uncompressed
		x.Object(key("p004"))
		x.Object(key("p004"))
		expectPacked(t, x, 4, 97)
		x.Object(key("p004"))
		expectPacked(t, x, 5, 96)
		after(12 * time.Minute)
		expectPacked(t, x, 1, 100)
	})
}

// startPipeline runs a FIFO, the indexer and a Packer. The returned function item adds objects to the FIFO as part of the initial list.
func startPipeline(t *testing.T, x *indexer.Indexer, cfg indexer.PackConfig, handlers ...func(indexer.Change)) (q *fifo.FIFO, item func(...*wire.Object)) {
	t.Helper()
	packer, q := startPacker(t, x, cfg), fifo.New(x, fifo.Config{})
	runUntilTestEnds(t, func(ctx context.Context) error { return x.Run(ctx, q, append(handlers, packer.Handle)...) })
	return q, func(objects ...*wire.Object) {
		for _, o := range objects {
			must(t, q.Item(o))
		}
		synctest.Wait()
	}
}

// Guarantee 11: compressing cached objects affects only speed and memory.
// A large initial list is compressed as it arrives, so the whole list is never in memory uncompressed.
// This must work without a spare CPU, so the indexer's own goroutine does the compression.
func TestLargeInitialListIsCompressedOnArrival(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := indexer.New("things")
		pods := makePods(t, 2000)
		sweeps := make(chan indexer.Sweep, 10)
		q, item := startPipeline(t, x, indexer.PackConfig{
			Live:  func(o *wire.Object) bool { return o.Key().Name == "p042" },
			Trace: indexer.PackTrace{Swept: func(s indexer.Sweep) { sweeps <- s }},
		})
		q.Begin()
		item(pods[:1000]...)
		expectPacked(t, x, 1000, 0)
		item(pods[1000:1024]...)
		expectPacked(t, x, 1, 1023)
		item(pods[1024:1055]...)
		expectPacked(t, x, 32, 1023)
		item(pods[1055])
		expectPacked(t, x, 1, 1055)
		item(pods[1056:]...)
		expectPacked(t, x, 1+16, 1983)
		q.Commit("2000")
		must(t, q.Add(pod(t, "late", "9001", "Succeeded")))
		expectPacked(t, x, 2+16, 1983)
		after(time.Minute)
		expectPacked(t, x, 2, 1999)
		if s := <-sweeps; s.Idle != 1999 || s.Packed != 1999 || !s.Dictionary || s.Ratio <= 0 || s.Ratio > 0.5 || s.Freed < 100*1999 {
			t.Errorf("the first sweep reported %+v, want 1999 objects compressed to under half with a new dictionary", s)
		}
		after(time.Minute)
		if s := <-sweeps; s.Packed != 0 || s.Freed != 0 {
			t.Errorf("the second sweep reported %+v, want nothing compressed", s)
		}
	})
}

// Reads must return correct objects while Packer.Handle and Packer.Sweep compress them concurrently.
func TestReadsAreCorrectWhileInitialListIsCompressed(t *testing.T) {
	x := indexer.New("things")
	packer := indexer.NewPacker(x, indexer.PackConfig{After: 1, Every: 1, InitialBatch: 64})
	q := fifo.New(x, fifo.Config{MaxInitialBacklog: 8})
	pods := makePods(t, 600)
	ctx, stop := context.WithCancel(t.Context())
	var all sync.WaitGroup
	all.Go(func() {
		must(t, x.Run(ctx, q, packer.Handle))
	})
	for range 2 {
		all.Go(func() {
			for i := 0; ctx.Err() == nil; i++ {
				if o, ok := x.Object(pods[i%len(pods)].Key()); ok && o.ResourceVersion() != pods[i%len(pods)].ResourceVersion() {
					t.Errorf("%s is read as %s", pods[i%len(pods)], o)
				}
				time.Sleep(50 * time.Microsecond)
			}
		})
	}
	all.Go(func() {
		// Run one compression pass per 50 listed objects. Each pass blocks the list, so a pass per object would take minutes on one CPU.
		for next := 0; ctx.Err() == nil; time.Sleep(50 * time.Microsecond) {
			if n := x.Stats().Objects; n >= min(next, len(pods)) {
				next = n + 50
				must(t, packer.Sweep(ctx))
			}
		}
	})
	q.Begin()
	for _, o := range pods {
		q.Room(ctx)
		must(t, q.Item(o))
	}
	q.Commit("600")
	<-x.Synced()
	for i := 0; i < 60_000 && x.Stats().Packs == 0; i++ { // the time of the first compression depends on scheduling
		time.Sleep(time.Millisecond)
	}
	stop()
	all.Wait()
	if s := x.Stats(); s.Objects != 600 || s.Packs == 0 {
		t.Errorf("after the list, Stats = %+v, want 600 objects and some Packs", s)
	}
	must(t, x.Check())
}

// An object that is read during a compression pass stays uncompressed, and must not count towards the bytes freed.
func TestCompressionStatsExcludeObjectsReadDuringCompression(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := indexer.New("things")
		listed(x, makePods(t, 100)...)
		var reported indexer.Sweep
		packer := indexer.NewPacker(x, indexer.PackConfig{
			Live: func(o *wire.Object) bool {
				if o.Key().Name == "p099" { // the last object that the compression pass examines
					for range 3 {
						x.Object(key("p007"))
					}
				}
				return false
			},
			Trace: indexer.PackTrace{Swept: func(s indexer.Sweep) { reported = s }},
		})
		must(t, packer.Sweep(t.Context()))
		expectPacked(t, x, 1, 99)
		before, after := 0, 0
		for k := range x.Keys() {
			g, _ := x.Metadata(k)
			if size, packed := g.Size(); packed {
				before, after = before+g.PlainSize(), after+size
			}
		}
		if reported.Idle != 100 || reported.Packed != 99 || reported.Freed != int64(before-after) || reported.Ratio != float64(after)/float64(before) {
			t.Errorf("sweep reported %+v, but %d bytes were compressed to %d", reported, before, after)
		}
	})
}

func TestInitialListProceedsWhileCompressionStatsCallbackIsBlocked(t *testing.T) {
	x := indexer.New("things")
	pods := makePods(t, 100)
	listed(x, pods...)
	reported, goOn := make(chan struct{}), make(chan struct{})
	packer := indexer.NewPacker(x, indexer.PackConfig{InitialBatch: 64, Trace: indexer.PackTrace{Swept: func(indexer.Sweep) { close(reported); <-goOn }}})
	swept, handled := make(chan error, 1), make(chan struct{})
	go func() { swept <- packer.Sweep(t.Context()) }()
	<-reported
	go func() {
		defer close(handled)
		for _, o := range pods {
			packer.Handle(indexer.Change{Type: indexer.Created, Key: o.Key(), New: o, Initial: true})
		}
	}()
	select {
	case <-handled:
	case <-time.After(time.Minute):
		t.Error("Handle is blocked by the Swept hook")
	}
	close(goOn)
	must(t, <-swept)
	<-handled
}

func TestObjectsInUseAreNotCompressedDuringInitialList(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := indexer.New("things")
		q, item := startPipeline(t, x, indexer.PackConfig{}, func(c indexer.Change) {
			if c.Key.Name == "p007" { // three reads mark an initially listed object as in use
				for range 3 {
					x.Object(c.Key)
				}
			}
		})
		q.Begin()
		pods := makePods(t, 1100)
		item(pods[:8]...)
		must(t, q.Update(pod(t, "p003", "5000", "Running")))
		must(t, q.Delete(pods[4]))
		item(pods[8:]...)
		q.Commit("5001")
		synctest.Wait()
		for name, plain := range map[string]bool{"p003": false, "p005": false, "p007": true} {
			before := x.Stats().Unpacks
			if o, ok := x.Object(key(name)); !ok || (x.Stats().Unpacks == before) != plain {
				t.Errorf("%s is %v, and plain: %v", name, o, !plain)
			}
		}
		if _, ok := x.Object(key("p004")); ok {
			t.Error("deleted pod p004 is still cached")
		}
		must(t, x.Check())
	})
}

// Guarantee 11: compressing cached objects affects only speed and memory.
func TestObjectMarkedAsInUseIsNotCompressed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := indexerWith(t, makePods(t, 80)...)
		var done atomic.Bool
		startPacker(t, x, indexer.PackConfig{After: time.Minute, Live: func(o *wire.Object) bool {
			return !done.Load() && strings.HasSuffix(o.Key().Name, "7")
		}})
		after(5 * time.Minute)
		expectPacked(t, x, 8, 72)
		done.Store(true)
		after(time.Minute)
		expectPacked(t, x, 0, 80)
	})
}

// Guarantee 11: compressing cached objects affects only speed and memory.
// Change notifications, indexes, reads and resyncs must behave the same for compressed objects.
func TestCompressionIsTransparentToReaders(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pods := makePods(t, 70)
		x := indexerWith(t, pods...)
		runs := indexer.AddIndex(x, "run", indexer.OwnerUID)
		startPacker(t, x, indexer.PackConfig{After: time.Minute})
		after(5 * time.Minute)
		expectPacked(t, x, 0, 70)

		if uid, version, ok := x.Known(key("p003")); uid != "uid-of-p003" || version != "4" || !ok {
			t.Errorf("known as %s, %s, %v", uid, version, ok)
		}
		for k := range x.Keys() {
			if k.Namespace != "n" || len(k.Name) != 4 {
				t.Errorf("key %s", k)
			}
		}
		wantKeys(t, runs, "run-of-p003", "p003")
		if s := x.Stats(); s.Unpacks != 0 {
			t.Errorf("metadata lookups decompressed %d objects, want 0", s.Unpacks)
		}
		p, ok, err := indexer.Read[corev1.Pod](x).Get(key("p003"))
		if err != nil || !ok || p.Status.Phase != "Succeeded" || len(p.Spec.Containers) != 3 {
			t.Errorf("read %v, %v, %v", p, ok, err)
		}
		reported := showAll(x.Apply(entry("p004", "", fifo.Delta{Type: fifo.Sync})))
		if reported != "update p004 uid-of-p004@5 uid-of-p004@5 resync" {
			t.Errorf("a resync of a compressed object reported %q, want a resync of version 5", reported)
		}
		expectPacked(t, x, 0, 70) // a resync leaves objects compressed

		c := x.Apply(entry("p005", "", updated(pod(t, "p005", "900", "Failed"))))
		if reported := showAll(c); reported != "update p005 uid-of-p005@6 uid-of-p005@900" || string(c[0].Old.Bytes()) != string(pods[5].Bytes()) {
			t.Errorf("an update of a compressed object reported %q, want version 6 with its original bytes, then 900", reported)
		}
		c = x.Apply(entry("p006", "", fifo.Delta{Type: fifo.Deleted, UID: "uid-of-p006", FinalStateUnknown: true}))
		if reported := showAll(c); reported != "delete p006 uid-of-p006@7 - unseen" || string(c[0].Old.Bytes()) != string(pods[6].Bytes()) {
			t.Errorf("a tombstone of a compressed object reported %q, want version 7 with its original bytes", reported)
		}
		if len(runs.Keys("run-of-p006")) != 0 || runs.Values() != 69 {
			t.Error("the index still contains the deleted pod")
		}
		expectPacked(t, x, 1, 68)
		late := indexer.AddIndex(x, "app", indexer.Label("app"))
		if got := len(late.Keys("web")); got != 69 {
			t.Errorf("an index that was added late finds %d objects, want 69", got)
		}
		if got := len(x.Objects("")); got != 69 {
			t.Errorf("the cache lists %d objects, want 69", got)
		}
	})
}

// Training a compression dictionary needs more than 60 objects.
func TestNothingIsCompressedUntilDictionaryIsTrained(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pods := makePods(t, 70)
		x := indexerWith(t, pods[:60]...)
		startPacker(t, x, indexer.PackConfig{After: time.Minute})
		after(10 * time.Minute)
		expectPacked(t, x, 60, 0)
		put(x, pods[60:]...)
		after(5 * time.Minute)
		expectPacked(t, x, 0, 70)
		put(x, pod(t, "one-more", "99", "Succeeded"))
		after(5 * time.Minute) // once the compression dictionary is trained, even one idle object is enough to compress
		expectPacked(t, x, 0, 71)
	})
}

// noise returns a pseudo-random string, which compresses poorly unless the dictionary contains it.
func noise(seed uint64, n int) string {
	r := rand.New(rand.NewPCG(seed, 11))
	b := make([]byte, n)
	for i := range b {
		b[i] = "abcdefghijklmnopqrstuvwxyz0123456789-/"[r.IntN(38)]
	}
	return string(b)
}

// recordSweeps starts background compression and records the statistics of every pass that finds idle objects.
func recordSweeps(t *testing.T, x *indexer.Indexer) *[]indexer.Sweep {
	t.Helper()
	var sweeps []indexer.Sweep
	startPacker(t, x, indexer.PackConfig{After: time.Minute, Trace: indexer.PackTrace{Swept: func(s indexer.Sweep) {
		if s.Idle > 0 {
			sweeps = append(sweeps, s)
		}
	}}})
	return &sweeps
}

// Guarantee 11: compressing cached objects affects only speed and memory.
// New objects may compress poorly with the current dictionary. Once they waste more memory than a new dictionary would take, a new one is trained.
// The old dictionary is freed when no object uses it any more.
func TestDictionaryIsRetrainedWhenNewObjectsCompressPoorly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := indexerWith(t, makePods(t, 100)...)
		list := recordSweeps(t, x)
		after(5 * time.Minute)
		theirs := noise(0, 4000)
		stranger := func(from, to int) {
			for i := from; i < to; i++ {
				put(x, scan(t, fmt.Sprintf(`{"metadata":{"namespace":"n","name":"s%03d","uid":"s%d",`+
					`"resourceVersion":"1"},"data":{"ca.crt":%q,"key":%q}}`, i, i, theirs, noise(uint64(1+i), 50))))
			}
		}
		stranger(0, 100)
		after(5 * time.Minute)
		stranger(100, 200)
		after(5 * time.Minute)
		sweeps := *list
		if len(sweeps) != 3 || !sweeps[0].Dictionary || sweeps[1].Dictionary || !sweeps[2].Dictionary {
			t.Fatalf("got the sweeps %+v, want three, with a new dictionary in the first and last", sweeps)
		}
		if sweeps[1].Ratio < 2*sweeps[0].Ratio || sweeps[2].Ratio > sweeps[1].Ratio/2 {
			t.Errorf("got the sweeps %+v, want the ratio to double in the second and halve in the third", sweeps)
		}
		if s := x.Stats(); s.Packed.Objects != 300 || s.Dictionaries != 2 {
			t.Errorf("Stats = %+v, want 300 compressed objects and 2 dictionaries", s)
		}
		all := x.Objects("")
		for _, o := range all { // covers objects compressed with either dictionary
			if !strings.Contains(string(o.Bytes()), o.Key().Name) {
				t.Errorf("%s is %s", o, o.Bytes())
			}
		}
		for _, o := range all {
			if name := o.Key().Name; name[0] == 'p' || num("p"+name[1:]) < 100 {
				remove(x, o)
			}
		}
		if s := x.Stats(); s.Dictionaries != 1 {
			t.Errorf("after deleting the old dictionary's objects, Stats = %+v, want 1 dictionary", s)
		}
	})
}

// Guarantee 11: compressing cached objects affects only speed and memory.
// A dictionary always compresses its training samples better than later objects. That alone must not trigger
// retraining, or a busy cluster would accumulate hundreds of dictionaries a day.
func TestDictionaryIsNotRetrainedWhileNewObjectsCompressWell(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := indexerWith(t)
		list := recordSweeps(t, x)
		for i := range 8 * 70 {
			put(x, scan(t,
				fmt.Sprintf(`{"metadata":{"namespace":"n","name":"p%04d","uid":"p%d","resourceVersion":"1"},"spec":{"script":%q},"status":{"log":%q}}`,
					i, i, noise(0, 1000), noise(uint64(1+i), 1000))))
			if i%70 == 69 {
				after(time.Minute)
			}
		}
		after(5 * time.Minute)
		made := 0
		for _, s := range *list {
			if s.Dictionary {
				made++
			}
		}
		if s := x.Stats(); len(*list) < 8 || made != 1 || s.Dictionaries != 1 || s.Plain.Objects != 0 {
			t.Errorf("%d dictionaries in %d sweeps; %+v", made, len(*list), s)
		}
	})
}

func TestBackgroundCompressionStopsImmediatelyWhenContextIsCancelled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := indexerWith(t, makePods(t, 70)...)
		packer := indexer.NewPacker(x, indexer.PackConfig{})
		ctx, stop := context.WithCancel(t.Context())
		done := make(chan error)
		go func() { done <- packer.Run(ctx) }()
		synctest.Wait()
		if err := packer.Run(ctx); err == nil {
			t.Error("a second Run succeeded, want an error")
		}
		after(10*time.Minute + 30*time.Second)
		begin := time.Now()
		stop()
		if err := <-done; err != nil || time.Since(begin) > 0 {
			t.Errorf("a cancelled Run returned %v after %v, want nil at once", err, time.Since(begin))
		}
		if err := packer.Sweep(ctx); err != nil || x.Stats().Packed.Objects != 0 {
			t.Errorf("a cancelled Sweep returned %v and Stats = %+v, want nil and nothing compressed", err, x.Stats())
		}
	})
}

// This test runs readers, a writer and compression concurrently so that the race detector can check them.
func TestConcurrentReadsWritesAndCompressionDoNotRace(t *testing.T) {
	pods := makePods(t, 100)
	x := indexerWith(t, pods...)
	apps := indexer.AddIndex(x, "app", indexer.Label("app"))
	packer := indexer.NewPacker(x, indexer.PackConfig{After: 1, Every: 1})
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan struct{})
	var reading sync.RWMutex
	for range 3 {
		go func() {
			for i := 0; ctx.Err() == nil; i++ {
				reading.RLock()
				name := fmt.Sprintf("p%03d", i%100)
				if o, ok := x.Object(key(name)); !ok || o.Key().Name != name {
					t.Errorf("%s is %v", name, o)
				}
				if i%50 == 0 && (len(apps.Objects("web")) != 100 || len(x.Objects("n")) != 100) {
					t.Error("a list is missing objects")
				}
				reading.RUnlock()
				time.Sleep(50 * time.Microsecond)
			}
			done <- struct{}{}
		}()
	}
	// The interleaving depends on goroutine scheduling, so loop until at least one compression and one decompression have happened.
	met := func() bool { s := x.Stats(); return s.Packs > 0 && s.Unpacks > 0 }
	for i := 0; i < 25 || i < 5000 && !met(); i++ {
		if i%5 == 4 { // pause the readers, which could otherwise keep every object from being compressed
			reading.Lock()
			err := errors.Join(packer.Sweep(ctx), packer.Sweep(ctx), packer.Sweep(ctx))
			reading.Unlock()
			if err != nil {
				t.Fatal(err)
			}
		}
		must(t, packer.Sweep(ctx))
		for j := range 10 {
			put(x, pod(t, fmt.Sprintf("p%03d", j*9), fmt.Sprint(1000+i), "Failed"))
		}
		time.Sleep(5 * time.Millisecond)
	}
	stop()
	for range 3 {
		<-done
	}
	if !met() {
		t.Errorf("Stats = %+v, want some Packs and Unpacks", x.Stats())
	}
	must(t, x.Check())
}
