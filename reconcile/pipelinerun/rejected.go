package pipelinerun

import (
	"errors"
	"strings"

	"millrace/crds"
	"millrace/reconcile/variables"
)

// A task is rejected if Millrace cannot create its children although Tekton would go on:
// its matrix has a result of the wrong type, it exceeds a limit, or a child's name is
// taken. The task then counts as failed, so running tasks complete and finally runs.

// annotationRejected, followed by a task's name, is a status annotation that holds
// "reason: message" until the run completes. The cause itself may not last that long.
const annotationRejected = "millrace.dev/rejected."

// reject marks a task as rejected and returns r.
func (t *task) reject(r *refusal) *refusal {
	t.rejected = r
	return r
}

// cannotBuild returns the refusal for an error in building a child. A limit rejects the
// task. Any other error fails the run at once, as in Tekton.
func (d *decision) cannotBuild(t *task, err error) *refusal {
	r := refused(crds.PipelineRunReasonCreateRunFailed, "pipeline task %q: %v", t.Name, err)
	if errors.Is(err, variables.ErrTooManyLiterals) || d.vars.Overspent() != nil {
		return t.reject(r)
	}
	return r
}

// storeRejection plans to record a rejected task. The next plan acts on it.
func (d *decision) storeRejection(t *task) Plan {
	return d.annotate("task "+t.Name+" cannot be run", map[string]string{annotationRejected + t.Name: t.rejected.Error()})
}

// loadRejections settles the tasks that earlier plans have rejected.
func (d *decision) loadRejections() {
	for key, value := range d.Run.Status.Annotations {
		name, ok := strings.CutPrefix(key, annotationRejected)
		if t := d.task(name); ok && t != nil {
			reason, message, _ := strings.Cut(value, ": ")
			t.rejected = &refusal{crds.PipelineRunReason(reason), message}
			t.recorded, t.state = len(t.runs) > 0, t.assess()
		}
	}
}

// firstRejection returns why the first rejected task in that state was rejected, or nil.
func (d *decision) firstRejection(s state) *refusal {
	for _, t := range d.tasks {
		if t.rejected != nil && t.state == s {
			return t.rejected
		}
	}
	return nil
}
