package prune

import (
	"cmp"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/wire"
)

// A Plan lists the runs to delete, oldest first, and the settings that are invalid or ignored.
type Plan struct {
	Deletions []*Deletion `json:"deletions"`
	Problems  []Problem   `json:"problems,omitempty"` // invalid settings; the affected runs are kept
	Ignored   []Problem   `json:"ignored,omitempty"`
	// Unarchived lists the runs that are kept only because Tekton Results has yet to archive them.
	Unarchived []*Deletion `json:"unarchived,omitempty"`

	podDeletions []*Deletion
}

// A Deletion identifies a run to delete, and gives the reason.
type Deletion struct {
	Resource  string    `json:"resource"`
	Namespace string    `json:"namespace"`
	Name      string    `json:"name"`
	Completed time.Time `json:"completionTime"`
	Reason    string    `json:"reason"`

	uid             types.UID
	resourceVersion string
	createdUnix     int64
	ignoredSettings []Problem           // ignored settings that might have protected the run
	pods            []metav1.ObjectMeta // if set, only these are deleted
}

// oldestFirst orders runs by creation time, then by completion time and name. Ties are common,
// because timestamps have whole seconds.
func oldestFirst(a, b *Deletion) int {
	if c := cmp.Or(cmp.Compare(a.createdUnix, b.createdUnix), a.Completed.Compare(b.Completed)); c != 0 {
		return c
	}
	return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Resource, b.Resource))
}

// A historyGroupKey identifies a set of runs that count toward the same history limit.
type historyGroupKey struct {
	resource, namespace string
	historyLimitName    limitName
	rule                limitRule
}

// A planner applies a policy to runs. It does no I/O.
type planner struct {
	policy           *policy
	now              time.Time
	resultsGrace     time.Duration // zero in a dry run
	facetsByResource map[string][]wire.Facet

	previousAnnotations, annotationsByUID annotationCache

	currentRun                candidateRun // the run being added; reused to avoid an allocation per run
	emptyAnnotations          runAnnotations
	expiredRuns               map[limitRule][]*Deletion
	expiredPods               map[types.UID]*Deletion // by top-level run
	unarchived                []types.UID             // the runs that await Results, or their parents
	runsByHistoryKey          map[historyGroupKey][]*Deletion
	parentByUID               map[types.UID]types.UID // the parent of each child run
	children                  []childRun
	stillNeeded               map[types.NamespacedName]bool // PipelineRuns that a rerun or Pipelines-as-Code still has to read
	ignoredAnnotationsByRun   map[types.UID][]Problem       // ignored annotations that might have protected each run
	problems, ignoredSettings []Problem
}

// A childRun is a run owned by a PipelineRun. It can prevent the deletion of its ancestors.
type childRun struct {
	object      corev1.ObjectReference
	parentUID   types.UID
	annotations *runAnnotations
	finished    bool
}

func newPlanner(p *policy, now time.Time) *planner {
	return &planner{
		policy: p, now: now, problems: slices.Clone(p.problems), ignoredSettings: slices.Concat(slices.Collect(maps.Values(p.ignoredSettingsByNamespace))...),
		facetsByResource: map[string][]wire.Facet{
			crds.ResourcePipelineRuns: Facets(crds.ResourcePipelineRuns), crds.ResourceTaskRuns: Facets(crds.ResourceTaskRuns),
		},
		annotationsByUID: annotationCache{}, expiredRuns: map[limitRule][]*Deletion{}, runsByHistoryKey: map[historyGroupKey][]*Deletion{},
		parentByUID: map[types.UID]types.UID{}, stillNeeded: map[types.NamespacedName]bool{}, ignoredAnnotationsByRun: map[types.UID][]Problem{},
		expiredPods: map[types.UID]*Deletion{},
	}
}

