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
		r.reportRejection(refusal)
		return !r.addToQuarantine(refusal)
	}
	r.releaseFromQuarantine(o.Key())
	return false
}

// skipEvent quarantines the key of an event that could not be parsed. A refetch needs both the key
// and the resourceVersion, so skipEvent reports true if either is unknown.
func (r *Reflector) skipEvent(refusal Refusal, o *outcome) (unidentified bool) {
	r.sinkMu.Lock()
	defer r.sinkMu.Unlock()
	o.sawEvent = true
	r.reportRejection(refusal)
	if refusal.ResourceVersion == "" || isOlder(refusal.ResourceVersion, o.rv) {
		o.needsRelist = true
		return true
	}
	o.needsRelist = !r.addToQuarantine(refusal) || o.needsRelist
	o.rv = refusal.ResourceVersion
	r.recordEvent(o.rv)
	return refusal.Key.Name == ""
}

// parseRefusal builds the Refusal for an object that could not be parsed.
func parseRefusal(err error) Refusal {
	refusal := Refusal{Err: err}
	if scanErr, ok := errors.AsType[*wire.ScanError](err); ok {
		refusal.Key, refusal.ResourceVersion = scanErr.Key, scanErr.ResourceVersion
	}
	return refusal
}

// reportRejection counts, logs and traces an object that did not reach the sink's cache.
func (r *Reflector) reportRejection(refusal Refusal) {
	r.mu.Lock()
	r.status.Refused++
	r.mu.Unlock()
	r.log.Error(refusal.Err, "Object rejected; the cache keeps its previous version, if any", "resource", r.resource, "key", refusal.Key, "resourceVersion", refusal.ResourceVersion)
	r.cfg.Trace.onRefused(refusal)
	r.stopIfMisconfigured(refusal.Err)
}

// addToQuarantine quarantines a rejected key. It returns false if the key is unknown or the
// quarantine is full.
func (r *Reflector) addToQuarantine(refusal Refusal) bool {
	r.mu.Lock()
	added, ok := r.quarantine.add(refusal, time.Now())
	r.mu.Unlock()
	if added {
		r.cfg.Trace.onQuarantined(refusal)
		select {
		case r.wakeRefetcher <- struct{}{}:
		default: // A signal is already pending.
		}
	}
	return ok
}

func (r *Reflector) releaseFromQuarantine(key types.NamespacedName) {
	r.mu.Lock()
	released, ok := r.quarantine.remove(key)
	r.mu.Unlock()
	if ok {
		r.cfg.Trace.onReleased(released)
	}
}

func (r *Reflector) quarantineSeq() uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.quarantine.lastSeq
}

// releaseUpTo releases the keys that a complete list did not reject again. Those objects are gone.
func (r *Reflector) releaseUpTo(seq uint64) {
	r.mu.Lock()
	keys := r.quarantine.keysUpTo(seq)
	r.mu.Unlock()
	for _, key := range keys {
		r.releaseFromQuarantine(key)
	}
}

func (r *Reflector) quarantineNeedsRelist() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.quarantine.needsRelist()
}
