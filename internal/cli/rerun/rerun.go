// Package rerun previews and creates a copy of a PipelineRun, for `millrace rerun`.
// Package internal/engine/rerunplan decides what the copy can reuse.
package rerun

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/identity"
	"millrace/internal/cli/terminal"
	"millrace/internal/engine/rerunplan"
	"millrace/internal/formats/origin"
	"millrace/reconcile/call"
)

var rerunSuffix = regexp.MustCompile(`-r-[a-z0-9]{5}$`)

// Source gets the PipelineRun to rerun. With onlyFailed (--failed), the run must have completed.
func Source(ctx context.Context, client *cluster.Client, key types.NamespacedName, onlyFailed bool) (*crds.PipelineRun, error) {
	// Unlike cluster.Read, call.Get rejects an unknown field, which the copy would silently lack.
	source, err := call.Get[crds.PipelineRun](ctx, client.RunRequest(client.API.Get(), crds.KindPipelineRun).Name(key.Name), crds.KindPipelineRun)
	if err != nil {
		return nil, fmt.Errorf("get PipelineRun %s: %w", key, err)
	}
	if parent := metav1.GetControllerOf(source); parent != nil && parent.Kind == crds.KindPipelineRun {
		return nil, fmt.Errorf("PipelineRun %s is nested in %q; rerun the parent instead", key, parent.Name)
	}
	if err := checkUpload(ctx, client, source); err != nil {
		return nil, err
	}
	if onlyFailed && !source.IsDone() {
		return nil, fmt.Errorf("PipelineRun %s has not completed; wait for it or cancel it", key)
	}
	return source, nil
}

// Create creates a copy of source. With onlyFailed, succeeded tasks are reused. The copy belongs to starter, and to the repository of source.
func Create(ctx context.Context, client *cluster.Client, source *crds.PipelineRun, onlyFailed bool, starter identity.Identity) (metav1.Object, error) {
	run := copyForRerun(source, onlyFailed)
	starter.Repository = identity.Of(source).Repository
	starter.Mark(run)
	created, err := client.CreateRun(ctx, run)
	if err != nil {
		return nil, fmt.Errorf("create PipelineRun: %w", err)
	}
	// The new run keeps "millrace run" from taking over the PVCs of an upload, but that may have happened since Source checked them.
	if source.Labels[crds.LabelUpload] != "" {
		if err := checkUpload(ctx, client, source); err != nil {
			return nil, errors.Join(err, client.DeleteRun(ctx, created))
		}
	}
	return created, nil
}

func copyForRerun(source *crds.PipelineRun, onlyFailed bool) *crds.PipelineRun {
	run := &crds.PipelineRun{TypeMeta: source.TypeMeta, Spec: source.Spec}
	run.Spec.Status = ""
	base := rerunSuffix.ReplaceAllString(source.Name, "")
	run.GenerateName = strings.TrimRight(base[:min(len(base), 55)], ".-") + "-r-" // at most 63 characters with the random suffix
	run.Labels, run.Annotations = rerunplan.CopyMetadata(source)
	crds.DropReuse(run.Annotations) // only --failed decides what is reused
	origin.Of(source, source.Status.Annotations).LimitCopy(&run.ObjectMeta)
	if len(validation.NewPipelineRun(run, nil)) > 0 { // admission lets a copy keep the metadata that an earlier release accepted
		metav1.SetMetaDataAnnotation(&run.ObjectMeta, crds.AnnotationCopied, "true")
	}
	if onlyFailed {
		metav1.SetMetaDataAnnotation(&run.ObjectMeta, crds.AnnotationRerunOf, source.Name)
	}
	return run
}

// Check waits until the run has a condition, and returns an error if the run has failed.
func Check(ctx context.Context, client *cluster.Client, key types.NamespacedName) error {
	const timeout = time.Minute
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	err := cluster.Poll(ctx, client, crds.KindPipelineRun, key.Name, func(run *crds.PipelineRun) (bool, error) {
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
