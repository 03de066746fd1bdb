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
	rootRunName      string
	rank             rank
	order            uint64 // see declaredOrder
	conditionMessage string // the message of the Succeeded condition

	started         bool // the run has started and is not being deleted
	admitted        bool // this process has allowed the run to start
	willNotStart    bool // the run has a spec.status or is being deleted
	queuedElsewhere bool // the run is pending until another controller admits it
	repeats         bool // the run repeats an earlier one, so its age says nothing about its commit
	cancelled       bool
	firstSeen       time.Time

	cancelRejected time.Time // when a request to cancel the run last failed at the run's current resourceVersion
}

func (m *member) holdsSlot() bool { return m.started || m.admitted }
func (m *member) isWaiting() bool { return !m.holdsSlot() && !m.willNotStart }

// isLive reports whether m can supersede other members, and be superseded.
func (m *member) isLive() bool {
	holdsOrWaits := m.holdsSlot() || m.isWaiting() || m.queuedElsewhere
	return holdsOrWaits && !m.cancelled
}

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
		waitsAhead := other.isWaiting() && compareByAge(other, m) < 0
		if other != m && (other.holdsSlot() || waitsAhead) {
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

// cancellationsFor returns the result of supersededMembers in which m is cancelled, or else the one in which m cancels others.
func (q queue) cancellationsFor(m *member) (newest *member, older []*member) {
	for _, r := range ranks() {
		if !r.mayCancel(m.rank) {
			continue
		}
		if newest, older = q.supersededMembers(r); newest == m || slices.Contains(older, m) {
			return newest, older
		}
	}
	return nil, nil
}

// supersededMembers returns the newest member of a rank with cancel-in-progress, and the older members that it
// cancels to make room for itself. Tasks of one PipelineRun never cancel each other.
func (q queue) supersededMembers(r rank) (newest *member, older []*member) {
	for _, m := range q {
		maySupersede := m.Cancel && m.rank == r && m.isLive()
		if maySupersede && (newest == nil || compareByAge(m, newest) > 0) {
			newest = m
		}
	}
	if newest == nil {
		return nil, nil
	}
	spareSlots := newest.Limit - 1
	for _, m := range q {
		switch {
		case !m.isLive() || compareByAge(m, newest) >= 0 || m.rootRunUID == newest.rootRunUID:
		case !r.mayCancel(m.rank), newest.mayBeOutdatedBy(m):
			spareSlots = max(0, spareSlots-1)
		default:
			older = append(older, m)
		}
	}
	slices.SortFunc(older, compareByAge)
	return newest, older[:max(0, len(older)-spareSlots)]
}

// whyNotCancelled explains why m does not cancel an older live member. It returns "" if m may cancel them all.
func (q queue) whyNotCancelled(m *member) string {
	hasOlder := func(matches func(*member) bool) bool {
		return slices.ContainsFunc(q, func(other *member) bool { return other.isLive() && compareByAge(other, m) < 0 && matches(other) })
	}
	for _, r := range ranks() {
		if !m.rank.mayCancel(r) && hasOlder(func(other *member) bool { return other.rank == r }) {
			return m.rank.whyNotCancelled(r)
		}
	}
	if hasOlder(m.mayBeOutdatedBy) {
		return "this run may be for an earlier commit, so it does not cancel the run of another commit"
	}
	return ""
}
