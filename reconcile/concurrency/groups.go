package concurrency

import (
	"context"
	"errors"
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
	"millrace/reconcile"
	"millrace/reconcile/call"
	"millrace/wire"
)

const (
	// newcomerMessageDelay is how long a run waits for an older newcomer before its condition
	// reports the wait. Most newcomers join or start within milliseconds.
	newcomerMessageDelay = time.Second
	// maxSynced limits the size of Groups.synced. A forgotten group costs three list requests.
	maxSynced = 4096
)

var errCacheBehind = errors.New("the cache is behind the API server")

// Groups admits the runs of all groups. Its zero value is ready for [Groups.Watch].
type Groups struct {
	// ManagedBy lists the values of spec.managedBy that this controller runs. Default: Tekton's.
	ManagedBy []string

	sources     []*source
	occupants   []*occupants
	pods        *resource
	podSelector string

	mu      sync.Mutex // taken before the locks of the indexers and queues
	members map[groupKey]map[types.UID]*member
	synced  map[groupKey]*syncState

	newcomers newcomers
}

// A Wait explains why a run cannot start yet.
type Wait struct {
	Message string        // the message of the run's condition; empty if a slot may be free
	Retry   time.Duration // zero if the run will be enqueued
}

// Metrics registers the queue length of a resource and returns the observer of wait times.
type Metrics func(resource string, queued func() int) (waited func(time.Duration))

// Watch adds a kind of run and returns the handler for its cache. The cache needs the
// facets of the Succeeded condition's status and reason. Call it before any other method.
func (g *Groups) Watch(cache *indexer.Indexer, api rest.Interface, enqueue func(types.NamespacedName), metrics Metrics) func(indexer.Change) {
	s := &source{
		resource: resource{cache, api}, enqueue: enqueue,
		status: wire.NewFacet("status.conditions[type=Succeeded].status"), reason: wire.NewFacet("status.conditions[type=Succeeded].reason"),
	}
	s.index = indexer.AddIndex(cache, "concurrency", s.indexKeys)
	s.observeWait = metrics(cache.Name(), func() int { return s.index.Len(groupKey{}) })
	g.sources = append(g.sources, s)
	g.members, g.synced = map[groupKey]map[types.UID]*member{}, map[groupKey]*syncState{}
	g.newcomers.byUID = map[types.UID]*newcomer{}
	s.descendants = g.addOccupants(cache, func(run *wire.Object) bool { return !s.completed(run) && !run.Deleting() })
	return func(c indexer.Change) {
		g.handleNewcomer(s, c)
		g.handleMember(s, c)
		g.handleOccupant(s.descendants, c)
	}
}

// lostLabel returns the group of a run whose label a change has removed or replaced.
func lostLabel(c indexer.Change) (group groupKey, lost bool) {
	if c.Old == nil || c.New == nil {
		return group, false
	}
	oldLabel, _ := c.Old.Label(Label)
	if newLabel, _ := c.New.Label(Label); oldLabel == "" || newLabel == oldLabel {
		return group, false
	}
	return groupKey{strings.Clone(c.Key.Namespace), strings.Clone(oldLabel)}, true
}