func (p *planner) addRun(resource string, o runObject) {
	if p.policy.global == nil {
		return
	}
	p.currentRun = candidateRun{resource: resource, object: o}
	r := &p.currentRun
	if !r.readFields(p.facetsByResource[resource]) {
		p.problems = append(p.problems, Problem{r.reference(), "the run's status and owners cannot be read: delete it yourself"})
		return
	}
	entry, ok := p.previousAnnotations[o.UID()]
	if !ok || entry.resourceVersion != o.ResourceVersion() {
		entry.annotations, entry.firstSeen = parseAnnotations(r.fullObject()), p.now
	}
	entry.resourceVersion = o.ResourceVersion()
	p.annotationsByUID[o.UID()], r.annotations = entry, cmp.Or(entry.annotations, &p.emptyAnnotations)

	finished, parent := r.fieldValues[fieldSucceeded] == "True" || r.fieldValues[fieldSucceeded] == "False", types.UID(r.fieldValues[fieldParentUID])
	if name := r.annotations.neededRun; name != "" && !finished && resource == crds.ResourcePipelineRuns {
		p.stillNeeded[types.NamespacedName{Namespace: o.Key().Namespace, Name: name}] = true
	}
	if p.awaitsResults(r.annotations.results, entry.firstSeen) {
		p.unarchived = append(p.unarchived, cmp.Or(parent, o.UID()))
	}
	switch {
	case parent != "":
		p.parentByUID[o.UID()] = parent
		if !finished || r.annotations.invalidMessage != "" || r.annotations.limits != (limits{}) {
			p.children = append(p.children, childRun{r.reference(), parent, r.annotations, finished})
		}
	case r.fieldValues[fieldDeletionTimestamp] == "" && r.fieldValues[fieldParentLabel] == "":
		if sources := p.limitsForRun(r); finished && sources != nil {
			p.addFinishedRun(r, sources)
		}
	}
}

// limitsForRun returns the limits that apply to a run. It records invalid and ignored annotations.
func (p *planner) limitsForRun(r *candidateRun) []limitSource {
	if r.annotations.invalidMessage != "" {
		p.problems = append(p.problems, Problem{r.reference(), r.annotations.invalidMessage})
		return nil
	}
	if r.annotations.exemptFromCleanup() { // at every enforcedConfigLevel
		return nil
	}
	sources, err := p.policy.limitSources(r)
	if err != nil {
		p.problems = append(p.problems, Problem{r.reference(), err.Error()})
		return nil
	}
	if level := p.policy.enforcedLevel(r.object.Key().Namespace); level != levelResource {
		if names, mightProtectRun := describeIgnoredAnnotations(&r.annotations.limits, sources); names != "" {
			p.recordIgnoredSetting(Problem{r.reference(), wrongLevelMessage(names, level, levelResource)}, r.object.UID(), mightProtectRun)
		}
	}
	return sources
}

func (p *planner) recordIgnoredSetting(problem Problem, affectedRun types.UID, mightProtectRun bool) {
	p.ignoredSettings = append(p.ignoredSettings, problem)
	if mightProtectRun {
		p.ignoredAnnotationsByRun[affectedRun] = append(p.ignoredAnnotationsByRun[affectedRun], problem)
	}
}

// reportPeriod limits the wait for Pipelines-as-Code, which never reports a run whose Repository was deleted.
const reportPeriod = 7 * 24 * time.Hour

func (p *planner) addFinishedRun(r *candidateRun, sources []limitSource) {
	created, createdErr := time.Parse(time.RFC3339, r.fieldValues[fieldCreationTimestamp])
	completed, completedErr := time.Parse(time.RFC3339, r.fieldValues[fieldCompletionTime])
	if cmp.Or(createdErr, completedErr) != nil {
		return
	}
	key := r.object.Key()
	if r.annotations.unreported && p.now.Sub(completed) < reportPeriod {
		p.stillNeeded[key] = true
	}
	d := Deletion{Resource: r.resource, Namespace: key.Namespace, Name: key.Name, Completed: completed,
		uid: r.object.UID(), resourceVersion: r.object.ResourceVersion(), createdUnix: created.Unix()}
	if limit, ok := findLimitRule(sources, podTTLAfterFinished); ok && p.now.Sub(completed) >= time.Duration(limit.value)*time.Second {
		p.expiredPods[d.uid] = new(d)
	}
	historyName := failedHistoryLimit
	if r.fieldValues[fieldSucceeded] == "True" {
		historyName = successfulHistoryLimit
	}
	// Expired runs do not count toward a history limit, because the TTL deletes them anyway.
	if limit, ok := findLimitRule(sources, ttlAfterFinished); ok && p.now.Sub(completed) >= time.Duration(limit.value)*time.Second {
		p.expiredRuns[limit] = append(p.expiredRuns[limit], new(d))
	} else if limit, ok := findLimitRule(sources, historyName); ok {
		in := historyGroupKey{r.resource, key.Namespace, historyName, limit}
		p.runsByHistoryKey[in] = append(p.runsByHistoryKey[in], new(d))
	}
}

