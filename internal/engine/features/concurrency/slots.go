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

// A slot is one unit of a group's concurrency limit, together with the run that holds it.
type slot struct {
	group     groupKey
	holderUID types.UID
}

// ancestorSlots returns the slots that the ancestors of o hold, according to the labels of o.
func ancestorSlots(o *wire.Object) (slots []slot) {
	if o == nil {
		return nil
	}
	for name, holder := range o.Labels() {
		if label, ok := strings.CutPrefix(name, crds.LabelSlot); ok && label != "" && holder != string(o.UID()) {
			group := groupKey{namespace: strings.Clone(o.Key().Namespace), nameHash: strings.Clone(label)}
			slots = append(slots, slot{group: group, holderUID: types.UID(strings.Clone(holder))})
		}
	}
	return slots
}

// A descendantIndex finds the active pods or child runs of a group's slot holders.
type descendantIndex struct {
	byGroup  *indexer.Index[groupKey]
	isActive func(*wire.Object) bool
}

func (g *Groups) addDescendantIndex(cache *indexer.Indexer, busy func(*wire.Object) bool) *descendantIndex {
	descendants := &descendantIndex{isActive: busy}
	descendants.byGroup = indexer.AddIndex(cache, "slots", func(o *wire.Object, add func(groupKey)) {
		for _, s := range descendants.slotsInUse(o) {
			add(s.group)
		}
	})
	g.descendantIndexes = append(g.descendantIndexes, descendants)
	return descendants
}

func (descendants *descendantIndex) slotsInUse(o *wire.Object) []slot {
	if slots := ancestorSlots(o); len(slots) > 0 && descendants.isActive(o) {
		return slots
	}
	return nil
}

// WatchPods registers the cache of TaskRun pods and returns its event handler. selector is the
// label selector for those pods. Call WatchPods after [Groups.Watch].
func (g *Groups) WatchPods(cache *indexer.Indexer, api rest.Interface, selector string) func(indexer.Change) {
	g.podClient, g.podSelector = &cacheAndClient{cache: cache, api: api}, selector
	g.podIndex = g.addDescendantIndex(cache, mayRunSteps)
	return func(c indexer.Change) { g.handleDescendantChange(g.podIndex, c) }
}

// mayRunSteps reports whether a step of the pod is running or has yet to run. A pod that
// is being deleted counts, because its steps have a grace period. A waiting pod does not count
// until a TaskRun adopts it.
func mayRunSteps(o *wire.Object) bool {
	if owner, _ := o.Controller(); owner.Kind == crds.KindPipelineRun {
		return false
	}
	pod, err := wire.Decode[corev1.Pod](o)
	if err != nil || len(pod.Spec.Containers) == 0 { // an object of another kind was decoded as a pod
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

// handleDescendantChange enqueues a group's next run when a pod or child run stops after the run
// that took the slot has completed or been deleted.
func (g *Groups) handleDescendantChange(descendants *descendantIndex, c indexer.Change) {
	before := descendants.slotsInUse(c.Old)
	if c.New == nil { // Old is the final state, so the cache may have counted the object as active until now
		before = ancestorSlots(c.Old)
	}
	if len(before) == 0 {
		return
	}
	after := descendants.slotsInUse(c.New)
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, s := range before {
		if !slices.Contains(after, s) && !g.isSlotHeldLocked(s) {
			enqueueNextRun(g.readQueueLocked(s.group))
		}
	}
}

func (g *Groups) isSlotHeldLocked(s slot) bool {
	m := g.members[s.group][s.holderUID]
	return m != nil && m.holdsSlot()
}

// slotHolders returns the members that have started or have been admitted to start.
func slotHolders(members map[types.UID]*member) (holders []*member) {
	for _, m := range members {
		if m.holdsSlot() {
			holders = append(holders, m)
		}
	}
	return holders
}

// requireRelistIfHolderFailedLocked makes the next Admit list the group from the API server again
// if one of holders has failed or been deleted. That run's pod may be running but not cached yet.
func (g *Groups) requireRelistIfHolderFailedLocked(group groupKey, holders []*member) {
	for _, m := range holders {
		if g.isSlotHeldLocked(slot{group: group, holderUID: m.UID}) {
			continue
		}
		if run, ok := m.kind.cache.Object(m.key); !ok || run.UID() != m.UID || !m.kind.succeeded(run) {
			delete(g.syncStates, group)
		}
	}
}

// A formerSlotHolder is a completed or deleted run whose active descendants keep its slot taken.
type formerSlotHolder struct {
	name             string // kind and name, for messages
	concurrencyLimit int
}

func (g *Groups) formerSlotHoldersLocked(group groupKey) map[types.UID]formerSlotHolder {
	holders := map[types.UID]formerSlotHolder{}
	for _, descendants := range g.descendantIndexes {
		for _, o := range descendants.byGroup.Objects(group) {
			uid, _ := o.Label(crds.LabelSlot + group.nameHash)
			s := slot{group: group, holderUID: types.UID(uid)}
			if _, found := holders[s.holderUID]; found || g.isSlotHeldLocked(s) || g.mayStayCorrupt(descendants, o) {
				continue
			}
			if holder, taken := g.findSlotHolder(s, o); taken {
				holders[s.holderUID] = holder
			}
		}
	}
	return holders
}

// mayStayCorrupt reports whether o is a pod whose state is unknown, and for which no further event may come. It must not keep a slot
// indefinitely. If its TaskRun has been deleted, the pod's own deletion will free the slot.
func (g *Groups) mayStayCorrupt(descendants *descendantIndex, o *wire.Object) bool {
	if descendants != g.podIndex {
		return false
	}
	pod, err := wire.Decode[corev1.Pod](o)
	owner, _ := o.Controller()
	return err == nil && len(pod.Spec.Containers) == 0 && g.cachedOwnerRun(o.Key().Namespace, owner) != nil
}

// findSlotHolder follows the owner references of o up to the run that held slot s. taken is false
// if that run has lost its group label, or if o belongs to a different run that copied the labels.
// A deleted run's concurrency limit is unknown, so it counts as unlimited.
func (g *Groups) findSlotHolder(s slot, o *wire.Object) (holder formerSlotHolder, taken bool) {
	for visited := map[types.UID]bool{}; o.UID() != s.holderUID; {
		owner, ok := o.Controller()
		if !ok || visited[owner.UID] {
			return holder, false
		}
		visited[owner.UID] = true
		holder = formerSlotHolder{name: fmt.Sprintf("%s %q", owner.Kind, owner.Name), concurrencyLimit: math.MaxInt}
		if o = g.cachedOwnerRun(s.group.namespace, owner); o == nil {
			return holder, owner.Kind == crds.KindTaskRun || owner.Kind == crds.KindPipelineRun
		}
	}
	var t membership
	label, _ := o.Label(Label)
	raw, _ := o.Annotation(crds.AnnotationQueueTicket)
	taken = label == s.group.nameHash && json.Unmarshal([]byte(raw), &t) == nil && t.Limit > 0
	holder.concurrencyLimit = t.Limit
	return holder, taken
}

func (g *Groups) cachedOwnerRun(namespace string, owner wire.Owner) *wire.Object {
	for _, s := range g.runKinds {
		if run, ok := s.cache.Object(types.NamespacedName{Namespace: namespace, Name: owner.Name}); ok && run.UID() == owner.UID {
			return run
		}
	}
	return nil
}
