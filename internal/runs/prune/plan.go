package prune

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/wire"
)

// A Plan lists the runs to delete, oldest first, and the settings that are invalid.
type Plan struct {
	Deletions []*Deletion `json:"deletions"`
	Problems  []Problem   `json:"problems,omitempty"`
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
}

// oldestFirst orders by creation. Timestamps have whole seconds, so ties are common.
func oldestFirst(a, b *Deletion) int {
	if c := cmp.Or(cmp.Compare(a.created, b.created), a.Completed.Compare(b.Completed)); c != 0 {
		return c
	}
	return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Resource, b.Resource))
}

// A pool identifies the runs that count toward one history limit.
type pool struct {
	resource, namespace string
	outcome             setting
	rule                rule
}

// A planner applies a policy to runs. It does no I/O.
type planner struct {
	policy *policy
	now    time.Time
	facets map[string][]wire.Facet

	current  run // reused, to save an allocation for each run
	expired  map[rule][]*Deletion
	pools    map[pool][]*Deletion
	busy     map[types.UID]bool // PipelineRuns with an unfinished child
	problems []Problem
}

func newPlanner(p *policy, now time.Time) *planner {
	return &planner{
		policy: p, now: now, problems: slices.Clone(p.problems),
		facets:  map[string][]wire.Facet{crds.ResourcePipelineRuns: Facets(crds.ResourcePipelineRuns), crds.ResourceTaskRuns: Facets(crds.ResourceTaskRuns)},
		expired: map[rule][]*Deletion{}, pools: map[pool][]*Deletion{}, busy: map[types.UID]bool{},
	}
}

func (p *planner) add(resource string, o object) {
	if p.policy.global == nil {
		return
	}
	p.current = run{resource: resource, object: o}
	r := &p.current
	known := r.read(p.facets[resource])
	switch f := &r.facets; {
	case !known:
		p.problems = append(p.problems, r.problem("the "+annotationPrefix+" annotations are too long: shorten them"))
	case f[atStatus] != "True" && f[atStatus] != "False":
		p.busy[types.UID(f[atParentUID])] = true
	case f[atDeleting] == "" && f[atParentUID] == "" && f[atParentLabel] == "":
		p.addFinished(r)
	}
}

func (p *planner) addFinished(r *run) {
	sources, err := p.policy.sources(r)
	if err != nil {
		p.problems = append(p.problems, r.problem(err.Error()))
	}
	created, noCreation := time.Parse(time.RFC3339, r.facets[atCreated])
	completed, noCompletion := time.Parse(time.RFC3339, r.facets[atCompleted])
	if cmp.Or(err, noCreation, noCompletion) != nil {
		return
	}
	key := r.object.Key()
	d := Deletion{Resource: r.resource, Namespace: key.Namespace, Name: key.Name, Completed: completed,
		uid: r.object.UID(), version: r.object.ResourceVersion(), created: created.Unix()}
	outcome := failedHistory
	if r.facets[atStatus] == "True" {
		outcome = successfulHistory
	}
	// An expired run takes no place in the history, so the order of deletions does not matter.
	if limit, ok := find(sources, ttl); ok && p.now.Sub(completed) >= time.Duration(limit.value)*time.Second {
		p.expired[limit] = append(p.expired[limit], new(d))
	} else if limit, ok := find(sources, outcome); ok {
		in := pool{r.resource, key.Namespace, outcome, limit}
		p.pools[in] = append(p.pools[in], new(d))
	}
}

func (p *planner) plan() Plan {
	plan := Plan{Deletions: []*Deletion{}, Problems: p.problems}
	remove := func(runs []*Deletion, reason string) {
		for _, d := range runs {
			if d.Reason = reason; !p.busy[d.uid] {
				plan.Deletions = append(plan.Deletions, d)
			}
		}
	}
	for limit, runs := range p.expired {
		remove(runs, limit.String())
	}
	for in, runs := range p.pools {
		if excess := len(runs) - int(in.rule.value); excess > 0 {
			slices.SortFunc(runs, oldestFirst)
			remove(runs[:excess], in.rule.String())
		}
	}
	slices.SortFunc(plan.Deletions, oldestFirst)
	return plan
}
