package concurrency

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/indexer"
	"millrace/internal/engine/timing"
	"millrace/reconcile/call"
	"millrace/wire"
)

// unjoinedMessageDelay is how long a run silently waits for an older run that may still join
// its group. Most runs join a group or start within milliseconds.
const unjoinedMessageDelay = time.Second

// Groups decides when the runs of each concurrency group may start. Its zero value is ready for
// [Groups.Watch].
type Groups struct {
	// ManagedBy lists the values of spec.managedBy to reconcile. Default: crds.ManagedBy.
	ManagedBy []string
	// Selector is the label selector of the caches of runs, if they have one. A run outside it joins no group.
	Selector string
	// AwaitsRun reports whether a run with this value of Label is about to enter Selector. Its group admits no run until then. It may be nil.
	AwaitsRun func(namespace, label string) bool

	runKinds          []*runKind
	descendantIndexes []*descendantIndex
	podIndex          *descendantIndex
	podClient         *cacheAndClient
	podSelector       string

	mu         sync.Mutex // lock mu before the locks of the indexers and work queues
	members    map[groupKey]map[types.UID]*member
	syncStates map[groupKey]*groupCacheSync

	unjoinedRuns unjoinedRuns
}

// A Wait explains why a run cannot start yet.
type Wait struct {
	Message string        // the message of the run's condition; empty if a slot may be free
	Retry   time.Duration // delay before the next reconcile; zero if Groups will enqueue the run
}

// Metrics registers a gauge of queued runs, and returns a function that records wait times.
type Metrics func(resource string, queued func() int) (waited func(time.Duration))

// Watch registers a kind of run and returns the event handler for its cache. The cache must extract
// the Succeeded condition's status and reason. Call Watch before any other method.
func (g *Groups) Watch(cache *indexer.Indexer, api rest.Interface, enqueue func(types.NamespacedName), metrics Metrics) func(indexer.Change) {
	s := &runKind{
		cache: cache, api: api, enqueueRun: enqueue,
		statusField: wire.NewFacet("status.conditions[type=Succeeded].status"), reasonField: wire.NewFacet("status.conditions[type=Succeeded].reason"),
	}
	s.byGroup = indexer.AddIndex(cache, "concurrency", s.addGroupIndexKeys)
	s.observeWaitTime = metrics(cache.Name(), func() int { return s.byGroup.Len(groupKey{}) })
	g.runKinds = append(g.runKinds, s)
	g.members, g.syncStates = map[groupKey]map[types.UID]*member{}, map[groupKey]*groupCacheSync{}
	g.unjoinedRuns.byUID = map[types.UID]*unjoinedRun{}
	s.descendants = g.addDescendantIndex(cache, func(run *wire.Object) bool { return !s.completed(run) && !run.Deleting() })
	return func(c indexer.Change) {
		g.handleUnjoinedChange(s, c)
		g.handleMemberChange(s, c)
		g.handleDescendantChange(s.descendants, c)
	}
}

// StepDown forgets what another leader could make untrue. Call it after losing the Lease, when no reconcile is in progress.
func (g *Groups) StepDown() {
	g.mu.Lock()
	defer g.mu.Unlock()
	clear(g.members)
	clear(g.syncStates)
	g.unjoinedRuns.mu.Lock()
	defer g.unjoinedRuns.mu.Unlock()
	clear(g.unjoinedRuns.byUID)
}

// groupLeftBy returns a run's old group if the change removed or replaced its group label, or deleted the run.
// The deletion of a completed run counts, because the change that completed the run may have been merged into it.
func groupLeftBy(c indexer.Change) (group groupKey, lost bool) {
	if c.Old == nil {
		return group, false
	}
	oldLabel, _ := c.Old.Label(Label)
	var newLabel string
	if c.New != nil {
		newLabel, _ = c.New.Label(Label)
	}
	if oldLabel == "" || newLabel == oldLabel {
		return group, false
	}
	return groupKey{namespace: strings.Clone(c.Key.Namespace), nameHash: strings.Clone(oldLabel)}, true
}

