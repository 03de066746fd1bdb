package reflector

import (
	"errors"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

// updateQuarantine releases the key of an object that the sink accepted (err is
// nil), or quarantines the key of a rejected object. It reports true if the key
// cannot be quarantined, so that only a relist can recover the object.
func (r *Reflector) updateQuarantine(event wire.EventType, o *wire.Object, err error) (needsRelist bool) {
	if err != nil {
		refusal := Refusal{Event: event, Key: o.Key(), ResourceVersion: o.ResourceVersion(), Err: err}
		r.refuse(refusal)
		return !r.confine(refusal)
	}
	r.release(o.Key())
	return false
}

// passOver goes on past an event that could not be read. Its key goes into
// quarantine, if its resourceVersion is known: that is the first at which it is
// of use to ask what the object was. It reports true if nothing is known to ask for.
func (r *Reflector) passOver(f Refusal, o *outcome) (blind bool) {
	r.turn.Lock()
	defer r.turn.Unlock()
	o.heard = true
	r.refuse(f)
	if f.ResourceVersion == "" || behind(f.ResourceVersion, o.rv) {
		o.gap = true
		return true
	}
	o.gap = !r.confine(f) || o.gap
	o.rv = f.ResourceVersion
	r.reached(o.rv)
	return f.Key.Name == ""
}

// unreadable is the refusal of what could not even be read.
func unreadable(err error) Refusal {
	refusal := Refusal{Err: err}
	if bad, ok := errors.AsType[*wire.ScanError](err); ok {
		refusal.Key, refusal.ResourceVersion = bad.Key, bad.ResourceVersion
	}
	return refusal
}

// refuse counts and tells of an object that was not taken in.
func (r *Reflector) refuse(f Refusal) {
	r.mu.Lock()
	r.status.Refused++
	r.mu.Unlock()
	r.log.Error(f.Err, "Object rejected; the cache keeps its previous version, if any", "resource", r.resource, "key", f.Key, "resourceVersion", f.ResourceVersion)
	r.cfg.Trace.refused(f)
	r.stopIfMisconfigured(f.Err)
}

// confine puts the key of what was refused into quarantine. It reports false if
// there is no place for it there: then only a list will bring the object.
func (r *Reflector) confine(f Refusal) bool {
	r.mu.Lock()
	fresh, ok := r.quarantine.put(f, time.Now())
	r.mu.Unlock()
	if fresh {
		r.cfg.Trace.quarantined(f)
		select {
		case r.confinement <- struct{}{}:
		default: // it has been woken already
		}
	}
	return ok
}

// release lets a key out of quarantine, if it is there.
func (r *Reflector) release(key types.NamespacedName) {
	r.mu.Lock()
	was, ok := r.quarantine.release(key)
	r.mu.Unlock()
	if ok {
		r.cfg.Trace.released(was)
	}
}

// stamp is that of the last refusal so far.
func (r *Reflector) stamp() uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.quarantine.stamp
}

// releaseBefore lets out whom a complete list has not shown: they are gone.
func (r *Reflector) releaseBefore(stamp uint64) {
	r.mu.Lock()
	keys := r.quarantine.before(stamp)
	r.mu.Unlock()
	for _, key := range keys {
		r.release(key)
	}
}

// lacks reports whether there is something in quarantine that only a list can
// bring.
func (r *Reflector) lacks() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.quarantine.unanswered()
}
