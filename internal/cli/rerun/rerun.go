// Package rerun previews and creates a copy of a PipelineRun, for `millrace rerun`.
// Package reconcile/rerun decides what the copy can reuse.
package rerun

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/cli/terminal"
	"millrace/internal/origin"
	"millrace/reconcile/call"
	"millrace/reconcile/concurrency"
	"millrace/reconcile/rerun"
)

var rerunSuffix = regexp.MustCompile(`-r-[a-z0-9]{5}$`)

// Source gets the PipelineRun to rerun. With onlyFailed (--failed), the run must have completed.
func Source(ctx context.Context, api rest.Interface, key types.NamespacedName, onlyFailed bool) (*crds.PipelineRun, error) {
	source, err := getPipelineRun(ctx, api, key)
	if err != nil {
		return nil, err
	}
	if parent := metav1.GetControllerOf(source); parent != nil && parent.Kind == crds.KindPipelineRun {
		return nil, fmt.Errorf("PipelineRun %s is nested in %q; rerun the parent instead", key, parent.Name)
	}
	if err := checkUpload(ctx, api, source); err != nil {
		return nil, fmt.Errorf("PipelineRun %s cannot be rerun: %w; use millrace run to upload your files again", key, err)
	}
	if onlyFailed && !source.IsDone() {
		return nil, fmt.Errorf("PipelineRun %s has not completed; wait for it or cancel it", key)
	}
	return source, nil
}

// Create creates a copy of source and returns its key. With onlyFailed, succeeded tasks are reused.
func Create(ctx context.Context, api rest.Interface, source *crds.PipelineRun, onlyFailed bool) (types.NamespacedName, error) {
	key := types.NamespacedName{Namespace: source.Namespace, Name: source.Name}
	body, err := json.Marshal(copyForRerun(source, onlyFailed))
	if err != nil {
		return key, err
	}
	request := tektonRequest(api.Post(), key.Namespace, crds.ResourcePipelineRuns).SetHeader("Content-Type", "application/json").Body(body)
	created, err := call.Get[crds.PipelineRun](ctx, request, crds.KindPipelineRun)
	if err != nil {
		return key, fmt.Errorf("create PipelineRun: %w", err)
	}
	// The new run keeps "millrace run" from taking over the PVCs of an upload, but that may have happened since Source checked them.
	if source.Labels[crds.LabelUpload] != "" {
		if err := checkUpload(ctx, api, source); err != nil {
			deleteErr := tektonRequest(api.Delete(), key.Namespace, crds.ResourcePipelineRuns).Name(created.Name).Do(context.WithoutCancel(ctx)).Error()
			return key, errors.Join(fmt.Errorf("PipelineRun %s cannot be rerun: %w; use millrace run to upload your files again", key, err), deleteErr)
		}
	}
	return types.NamespacedName{Namespace: key.Namespace, Name: created.Name}, nil
}

func copyForRerun(source *crds.PipelineRun, onlyFailed bool) *crds.PipelineRun {
	run := &crds.PipelineRun{TypeMeta: source.TypeMeta, Spec: source.Spec}
	run.Spec.Status = ""
	base := rerunSuffix.ReplaceAllString(source.Name, "")
	run.GenerateName = strings.TrimRight(base[:min(len(base), 55)], ".-") + "-r-" // at most 63 characters with the random suffix
	run.Labels, run.Annotations = rerun.CopyMetadata(source, concurrency.Strip)
	if run.Annotations[crds.AnnotationReuseKey] != "" {
		run.Annotations[crds.AnnotationReuseKey] = "" // only --failed decides what is reused; the empty value overrides the Pipeline's
	}
	origin.Of(source, source.Status.Annotations).LimitCopy(&run.ObjectMeta)
	if onlyFailed {
		metav1.SetMetaDataAnnotation(&run.ObjectMeta, crds.AnnotationRerunOf, source.Name)
	}
	return run
}

// Check waits until the run has a condition, and returns an error if the run has failed.
func Check(ctx context.Context, api rest.Interface, key types.NamespacedName) error {
	const timeout = time.Minute
	err := wait.PollUntilContextTimeout(ctx, 200*time.Millisecond, timeout, true, func(ctx context.Context) (bool, error) {
		run, err := getPipelineRun(ctx, api, key)
		if err != nil {
			return false, err
		}
		c := run.Succeeded()
		if c.Status == corev1.ConditionFalse {
			return true, fmt.Errorf("PipelineRun %s failed: %s", key, terminal.Plain(c.Message, ""))
		}
		return c.Reason != "", nil
	})
	if errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("PipelineRun %s has no status after %s; check that the controller is running", key, timeout)
	}
	return err
}

func getPipelineRun(ctx context.Context, api rest.Interface, key types.NamespacedName) (*crds.PipelineRun, error) {
	run, err := call.Get[crds.PipelineRun](ctx, tektonRequest(api.Get(), key.Namespace, crds.ResourcePipelineRuns).Name(key.Name), crds.KindPipelineRun)
	if err != nil {
		return nil, fmt.Errorf("get PipelineRun %s: %w", key, err)
	}
	return run, nil
}

func tektonRequest(request *rest.Request, namespace, resource string) *rest.Request {
	return request.AbsPath("/apis", crds.APIVersion).Namespace(namespace).Resource(resource)
}
