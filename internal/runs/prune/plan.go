package prune

import (
	"cmp"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/wire"
)

// A Plan lists the runs to delete, oldest first, and the settings that are invalid or ignored.
type Plan struct {
	Deletions []*Deletion `json:"deletions"`
	Problems  []Problem   `json:"problems,omitempty"` // runs that these settings may govern are kept
	Ignored   []Problem   `json:"ignored,omitempty"`
}

// A Deletion is a run that the policy selects.
type Deletion struct {
	Resource  string    `json:"resource"`
	Namespace string    `json:"namespace"`
	Name      string    `json:"name"`
	Completed time.Time `json:"completionTime"`
	Reason    string    `json:"reason"`

	uid     types.UID
	version string
	created int64
	notices []Problem // the ignored settings that might have kept the run
}

// oldestFirst orders by creation. Timestamps have whole seconds, so ties are common.
func oldestFirst(a, b *Deletion) int {
	if c := cmp.Or(cmp.Compare(a.created, b.created), a.Completed.Compare(b.Completed)); c != 0 {
		return c
	}
	return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Resource, b.Resource))
}

// A pool identifies the runs that count toward one history limit.
type historyPool struct {
	resource, namespace string
	outcome             setting
	rule                rule
}

// A planner applies a policy to runs. It does no I/O.
type planner struct {
	policy *policy
	now    time.Time
	facets map[string][]wire.Facet

	previousMarks, marksByUID marksCache

	current           run // reused, to save an allocation for each run
	unmarked          marks
	expired           map[rule][]*Deletion
	pools             map[historyPool][]*Deletion
	parents           map[types.UID]types.UID // the parent of each nested PipelineRun
	children          []child
	rerunSources      map[types.NamespacedName]bool // the sources that reruns have yet to read
	notices           map[types.UID][]Problem       // the ignored annotations that might keep a run
	problems, ignored []Problem
}

// A child is a run of a PipelineRun that can prevent the deletion of its ancestors.
type child struct {
	object   corev1.ObjectReference
	parent   types.UID
	marks    *marks
	finished bool
}

func newPlanner(p *policy, now time.Time) *planner {
	return &planner{
		policy: p, now: now, problems: slices.Clone(p.problems), ignored: slices.Concat(slices.Collect(maps.Values(p.ignored))...),
		facets:     map[string][]wire.Facet{crds.ResourcePipelineRuns: Facets(crds.ResourcePipelineRuns), crds.ResourceTaskRuns: Facets(crds.ResourceTaskRuns)},
		marksByUID: marksCache{}, expired: map[rule][]*Deletion{}, pools: map[historyPool][]*Deletion{},
		parents: map[types.UID]types.UID{}, rerunSources: map[types.NamespacedName]bool{}, notices: map[types.UID][]Problem{},
	}
}

func (p *planner) add(resource string, o object) {
	if p.policy.global == nil {
		return
	}
	p.current = run{resource: resource, object: o}
	r := &p.current
	if !r.read(p.facets[resource]) {
		p.problems = append(p.problems, Problem{r.reference(), "the run's status and owners cannot be read: delete it yourself"})
		return
	}
	entry, ok := p.previousMarks[o.UID()]
	if !ok || entry.version != o.ResourceVersion() {
		entry.marks = readMarks(r.fullObject())
	}
	p.marksByUID[o.UID()], r.marks = marksCacheEntry{o.ResourceVersion(), entry.marks}, cmp.Or(entry.marks, &p.unmarked)

	finished, parent := r.facets[facetStatus] == "True" || r.facets[facetStatus] == "False", types.UID(r.facets[facetParentUID])
	if name := r.marks.unreadSource; name != "" && !finished && resource == crds.ResourcePipelineRuns {
		p.rerunSources[types.NamespacedName{Namespace: o.Key().Namespace, Name: name}] = true
	}
	switch {
	case parent != "":
		if resource == crds.ResourcePipelineRuns {
			p.parents[o.UID()] = parent
		}
		if !finished || r.marks.invalid != "" || r.marks.limits != (limits{}) {
			p.children = append(p.children, child{r.reference(), parent, r.marks, finished})
		}
	case r.facets[facetDeleting] == "" && r.facets[facetParentLabel] == "":
		if sources := p.check(r); finished && sources != nil {
			p.addFinished(r, sources)
		}
	}
}

// check reports the invalid and ignored annotations of a run, and returns its limits.
func (p *planner) check(r *run) []source {
	if r.marks.invalid != "" {
		p.problems = append(p.problems, Problem{r.reference(), r.marks.invalid})
		return nil
	}
	sources, err := p.policy.sources(r)
	if err != nil {
		p.problems = append(p.problems, Problem{r.reference(), err.Error()})
		return nil
	}
	if level := p.policy.level(r.object.Key().Namespace); level != levelResource {
		if names, mightKeep := ignoredAnnotations(&r.marks.limits, sources); names != "" {
			p.ignore(Problem{r.reference(), needsLevel(names, level, levelResource)}, r.object.UID(), mightKeep)
		}
	}
	return sources
}

