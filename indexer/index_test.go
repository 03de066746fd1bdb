package indexer_test

import (
	"fmt"
	"runtime"
	"strings"
	"sync"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"millrace/indexer"
	"millrace/wire"
)

func TestIndexLookupsReflectAddsUpdatesAndDeletes(t *testing.T) {
	x := indexer.New("pods")
	apps := indexer.AddIndex(x, "app", indexer.Label("app"))
	expect := func(value, want string) {
		t.Helper()
		wantKeys(t, apps, value, want)
		objects := apps.Objects(value)
		if len(objects) != len(strings.Fields(want)) {
			t.Errorf("app=%s: %d objects, want %q", value, len(objects), want)
		}
	}
	put(x, obj(t, "b", "u2", "1", "app=web"), obj(t, "c", "u3", "1", "app=db"), obj(t, "a", "u1", "1", "app=web"), obj(t, "d", "u4", "1"))
	expect("web", "a b")
	expect("db", "c")
	x.Apply(entry("a", "", updated(obj(t, "a", "u1", "2", "app=db"))))
	expect("web", "b")
	expect("db", "a c")
	remove(x, obj(t, "b", "u2", "3"))
	expect("web", "")
	x.Apply(entry("c", "", deleted(obj(t, "c", "u3", "4")), added(obj(t, "c", "u9", "5", "app=web"))))
	expect("web", "c")
	expect("db", "a")
	if o := apps.Objects("db")[0]; o.ResourceVersion() != "2" {
		t.Errorf("an index shows an older state: %s", o.ResourceVersion())
	}
}

// Guarantee 12: if an index function panics on an object, other objects and indexes are unaffected.
// The object is left out of that index only, and stays in the cache.
func TestIndexFunctionPanicAffectsOnlyOneObject(t *testing.T) {
	picky := func(o *wire.Object, add func(string)) {
		add("some")
		if bad, _ := o.Label("bad"); bad != "" {
			panic("boom: " + bad)
		}
		add("fine")
	}
	x := indexerWith(t, obj(t, "a", "u1", "1"), obj(t, "late", "u2", "2", "bad=early"))
	index := indexer.AddIndex(x, "picky", picky)
	uids := indexer.AddIndex(x, "uid", func(o *wire.Object, add func(types.UID)) { add(o.UID()) })
	expect := func(fine, failures string, count int64) {
		t.Helper()
		wantKeys(t, index, "fine", fine)
		wantKeys(t, index, "some", fine)
		var failed []string
		for _, f := range x.Failures() {
			failed = append(failed, f.Index+" "+f.Key.Name+" "+f.Err.Error())
		}
		if got := strings.Join(failed, ", "); got != failures {
			t.Errorf("failures: %q, want %q", got, failures)
		}
		if got := x.Stats().IndexFailures; got != count {
			t.Errorf("%d failures counted, want %d", got, count)
		}
	}
	expect("a", "picky late panic: boom: early", 1)
	got := showAll(x.Apply(entry("b", "", added(obj(t, "b", "u3", "3", "bad=yes")))))
	if o, ok := x.Object(key("b")); got != "create b - u3@3" || !ok || o.UID() != "u3" {
		t.Errorf("the object is not cached correctly; changes: %s", got)
	}
	wantKeys(t, uids, "u3", "b")
	expect("a", "picky b panic: boom: yes, picky late panic: boom: early", 2)
	x.Apply(entry("a", "", updated(obj(t, "a", "u1", "4", "bad=now")))) // must also remove the old index entries
	expect("", "picky a panic: boom: now, picky b panic: boom: yes, picky late panic: boom: early", 3)
	x.Apply(entry("b", "", updated(obj(t, "b", "u3", "5")))) // the index function does not panic on this version
	remove(x, obj(t, "late", "u2", "6"))
	expect("b", "picky a panic: boom: now", 3)
	x.Apply(entry("a", "", deleted(obj(t, "a", "u1", "7")), added(obj(t, "a", "u9", "8"))))
	expect("a b", "", 3)
}

