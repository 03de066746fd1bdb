package taskrun

import (
	"context"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

// WaitingPod builds the pod that waits for run, a TaskRun that does not exist yet. task is the Task
// that run refers to, or nil for an embedded task. The pod has no owner. WaitingPod returns nil if
// the task cannot be prestarted. It writes nothing and is safe for concurrent use.
func (r *Reconciler) WaitingPod(ctx context.Context, run *crds.TaskRun, task *crds.Task) (*corev1.Pod, error) {
	return nil, nil
}
