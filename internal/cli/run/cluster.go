package run

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/reconcile/call"
)

// Create creates the run and returns its key. Object then holds the run as the server stored it.
func (r *Run) Create(ctx context.Context, api rest.Interface) (types.NamespacedName, error) {
	key := types.NamespacedName{Namespace: r.Object.GetNamespace()}
	body, err := json.Marshal(r.Object)
	if err != nil {
		return key, err
	}
	created, err := r.send(ctx, r.request(api.Post()).SetHeader("Content-Type", "application/json").Body(body))
	if err != nil {
		return key, fmt.Errorf("create %s: %w", r.Kind, err)
	}
	key.Name, r.Object = created.GetName(), created
	return key, nil
}

// maxOutage is how long Wait retries while the API server is unavailable. The command "millrace logs" has the same limit.
const maxOutage = 5 * time.Minute

// Wait returns the condition of the created run once it has completed. It polls, because the run is
// still going only if its logs could not be followed.
func (r *Run) Wait(ctx context.Context, api rest.Interface, name string) (condition crds.Condition, err error) {
	lastRead := time.Now()
	err = wait.PollUntilContextCancel(ctx, time.Second, true, func(ctx context.Context) (bool, error) {
		run, err := r.send(ctx, r.request(api.Get()).Name(name).Timeout(time.Minute))
		switch {
		case err == nil:
			lastRead, condition, r.completed = time.Now(), run.Succeeded(), run
			return run.IsDone(), nil
		case apierrors.IsNotFound(err) || apierrors.IsForbidden(err) || time.Since(lastRead) > maxOutage:
			return false, err
		default:
			return false, nil
		}
	})
	return condition, err
}

// IsDone reports whether the created run is known to have completed.
func (r *Run) IsDone(ctx context.Context, api rest.Interface) bool {
	run, err := r.send(ctx, r.request(api.Get()).Name(r.Object.GetName()).Timeout(10*time.Second))
	return err == nil && run.IsDone()
}

// Completed returns the run as Wait last read it.
func (r *Run) Completed() metav1.Object { return r.completed }

// Cancel cancels the created run.
func (r *Run) Cancel(ctx context.Context, api rest.Interface) error {
	return r.request(api.Patch(types.MergePatchType)).Name(r.Object.GetName()).Body([]byte(CancelPatch(r.Kind))).Timeout(10 * time.Second).Do(ctx).Error()
}

// CancelPatch returns the merge patch that cancels a run of the given kind.
func CancelPatch(kind string) string {
	status := string(crds.PipelineRunSpecStatusCancelled)
	if kind == crds.KindTaskRun {
		status = string(crds.TaskRunSpecStatusCancelled)
	}
	return fmt.Sprintf(`{"spec":{"status":%q}}`, status)
}

// A storedRun is a *crds.PipelineRun or a *crds.TaskRun.
type storedRun interface {
	metav1.Object
	Succeeded() crds.Condition
	IsDone() bool
}

func (r *Run) send(ctx context.Context, request *rest.Request) (storedRun, error) {
	if r.Kind == crds.KindTaskRun {
		return call.Get[crds.TaskRun](ctx, request, r.Kind)
	}
	return call.Get[crds.PipelineRun](ctx, request, r.Kind)
}

func (r *Run) request(request *rest.Request) *rest.Request {
	return request.AbsPath("/apis", crds.APIVersion).Namespace(r.Object.GetNamespace()).Resource(strings.ToLower(r.Kind) + "s")
}
