package cluster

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
	"millrace/internal/cli/runspec"
	"millrace/internal/formats/pac"
	"millrace/reconcile/call"
)

// RunRequest points request at the runs of a kind.
func (c *Client) RunRequest(request *rest.Request, kind string) *rest.Request {
	return request.AbsPath("/apis", crds.APIVersion).NamespaceIfScoped(c.Namespace, c.Namespace != "").Resource(strings.ToLower(kind) + "s")
}

// EachTopLevel visits the runs of the given kinds that are not part of a PipelineRun.
func EachTopLevel[T any](ctx context.Context, c *Client, kinds []string, visit func(kind string, run *T)) error {
	for _, kind := range kinds {
		request := func() *rest.Request {
			return c.RunRequest(c.API.Get(), kind).Param("labelSelector", "!"+crds.LabelPipelineTask)
		}
		if err := Each(ctx, request, func(run *T) { visit(kind, run) }); err != nil {
			return fmt.Errorf("list %ss: %w", kind, err)
		}
	}
	return nil
}

func (c *Client) sendRun(ctx context.Context, request *rest.Request, kind string) (runspec.Run, error) {
	if kind == crds.KindTaskRun {
		return call.Get[crds.TaskRun](ctx, c.RunRequest(request, kind), kind)
	}
	return call.Get[crds.PipelineRun](ctx, c.RunRequest(request, kind), kind)
}

func withJSON(request *rest.Request, object metav1.Object) *rest.Request {
	body, _ := json.Marshal(object) //nolint:errchkjson // API objects always encode
	return request.SetHeader("Content-Type", "application/json").Body(body)
}

// GetRun reads a TaskRun or a PipelineRun from the client's namespace. It gives up after one minute.
func (c *Client) GetRun(ctx context.Context, kind, name string) (runspec.Run, error) {
	return c.sendRun(ctx, c.API.Get().Name(name).Timeout(time.Minute), kind)
}

// TaskRunsOf lists the TaskRuns that a PipelineRun has created.
func (c *Client) TaskRunsOf(ctx context.Context, run metav1.Object) ([]*crds.TaskRun, error) {
	return List[crds.TaskRun](ctx, c.RunRequest(c.API.Get(), crds.KindTaskRun).Param("labelSelector", crds.LabelPipelineRunUID+"="+string(run.GetUID())))
}

// Descendants returns the TaskRuns and nested PipelineRuns below a run, in the order of its tasks.
func (c *Client) Descendants(ctx context.Context, run runspec.Run) (all []runspec.Run, _ error) {
	pipeline, ok := run.(*crds.PipelineRun)
	if !ok {
		return nil, nil
	}
	tasks, err := c.TaskRunsOf(ctx, run)
	if err != nil {
		return nil, err
	}
	byName := map[string]*crds.TaskRun{}
	for _, task := range tasks {
		byName[task.Name] = task
	}
	for _, ref := range pipeline.Status.ChildReferences {
		if task := byName[ref.Name]; task != nil {
			all = append(all, task)
		} else if ref.Kind != crds.KindCustomRun {
			child, err := c.GetRun(ctx, ref.Kind, ref.Name)
			if err != nil {
				return nil, err
			}
			below, err := c.Descendants(ctx, child)
			if err != nil {
				return nil, err
			}
			all = append(append(all, child), below...)
		}
	}
	return all, nil
}

// CreateRun returns the run as the server stored it. It works even if ctx is cancelled, because only the response has the generated name.
func (c *Client) CreateRun(ctx context.Context, run metav1.Object) (runspec.Run, error) {
	return c.sendRun(context.WithoutCancel(ctx), withJSON(c.API.Post(), run), runspec.Kind(run))
}

// DryRun returns a run as admission would change it.
func (c *Client) DryRun(ctx context.Context, run metav1.Object) (runspec.Run, error) {
	return c.sendRun(ctx, withJSON(c.API.Post(), run).Param("dryRun", metav1.DryRunAll).WarningHandler(rest.NoWarnings{}), runspec.Kind(run))
}

// A PatchOperation is one element of a JSON patch.
type PatchOperation map[string]any

// PatchRun applies a JSON patch. It drops admission's warnings, which repeat those that the run's creation got.
func (c *Client) PatchRun(ctx context.Context, run metav1.Object, operations ...PatchOperation) error {
	patch, err := json.Marshal(operations)
	if err != nil {
		return err
	}
	request := c.RunRequest(c.API.Patch(types.JSONPatchType), runspec.Kind(run)).Name(run.GetName())
	return request.WarningHandler(rest.NoWarnings{}).Body(patch).Do(ctx).Error()
}

