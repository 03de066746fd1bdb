package concurrency

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/indexer"
	"millrace/internal/engine/variables"
	"millrace/wire"
)

// An unjoinedRun has neither joined a group nor started. A Task or Pipeline that it has not
// resolved yet may name its group, so newer runs of that group must wait for it.
type unjoinedRun struct {
	firstResourceVersion string     // the earliest resourceVersion at which this run was seen
	groupsWaitingForRun  []groupKey // groups whose next run waits for this run

	decodedResourceVersion string // the fields below were decoded from this resourceVersion
	name                   string
	created                time.Time
	groupNamePattern       []string // the text between the unresolved variables of the group's name; see groupNameLiterals
}

// unjoinedRuns tracks every unjoinedRun. It has a separate lock, because every new run updates it.
type unjoinedRuns struct {
	mu    sync.Mutex // if both locks are needed, lock Groups.mu first
	byUID map[types.UID]*unjoinedRun
}

func (n *unjoinedRuns) getOrAddLocked(uid types.UID, version string) *unjoinedRun {
	run := n.byUID[uid]
	if run == nil {
		run = &unjoinedRun{firstResourceVersion: strings.Clone(version)}
		n.byUID[types.UID(strings.Clone(string(uid)))] = run
	}
	return run
}

// mayJoinGroupLater reports whether a run is in no group but may still join one. It does not decode
// the run, so it also returns true for some runs that have started.
func (s *runKind) mayJoinGroupLater(run *wire.Object) bool {
	if run == nil || s.completed(run) {
		return false
	}
	label, _ := run.Label(Label)
	if holder, _ := run.Label(crds.LabelSlot + label); label != "" && holder == string(run.UID()) {
		return false // the run has joined; a copy of the run would have the same labels but another UID
	}
	reason, _ := run.Facet(s.reasonField)
	isWaiting := reason == crds.ReasonQueued || strings.HasPrefix(reason, "Resolving") || strings.HasSuffix(reason, "Pending")
	return reason == "" || isWaiting
}

// handleUnjoinedChange tracks a run that has not joined a group yet. When that run changes, it
// enqueues the newer runs that wait for it.
func (g *Groups) handleUnjoinedChange(s *runKind, c indexer.Change) {
	// A deleted run's final state may be newer than the cached one, which was unjoined.
	wasUnjoined, isUnjoined := c.New == nil || s.mayJoinGroupLater(c.Old), s.mayJoinGroupLater(c.New)
	if !wasUnjoined && !isUnjoined {
		return
	}
	var delayed []groupKey
	g.unjoinedRuns.mu.Lock()
	if wasUnjoined {
		run := g.unjoinedRuns.getOrAddLocked(c.Old.UID(), c.Old.ResourceVersion())
		delayed, run.groupsWaitingForRun = run.groupsWaitingForRun, nil
		if !isUnjoined || c.New.UID() != c.Old.UID() {
			delete(g.unjoinedRuns.byUID, c.Old.UID())
		}
	}
	if isUnjoined {
		g.unjoinedRuns.getOrAddLocked(c.New.UID(), c.New.ResourceVersion())
	}
	g.unjoinedRuns.mu.Unlock()

	for _, group := range delayed {
		g.mu.Lock()
		enqueueNextRun(g.readQueueLocked(group))
		g.mu.Unlock()
	}
}

// Arrival returns the earliest known resourceVersion of a run that has not joined a group. The
// queue uses it to order runs created in the same second. status holds the run's status
// annotations.
func (g *Groups) Arrival(run metav1.Object, status map[string]string) string {
	g.unjoinedRuns.mu.Lock()
	defer g.unjoinedRuns.mu.Unlock()
	version := run.GetResourceVersion()
	if seen := g.unjoinedRuns.byUID[run.GetUID()]; seen != nil {
		version = earlierResourceVersion(version, seen.firstResourceVersion)
	}
	return earlierResourceVersion(version, status[crds.StatusArrival])
}

