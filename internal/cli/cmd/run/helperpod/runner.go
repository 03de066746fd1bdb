// Package helperpod runs the helper TaskRun, through which files are uploaded and downloaded.
//
// The TaskRun's one step mounts the workspaces and waits. The step has the image and the security context of a step that uses the
// workspace, so it runs as the same Unix user and passes the same admission checks. The command line runs the helper program
// (entrypoint/local) in that step through pods/exec, with the user's RBAC permissions.
package helperpod

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/command"
	"millrace/internal/cli/logs"
	"millrace/internal/cli/runspec"
	"millrace/internal/formats/runwarning"
)

// A Runner starts helper TaskRuns, and tells the user what they wait for.
type Runner struct {
	*cluster.Client
	command.Streams

	HasOtherVolumes bool   // the caller can try again without the helper's volumes, whose node may be full or gone
	IfFilesGone     string // the next step that an error of CheckFilesKept gives; by default, another upload
}

// WithHelper creates the helper TaskRun, calls use with the running container, and then deletes the TaskRun.
func (r Runner) WithHelper(ctx context.Context, helper *crds.TaskRun, use func(cluster.Container) error) error {
	created, err := r.CreateRun(ctx, helper)
	if err != nil {
		return fmt.Errorf("create the TaskRun that copies the files: %w", err)
	}
	defer func() {
		if err := r.DeleteRun(ctx, created); err != nil {
			r.Printf("millrace: warning: TaskRun %s remains until it times out: %v\n", created.GetName(), err)
		}
	}()
	c, err := r.awaitHelper(ctx, created.GetName())
	if err != nil {
		return err
	}
	return use(c)
}

// awaitHelper waits until the step of the helper TaskRun is running. If the wait is long, it prints the cause.
func (r Runner) awaitHelper(ctx context.Context, name string) (c cluster.Container, err error) {
	start, checked, reported := time.Now(), time.Now(), ""
	err = cluster.Poll(ctx, r.Client, crds.KindTaskRun, name, func(helper *crds.TaskRun) (bool, error) {
		switch steps := helper.Status.Steps; {
		case helper.IsDone():
			return false, fmt.Errorf("the pod that copies the files did not start: %s\n"+
				"That pod has the image and settings of a step that uses the workspace, so check those", helper.Succeeded().Message)
		case len(steps) > 0 && steps[0].Running != nil:
			c = cluster.Container{Pod: helper.Status.PodName, Name: steps[0].Container, TaskRun: name}
			for _, w := range runwarning.Of(helper.Status.Annotations) {
				if w.Reason == runwarning.WorkspaceFilesDiffer {
					r.Warn(w.Message)
				}
			}
			return true, nil
		case time.Since(checked) < time.Second:
			return false, nil
		case r.HasOtherVolumes && time.Since(start) > mountPatience && r.cannotMount(ctx, helper):
			return false, errors.New("the pod that copies the files could not be scheduled, or mount the PVC, within a minute")
		}
		checked = time.Now()
		message, err := r.explainStorage(ctx, helper, time.Since(start))
		if err != nil {
			return false, err
		}
		if condition := helper.Succeeded(); message == "" && time.Since(start) > logs.QuietPeriod(condition) {
			message = logs.ConditionText(condition, helper.Namespace)
		}
		if message != "" && message != reported {
			reported = message
			r.Printf("-- The pod that copies the files is waiting: %s\n", message)
		}
		return false, nil
	})
	return c, err
}

// CheckFilesKept returns an error if a later run has taken over one of the PVCs that run binds to the given workspaces.
func (r Runner) CheckFilesKept(ctx context.Context, run metav1.Object, workspaces []string) error {
	for _, workspace := range workspaces {
		b := runspec.Binding(run, workspace)
		namesPVC := b != nil && b.PersistentVolumeClaim != nil && !strings.Contains(b.PersistentVolumeClaim.ClaimName, "$(")
		if !namesPVC || run.GetLabels()[crds.LabelUpload] == "" {
			continue
		}
		switch claim, err := cluster.Get[metav1.PartialObjectMetadata](ctx, r.Client, cluster.ResourceClaims, b.PersistentVolumeClaim.ClaimName); {
		case apierrors.IsNotFound(err), apierrors.IsForbidden(err): // a takeover needs the permission to read PVCs
		case err != nil:
			return fmt.Errorf("read the PVC of workspace %q: %w", workspace, err)
		case crds.UploadReplaced(run, claim):
			return fmt.Errorf("the files of workspace %q are gone, because a later run has reused its PVC %s; %s", workspace, claim.Name,
				cmp.Or(r.IfFilesGone, "upload them again with millrace run -w "+workspace+"=./DIR"))
		}
	}
	return nil
}
