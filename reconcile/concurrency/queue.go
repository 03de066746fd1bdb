package concurrency

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// A member is the cached state of an unfinished run that has joined a group.
type member struct {
	membership

	kind             *runKind
	key              types.NamespacedName
	resourceVersion  string
	created          time.Time
	rootRunUID       types.UID // the UID of the outermost enclosing PipelineRun, or of the run itself
	conditionMessage string    // the message of the Succeeded condition

	started      bool // the run has started and is not being deleted
	admitted     bool // this process has allowed the run to start
	willNotStart bool // the run has a spec.status or is being deleted
	cancelled    bool
	firstSeen    time.Time

	cancelRejected time.Time // when a request to cancel the run last failed at the run's current resourceVersion
}

func (m *member) holdsSlot() bool { return m.started || m.admitted }
func (m *member) isWaiting() bool { return !m.holdsSlot() && !m.willNotStart }

func (m *member) kindAndName() string { return m.kind.describeRun(m.key.Name) }

func compareByAge(a, b *member) int {
	return cmp.Or(a.created.Compare(b.created), compareResourceVersions(a.Version, b.Version), cmp.Compare(a.UID, b.UID))
}

// compareResourceVersions orders resourceVersions. Unlike wire.CompareResourceVersions, it also orders
// malformed values, because versions are read from annotations that users can edit.
func compareResourceVersions(a, b string) int { return cmp.Or(len(a)-len(b), strings.Compare(a, b)) }

// A queue holds the members of one group, in no order.
type queue []*member

// positionAndLimit returns the number of runs that hold a slot or wait ahead of m. It also returns the
// lowest limit among those runs and m, so that no run's own limit is exceeded.
func (q queue) positionAndLimit(m *member) (ahead, limit int) {
	limit = m.Limit
	for _, other := range q {
		if other != m && (other.holdsSlot() || other.isWaiting() && compareByAge(other, m) < 0) {
			ahead, limit = ahead+1, min(limit, other.Limit)
		}
	}
	return ahead, limit
}

func (q queue) oldestWaiting() (head *member) {
	for _, m := range q {
		if m.isWaiting() && (head == nil || compareByAge(m, head) < 0) {
			head = m
		}
	}
	return head
}

// supersededMembers returns the newest member with cancel-in-progress, and the older members that must be
// cancelled to make room for it. Tasks of one PipelineRun never cancel each other.
func (q queue) supersededMembers() (newest *member, older []*member) {
	live := func(m *member) bool { return !m.cancelled && (m.holdsSlot() || m.isWaiting()) }
	for _, m := range q {
		if m.Cancel && live(m) && (newest == nil || compareByAge(m, newest) > 0) {
			newest = m
		}
	}
	if newest == nil {
		return nil, nil
	}
	for _, m := range q {
		if live(m) && compareByAge(m, newest) < 0 && m.rootRunUID != newest.rootRunUID {
			older = append(older, m)
		}
	}
	slices.SortFunc(older, compareByAge)
	return newest, older[:max(0, len(older)-(newest.Limit-1))]
}