func earlierResourceVersion(version, other string) string {
	if other != "" && compareResourceVersions(other, version) < 0 {
		return other
	}
	return version
}

// olderUnjoinedRun returns the kind and name of a run that is older than m and may still join m's
// group, or "". When that run changes, the group's next run is enqueued.
func (g *Groups) olderUnjoinedRun(group groupKey, m *member) string {
	g.unjoinedRuns.mu.Lock()
	defer g.unjoinedRuns.mu.Unlock()
	for _, s := range g.runKinds {
		for _, cached := range s.byGroup.ListMetadata(groupKey{namespace: group.namespace}) {
			run := g.unjoinedRuns.getOrAddLocked(cached.UID(), cached.ResourceVersion())
			if run.decodedResourceVersion != cached.ResourceVersion() {
				g.decodeUnjoinedRun(s, run, cached)
			}
			if cmp.Or(run.created.Compare(m.created), compareResourceVersions(run.firstResourceVersion, m.Version)) >= 0 ||
				!matchesPattern(run.groupNamePattern, m.Group) {
				continue
			}
			if !slices.Contains(run.groupsWaitingForRun, group) {
				run.groupsWaitingForRun = append(run.groupsWaitingForRun, group)
			}
			return run.name
		}
	}
	return ""
}

func (g *Groups) decodeUnjoinedRun(s *runKind, n *unjoinedRun, cached indexer.Metadata) {
	run, ok, err := indexer.Read[partialRun](s.cache).Get(cached.Key())
	if n.groupNamePattern = nil; !ok || err != nil || run.UID != cached.UID() {
		return
	}
	n.decodedResourceVersion, n.name, n.created = run.ResourceVersion, s.describeRun(run.Name), run.CreationTimestamp.Time
	n.firstResourceVersion = earlierResourceVersion(n.firstResourceVersion, run.Status.Annotations[crds.StatusArrival])
	manager := cmp.Or(run.Spec.ManagedBy, crds.ManagedBy)
	managed := slices.Contains(g.ManagedBy, manager) || len(g.ManagedBy) == 0 && manager == crds.ManagedBy
	// A run with a spec.status is pending or cancelled, so no group waits for it. Neither does a group wait for an upload.
	ready := run.Spec.Status == "" && run.Labels[crds.LabelUploading] == "" && run.DeletionTimestamp == nil
	isNew := !run.started() && !Joined(&run)
	if managed && isNew && ready {
		n.groupNamePattern = groupNameLiterals(&run)
	}
}

// groupNameLiterals splits a run's group name at its unresolved variables, each of which may match
// any text. It returns nil for a run that cannot have a group.
func groupNameLiterals(run *partialRun) []string {
	groupTemplate := run.Annotations[crds.AnnotationConcurrencyGroup]
	if groupTemplate == "" {
		// A PipelineRun that is resolving its Tasks already has its Pipeline's annotations, so it
		// cannot get a group later.
		inherited := run.Spec.PipelineRef != nil && run.succeededCondition().Reason == string(crds.PipelineRunReasonResolvingTaskRef)
		if inherited || run.Spec.TaskRef == nil && run.Spec.PipelineRef == nil {
			return nil
		}
		return []string{"", ""}
	}
	given := variables.New()
	given.SetParams(variables.Values(nil, run.Spec.Params))
	parts := strings.Split(strings.TrimSpace(given.Text(groupTemplate)), "$(")
	for i := 1; i < len(parts); i++ {
		_, parts[i], _ = strings.Cut(parts[i], ")")
	}
	return parts
}

// matchesPattern reports whether group starts with pattern's first part and ends with its last.
func matchesPattern(pattern []string, group string) bool {
	if len(pattern) < 2 {
		return slices.Contains(pattern, group)
	}
	return strings.HasPrefix(group, strings.TrimSpace(pattern[0])) && strings.HasSuffix(group, strings.TrimSpace(pattern[len(pattern)-1]))
}
