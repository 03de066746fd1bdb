package indexer_test

import (
	"fmt"
	"iter"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"millrace/indexer"
	"millrace/wire"
)

// The test applies random updates and deletions to both the indexer and a plain map, and compares the two.
func TestStorageInvariantsHoldUnderRandomOperations(t *testing.T) {
	for seed := range uint64(6) {
		r := rand.New(rand.NewPCG(seed, 3))
		x := indexer.New("things")
		apps := indexer.AddIndex(x, "app", indexer.Label("app"))
		uids := indexer.AddIndex(x, "uid", func(o *wire.Object, add func(types.UID)) { add(o.UID()) })
		now := map[string]*wire.Object{}
		for i := range 6000 {
			name := fmt.Sprintf("p%04d", r.IntN(2000))
			o := obj(t, name, "u"+name, fmt.Sprint(i+1), fmt.Sprint("app=", r.IntN(1+i/1500)))
			if now[name] != nil && r.IntN(3-i/4000) == 0 { // deletions become more frequent towards the end
				remove(x, o)
				delete(now, name)
			} else {
				x.Apply(entry(name, "", updated(o)))
				now[name] = o
			}
			if i%500 == 0 {
				x.Objects("") // take a snapshot to force copy-on-write
				if err := x.Check(); err != nil {
					t.Fatal(err)
				}
			}
		}
		must(t, x.Check())
		counted := 0
		for app := range 4 {
			counted += len(apps.Keys(fmt.Sprint(app)))
		}
		if n := len(x.Objects("n")); n != len(now) || n != counted || n != uids.Values() {
			t.Errorf("seed %d: %d objects, %d by app, %d by UID, want %d", seed, n, counted, uids.Values(), len(now))
		}
		for name, o := range now {
			if got, ok := x.Object(key(name)); !ok || got != o {
				t.Errorf("seed %d: %s is %v", seed, name, got)
			}
		}
	}
}

// Guarantee 6: listing the cache returns a consistent snapshot, sorted by key.
func TestSnapshotIgnoresLaterWrites(t *testing.T) {
	x := indexer.New("things")
	apps := indexer.AddIndex(x, "app", indexer.Label("app"))
	const n = 1000
	name := func(i int) string { return fmt.Sprintf("p%03d", i) }
	state := func(version, app string) {
		for i := range n {
			put(x, obj(t, name(i), fmt.Sprint("u", i), version, app))
		}
	}
	state("1", "app=web")
	snapshots := []iter.Seq[*wire.Object]{x.Snapshot(), apps.Snapshot("web")}
	keys := x.Keys()
	state("2", "app=web")
	snapshots = append(snapshots, x.Snapshot())
	for i := range n / 2 {
		x.Apply(entry(name(2*i), "", deleted(obj(t, name(2*i), fmt.Sprint("u", 2*i), "3"))))
	}
	put(x, obj(t, "a", "u", "4", "app=web"), obj(t, "p0005", "u", "4", "app=web")) // reuses the slots of deleted objects
	state("5", "app=db")

	i := 0
	for k := range keys {
		if k != key(name(i)) {
			t.Errorf("key %d is %s", i, k)
		}
		i++
	}
	for j, version := range []string{"1", "1", "2"} {
		i := 0
		for o := range snapshots[j] {
			if want := "n/" + name(i) + "@" + version; o.String() != want {
				t.Errorf("snapshot %d: %s, want %s", j, o, want)
			}
			i++
		}
		if i != n {
			t.Errorf("snapshot %d: %d objects", j, i)
		}
	}
	if got := len(x.Objects("")); got != n+2 || len(apps.Keys("web")) != 2 || len(apps.Keys("db")) != n {
		t.Errorf("%d objects now", got)
	}
}

// Guarantee 6: listing the cache returns a consistent snapshot, sorted by key.
// The test uses namespaces that are adjacent in sort order, including the empty namespace of cluster-scoped objects.
func TestListReturnsOnlyOneNamespace(t *testing.T) {
	for _, each := range []int{1, 30} { // small and large lists use different code paths
		x := indexer.New("things")
		namespaces := []string{"", "a", "a-b", "a.", "aa", "b"}
		for _, ns := range namespaces {
			for i := range each {
				put(x, scan(t, fmt.Sprintf(`{"metadata":{"namespace":%q,"name":"n%02d","uid":"u","resourceVersion":"1"}}`, ns, i)))
			}
		}
		for _, ns := range namespaces[1:] {
			list := x.Objects(ns)
			if len(list) != each || slices.ContainsFunc(list, func(o *wire.Object) bool { return o.Key().Namespace != ns }) {
				t.Errorf("Objects(%q) = %v, want the %d objects of that namespace", ns, list, each)
			}
		}
		if got := len(x.Objects("")); got != each*len(namespaces) {
			t.Errorf("listing all namespaces returned %d objects, want %d", got, each*len(namespaces))
		}
	}
}

