package pipelinerun

import (
	"context"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/runs/reuse"
)

// rerunState is what a decision knows about a rerun. It is empty for other runs.
type rerunState struct {
	reuse.Plan

	withheld []crds.PipelineRunResult // see annotationWithheld
}

func (d *decision) loadReused() *refusal {
	if !isRerun(d.Run) {
		return nil
	}
	plan, err := reuse.Stored(d.Run)
	if err != nil {
		return invalid("%v; create the rerun again", err)
	}
	d.rerun = rerunState{Plan: plan}
	d.Results = maps.Clone(d.Results) // reuse adds to it
	return nil
}

// records reads the children of a source from the API server.
func (r *Reconciler) records(ctx context.Context, namespace string) reuse.Getter {
	return func(kind, name string) (record *reuse.Record, _ error) {
		c, err := r.getChild(ctx, types.NamespacedName{Namespace: namespace, Name: name}, kind)
		if err == nil {
			record = &reuse.Record{Object: c.object, Status: c.Status, Reason: c.Reason, Cancelled: c.Cancelled, Params: c.params, Results: c.results}
		} else if !apierrors.IsNotFound(err) {
			return nil, err
		}
		return record, nil
	}
}

// reuse gives a task its reused children, under the names that new ones would have.
// It waits for an ignored failure upstream that runs again, so that later tasks do too.
func (d *decision) reuse(t *task) *refusal {
	if len(d.rerun.Reused[t.Name]) == 0 || t.reused != nil {
		return nil
	}
	if !t.recorded && d.needsOne(t, func(n *task) bool { return !n.state.done() }) {
		return nil
	}
	d.loadResults(t.Refs)
	all, r := d.combinations(d.of(t), t)
	if r != nil {
		return r
	}
	left := slices.Clone(d.rerun.Reused[t.Name])
	for i, c := range all {
		values := reuse.MatrixValues(t.Matrix, c.params)
		at := slices.IndexFunc(left, func(old reuse.Child) bool { return maps.Equal(old.Matrix, values) })
		if at < 0 {
			continue
		}
		name := childName(d.Run, t.Name, i, len(all))
		done := &child{Kind: t.kind(), Name: name, Status: corev1.ConditionTrue, Reason: left[at].Reason}
		if left[at].Failed {
			done.Status = corev1.ConditionFalse
		}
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

// withReuse names, in a rerun's condition, the reused tasks and the succeeded tasks that
// run again.
func (d *decision) withReuse(c crds.Condition) crds.Condition {
	if names := slices.Sorted(maps.Keys(d.rerun.Reused)); len(names) > 0 {
		for i, name := range names {
			children := d.rerun.Reused[name]
			if slices.ContainsFunc(children, func(c reuse.Child) bool { return c.Failed }) {
				names[i] += " (ignored failure)"
			} else if t := d.task(name); t != nil && t.Matrix != nil {
				names[i] += fmt.Sprintf(" (%d of its combinations)", len(children))
			}
		}
		c.Message += fmt.Sprintf("; reused from PipelineRun %q: %s", d.Run.Annotations[crds.AnnotationRerunOf], reuse.List(names))
	}
	repeats := make([]string, 0, len(d.rerun.Steps))
	for _, step := range d.rerun.Steps {
		repeats = append(repeats, fmt.Sprintf("%s (%s)", step.Task, step.Reason))
	}
	if len(repeats) > 0 {
		c.Message += "; repeated after success: " + reuse.List(repeats)
	}
	if len(d.rerun.withheld) > 0 {
		c.Message += withheldNote(d.rerun.withheld)
	}
	return c
}