// handleMemberChange enqueues the head of a queue when a member leaves or its spec changes.
func (g *Groups) handleMemberChange(s *runKind, c indexer.Change) {
	oldGroup, ok := s.groupOf(c.Old)
	if !ok {
		oldGroup, ok = groupLeftBy(c) // a completed run holds its slot while its pods run, unless its group label is removed
	}
	if !ok {
		return
	}
	newGroup, _ := s.groupOf(c.New)
	if newGroup == oldGroup && c.New.Generation() == c.Old.Generation() && c.New.Deleting() == c.Old.Deleting() {
		return
	}
	if c.New != nil {
		s.enqueueRun(c.Key) // lets a queued run that lost its group label join again
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	enqueueNextRun(g.readQueueLocked(oldGroup))
}

func enqueueNextRun(q queue) {
	if head := q.oldestWaiting(); head != nil {
		head.kind.enqueueRun(head.key)
	}
}

// readQueueLocked reads a group's members from the caches. It decodes only changed runs.
func (g *Groups) readQueueLocked(group groupKey) queue {
	before := g.members[group]
	defer g.requireRelistIfHolderFailedLocked(group, slotHolders(before))
	current, q := make(map[types.UID]*member, len(before)), make(queue, 0, len(before))
	for _, s := range g.runKinds {
		for _, cached := range s.byGroup.ListMetadata(group) {
			m := before[cached.UID()]
			if m == nil {
				m = &member{firstSeen: time.Now()}
				m.rootRunName, m.rootRunUID = g.rootRun(s, cached)
			}
			if m.resourceVersion == cached.ResourceVersion() || g.refreshMember(s, m, cached) {
				current[m.UID], q = m, append(q, m)
			}
		}
	}
	if g.members[group] = current; len(q) == 0 {
		delete(g.members, group)
	}
	return q
}

// rootRun identifies a run's top-level PipelineRun, or the run itself if it has no parent.
func (g *Groups) rootRun(s *runKind, cached indexer.Metadata) (string, types.UID) {
	key, uid := cached.Key(), cached.UID()
	run, _ := s.cache.Object(key)
	for visited := map[types.UID]bool{}; run != nil && !visited[uid]; {
		visited[uid] = true
		owner, ok := run.Controller()
		if !ok || owner.Kind != crds.KindPipelineRun {
			break
		}
		key.Name, uid, run = owner.Name, owner.UID, g.cachedOwnerRun(key.Namespace, owner)
	}
	return strings.Clone(key.Name), types.UID(strings.Clone(string(uid)))
}

// Admit reserves a slot for a run that has [Joined] its group and has not started. It
// returns nil if the run may start. It also cancels the group's superseded runs.
func (g *Groups) Admit(ctx context.Context, run metav1.Object) (*Wait, error) {
	group := groupKey{namespace: run.GetNamespace(), nameHash: run.GetLabels()[Label]}
	d := g.decideAdmission(group, run)
	if d.needsCacheSync {
		if retry, err := g.syncCaches(ctx, group); err != nil {
			return nil, err
		} else if retry > 0 {
			return &Wait{Retry: retry}, nil
		}
		d = g.decideAdmission(group, run)
	}
	for _, m := range d.runsToCancel {
		if time.Since(m.cancelRejected) < time.Second {
			continue // d.wait retries
		}
		err := m.kind.cancelRun(ctx, m, d.supersededBy)
		if err != nil {
			g.noteRejectedCancel(group, m)
		}
		if err := call.UnlessGone(err); err != nil {
			return nil, fmt.Errorf("cancel superseded run %s: %w", m.key.Name, err)
		}
	}
	return d.wait, nil
}

// noteRejectedCancel records a failed request to cancel a superseded run. Admit then waits a second before it retries, unless the run changes.
// Otherwise each reconcile of the group's newest run would repeat the request for as long as the cache is stale.
func (g *Groups) noteRejectedCancel(group groupKey, rejected member) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if m := g.members[group][rejected.UID]; m != nil && m.resourceVersion == rejected.resourceVersion {
		m.cancelRejected = time.Now()
	}
}

type admissionDecision struct {
	wait           *Wait
	needsCacheSync bool
	runsToCancel   []member
	supersededBy   string // the name of the run that supersedes the cancelled runs
}

func (g *Groups) decideAdmission(group groupKey, run metav1.Object) (d admissionDecision) {
	g.mu.Lock()
	defer g.mu.Unlock()
	q := g.readQueueLocked(group)
	m := g.members[group][run.GetUID()]
	switch {
	case m == nil, m.resourceVersion != run.GetResourceVersion():
		return admissionDecision{wait: &Wait{Retry: time.Second}}
	case m.admitted:
		return d
	}
	var older string
	free := g.hasFreeSlotLocked(group, q, m)
	if free {
		// Read the queue again after olderUnjoinedRun, because an older run may have just joined
		// it.
		older = g.olderUnjoinedRun(group, m)
		q = g.readQueueLocked(group)
		free = g.hasFreeSlotLocked(group, q, m)
	}
	noteRepeats(group, g.members[group])
	newest, superseded := q.cancellationsFor(m)
	age := time.Since(m.firstSeen)
	d.wait = &Wait{}
	if !free {
		d.wait.Message = g.groupFullMessageLocked(group, q, m)
	}
	switch {
	case m.resourceVersion != run.GetResourceVersion():
		return admissionDecision{wait: &Wait{Retry: time.Second}}
	case !g.syncStates[group].isDone() && (free || len(superseded) > 0):
		d.needsCacheSync, d.wait.Retry = true, time.Second
	case slices.Contains(superseded, m):
		d.supersededBy, d.runsToCancel, d.wait = newest.key.Name, []member{*m}, &Wait{Retry: timing.Pause(age)}
	case m == newest && len(superseded) > 0:
		d.supersededBy, d.wait.Retry = newest.key.Name, timing.Pause(age) // retry until the cache shows the runs as cancelled
		for _, older := range superseded {
			d.runsToCancel = append(d.runsToCancel, *older)
		}
	case !free:
	case older != "" && age < unjoinedMessageDelay:
		d.wait.Retry = unjoinedMessageDelay - age
	case older != "":
		d.wait.Message = waitingForOlderRunMessage(m, older)
	default:
		m.admitted, d.wait = true, nil
		m.kind.observeWaitTime(max(0, time.Since(m.Joined)))
		enqueueNextRun(q)
	}
	return d
}

// hasFreeSlotLocked reports whether m gets a slot after the slot holders and older queued runs.
func (g *Groups) hasFreeSlotLocked(group groupKey, q queue, m *member) bool {
	if m.queuedElsewhere {
		return false
	}
	ahead, limit := q.positionAndLimit(m)
	if ahead >= limit {
		return false // the group is already full, so there is no need to count completed runs whose pods still run
	}
	for uid, holder := range g.formerSlotHoldersLocked(group) {
		if uid != m.UID {
			ahead, limit = ahead+1, min(limit, holder.concurrencyLimit)
		}
	}
	return ahead < limit
}
