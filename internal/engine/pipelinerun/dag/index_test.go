package dag

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

func TestUpdatedIndexMatchesARebuiltOne(t *testing.T) {
	const seeds, rounds = 60, 120
	amended := 0
	for seed := range uint64(seeds) {
		random := rand.New(rand.NewPCG(seed, 3))
		spec := &crds.PipelineSpec{}
		for i := range 12 {
			spec.Tasks = append(spec.Tasks, crds.PipelineTask{Name: fmt.Sprintf("task-%d", i)})
		}
		var refs []crds.ChildStatusReference
		var children []*Child
		var kept *Index
		for round := range rounds {
			for range random.IntN(3) {
				refs, children = mutate(random, refs, children)
			}
			before := kept
			kept = kept.Update(spec, refs, children)
			if before == kept {
				amended++
			}
			if diff := cmp.Diff(indexContents(newIndex(spec, kept.graph, refs, children)), indexContents(kept)); diff != "" {
				t.Fatalf("seed %d, round %d (-rebuilt +updated):\n%s", seed, round, diff)
			}
			kept.NewDAG()
		}
	}
	if amended < seeds*rounds/2 {
		t.Errorf("only %d of %d updates were incremental", amended, seeds*rounds)
	}
}

// mutate adds, deletes, reorders or updates a random child. Like a cache, it never modifies a child in place.
func mutate(random *rand.Rand, refs []crds.ChildStatusReference, children []*Child) ([]crds.ChildStatusReference, []*Child) {
	children = slices.Clone(children)
	at := random.IntN(len(children) + 1)
	switch {
	case at == len(children) || random.IntN(5) == 0: // add a child
		c := &Child{Name: fmt.Sprintf("run-%d", random.IntN(1000)), Kind: []string{crds.KindTaskRun, crds.KindCustomRun}[random.IntN(2)]}
		if !slices.ContainsFunc(children, func(o *Child) bool { return o.ID() == c.ID() }) {
			children = slices.Insert(children, at, c)
		}
		if task := random.IntN(14); random.IntN(3) > 0 { // tasks 12 and 13 are not in the pipeline
			if len(refs) == cap(refs) {
				refs = slices.Grow(refs, 100)
			}
			refs = append(refs, crds.ChildStatusReference{Kind: c.Kind, Name: c.Name, PipelineTaskName: fmt.Sprintf("task-%d", task)})
		}
	case random.IntN(6) == 0: // delete a child
		children = slices.Delete(children, at, at+1)
	case random.IntN(4) == 0: // move a child to the end of the list
		c := *children[at]
		children = append(slices.Delete(children, at, at+1), &c)
	default: // update a child's status
		c := *children[at]
		c.Status, c.Version = []corev1.ConditionStatus{"Unknown", "True", "False"}[random.IntN(3)], fmt.Sprint(random.Int())
		children[at] = &c
	}
	return refs, children
}

// indexContents returns the parts of an Index that the planner reads, in a comparable form.
func indexContents(t *Index) any {
	type oneTask struct {
		Name     string
		Recorded bool
		State    State
		Runs     []string
	}
	var tasks []oneTask
	for i := range t.tasks {
		one := oneTask{t.tasks[i].Name, t.tasks[i].Recorded, t.tasks[i].State, nil}
		for _, r := range t.tasks[i].Runs {
			one.Runs = append(one.Runs, fmt.Sprintf("%s %s %p %v", r.Kind, r.Name, r.Child, r.alreadyInStatus))
		}
		tasks = append(tasks, one)
	}
	ties := make([]string, len(t.childByRefIndex))
	for i, c := range t.childByRefIndex {
		ties[i] = fmt.Sprintf("%p", c)
	}
	return map[string]any{"tasks": tasks, "ties": ties, "refOf": t.refIndexByChild}
}