// Guarantee 12: if an index function panics on an object, other objects and indexes are unaffected.
// A non-deterministic index function may panic on an object that it indexed earlier. The indexer must then remove the
// object's entries without knowing its index values.
func TestDeletedObjectIsRemovedFromIndexEvenIfIndexFunctionPanics(t *testing.T) {
	broken := false
	x := indexer.New("things")
	index := indexer.AddIndex(x, "moody", func(o *wire.Object, add func(string)) {
		if broken {
			panic("boom")
		}
		app, _ := o.Label("app")
		add(app)
	})
	put(x, obj(t, "a", "u1", "1", "app=web"), obj(t, "b", "u2", "1", "app=web"))
	broken = true
	remove(x, obj(t, "a", "u1", "2"))
	x.Apply(entry("c", "", added(obj(t, "c", "u3", "2", "app=web")))) // probably reuses the table slot of the deleted object
	wantKeys(t, index, "web", "b")
}

// An update with unchanged index values does not touch the index, but lookups must still return the new version.
// Otherwise the index would keep the object's ID, which the next new object reuses.
func TestImpureIndexFunctionLeavesNoStaleEntry(t *testing.T) {
	x, values := indexer.New("pods"), []string{"old", "both"}
	index := indexer.AddIndex(x, "impure", func(_ *wire.Object, add func(string)) {
		for _, v := range values {
			add(v)
		}
	})
	put(x, obj(t, "a", "u1", "1"), obj(t, "b", "u2", "2"), obj(t, "c", "u3", "3"))
	values = []string{"both", "new"}
	remove(x, obj(t, "a", "u1", "4"))
	x.Apply(entry("b", "", updated(obj(t, "b", "u2", "5"))))
	values = nil
	remove(x, obj(t, "c", "u3", "6"))
	put(x, obj(t, "d", "u4", "7"), obj(t, "e", "u5", "8"))
	for value, want := range map[string]string{"old": "", "both": "b", "new": "b"} {
		wantKeys(t, index, value, want)
	}
}

func TestIndexReturnsLatestVersion(t *testing.T) {
	x := indexer.New("pods")
	apps := indexer.AddIndex(x, "app", indexer.Label("app"))
	put(x, obj(t, "a", "u1", "1", "app=web"))
	x.Apply(entry("a", "", updated(obj(t, "a", "u1", "2", "app=web"))))
	if o := apps.Objects("web"); len(o) != 1 || o[0].ResourceVersion() != "2" {
		t.Errorf("after an update, the index returns %v, want version 2 of a", o)
	}
}

func TestOwnerUIDIndexesEveryOwner(t *testing.T) {
	x := indexer.New("pods")
	owners := indexer.AddIndex(x, "owner", indexer.OwnerUID)
	put(x, obj(t, "a", "u1", "1", "^o1", "^o2"), obj(t, "b", "u2", "1", "^o2", "^o2"), obj(t, "c", "u3", "1"))
	wantKeys(t, owners, "o1", "a")
	wantKeys(t, owners, "o2", "a b")
	wantKeys(t, owners, "o3", "")
	x.Apply(entry("a", "", updated(obj(t, "a", "u1", "2", "^o2", "^o3"))))
	x.Apply(entry("b", "", updated(obj(t, "b", "u2", "2"))))
	wantKeys(t, owners, "o1", "")
	wantKeys(t, owners, "o2", "a")
	wantKeys(t, owners, "o3", "a")
}

func TestAddIndexIndexesExistingObjects(t *testing.T) {
	x := indexerWith(t, obj(t, "b", "u2", "1", "app=web"), obj(t, "a", "u1", "1", "app=web"))
	apps := indexer.AddIndex(x, "app", indexer.Label("app"))
	wantKeys(t, apps, "web", "a b")
}

func TestDuplicateIndexNamePanics(t *testing.T) {
	x := indexer.New("pods")
	indexer.AddIndex(x, "app", indexer.Label("app"))
	defer func() {
		if recover() == nil {
			t.Error("adding a second index named app did not panic")
		}
	}()
	indexer.AddIndex(x, "app", indexer.Label("tier"))
}

