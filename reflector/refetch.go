package reflector

import (
	"context"
	"errors"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

// refetchInterval is the minimum time between two refetches, across all keys.
const refetchInterval = time.Second

// refetcher is the goroutine that runs refetchLoop during one watch.
type refetcher struct {
	cancel  context.CancelFunc
	running sync.WaitGroup
}

func (r *Reflector) startRefetcher(ctx context.Context, m loopState) *refetcher {
	loopCtx, cancel := context.WithCancel(ctx)
	f := &refetcher{cancel: cancel}
	f.running.Go(func() { r.refetchLoop(loopCtx, m) })
	return f
}

func (f *refetcher) stop() {
	f.cancel()
	f.running.Wait()
}

// refetchLoop refetches quarantined objects, one at a time, while a watch runs.
//
// A refetch must not overwrite a newer event, so it requests the object at exactly the
// resourceVersion that the watch has reached. If an event for the key arrives in the meantime, the
// quarantine entry is removed or gets a new sequence number, and the response is discarded.
func (r *Reflector) refetchLoop(ctx context.Context, m loopState) {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for ctx.Err() == nil {
		entry, rv, wait := r.nextRefetch()
		if wait = max(wait, time.Until(r.refetchNotBefore)); wait <= 0 {
			r.refetch(ctx, m, entry, rv)
			r.refetchNotBefore = time.Now().Add(refetchInterval)
			continue
		}
		timer.Reset(wait)
		select {
		case <-ctx.Done():
		case <-timer.C:
		case <-r.wakeRefetcher:
		}
	}
}

// nextRefetch returns the next entry to refetch, the watch's resourceVersion, and the time until
// the entry is due.
func (r *Reflector) nextRefetch() (entry quarantineEntry, rv string, wait time.Duration) {
	r.sinkMu.Lock()
	defer r.sinkMu.Unlock()
	r.mu.Lock()
	defer r.mu.Unlock()
	entry, ok := r.quarantine.nextEntryToRefetch()
	if !ok {
		return entry, "", time.Hour // A newly quarantined key ends the wait early.
	}
	return entry, r.status.ResourceVersion, time.Until(entry.Next)
}

// refetch fetches one object and passes the result to the sink.
func (r *Reflector) refetch(ctx context.Context, m loopState, entry quarantineEntry, rv string) {
	o, err := r.fetchAtVersion(ctx, m, entry.Key, rv)
	switch {
	case ctx.Err() != nil:
		return // The watch has ended. The key stays quarantined, so the next watch retries it.
	case err == nil && o == nil:
		r.deliverNotFound(entry)
		return
	case err == nil, isParseError(err):
		err = r.deliverRefetched(entry, o, err)
	}
	if err != nil {
		r.recordRefetchFailure(entry, err)
	}
}

// fetchAtVersion returns an object as of resourceVersion rv, or nil if it did not exist. It uses a
// list rather than a GET, because only a list can request an exact version and apply the watch's
// selectors, and the reflector may lack the get permission. A server may ignore rv, so the
// response's resourceVersion is checked after the whole body has been read.
func (r *Reflector) fetchAtVersion(ctx context.Context, m loopState, key types.NamespacedName, rv string) (found *wire.Object, err error) {
	opts := r.selectorOptions(m)
	opts.FieldSelector = andSelectors(opts.FieldSelector, fields.OneTermEqualSelector("metadata.name", key.Name).String())
	opts.ResourceVersion, opts.ResourceVersionMatch = rv, metav1.ResourceVersionMatchExact
	s, err := r.openStream(ctx, r.newRequest(key.Namespace, r.acceptHeader(m)), opts)
	if err != nil {
		return nil, err
	}
	defer s.close()
	meta, err := r.readList(s, func(o *wire.Object, err error) error {
		if err == nil && o.Key() != key {
			err = errWrongObject
		}
		if err == nil {
			found = o.Own()
		}
		return err
	})
	if err == nil && (meta.ResourceVersion != rv || meta.Continue != "") {
		err = errWrongVersion
	}
	return found, err
}

// andSelectors joins two field selectors.
func andSelectors(selector, extra string) string {
	if selector == "" {
		return extra
	}
	return selector + "," + extra
}

// deliverRefetched passes a refetched object to the sink, unless the result is stale. A non-nil err
// means that the object still cannot be parsed.
func (r *Reflector) deliverRefetched(entry quarantineEntry, o *wire.Object, err error) error {
	r.sinkMu.Lock()
	defer r.sinkMu.Unlock()
	if !r.isLatestRejection(entry) {
		return nil
	}
	if err == nil {
		err = r.sink.Found(o)
	}
	if err != nil {
		r.reportRejection(Refusal{Key: entry.Key, ResourceVersion: entry.ResourceVersion, Err: err})
		return &rejectedAgainError{err}
	}
	r.releaseFromQuarantine(entry.Key)
	return nil
}

// deliverNotFound reports to the sink that a refetched object does not exist, unless the result is
// stale.
func (r *Reflector) deliverNotFound(entry quarantineEntry) {
	r.sinkMu.Lock()
	defer r.sinkMu.Unlock()
	if r.isLatestRejection(entry) {
		r.sink.Gone(entry.Key)
		r.releaseFromQuarantine(entry.Key)
	}
}

var (
	errWrongObject  = errors.New("the API server returned a different object than the one requested")
	errWrongVersion = errors.New("the response is not a complete list at the requested resourceVersion")
)

// rejectedAgainError means that a refetch returned the object, but it was rejected again.
type rejectedAgainError struct{ error }

func (e *rejectedAgainError) Unwrap() error { return e.error }

// recordRefetchFailure schedules another refetch. If a retry cannot succeed, the reflector relists
// when the watch ends.
func (r *Reflector) recordRefetchFailure(entry quarantineEntry, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.quarantine.isLatestRejection(entry) {
		r.quarantine.recordRefetchFailure(entry.Key, err, isRefetchUnsupported(err), retryAfter(err), time.Now())
	}
}

func isRefetchUnsupported(err error) bool {
	if _, again := errors.AsType[*rejectedAgainError](err); again {
		return false
	}
	switch classify(err) {
	case endExpired, endVersionTooLarge, endForbidden, endNotFound, endRejected, endNotAcceptable:
		return true
	default: // Other errors are temporary, unless the server ignored the requested name or version.
		return errors.Is(err, errWrongObject) || errors.Is(err, errWrongVersion)
	}
}

func (r *Reflector) isLatestRejection(entry quarantineEntry) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.quarantine.isLatestRejection(entry)
}
