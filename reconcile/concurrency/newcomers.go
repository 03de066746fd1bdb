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
	"millrace/reconcile/variables"
	"millrace/wire"
)

// AnnotationArrival is a status annotation that stores [Groups.Arrival] while a run waits
// for a resolver, so that the run keeps its place after a restart.
const AnnotationArrival = "millrace.dev/arrival"

// A newcomer is a run that has neither joined a group nor started. Its group may be in a
// definition that it has not resolved yet, so newer runs of that group must wait for it.
type newcomer struct {
	arrival       string     // the first resourceVersion that was seen
	delayedGroups []groupKey // groups whose head waits for this run

	version string // the fields below were decoded from this resourceVersion
	name    string
	created time.Time
	group   []string // see groupPattern
}

// newcomers has its own lock, because the handlers take it for every new run.
type newcomers struct {
	mu    sync.Mutex // taken after Groups.mu
	byUID map[types.UID]*newcomer
}

func (n *newcomers) getLocked(uid types.UID, version string) *newcomer {
	run := n.byUID[uid]
	if run == nil {
		run = &newcomer{arrival: strings.Clone(version)}
		n.byUID[types.UID(strings.Clone(string(uid)))] = run
	}
	return run
}

// mayBeNewcomer uses only labels and facets, so it also returns true for some runs that have
// started.
func (s *source) mayBeNewcomer(run *wire.Object) bool {
	if run == nil || s.completed(run) {
		return false
	}
	label, _ := run.Label(Label)
	if holder, _ := run.Label(slotPrefix + label); label != "" && holder == string(run.UID()) {
		return false // the run has joined; a copy would have the same labels but another UID
	}
	reason, _ := run.Facet(s.reason)
	return reason == "" || reason == crds.ReasonQueued || strings.HasPrefix(reason, "Resolving") || strings.HasSuffix(reason, "Pending")
}

// handleNewcomer records when a run arrives, and enqueues the runs that waited for it.
func (g *Groups) handleNewcomer(s *source, c indexer.Change) {
	wasNewcomer, isNewcomer := s.mayBeNewcomer(c.Old), s.mayBeNewcomer(c.New)
	if !wasNewcomer && !isNewcomer {
		return
	}
	var delayed []groupKey
	g.newcomers.mu.Lock()
	if wasNewcomer {
		run := g.newcomers.getLocked(c.Old.UID(), c.Old.ResourceVersion())
		delayed, run.delayedGroups = run.delayedGroups, nil
		if !isNewcomer || c.New.UID() != c.Old.UID() {
			delete(g.newcomers.byUID, c.Old.UID())
		}
	}
	if isNewcomer {
		g.newcomers.getLocked(c.New.UID(), c.New.ResourceVersion())
	}
	g.newcomers.mu.Unlock()

	for _, group := range delayed {
		g.mu.Lock()
		enqueueHead(g.queueLocked(group))
		g.mu.Unlock()
	}
}

// Arrival returns the earliest known resourceVersion of a run that has not joined a group.
// It orders runs created in the same second. status holds the run's status annotations.
func (g *Groups) Arrival(run metav1.Object, status map[string]string) string {
	g.newcomers.mu.Lock()
	defer g.newcomers.mu.Unlock()
	version := run.GetResourceVersion()
	if seen := g.newcomers.byUID[run.GetUID()]; seen != nil {
		version = earlierVersion(version, seen.arrival)
	}
	return earlierVersion(version, status[AnnotationArrival])
}

func earlierVersion(version, other string) string {
	if other != "" && compareVersions(other, version) < 0 {
		return other
	}
	return version
}

// olderNewcomer returns the kind and name of a run that is older than m and may still join
// its group, or "". The head of the queue is enqueued when that run changes.
func (g *Groups) olderNewcomer(group groupKey, m *member) string {
	g.newcomers.mu.Lock()
	defer g.newcomers.mu.Unlock()
	for _, s := range g.sources {
		for _, cached := range s.index.Glances(groupKey{namespace: group.namespace}) {
			run := g.newcomers.getLocked(cached.UID(), cached.ResourceVersion())
			if run.version != cached.ResourceVersion() {
				g.decodeNewcomer(s, run, cached)
			}
			if cmp.Or(run.created.Compare(m.created), compareVersions(run.arrival, m.Version)) >= 0 || !matchesPattern(run.group, m.Group) {
				continue
			}
			if !slices.Contains(run.delayedGroups, group) {
				run.delayedGroups = append(run.delayedGroups, group)
			}
			return run.name
		}
	}
	return ""
}

func (g *Groups) decodeNewcomer(s *source, n *newcomer, cached indexer.Glance) {
	run, ok, err := indexer.Read[runFields](s.cache).Get(cached.Key())
	if n.group = nil; !ok || err != nil || run.UID != cached.UID() {
		return
	}
	n.version, n.name, n.created = run.ResourceVersion, s.describe(run.Name), run.CreationTimestamp.Time
	n.arrival = earlierVersion(n.arrival, run.Status.Annotations[AnnotationArrival])
	manager := cmp.Or(run.Spec.ManagedBy, crds.ManagedBy)
	managed := slices.Contains(g.ManagedBy, manager) || len(g.ManagedBy) == 0 && manager == crds.ManagedBy
	// A run with a spec.status is pending or cancelled.
	if managed && !run.started() && !Joined(&run) && run.Spec.Status == "" && run.DeletionTimestamp == nil {
		n.group = groupPattern(&run)
	}
}

// groupPattern returns the known parts of the name of a run's group. Any text may be
// between two parts. The pattern is nil for a run that cannot have a group.
func groupPattern(run *runFields) []string {
	groupTemplate := run.Annotations[crds.AnnotationConcurrencyGroup]
	if groupTemplate == "" {
		// A PipelineRun inherits from its Pipeline before it reports that it resolves Tasks.
		inherited := run.Spec.PipelineRef != nil && run.succeeded().Reason == string(crds.PipelineRunReasonResolvingTaskRef)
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

// matchesPattern reports whether a group could have a pattern's name. It compares only the ends.
func matchesPattern(pattern []string, group string) bool {
	if len(pattern) < 2 {
		return slices.Contains(pattern, group)
	}
	return strings.HasPrefix(group, strings.TrimSpace(pattern[0])) && strings.HasSuffix(group, strings.TrimSpace(pattern[len(pattern)-1]))
}
