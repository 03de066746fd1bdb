package reflector

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

const (
	// maxQuarantined limits the keys that are refetched individually. More failures suggest a
	// general problem, and one relist is then cheaper.
	maxQuarantined = 1000

	// The delay before refetching an object starts at refetchBaseDelay and doubles to
	// refetchMaxDelay.
	refetchBaseDelay = time.Second
	refetchMaxDelay  = 5 * time.Minute
)

// Quarantined describes an object whose latest version could not be parsed or was rejected by the
// sink. The sink keeps the previous version, if any.
type Quarantined struct {
	Key types.NamespacedName
	// ResourceVersion is the last rejected version, if it could be parsed.
	ResourceVersion string
	// Since is when the key was quarantined, and Err is the latest error.
	Since time.Time
	Err   error
	// Attempts counts the failed refetches, and Next is when the next refetch is due.
	Attempts int
	Next     time.Time
}

type quarantineEntry struct {
	Quarantined

	// rejectionSeq is the sequence number of the key's last rejection. A refetch that started
	// before that rejection is stale.
	rejectionSeq uint64
	// needsRelist is set if retrying the refetch cannot succeed, so only a relist can help.
	needsRelist bool
}

// quarantine is the set of keys whose latest version could not be parsed or was rejected by the
// sink. It is guarded by Reflector.mu.
type quarantine struct {
	entries          map[types.NamespacedName]*quarantineEntry
	lastRejectionSeq uint64 // sequence number of the latest rejection of any key
}

// add records a rejection. A key that is already quarantined keeps its refetch schedule. ok is
// false if the key is unknown or the quarantine is full.
func (q *quarantine) add(refusal Refusal, now time.Time) (added, ok bool) {
	if refusal.Key.Name == "" {
		return false, false
	}
	e := q.entries[refusal.Key]
	if e == nil {
		if len(q.entries) >= maxQuarantined {
			return false, false
		}
		if q.entries == nil {
			q.entries = map[types.NamespacedName]*quarantineEntry{}
		}
		added = true
		e = &quarantineEntry{Key: refusal.Key, Since: now, Next: now.Add(refetchBaseDelay)}
		q.entries[refusal.Key] = e
	}
	q.lastRejectionSeq++
	e.rejectionSeq, e.ResourceVersion, e.Err = q.lastRejectionSeq, refusal.ResourceVersion, refusal.Err
	return added, true
}

func (q *quarantine) remove(key types.NamespacedName) (Quarantined, bool) {
	e := q.entries[key]
	if e == nil {
		return Quarantined{}, false
	}
	delete(q.entries, key)
	return e.Quarantined, true
}

// keysRejectedUpTo returns the sorted keys whose last rejection has a sequence number <= seq.
func (q *quarantine) keysRejectedUpTo(seq uint64) []types.NamespacedName {
	var keys []types.NamespacedName
	for key, e := range q.entries {
		if e.rejectionSeq <= seq {
			keys = append(keys, key)
		}
	}
	slices.SortFunc(keys, compareKeys)
	return keys
}

// nextEntryToRefetch returns the entry with the earliest refetch time.
func (q *quarantine) nextEntryToRefetch() (earliest quarantineEntry, ok bool) {
	for _, e := range q.entries {
		if !ok || cmp.Or(e.Next.Compare(earliest.Next), compareKeys(e.Key, earliest.Key)) < 0 {
			earliest, ok = *e, true
		}
	}
	return earliest, ok
}

// isLatestRejection reports whether entry's key is still quarantined and has not been rejected again.
func (q *quarantine) isLatestRejection(entry quarantineEntry) bool {
	e := q.entries[entry.Key]
	return e != nil && e.rejectionSeq == entry.rejectionSeq
}

// recordRefetchFailure records a failed refetch and schedules the next attempt.
func (q *quarantine) recordRefetchFailure(key types.NamespacedName, err error, needsRelist bool, retryAfter time.Duration, now time.Time) {
	e := q.entries[key]
	if e == nil {
		return
	}
	e.Attempts++
	e.Err, e.needsRelist = err, needsRelist
	backoff := Backoff{Base: refetchBaseDelay, Max: 2 * refetchMaxDelay}
	e.Next = now.Add(max(retryAfter, backoff.baseDelay(e.Attempts+1)))
}

func (q *quarantine) needsRelist() bool {
	for _, e := range q.entries {
		if e.needsRelist {
			return true
		}
	}
	return false
}

// list returns all entries, sorted by key.
func (q *quarantine) list() []Quarantined {
	all := make([]Quarantined, 0, len(q.entries))
	for _, e := range q.entries {
		all = append(all, e.Quarantined)
	}
	slices.SortFunc(all, func(a, b Quarantined) int { return compareKeys(a.Key, b.Key) })
	return all
}

func compareKeys(a, b types.NamespacedName) int {
	return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
}