// Guarantee 7: the cache frees the memory of deleted objects and unused index values.
// Go maps and slices keep their peak capacity, so the indexer has to shrink them itself.
func TestMemoryIsFreedAfterMassDeletion(t *testing.T) {
	const n = 40000
	x := indexer.New("pods")
	runs := indexer.AddIndex(x, "run", indexer.Label("run"))
	apps := indexer.AddIndex(x, "app", indexer.Label("app"))
	objects := make([]*wire.Object, n)
	for i := range objects {
		objects[i] = obj(t, fmt.Sprintf("p%05d", i), fmt.Sprint("u", i), "1", fmt.Sprint("run=r", i), "app=web")
	}
	before := heapInUse()
	put(x, objects...)
	full := heapInUse() - before
	for i, o := range objects {
		if i%1000 != 7 { // keep objects spread across the whole table
			remove(x, o)
		}
	}
	left := heapInUse() - before
	if left > full/10 {
		t.Errorf("%d bytes for %d objects, and still %d for %d", full, n, left, n/1000)
	}
	if len(runs.Keys("r7007")) != 1 || len(apps.Keys("web")) != n/1000 || x.Cells() > n/4 {
		t.Errorf("%d under web, %d cells", len(apps.Keys("web")), x.Cells())
	}
	must(t, x.Check())
	runtime.KeepAlive(objects)
}

// Guarantee 7: the cache frees the memory of deleted objects and unused index values.
// The objects stay cached, but their 20,000 distinct index values collapse into one.
func TestIndexShrinksWhenValuesDisappear(t *testing.T) {
	const n = 20000
	x := indexer.New("pods")
	runs := indexer.AddIndex(x, "run", indexer.Label("run"))
	one, many := make([]*wire.Object, n), make([]*wire.Object, n)
	for i := range n {
		name, uid := fmt.Sprintf("p%05d", i), fmt.Sprint("u", i)
		one[i], many[i] = obj(t, name, uid, "1", "run=r"), obj(t, name, uid, "2", fmt.Sprint("run=r", i))
	}
	put(x, one...)
	before := heapInUse()
	put(x, many...)
	full := heapInUse() - before
	put(x, one...)
	if left := heapInUse() - before; left > full/4 {
		t.Errorf("%d bytes of %d are left", left, full)
	}
	if got := len(runs.Keys("r")); got != n || runs.Values() != 1 {
		t.Errorf("%d objects, %d values", got, runs.Values())
	}
	runtime.KeepAlive(many)
}

// Guarantee 13: an update that changes no index value allocates nothing in the indexes.
func TestUpdateWithSameIndexValuesDoesNotAllocate(t *testing.T) {
	x := indexer.New("pods")
	indexer.AddIndex(x, "owner", indexer.OwnerUID)
	indexer.AddIndex(x, "app", indexer.Label("app"))
	put(x, obj(t, "a", "u1", "1", "app=web", "^o1", "^o2"))
	e := entry("a", "2", updated(obj(t, "a", "u1", "2", "app=web", "^o1", "^o2")))
	if n := testing.AllocsPerRun(100, func() { x.Apply(e) }); n > 1 { // the one allowed allocation is the slice that Apply returns
		t.Errorf("an update allocates %v times, want at most 1", n)
	}
}

// Guarantee 14: listing does not block the writer.
// The test writes to the cache while iterating over it, which would deadlock if iteration held the lock.
func TestListingDoesNotBlockWriter(t *testing.T) {
	x := indexerWith(t, makePods(t, 300)...)
	n := 0
	for k := range x.Keys() {
		x.Apply(entry(k.Name, "", updated(pod(t, k.Name, fmt.Sprint(1000+n), "Failed"))))
		n++
	}
	packer := indexer.NewPacker(x, indexer.PackConfig{After: 1, Every: 1, Live: func(o *wire.Object) bool {
		remove(x, o)
		return false
	}})
	for range 3 {
		must(t, packer.Sweep(t.Context()))
	}
	if s := x.Stats(); n != 300 || s.Objects != 0 {
		t.Errorf("%d keys, %+v", n, s)
	}
	must(t, x.Check())
}
