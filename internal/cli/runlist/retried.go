package runlist

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/describe"
)

// A child is a TaskRun, CustomRun or nested PipelineRun, reduced to the fields that MarkRetried reads.
type child struct {
	metav1.ObjectMeta `json:"metadata"`

	Status struct {
		Conditions      crds.Conditions             `json:"conditions"`
		RetriesStatus   []struct{}                  `json:"retriesStatus"`
		ChildReferences []crds.ChildStatusReference `json:"childReferences"`
	} `json:"status"`
}

// A family holds PipelineRuns whose children are to be listed.
type family struct {
	roots   map[types.UID]*describe.Summary // the top-level run of each PipelineRun
	parents map[string][]string             // the names of the PipelineRuns that have children of a kind
}

func (f family) add(uid types.UID, name string, childKinds []string, root *describe.Summary) {
	if f.roots[uid] != nil { // owner references can form a cycle
		return
	}
	f.roots[uid] = root
	for _, kind := range childKinds {
		f.parents[kind] = append(f.parents[kind], name)
	}
}

// each visits the children of one kind, and then forgets their parents' names.
func (f family) each(ctx context.Context, client *cluster.Client, kind string, visit func(c *child, root *describe.Summary)) error {
	parents := f.parents[kind]
	delete(f.parents, kind)
	return cluster.EachChild(ctx, client, kind, parents, func(c *child) {
		if owner := metav1.GetControllerOfNoCopy(c); owner != nil && f.roots[owner.UID] != nil {
			visit(c, f.roots[owner.UID])
		}
	})
}

// MarkRetried sets the field Retried of the PipelineRuns among runs. It sends one list for each level of nested pipelines,
// and one each for the TaskRuns and CustomRuns of all levels.
func MarkRetried(ctx context.Context, client *cluster.Client, runs []Run) error {
	f := family{map[types.UID]*describe.Summary{}, map[string][]string{}}
	for _, run := range runs {
		if run.State == describe.Succeeded {
			f.add(types.UID(run.UID), run.Name, run.childKinds, run.Summary)
		}
	}
	for len(f.parents[crds.KindPipelineRun]) > 0 {
		err := f.each(ctx, client, crds.KindPipelineRun, func(c *child, root *describe.Summary) {
			f.add(c.UID, c.Name, kindsOf(c.Status.ChildReferences), root)
		})
		if err != nil {
			return err
		}
	}
	for _, kind := range []string{crds.KindTaskRun, crds.KindCustomRun} {
		err := f.each(ctx, client, kind, func(c *child, root *describe.Summary) {
			if outcome, _ := c.Status.Conditions.Get(crds.ConditionSucceeded); outcome.Status == corev1.ConditionTrue && len(c.Status.RetriesStatus) > 0 {
				root.Retried = true
			}
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func kindsOf(children []crds.ChildStatusReference) []string {
	kinds := collect.Map(children, func(ref crds.ChildStatusReference) string { return ref.Kind })
	slices.Sort(kinds)
	return slices.Compact(kinds)
}
