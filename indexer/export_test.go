package indexer

import (
	"fmt"
	"iter"

	"millrace/wire"
)

// Learn sets the compression dictionary, for tests with too few objects to train one automatically.
func (p *Packer) Learn(objects ...*wire.Object) error {
	d, err := wire.NewDictionary(objects)
	p.dictionary = d
	return err
}

// Cells returns the capacity of the object table, including free slots.
func (x *Indexer) Cells() int { return x.objects.table.capacity() }

// Snapshot returns an iterator over the objects that are cached at the time of the call.
func (x *Indexer) Snapshot() iter.Seq[*wire.Object] {
	m := x.snapshotNamespace("")
	return func(yield func(*wire.Object) bool) {
		for f := range m.iterate {
			if !yield(x.readObject(f)) {
				return
			}
		}
	}
}

// Snapshot returns an iterator over the objects that have index value v at the time of the call.
func (i *Index[V]) Snapshot(v V) iter.Seq[*wire.Object] {
	m := i.snapshotBucket(v)
	return func(yield func(*wire.Object) bool) {
		for f := range m.iterate {
			if !yield(i.indexer.readObject(f)) {
				return
			}
		}
	}
}

// Waiters returns the number of blocked WaitFor calls.
func (x *Indexer) Waiters() int {
	x.mu.Lock()
	defer x.mu.Unlock()
	return len(x.version.waiters)
}

// Check verifies the invariants of the cache's internal data structures.
func (x *Indexer) Check() error {
	x.mu.Lock()
	defer x.mu.Unlock()
	var t storeSizes
	if err := checkOrder(&x.objects.sortedIDs, &x.objects.table); err != nil {
		return err
	}
	for _, r := range x.objects.sortedIDs.segments {
		for _, p := range r.ids {
			c := x.objects.table.objectAt(p)
			if got, ok := x.objects.idsByKey.get(c.key(), &x.objects.table); !ok || got != p {
				return fmt.Errorf("%s is in cell %d, and its key leads to %d, %v", c.key(), p, got, ok)
			}
			if c.uncompressed != nil {
				t.uncompressed.Objects, t.uncompressed.Bytes = t.uncompressed.Objects+1, t.uncompressed.Bytes+int64(c.uncompressed.Size())
			} else {
				t.compressed.Objects, t.compressed.Bytes = t.compressed.Objects+1, t.compressed.Bytes+int64(c.compressed.Size())
			}
		}
	}
	sizes := x.objects.sizes
	if t.uncompressed != sizes.uncompressed || t.compressed != sizes.compressed ||
		x.objects.idsByKey.count != x.objects.sortedIDs.count || x.objects.sortedIDs.count+len(x.objects.table.unusedIDs) != x.objects.table.capacity() {
		return fmt.Errorf("tiers %+v, counted %+v; %d keys of %d objects, %d unused of %d",
			sizes, t, x.objects.idsByKey.count, x.objects.sortedIDs.count, len(x.objects.table.unusedIDs), x.objects.table.capacity())
	}
	for _, i := range x.indexes {
		if err := i.(interface{ check() error }).check(); err != nil {
			return err
		}
	}
	return nil
}

func (i *Index[V]) check() error {
	for v, set := range i.buckets {
		o := set.ids
		if o == nil {
			o = &sortedSet{segments: []segment{{ids: []objectID{set.onlyID}}}, count: 1}
		} else if o.count < 2 {
			return fmt.Errorf("%s: %v has a set of %d", i.name, v, o.count)
		}
		if err := checkOrder(o, &i.indexer.objects.table); err != nil {
			return fmt.Errorf("%s: %v: %w", i.name, v, err)
		}
	}
	return nil
}

func checkOrder(o *sortedSet, s *objectTable) error {
	n := 0
	var last objectID
	for _, r := range o.segments {
		if len(r.ids) == 0 || len(r.ids) > segmentSize {
			return fmt.Errorf("segment has invalid length %d", len(r.ids))
		}
		for _, p := range r.ids {
			if s.objectAt(p).isEmpty() {
				return fmt.Errorf("cell %d is free", p)
			}
			if n > 0 && compareKeys(s.keyAt(last), s.keyAt(p)) >= 0 {
				return fmt.Errorf("%s before %s", s.keyAt(last), s.keyAt(p))
			}
			last = p
			n++
		}
	}
	if n != o.count {
		return fmt.Errorf("%d members, %d counted", n, o.count)
	}
	return nil
}
