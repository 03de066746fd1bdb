package concurrency

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/base/notes"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/taskrun"
)

// An observer requests a slot for a run that has joined a group. For any other run, it notes the run's arrival.
type observer struct{ groups *Groups }

func (o observer) taskRun(ctx context.Context, p *taskrun.Pass) (held bool, _ error) {
	run := p.Run
	isUnstarted := run.Status.TaskSpec == nil && p.Pod == nil && !run.IsDone()
	isPendingOrStopping := run.Spec.Status != "" || run.DeletionTimestamp != nil
	canStart := isUnstarted && !isPendingOrStopping && p.DecodeErr == nil
	switch {
	case !canStart, o.groups == nil:
	case Joined(run):
		return o.admit(ctx, run, &p.Notes)
	default:
		p.WhileResolving = o.arrive(run, run.Status.Annotations, &p.Notes)
	}
	return false, nil
}

func (o observer) pipelineRun(ctx context.Context, p *pipelinerun.Pass) (held bool, _ error) {
	run := p.Run
	if note := run.Annotations[crds.AnnotationStatusMessage]; note != "" && Joined(run) {
		p.CancelNote = note
	}
	if awaitsAdmission(run) && run.Annotations[crds.AnnotationConcurrencyGroup] != "" {
		p.ResolveWhilePending = true
	}
	switch {
	case !p.NeedsPipeline(), o.groups == nil:
	case !Joined(run):
		p.WhileResolving = o.arrive(run, run.Status.Annotations, &p.Notes)
	case (run.Spec.Status == "" || awaitsAdmission(run)) && run.DeletionTimestamp == nil:
		return o.admit(ctx, run, &p.Notes)
	}
	return false, nil
}

func (o observer) admit(ctx context.Context, run metav1.Object, all *notes.Set) (held bool, _ error) {
	wait, err := o.groups.Admit(ctx, run)
	all.Put(wait)
	return wait != nil, err
}

// arrive returns the status annotations that keep the run's place while it waits for a resolver.
func (o observer) arrive(run metav1.Object, statusAnnotations map[string]string, all *notes.Set) map[string]string {
	version := o.groups.Arrival(run, statusAnnotations)
	all.Put(arrival(version))
	return WithArrival(nil, version)
}