// rootPipelineRun returns the UID of the outermost PipelineRun that contains the run with this uid.
func (p *planner) rootPipelineRun(uid types.UID) types.UID {
	for range len(p.parentByUID) { // bounded, because owner references can form a cycle
		parent, ok := p.parentByUID[uid]
		if !ok {
			break
		}
		uid = parent
	}
	return uid
}

// findProtectedPipelineRuns finds the top-level PipelineRuns that must not be deleted because of a
// descendant. The descendant is exempt from cleanup or has invalid annotations (kept), or is
// still running (hasRunningChild).
func (p *planner) findProtectedPipelineRuns() (kept, hasRunningChild map[types.UID]bool) {
	kept, hasRunningChild = map[types.UID]bool{}, map[types.UID]bool{}
	for _, c := range p.children {
		root := p.rootPipelineRun(c.parentUID)
		inherited := cmp.Or(p.annotationsByUID[root].annotations, &p.emptyAnnotations)
		hasRunningChild[root] = hasRunningChild[root] || !c.finished
		switch {
		case c.annotations.invalidMessage != "":
			if kept[root] = true; c.annotations.invalidMessage != inherited.invalidMessage {
				p.problems = append(p.problems, Problem{c.object, c.annotations.invalidMessage})
			}
		case c.annotations.exemptFromCleanup():
			kept[root] = true
		default:
			if names, _ := describeIgnoredAnnotations(c.annotations.limits.withoutInherited(&inherited.limits), nil); names != "" {
				p.recordIgnoredSetting(Problem{c.object, names + " is ignored because the run is deleted with its PipelineRun: " +
					"annotate that run, with enforcedConfigLevel " + levelResource}, root, true)
			}
		}
	}
	return kept, hasRunningChild
}

func (p *planner) buildPlan() Plan {
	kept, hasRunningChild := p.findProtectedPipelineRuns()
	isKept := func(d *Deletion) bool { return kept[d.uid] }
	plan := Plan{Deletions: []*Deletion{}, Problems: sortProblems(p.problems), Ignored: sortProblems(p.ignoredSettings)}
	inUse := func(d *Deletion) bool {
		return hasRunningChild[d.uid] || d.Resource == crds.ResourcePipelineRuns && p.stillNeeded[types.NamespacedName{Namespace: d.Namespace, Name: d.Name}]
	}
	unarchived := map[types.UID]bool{}
	for _, uid := range p.unarchived {
		unarchived[p.rootPipelineRun(uid)] = true
	}
	remove := func(runs []*Deletion, reason string) {
		for _, d := range slices.DeleteFunc(runs, inUse) {
			d.Reason, d.ignoredSettings = reason, p.ignoredSettingsOf(d)
			if unarchived[d.uid] && !p.policy.ignoresResults() {
				plan.Unarchived = append(plan.Unarchived, d)
				continue
			}
			if len(d.ignoredSettings) > 0 {
				d.Reason += ", at least an hour after the IgnoredSetting Event"
			}
			plan.Deletions = append(plan.Deletions, d)
		}
	}
	for limit, runs := range p.expiredRuns {
		remove(slices.DeleteFunc(runs, isKept), limit.String())
	}
	for in, runs := range p.runsByHistoryKey {
		runs = slices.DeleteFunc(runs, isKept)
		if excess := len(runs) - int(in.rule.value); excess > 0 {
			slices.SortFunc(runs, oldestFirst)
			remove(runs[:excess], in.rule.String())
		}
	}
	slices.SortFunc(plan.Deletions, oldestFirst)
	slices.SortFunc(plan.Unarchived, oldestFirst)
	plan.podDeletions = p.podDeletions(plan, func(d *Deletion) bool { return kept[d.uid] || inUse(d) || unarchived[d.uid] })
	return plan
}

func (p *planner) ignoredSettingsOf(d *Deletion) []Problem {
	return slices.Concat(p.policy.ignoredSettingsByNamespace[d.Namespace], p.ignoredAnnotationsByRun[d.uid])
}

func sortProblems(problems []Problem) []Problem {
	slices.SortFunc(problems, func(a, b Problem) int {
		return cmp.Or(cmp.Compare(a.Object.Kind, b.Object.Kind), cmp.Compare(a.Object.Namespace, b.Object.Namespace),
			cmp.Compare(a.Object.Name, b.Object.Name), cmp.Compare(a.Message, b.Message))
	})
	return problems
}
