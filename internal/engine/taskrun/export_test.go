package taskrun

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/engine/taskrun/planner"
)

// Package features imports this package, so features_test.go sets these for the tests in it.
var (
	AllFeatures []Feature
	WaitingPod  func(context.Context, *Reconciler, *crds.TaskRun) (*corev1.Pod, error)
)

// makePlan plans for an observation as a reconciler with all features would.
func makePlan(o plan.Observation, now time.Time, c Config) plan.Plan {
	p := New(c, Parts{Client: &APIClient{}}, AllFeatures).newPass(runKey(o.Run))
	p.Observation = o
	return p.Plan(now)
}

func passFor(r *Reconciler, run *crds.TaskRun) *Pass {
	p := r.newPass(runKey(run))
	p.Run = run
	return p
}
