package pipelinerun

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile/variables"
)

// reusedChildren are the succeeded children of earlier runs, by pipeline task. A rerun
// treats them as its own but omits them from childReferences, because tools fail on a
// reference to a run that has been deleted.
type reusedChildren map[string][]reusedChild

type reusedChild struct {
	PipelineRun string               `json:"pipelineRun"`
	Name        string               `json:"name"`
	Reason      string               `json:"reason"`
	Matrix      map[string]string    `json:"matrix,omitempty"`
	Results     []crds.TaskRunResult `json:"results,omitempty"`
}

func (d *decision) loadReused() *refusal {
	if !isRerun(d.Run) {
		return nil
	}
	if err := json.Unmarshal([]byte(d.Run.Status.Annotations[annotationReused]), &d.reused); err != nil {
		return invalid("status.annotations[%s] was modified: %v; create the rerun again", annotationReused, err)
	}
	d.Results = maps.Clone(d.Results) // reuse adds to it
	return nil
}

// findReusable returns the succeeded children of a completed run, except for those
// downstream of a task that will run again.
func (r *Reconciler) findReusable(ctx context.Context, source *decision) (reusedChildren, error) {
	reused, repeats := reusedChildren{}, map[*task]bool{}
	for _, t := range source.order {
		if repeats[t] = source.needsOne(t, func(n *task) bool { return repeats[n] }); repeats[t] {
			continue
		}
		if earlier := source.reused[t.Name]; earlier != nil {
			reused[t.Name] = earlier
		}
		for _, ref := range t.runs {
			switch c, err := r.getChild(ctx, types.NamespacedName{Namespace: source.Run.Namespace, Name: ref.Name}, ref.Kind); {
			case err != nil && !apierrors.IsNotFound(err):
				return nil, fmt.Errorf("get %s %s: %w", ref.Kind, ref.Name, err)
			case err != nil, c.Status != corev1.ConditionTrue, !metav1.IsControlledBy(c.object, source.Run):
				repeats[t] = true
			default:
				reused[t.Name] = append(reused[t.Name], reusedChild{source.Run.Name, c.Name, c.Reason, matrixValues(t, c.params), c.results})
			}
		}
	}
	return reused, nil
}

// matrixValues identifies a combination. Its index could differ between controllers.
func matrixValues(t *task, params crds.Params) map[string]string {
	values, axes := map[string]string{}, matrixPlaceholders(t.Matrix)
	for _, p := range params {
		if slices.ContainsFunc(axes, func(axis crds.Param) bool { return axis.Name == p.Name }) {
			values[p.Name] = variables.Plain(p.Value.StringVal)
		}
	}
	return values
}

// reuse gives a task its reused children, under the names that new ones would have.
// Everything upstream is reused or skipped, so the combinations are known.
func (d *decision) reuse(t *task) *refusal {
	if len(d.reused[t.Name]) == 0 || t.reused != nil {
		return nil
	}
	d.loadResults(t.Refs)
	all, r := d.combinations(d.of(t), t)
	if r != nil {
		return r
	}
	left := slices.Clone(d.reused[t.Name])
	for i, c := range all {
		values := matrixValues(t, c.params)
		at := slices.IndexFunc(left, func(old reusedChild) bool { return maps.Equal(old.Matrix, values) })
		if at < 0 {
			continue
		}
		name := childName(d.Run, t.Name, i, len(all))
		done := &child{Kind: t.kind(), Name: name, Status: corev1.ConditionTrue, Reason: left[at].Reason}
		t.reused = append(t.reused, run{ChildStatusReference: t.reference(t.kind(), name), child: done, told: true})
		d.Results[name] = left[at].Results
		left = slices.Delete(left, at, at+1)
	}
	if t.recorded || len(t.reused) == len(all) {
		t.runs, t.recorded = slices.Concat(t.runs, t.reused), true
		t.state = t.assess()
	}
	return nil
}

// withReuse names the reused tasks in a rerun's condition.
func (d *decision) withReuse(c crds.Condition) crds.Condition {
	const most = 10
	names := slices.Sorted(maps.Keys(d.reused))
	if len(names) == 0 {
		return c
	}
	for i, name := range names {
		if t := d.task(name); t != nil && t.Matrix != nil {
			names[i] += fmt.Sprintf(" (%d of its combinations)", len(t.reused))
		}
	}
	if len(names) > most {
		names = append(names[:most], fmt.Sprintf("and %d more", len(names)-most))
	}
	c.Message += fmt.Sprintf("; reused from PipelineRun %q: %s", d.Run.Annotations[crds.AnnotationRerunOf], strings.Join(names, ", "))
	return c
}