// Guarantee 7: the cache frees the memory of deleted objects and unused index values.
func TestIndexValueWithoutObjectsIsRemoved(t *testing.T) {
	x := indexer.New("pods")
	runs := indexer.AddIndex(x, "run", indexer.Label("run"))
	const n = 20000
	objects := make([]*wire.Object, n)
	for i := range objects {
		objects[i] = obj(t, fmt.Sprint("p", i), fmt.Sprint("u", i), "1", fmt.Sprint("run=r", i))
	}
	heap := heapInUse()
	put(x, objects...)
	if runs.Values() != n {
		t.Fatalf("the index has %d values, want %d", runs.Values(), n)
	}
	remove(x, objects[1:]...)
	if runs.Values() != 1 || names(runs.Keys("r0")) != "p0" {
		t.Errorf("with one object left, the index has %d values, want only r0", runs.Values())
	}
	remove(x, objects[0])
	if runs.Values() != 0 {
		t.Errorf("with no object left, the index has %d values, want 0", runs.Values())
	}
	// 200 bytes per index value allows for spare map capacity. Leaking an empty set for each removed value would exceed that limit.
	if grown := heapInUse() - heap; grown > n*200 {
		t.Errorf("the emptied cache keeps %d bytes, want at most %d", grown, n*200)
	}
	runtime.KeepAlive(objects)
	runtime.KeepAlive(x)
}

// heapInUse returns the size of the live heap. It collects twice, because sync.Pool contents survive one
// collection.
func heapInUse() int64 {
	runtime.GC()
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

func TestIndexKeysStaySortedAfterManyDeletions(t *testing.T) {
	x := indexer.New("pods")
	apps := indexer.AddIndex(x, "app", indexer.Label("app"))
	for i := range 500 {
		put(x, obj(t, fmt.Sprintf("p%03d", (i*37)%500), fmt.Sprint("u", i), "1", "app=web"))
	}
	for i := range 490 {
		name := fmt.Sprintf("p%03d", (i*41)%500)
		o, _ := x.Object(key(name))
		remove(x, o)
	}
	keys := apps.Keys("web")
	if len(keys) != 10 {
		t.Fatalf("the index has %d keys left, want 10", len(keys))
	}
	for i := 1; i < len(keys); i++ {
		if keys[i-1].Name >= keys[i].Name {
			t.Errorf("%s before %s", keys[i-1], keys[i])
		}
	}
}

// Guarantee 3: objects and indexes change atomically.
// Readers also add indexes while the writer runs. This test is most useful with the race detector.
func TestReadsAreConsistentDuringWrites(t *testing.T) {
	x := indexer.New("pods")
	apps := indexer.AddIndex(x, "app", indexer.Label("app"))
	stop := make(chan struct{})
	var readers sync.WaitGroup
	for i := range 4 {
		readers.Go(func() {
			r := indexer.Read[map[string]any](x)
			for n := 0; ; n++ {
				select {
				case <-stop:
					return
				default:
				}
				for _, o := range apps.Objects("web") {
					if v, _ := o.Label("app"); v != "web" {
						t.Errorf("app=%s is found under web", v)
					}
				}
				if _, err := r.List(""); err != nil {
					t.Error(err)
				}
				x.Stats()
				runtime.Gosched() // otherwise the writer waits for a whole time slice whenever it yields
				if n == 10 {
					indexer.AddIndex(x, fmt.Sprint("late", i), indexer.OwnerUID)
				}
			}
		})
	}
	for i := range 2000 {
		app := "app=web"
		if i%3 == 0 {
			app = "app=db"
		}
		x.Apply(entry(fmt.Sprint("p", i%7), "", updated(obj(t, fmt.Sprint("p", i%7), "u", fmt.Sprint(i+1), app))))
		if i%5 == 0 {
			runtime.Gosched()
		}
	}
	close(stop)
	readers.Wait()
}
