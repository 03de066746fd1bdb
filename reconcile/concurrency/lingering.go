package concurrency

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/indexer"
	"millrace/wire"
)

// A slot is the place of one run, the holder, in a group.
type slot struct {
	group  groupKey
	holder types.UID
}

// slotsOf returns the slots in which a descendant of the holder runs.
func slotsOf(o *wire.Object) (slots []slot) {
	if o == nil {
		return nil
	}
	for name, holder := range o.Labels() {
		if label, ok := strings.CutPrefix(name, slotPrefix); ok && label != "" && holder != string(o.UID()) {
			slots = append(slots, slot{groupKey{strings.Clone(o.Key().Namespace), strings.Clone(label)}, types.UID(strings.Clone(holder))})
		}
	}
	return slots
}

// occupants are the cached objects of one kind that can keep a slot taken.
type occupants struct {
	index *indexer.Index[groupKey]
	busy  func(*wire.Object) bool
}

func (g *Groups) addOccupants(cache *indexer.Indexer, busy func(*wire.Object) bool) *occupants {
	kind := &occupants{busy: busy}
	kind.index = indexer.AddIndex(cache, "slots", func(o *wire.Object, add func(groupKey)) {
		for _, s := range kind.occupied(o) {
			add(s.group)
		}
	})
	g.occupants = append(g.occupants, kind)
	return kind
}

func (kind *occupants) occupied(o *wire.Object) []slot {
	if slots := slotsOf(o); len(slots) > 0 && kind.busy(o) {
		return slots
	}
	return nil
}

// WatchPods adds the pods of TaskRuns, which selector selects, and returns the handler
// for their cache. Call it after [Groups.Watch].
func (g *Groups) WatchPods(cache *indexer.Indexer, api rest.Interface, selector string) func(indexer.Change) {
	g.pods, g.podSelector = &resource{cache, api}, selector
	pods := g.addOccupants(cache, mayRunSteps)
	return func(c indexer.Change) { g.handleOccupant(pods, c) }
}

// mayRunSteps reports whether a step of the pod is running or has yet to run. A pod that
// is being deleted counts, because its steps have a grace period.
func mayRunSteps(o *wire.Object) bool {
	pod, err := wire.Decode[corev1.Pod](o)
	if err != nil {
		return true
	}
	if pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed {
		return false
	}
	return slices.ContainsFunc(pod.Spec.Containers, func(c corev1.Container) bool {
		return strings.HasPrefix(c.Name, "step-") && !slices.ContainsFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool {
			return s.Name == c.Name && s.State.Terminated != nil
		})
	})
}

// handleOccupant enqueues the head of a queue when an object stops occupying a slot that
// its holder has left.
func (g *Groups) handleOccupant(kind *occupants, c indexer.Change) {
	before := kind.occupied(c.Old)
	if len(before) == 0 {
		return
	}
	after := kind.occupied(c.New)
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, s := range before {
		if !slices.Contains(after, s) && !g.heldLocked(s) {
			enqueueHead(g.queueLocked(s.group))
		}
	}
}

func (g *Groups) heldLocked(s slot) bool {
	m := g.members[s.group][s.holder]
	return m != nil && m.holdsSlot()
}

// slotHolders includes admitted runs, because a member is not refreshed when its run starts.
func slotHolders(members map[types.UID]*member) (holders []*member) {
	for _, m := range members {
		if m.holdsSlot() {
			holders = append(holders, m)
		}
	}
	return holders
}

// invalidateSyncLocked makes the next admission list the group again if one of these
// holders has left without succeeding. Its pod may be running and not be cached yet.
func (g *Groups) invalidateSyncLocked(group groupKey, holders []*member) {
	for _, m := range holders {
		if g.heldLocked(slot{group, m.UID}) {
			continue
		}
		if run, ok := m.source.cache.Object(m.key); !ok || run.UID() != m.UID || !m.source.succeeded(run) {
			delete(g.synced, group)
		}
	}
}

// A formerHolder is a completed or deleted run whose descendants still occupy its slot.
type formerHolder struct {
	name  string // kind and name, for messages
	limit int
}

// formerHoldersLocked returns the former holders of a group.
func (g *Groups) formerHoldersLocked(group groupKey) map[types.UID]formerHolder {
	holders := map[types.UID]formerHolder{}
	for _, kind := range g.occupants {
		for _, o := range kind.index.Objects(group) {
			uid, _ := o.Label(slotPrefix + group.label)
			s := slot{group, types.UID(uid)}
			if _, found := holders[s.holder]; found || g.heldLocked(s) {
				continue
			}
			if holder, taken := g.holderOf(s, o); taken {
				holders[s.holder] = holder
			}
		}
	}
	return holders
}

// holderOf follows the owners of o up to the slot's holder. The slot is not taken if the
// holder has lost its label, or if o descends from a copy that merely has the same labels.
// A deleted holder has no limit.
func (g *Groups) holderOf(s slot, o *wire.Object) (holder formerHolder, taken bool) {
	for visited := map[types.UID]bool{}; o.UID() != s.holder; {
		owner, ok := o.Controller()
		if !ok || visited[owner.UID] {
			return holder, false
		}
		visited[owner.UID] = true
		holder = formerHolder{fmt.Sprintf("%s %q", owner.Kind, owner.Name), math.MaxInt}
		if o = g.cachedRun(s.group.namespace, owner); o == nil {
			return holder, owner.Kind == crds.KindTaskRun || owner.Kind == crds.KindPipelineRun
		}
	}
	var t ticket
	label, _ := o.Label(Label)
	raw, _ := o.Annotation(annotationTicket)
	taken = label == s.group.label && json.Unmarshal([]byte(raw), &t) == nil && t.Limit > 0
	holder.limit = t.Limit
	return holder, taken
}

func (g *Groups) cachedRun(namespace string, owner wire.Owner) *wire.Object {
	for _, s := range g.sources {
		if run, ok := s.cache.Object(types.NamespacedName{Namespace: namespace, Name: owner.Name}); ok && run.UID() == owner.UID {
			return run
		}
	}
	return nil
}
