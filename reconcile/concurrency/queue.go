package concurrency

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// A member is an unfinished run of a group, as cached.
type member struct {
	ticket

	source  *source
	key     types.NamespacedName
	version string
	created time.Time
	root    types.UID // the UID of the outermost enclosing PipelineRun, or of the run itself
	message string    // the message of the Succeeded condition

	started   bool // has started and is not being deleted
	admitted  bool // was admitted by this process
	withdrawn bool // has a spec.status or is being deleted, so it will not start
	cancelled bool
	firstSeen time.Time
}

func (m *member) holdsSlot() bool { return m.started || m.admitted }
func (m *member) waits() bool     { return !m.holdsSlot() && !m.withdrawn }

func (m *member) describe() string { return m.source.describe(m.key.Name) }

func byAge(a, b *member) int {
	return cmp.Or(a.created.Compare(b.created), compareVersions(a.Version, b.Version), cmp.Compare(a.UID, b.UID))
}

// compareVersions orders resourceVersions. Unlike wire.CompareResourceVersions, it also orders
// malformed values, because versions are read from annotations that users can edit.
func compareVersions(a, b string) int { return cmp.Or(len(a)-len(b), strings.Compare(a, b)) }

// A queue holds the members of one group, in no order.
type queue []*member

// position counts the runs that hold a slot or wait ahead of m. The limit is the lowest
// among them and m, so no run's own limit is exceeded.
func (q queue) position(m *member) (ahead, limit int) {
	limit = m.Limit
	for _, other := range q {
		if other != m && (other.holdsSlot() || other.waits() && byAge(other, m) < 0) {
			ahead, limit = ahead+1, min(limit, other.Limit)
		}
	}
	return ahead, limit
}

// head returns the oldest waiting member, or nil.
func (q queue) head() (head *member) {
	for _, m := range q {
		if m.waits() && (head == nil || byAge(m, head) < 0) {
			head = m
		}
	}
	return head
}

// superseded returns the newest member with cancel-in-progress, and the older members
// that must be cancelled to make room for it. Tasks of the same PipelineRun only queue.
func (q queue) superseded() (newest *member, older []*member) {
	live := func(m *member) bool { return !m.cancelled && (m.holdsSlot() || m.waits()) }
	for _, m := range q {
		if m.Cancel && live(m) && (newest == nil || byAge(m, newest) > 0) {
			newest = m
		}
	}
	if newest == nil {
		return nil, nil
	}
	for _, m := range q {
		if live(m) && byAge(m, newest) < 0 && m.root != newest.root {
			older = append(older, m)
		}
	}
	slices.SortFunc(older, byAge)
	return newest, older[:max(0, len(older)-(newest.Limit-1))]
}
