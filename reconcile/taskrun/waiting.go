package taskrun

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/plan"
	"millrace/reconcile/taskrun/internal/pod"
	"millrace/reconcile/variables"
)

// WaitingPod builds the pod that waits for run, a TaskRun that does not exist yet and has
// variables.Pending in place of each unknown value. The pod has no owner. WaitingPod returns nil if
// the task cannot be prestarted. It resolves the Task as the real run will.
//
// WaitingPod writes nothing, but may read Secrets and images. It is safe for concurrent use.
func (r *Reconciler) WaitingPod(ctx context.Context, run *crds.TaskRun) (*corev1.Pod, error) {
	o := &observation{config: r.currentConfig()}
	if _, ok := r.deps.Client.(Adopter); !ok || !o.config.managesRun(run) {
		return nil, nil //nolint:nilnil // an ineligible task is not an error
	}
	if err := observePredictedRun(ctx, r, run, o); err != nil {
		return nil, err
	}
	p := makePlan(*o, time.Now(), o.config)
	if len(p.Lookups) > 0 && !slices.ContainsFunc(p.Lookups, func(image string) bool { return strings.Contains(image, variables.Pending) }) {
		if err := r.lookUpImages(ctx, o, p.Lookups); err != nil {
			return nil, err
		}
		p = makePlan(*o, time.Now(), o.config)
	}
	for _, action := range p.Actions {
		if create, ok := action.(plan.CreatePod); ok {
			return create.Pod, nil
		}
	}
	return nil, nil //nolint:nilnil // an ineligible task is not an error
}

// observePredictedRun reads the inputs of a pod. It keeps no state and records no events, because
// the run may never exist.
func observePredictedRun(ctx context.Context, r *Reconciler, run *crds.TaskRun, o *observation) error {
	raw, err := json.Marshal(run) // copy the run, because loading its Task sets defaults in it
	if err == nil {
		err = json.Unmarshal(raw, &o.Run)
	}
	if err != nil {
		return fmt.Errorf("copy the predicted TaskRun: %w", err)
	}
	// The UID is unknown too. It must still be unique, because it is the key of background lookups.
	o.Run.UID = types.UID(variables.Pending + "-" + run.Namespace + "." + run.Name)
	if parent := metav1.GetControllerOf(run); parent != nil {
		o.Run.UID += "." + parent.UID
	}
	o.Run.CreationTimestamp, o.Predicted = metav1.Now(), true
	mode, _ := r.modeSelector.selectMode(o.config.Mode, run.Namespace, time.Now())
	o.ImageVolume, o.Images = mode == ModeImageVolume, map[string]pod.ImageLookup{}
	if err := (definitionLoader{&r.deps, func(*crds.TaskRun, string, string, string) {}}).observeTask(ctx, o); err != nil {
		return err
	}
	r.observePreviousNode(o)
	if o.LimitRanges, err = r.deps.Caches.LimitRanges(run.Namespace); err != nil {
		return fmt.Errorf("read LimitRanges: %w", err)
	}
	return secretReader{&r.deps, &runStore{}, func(*crds.TaskRun, string, string, string) {}}.observeCredentials(ctx, o)
}
