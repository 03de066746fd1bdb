package fifo

import (
	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

// state is how an object was last known on its way: whether it is there, which
// life of it, which version.
type state struct {
	exists  bool
	uid     types.UID
	version string
}

func stateOf(o *wire.Object) state {
	return state{exists: true, uid: o.UID(), version: o.ResourceVersion()}
}

// shows reports whether this very state of the object is known. Objects without
// resourceVersion are always news.
func (s state) shows(o *wire.Object) bool {
	return s.exists && s.uid == o.UID() && s.version == o.ResourceVersion() && s.version != ""
}

// latestLocked is how an object was last known on its way: as it waits, as it
// is being processed, or as the consumer has it.
func (f *FIFO) latestLocked(key types.NamespacedName) state {
	if e := f.items[key]; e != nil {
		if s, ok := last(e.Deltas); ok {
			return s
		}
	}
	if f.working != nil && f.working.Key == key {
		if s, ok := last(f.working.Deltas); ok {
			return s
		}
	}
	uid, version, ok := f.known.Known(key)
	return state{exists: ok, uid: uid, version: version}
}

// last is the state after all deltas; ok is false where the deltas leave it as
// it was.
func last(deltas []Delta) (s state, ok bool) {
	if len(deltas) == 0 {
		return state{}, false
	}
	switch d := deltas[len(deltas)-1]; d.Type {
	case Added, Updated:
		return stateOf(d.Object), true
	case Deleted:
		return state{}, true
	default:
		return state{}, false
	}
}

// newest is the last object that waits, if any does.
func newest(deltas []Delta) *wire.Object {
	if len(deltas) == 0 {
		return nil
	}
	return deltas[len(deltas)-1].Object
}
