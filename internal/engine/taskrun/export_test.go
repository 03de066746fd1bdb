package taskrun

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/engine/taskrun/planner"
)

// Package features imports this package, so features_test.go sets these for the tests in it.
var (
	AllFeatures []Feature
	// WaitingPod returns the result of prestart.Pod, and the value of its annotation crds.AnnotationPodInputs.
	WaitingPod func(context.Context, *Reconciler, rest.Interface, *crds.TaskRun) (pod *corev1.Pod, inputs string, err error)
	// IsUnverifiable reports whether an error is prestart.ErrUnverifiable.
	IsUnverifiable func(error) bool
	// QueuedNote is the note of a run that waits in its concurrency group.
	QueuedNote any
)

// makePlan plans for an observation as a reconciler with all features would.
func makePlan(o planner.Observation, now time.Time, c Config) planner.Plan {
	p := New(c, Parts{Client: &APIClient{}}, AllFeatures).newPass(runKey(o.Run))
	p.Observation = o
	return p.Plan(now)
}

func passFor(r *Reconciler, run *crds.TaskRun) *Pass {
	p := r.newPass(runKey(run))
	p.Run = run
	return p
}

// ReadNamespaceDefaults is settings.Namespace.ForNewRun. Package settings imports this package, so features_test.go sets it.
var ReadNamespaceDefaults func(getAccount func(types.NamespacedName) (corev1.ServiceAccount, bool, error), namespace, kind string,
) (map[string]string, []string, error)
