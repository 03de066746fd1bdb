package run

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/reconcile/call"
)

// Create creates the run and returns its key.
func (r *Run) Create(ctx context.Context, api rest.Interface) (types.NamespacedName, error) {
	key := types.NamespacedName{Namespace: r.Object.GetNamespace()}
	body, err := json.Marshal(r.Object)
	if err != nil {
		return key, err
	}
	created, err := call.Get[metav1.PartialObjectMetadata](ctx, r.request(api.Post()).SetHeader("Content-Type", "application/json").Body(body), r.Kind)
	if err != nil {
		return key, fmt.Errorf("create %s: %w", r.Kind, err)
	}
	key.Name = created.Name
	return key, nil
}

// Wait returns the condition of the created run once it has completed. It polls, because the run is
// still going only if its logs could not be followed.
func (r *Run) Wait(ctx context.Context, api rest.Interface, name string) (condition crds.Condition, err error) {
	err = wait.PollUntilContextCancel(ctx, time.Second, true, func(ctx context.Context) (bool, error) {
		if r.Kind == crds.KindTaskRun {
			run, err := call.Get[crds.TaskRun](ctx, r.request(api.Get()).Name(name), r.Kind)
			if err != nil {
				return false, err
			}
			condition = run.Succeeded()
			return run.IsDone(), nil
		}
		run, err := call.Get[crds.PipelineRun](ctx, r.request(api.Get()).Name(name), r.Kind)
		if err != nil {
			return false, err
		}
		condition = run.Succeeded()
		return run.IsDone(), nil
	})
	return condition, err
}

func (r *Run) request(request *rest.Request) *rest.Request {
	return request.AbsPath("/apis", crds.APIVersion).Namespace(r.Object.GetNamespace()).Resource(strings.ToLower(r.Kind) + "s")
}
