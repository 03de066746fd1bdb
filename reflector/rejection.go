package reflector

import (
	"errors"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

// updateQuarantine quarantines the object's key if the sink rejected the object with err. If err is
// nil, it removes the key from quarantine. It returns true if the key cannot be quarantined, so
// that only a relist can recover the object.
func (r *Reflector) updateQuarantine(event wire.EventType, o *wire.Object, err error) (needsRelist bool) {
	if err != nil {
		refusal := Refusal{Event: event, Key: o.Key(), ResourceVersion: o.ResourceVersion(), Err: err}
		r.reportRejection(refusal)
		return !r.addToQuarantine(refusal)
	}
	r.releaseFromQuarantine(o.Key())
	return false
}

// skipEvent quarantines the key of an event that could not be parsed. It returns true if the key or
// the resourceVersion is unknown, because the object then cannot be refetched.
func (r *Reflector) skipEvent(refusal Refusal, result *requestResult) (unidentified bool) {
	r.sinkMu.Lock()
	defer r.sinkMu.Unlock()
	result.sawEvent = true
	r.reportRejection(refusal)
	if refusal.ResourceVersion == "" || isOlderVersion(refusal.ResourceVersion, result.rv) {
		result.needsRelist = true
		return true
	}
	result.needsRelist = !r.addToQuarantine(refusal) || result.needsRelist
	result.rv = refusal.ResourceVersion
	r.recordEvent(result.rv)
	return refusal.Key.Name == ""
}

// refusalFromParseError builds the Refusal for an object that could not be parsed.
func refusalFromParseError(err error) Refusal {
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
	r.log.Error(refusal.Err, "Object rejected; the cache keeps its previous version, if any",
		"resource", r.resource, "key", refusal.Key, "resourceVersion", refusal.ResourceVersion)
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

func (r *Reflector) lastRejectionSeq() uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.quarantine.lastRejectionSeq
}

// releaseRejectedUpTo runs after a complete list that began at sequence number seq. It removes from
// quarantine the keys last rejected before that list, which the list showed to be deleted.
func (r *Reflector) releaseRejectedUpTo(seq uint64) {
	r.mu.Lock()
	keys := r.quarantine.keysRejectedUpTo(seq)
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
