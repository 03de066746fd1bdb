package indexer

import (
	"fmt"
	"iter"

	"millrace/wire"
)

// Learn gives a packer its dictionary, where a test has not enough objects.
func (p *Packer) Learn(objects ...*wire.Object) error {
	d, err := wire.NewDictionary(objects)
	p.dictionary = d
	return err
}

// Cells is how many cells there are, free ones too.
func (x *Indexer) Cells() int { return x.cells.size() }

// Moment is all objects as of now, to be gone through later.
func (x *Indexer) Moment() iter.Seq[*wire.Object] {
	m := x.snapshot("")
	return func(yield func(*wire.Object) bool) {
		for f := range m.all {
			if !yield(x.readObject(f)) {
				return
			}
		}
	}
}

// Moment is all objects with a value, as of now.
func (i *Index[V]) Moment(v V) iter.Seq[*wire.Object] {
	m := i.snapshot(v)
	return func(yield func(*wire.Object) bool) {
		for f := range m.all {
			if !yield(i.indexer.readObject(f)) {
				return
			}
		}
	}
}

// Waiters is how many wait for the store to come further.
func (x *Indexer) Waiters() int {
	x.mu.Lock()
	defer x.mu.Unlock()
	return len(x.waiters)
}

// Check finds what is wrong with the store's inside.
func (x *Indexer) Check() error {
	x.mu.Lock()
	defer x.mu.Unlock()
	var t tierTotals
	if err := checkOrder(&x.sorted, &x.cells); err != nil {
		return err
	}
	for _, r := range x.sorted.segments {
		for _, p := range r.ids {
			c := x.cells.cellAt(p)
			if got, ok := x.keys.get(c.key(), &x.cells); !ok || got != p {
				return fmt.Errorf("%s is in cell %d, and its key leads to %d, %v", c.key(), p, got, ok)
			}
			if c.plain != nil {
				t.plain.Objects, t.plain.Bytes = t.plain.Objects+1, t.plain.Bytes+int64(c.plain.Size())
			} else {
				t.packed.Objects, t.packed.Bytes = t.packed.Objects+1, t.packed.Bytes+int64(c.packed.Size())
			}
		}
	}
	if t != x.tiers || x.keys.count != x.sorted.count || x.sorted.count+len(x.cells.freeIDs) != x.cells.size() {
		return fmt.Errorf("tiers %+v, counted %+v; %d keys of %d objects, %d unused of %d", x.tiers, t, x.keys.count, x.sorted.count, len(x.cells.freeIDs), x.cells.size())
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
		o := set.set
		if o == nil {
			o = &sortedSet{segments: []segment{{ids: []cellID{set.single}}}, count: 1}
		} else if o.count < 2 {
			return fmt.Errorf("%s: %v has a set of %d", i.name, v, o.count)
		}
		if err := checkOrder(o, &i.indexer.cells); err != nil {
			return fmt.Errorf("%s: %v: %w", i.name, v, err)
		}
	}
	return nil
}

func checkOrder(o *sortedSet, s *cellStore) error {
	n := 0
	var last cellID
	for _, r := range o.segments {
		if len(r.ids) == 0 || len(r.ids) > segmentSize {
			return fmt.Errorf("a run of %d", len(r.ids))
		}
		for _, p := range r.ids {
			if s.cellAt(p).isFree() {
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
