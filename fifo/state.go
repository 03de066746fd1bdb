package fifo

import (
	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

// objectState identifies one version of an object, or records that the object does not exist.
type objectState struct {
	exists          bool
	uid             types.UID
	resourceVersion string
}

func stateOf(o *wire.Object) objectState {
	return objectState{exists: true, uid: o.UID(), resourceVersion: o.ResourceVersion()}
}

// matches reports whether o is this exact version. An object without a resourceVersion never
// matches.
func (s objectState) matches(o *wire.Object) bool {
	return s.exists && s.uid == o.UID() && s.resourceVersion == o.ResourceVersion() && s.resourceVersion != ""
}

// latestStateLocked returns the newest known state of a key. It checks the queue, then the entry
// being processed, then the consumer's cache.
func (f *FIFO) latestStateLocked(key types.NamespacedName) objectState {
	if e := f.entriesByKey[key]; e != nil {
		if s, ok := stateAfterDeltas(e.Deltas); ok {
			return s
		}
	}
	if f.inFlightEntry != nil && f.inFlightEntry.Key == key {
		if s, ok := stateAfterDeltas(f.inFlightEntry.Deltas); ok {
			return s
		}
	}
	uid, version, ok := f.consumerCache.Known(key)
	return objectState{exists: ok, uid: uid, resourceVersion: version}
}

// stateAfterDeltas returns the state that deltas leave an object in, or false if they do not change it.
func stateAfterDeltas(deltas []Delta) (s objectState, ok bool) {
	if len(deltas) == 0 {
		return objectState{}, false
	}
	switch d := deltas[len(deltas)-1]; d.Type {
	case Added, Updated:
		return stateOf(d.Object), true
	case Deleted:
		return objectState{}, true
	default:
		return objectState{}, false
	}
}

// newestObject returns the object of the last delta, or nil.
func newestObject(deltas []Delta) *wire.Object {
	if len(deltas) == 0 {
		return nil
	}
	return deltas[len(deltas)-1].Object
}
