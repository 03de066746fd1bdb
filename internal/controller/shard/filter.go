package shard

import (
	"k8s.io/apimachinery/pkg/types"

	"millrace/reflector"
	"millrace/wire"
)

// A Filter drops objects outside Range, for API servers that ignore the shard selector.
type Filter struct {
	reflector.Sink

	Range Range
	// Foreign, if set, is called for each dropped object.
	Foreign func()
}

// Over wraps sink in a Filter, unless r covers all hashes.
func Over(sink reflector.Sink, r Range, foreign func()) reflector.Sink {
	if r.Everything() {
		return sink
	}
	return &Filter{sink, r, foreign}
}

func (f *Filter) acceptKey(key types.NamespacedName) bool {
	if f.Range.Holds(Hash(key.Namespace)) {
		return true
	}
	if f.Foreign != nil {
		f.Foreign()
	}
	return false
}

func (f *Filter) forwardIfInRange(o *wire.Object, deliver func(*wire.Object) error) error {
	if !f.acceptKey(o.Key()) {
		return nil
	}
	return deliver(o)
}

// forwardOrBookmark delivers a watch event for an object in the range. For any other object it sends a
// bookmark, so that the resourceVersion still advances.
func (f *Filter) forwardOrBookmark(o *wire.Object, deliver func(*wire.Object) error) error {
	if !f.acceptKey(o.Key()) {
		f.Bookmark(o.ResourceVersion())
		return nil
	}
	return deliver(o)
}

// Item implements reflector.Sink.
func (f *Filter) Item(o *wire.Object) error { return f.forwardIfInRange(o, f.Sink.Item) }

// Add implements reflector.Sink.
func (f *Filter) Add(o *wire.Object) error { return f.forwardOrBookmark(o, f.Sink.Add) }

// Update implements reflector.Sink.
func (f *Filter) Update(o *wire.Object) error { return f.forwardOrBookmark(o, f.Sink.Update) }

// Delete implements reflector.Sink. It sends no bookmark for a dropped object, because a delete can
// arrive during a streaming list, where only Commit may advance the resourceVersion.
func (f *Filter) Delete(o *wire.Object) error { return f.forwardIfInRange(o, f.Sink.Delete) }

// Found implements reflector.Sink.
func (f *Filter) Found(o *wire.Object) error { return f.forwardIfInRange(o, f.Sink.Found) }