func (p *planner) ignore(problem Problem, affected types.UID, mightKeep bool) {
	p.ignored = append(p.ignored, problem)
	if mightKeep {
		p.notices[affected] = append(p.notices[affected], problem)
	}
}

func (p *planner) addFinished(r *run, sources []source) {
	created, noCreation := time.Parse(time.RFC3339, r.facets[facetCreated])
	completed, noCompletion := time.Parse(time.RFC3339, r.facets[facetCompleted])
	if cmp.Or(noCreation, noCompletion) != nil {
		return
	}
	key := r.object.Key()
	d := Deletion{Resource: r.resource, Namespace: key.Namespace, Name: key.Name, Completed: completed,
		uid: r.object.UID(), version: r.object.ResourceVersion(), created: created.Unix()}
	outcome := failedHistory
	if r.facets[facetStatus] == "True" {
		outcome = successfulHistory
	}
	// An expired run takes no place in the history, so the order of deletions does not matter.
	if limit, ok := findRule(sources, ttl); ok && p.now.Sub(completed) >= time.Duration(limit.value)*time.Second {
		p.expired[limit] = append(p.expired[limit], new(d))
	} else if limit, ok := findRule(sources, outcome); ok {
		in := historyPool{r.resource, key.Namespace, outcome, limit}
		p.pools[in] = append(p.pools[in], new(d))
	}
}

// root returns the outermost PipelineRun of which uid is a part.
func (p *planner) root(uid types.UID) types.UID {
	for range len(p.parents) { // owner references can form a cycle
		parent, ok := p.parents[uid]
		if !ok {
			break
		}
		uid = parent
	}
	return uid
}

// checkChildren applies the children's marks to their outermost PipelineRun, because
// Kubernetes deletes them with it. A busy PipelineRun has an unfinished descendant.
func (p *planner) checkChildren() (kept, busy map[types.UID]bool) {
	kept, busy = map[types.UID]bool{}, map[types.UID]bool{}
	for _, c := range p.children {
		root := p.root(c.parent)
		inherited := cmp.Or(p.marksByUID[root].marks, &p.unmarked)
		busy[root] = busy[root] || !c.finished
		switch {
		case c.marks.invalid != "":
			if kept[root] = true; c.marks.invalid != inherited.invalid {
				p.problems = append(p.problems, Problem{c.object, c.marks.invalid})
			}
		case c.marks.exempt() && p.policy.level(c.object.Namespace) == levelResource:
			kept[root] = true
		default:
			if names, _ := ignoredAnnotations(c.marks.limits.without(&inherited.limits), nil); names != "" {
				p.ignore(Problem{c.object, names + " is ignored because the run is deleted with its PipelineRun: annotate that run, with enforcedConfigLevel " + levelResource}, root, true)
			}
		}
	}
	return kept, busy
}

func (p *planner) plan() Plan {
	kept, busy := p.checkChildren()
	isKept := func(d *Deletion) bool { return kept[d.uid] }
	plan := Plan{Deletions: []*Deletion{}, Problems: sorted(p.problems), Ignored: sorted(p.ignored)}
	remove := func(runs []*Deletion, reason string) {
		for _, d := range runs {
			if busy[d.uid] || d.Resource == crds.ResourcePipelineRuns && p.rerunSources[types.NamespacedName{Namespace: d.Namespace, Name: d.Name}] {
				continue
			}
			d.Reason, d.notices = reason, slices.Concat(p.policy.ignored[d.Namespace], p.notices[d.uid])
			if len(d.notices) > 0 {
				d.Reason += ", at least an hour after the IgnoredSetting Event"
			}
			plan.Deletions = append(plan.Deletions, d)
		}
	}
	for limit, runs := range p.expired {
		remove(slices.DeleteFunc(runs, isKept), limit.String())
	}
	for in, runs := range p.pools {
		runs = slices.DeleteFunc(runs, isKept)
		if excess := len(runs) - int(in.rule.value); excess > 0 {
			slices.SortFunc(runs, oldestFirst)
			remove(runs[:excess], in.rule.String())
		}
	}
	slices.SortFunc(plan.Deletions, oldestFirst)
	return plan
}

func sorted(problems []Problem) []Problem {
	slices.SortFunc(problems, func(a, b Problem) int {
		return cmp.Or(cmp.Compare(a.Object.Kind, b.Object.Kind), cmp.Compare(a.Object.Namespace, b.Object.Namespace),
			cmp.Compare(a.Object.Name, b.Object.Name), cmp.Compare(a.Message, b.Message))
	})
	return problems
}