// handleMember enqueues the head of a queue when a member leaves or its spec changes.
func (g *Groups) handleMember(s *source, c indexer.Change) {
	oldGroup, ok := s.groupOf(c.Old)
	if !ok {
		oldGroup, ok = lostLabel(c) // removing the label also frees a completed run's slot
	}
	if !ok {
		return
	}
	newGroup, _ := s.groupOf(c.New)
	if newGroup == oldGroup && c.New.Generation() == c.Old.Generation() && c.New.Deleting() == c.Old.Deleting() {
		return
	}
	if c.New != nil {
		s.enqueue(c.Key) // a queued run that lost its label joins again
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	enqueueHead(g.queueLocked(oldGroup))
}

func enqueueHead(q queue) {
	if head := q.head(); head != nil {
		head.source.enqueue(head.key)
	}
}

// queueLocked reads a group from the caches. It decodes only the runs that have changed.
func (g *Groups) queueLocked(group groupKey) queue {
	before := g.members[group]
	defer g.invalidateSyncLocked(group, slotHolders(before))
	current, q := make(map[types.UID]*member, len(before)), make(queue, 0, len(before))
	for _, s := range g.sources {
		for _, cached := range s.index.Glances(group) {
			m := before[cached.UID()]
			if m == nil {
				m = &member{firstSeen: time.Now()}
			}
			if m.version == cached.ResourceVersion() || s.refresh(m, cached) {
				if m.root == "" {
					m.root = g.rootOf(s, cached.Key(), m.UID)
				}
				current[m.UID], q = m, append(q, m)
			}
		}
	}
	if g.members[group] = current; len(q) == 0 {
		delete(g.members, group)
	}
	return q
}

// rootOf returns the UID of the outermost PipelineRun around a run, or the run's own.
func (g *Groups) rootOf(s *source, key types.NamespacedName, uid types.UID) types.UID {
	run, _ := s.cache.Object(key)
	for visited := map[types.UID]bool{}; run != nil && !visited[uid]; {
		visited[uid] = true
		owner, ok := run.Controller()
		if !ok || owner.Kind != crds.KindPipelineRun {
			break
		}
		uid, run = types.UID(strings.Clone(string(owner.UID))), g.cachedRun(key.Namespace, owner)
	}
	return uid
}

// Admit reserves a slot for a run that has [Joined] its group and has not started. It
// returns nil if the run may start. It also cancels the group's superseded runs.
func (g *Groups) Admit(ctx context.Context, run metav1.Object) (*Wait, error) {
	group := groupKey{run.GetNamespace(), run.GetLabels()[Label]}
	d := g.decide(group, run)
	if d.needsSync {
		if err := g.sync(ctx, group); errors.Is(err, errCacheBehind) {
			return &Wait{Retry: 2 * time.Second}, nil
		} else if err != nil {
			return nil, err
		}
		d = g.decide(group, run)
	}
	for _, m := range d.cancel {
		if err := call.UnlessGone(m.source.cancel(ctx, m, d.supersededBy)); err != nil {
			return nil, fmt.Errorf("cancel superseded run %s: %w", m.key.Name, err)
		}
	}
	return d.wait, nil
}

type decision struct {
	wait         *Wait
	needsSync    bool
	cancel       []member
	supersededBy string // the name of the run that supersedes the cancelled runs
}

func (g *Groups) decide(group groupKey, run metav1.Object) (d decision) {
	g.mu.Lock()
	defer g.mu.Unlock()
	q := g.queueLocked(group)
	m := g.members[group][run.GetUID()]
	switch {
	case m == nil, m.version != run.GetResourceVersion():
		return decision{wait: &Wait{Retry: time.Second}}
	case m.admitted:
		return d
	}
	var older string
	free := g.hasSlotLocked(group, q, m)
	if free {
		// Read the queue again, because a newcomer may have joined since the first read.
		older = g.olderNewcomer(group, m)
		q = g.queueLocked(group)
		free = g.hasSlotLocked(group, q, m)
	}
	newest, superseded := q.superseded()
	age := time.Since(m.firstSeen)
	d.wait = &Wait{}
	if !free {
		d.wait.Message = g.fullMessageLocked(group, q, m)
	}
	switch {
	case m.version != run.GetResourceVersion():
		return decision{wait: &Wait{Retry: time.Second}}
	case !g.synced[group].isDone() && (free || len(superseded) > 0):
		d.needsSync, d.wait.Retry = true, time.Second
	case slices.Contains(superseded, m):
		d.supersededBy, d.cancel, d.wait = newest.key.Name, []member{*m}, &Wait{Retry: reconcile.Pause(age)}
	case m == newest && len(superseded) > 0:
		d.supersededBy, d.wait.Retry = newest.key.Name, reconcile.Pause(age) // retry until the cache shows the runs as cancelled
		for _, older := range superseded {
			d.cancel = append(d.cancel, *older)
		}
	case !free:
	case older != "" && age < newcomerMessageDelay:
		d.wait.Retry = newcomerMessageDelay - age
	case older != "":
		d.wait.Message = newcomerMessage(m, older)
	default:
		m.admitted, d.wait = true, nil
		m.source.observeWait(max(0, time.Since(m.Joined)))
		enqueueHead(q)
	}
	return d
}

// hasSlotLocked reports whether a slot is left for m after the holders and the older members.
func (g *Groups) hasSlotLocked(group groupKey, q queue, m *member) bool {
	ahead, limit := q.position(m)
	if ahead >= limit {
		return false // a full group needs no scan of its pods
	}
	for uid, holder := range g.formerHoldersLocked(group) {
		if uid != m.UID {
			ahead, limit = ahead+1, min(limit, holder.limit)
		}
	}
	return ahead < limit
}

// A syncState records that the caches have caught up with a list of one group. Invalidation
// removes it from Groups.synced, so a list that began before the invalidation does not count.
type syncState struct{ done bool }

func (s *syncState) isDone() bool { return s != nil && s.done }

func (g *Groups) beginSync(group groupKey) *syncState {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.synced[group] == nil {
		if len(g.synced) >= maxSynced {
			clear(g.synced)
		}
		g.synced[group] = &syncState{}
	}
	return g.synced[group]
}

func (g *Groups) sync(ctx context.Context, group groupKey) error {
	state := g.beginSync(group)
	for _, s := range g.sources {
		if err := s.catchUp(ctx, group.namespace, Label+"="+group.label); err != nil {
			return fmt.Errorf("list the %s of the concurrency group: %w", s.cache.Name(), err)
		}
	}
	if g.pods != nil {
		if err := g.pods.catchUp(ctx, group.namespace, g.podSelector+","+slotPrefix+group.label); err != nil {
			return fmt.Errorf("list the pods of the concurrency group: %w", err)
		}
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	state.done = true
	return nil
}