// CancelRun cancels a run, even if ctx is cancelled. With finally, a PipelineRun still runs its finally tasks.
func (c *Client) CancelRun(ctx context.Context, run metav1.Object, finally bool) error {
	patch := fmt.Sprintf(`{"spec":{"status":%q}}`, crds.PipelineRunSpecStatusCancelled)
	switch {
	case runspec.Kind(run) == crds.KindTaskRun:
		patch = fmt.Sprintf(`{"spec":{"status":%q}}`, crds.TaskRunSpecStatusCancelled)
	case finally:
		patch = fmt.Sprintf(`{"spec":{"status":%q}}`, crds.PipelineRunSpecStatusCancelledRunFinally)
	case pac.Unreported(run.GetLabels(), run.GetAnnotations()):
		patch = fmt.Sprintf(`{"metadata":{"annotations":{%q:%q}},"spec":{"status":%q}}`,
			crds.AnnotationSkipFinally, run.GetUID(), crds.PipelineRunSpecStatusCancelledRunFinally)
	}
	request := c.RunRequest(c.API.Patch(types.MergePatchType), runspec.Kind(run)).Name(run.GetName()).WarningHandler(rest.NoWarnings{})
	return request.Body([]byte(patch)).Timeout(30 * time.Second).Do(context.WithoutCancel(ctx)).Error()
}

// DeleteRun deletes run, even if ctx is cancelled. The garbage collector then deletes the objects that the run owns.
func (c *Client) DeleteRun(ctx context.Context, run metav1.Object) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
	defer cancel()
	return call.UnlessGone(c.RunRequest(c.API.Delete(), runspec.Kind(run)).Name(run.GetName()).Do(ctx).Error())
}

// Poll reads a run repeatedly until done returns true or an error. If the API server is unavailable, Poll retries for up to a minute.
func Poll[T any](ctx context.Context, c *Client, kind, name string, done func(*T) (bool, error)) error {
	read := func(ctx context.Context) (*T, error) {
		return call.Get[T](ctx, c.RunRequest(c.API.Get(), kind).Name(name), kind)
	}
	return poll(ctx, wait.Backoff{Duration: 20 * time.Millisecond, Factor: 1.02, Cap: time.Second, Steps: 1000}, time.Minute, read, done)
}

func poll[T any](ctx context.Context, delay wait.Backoff, maxOutage time.Duration, read func(context.Context) (T, error), done func(T) (bool, error)) error {
	lastRead := time.Now()
	return delay.DelayFunc().Until(ctx, true, true, func(ctx context.Context) (bool, error) {
		switch run, err := read(ctx); {
		case err == nil:
			lastRead = time.Now()
			return done(run)
		case apierrors.IsNotFound(err) || apierrors.IsForbidden(err) || time.Since(lastRead) > maxOutage:
			return false, err
		default:
			return false, nil
		}
	})
}

// A RunState holds the fields of a TaskRun or PipelineRun that show where its files are.
type RunState struct {
	metav1.PartialObjectMetadata `json:",inline"`

	Status struct {
		Conditions  crds.Conditions   `json:"conditions"`
		Annotations map[string]string `json:"annotations"`
	} `json:"status"`
}

// FirstStatusTimeout is how long the CLI waits for a run's first status. A run with spec.managedBy may never get a status.
const FirstStatusTimeout = 30 * time.Second

// maxOutage is how long AwaitRun retries while the API server is unavailable. The command "millrace logs" has the same limit.
const maxOutage = 5 * time.Minute

// AwaitRun returns a run once it has completed. It polls, because the run is still going only if its logs could not be followed.
func (c *Client) AwaitRun(ctx context.Context, run metav1.Object) (completed runspec.Run, err error) {
	read := func(ctx context.Context) (runspec.Run, error) { return c.GetRun(ctx, runspec.Kind(run), run.GetName()) }
	err = poll(ctx, wait.Backoff{Duration: time.Second}, maxOutage, read, func(current runspec.Run) (bool, error) {
		completed = current
		return current.IsDone(), nil
	})
	return completed, err
}

// IsDone reads a run, even if ctx is cancelled, and reports whether it has completed.
func (c *Client) IsDone(ctx context.Context, run metav1.Object) (bool, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
	defer cancel()
	current, err := c.GetRun(ctx, runspec.Kind(run), run.GetName())
	return err == nil && current.IsDone(), err
}

// Argument returns the words that select a run in a suggested command.
func (c *Client) Argument(run metav1.Object) string {
	return strings.ToLower(runspec.Kind(run)) + "/" + run.GetName() + " " + c.ScopeFlags()
}

// Farewell returns the state of a run that the command has stopped following, as a message. It appends help unless the run is gone.
func (c *Client) Farewell(ctx context.Context, run metav1.Object, help string) string {
	switch done, err := c.IsDone(ctx, run); {
	case apierrors.IsNotFound(err):
		return runspec.Name(run) + " has been deleted.\n"
	case err != nil:
		return fmt.Sprintf("%s may still be running; its state cannot be read: %v\n%s", runspec.Name(run), err, help)
	case done:
		return runspec.Name(run) + " has already completed.\n" + help
	default:
		return runspec.Name(run) + " keeps running.\n" + help
	}
}
