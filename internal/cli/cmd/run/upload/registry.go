package upload

import (
	"context"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"millrace/crds"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/runspec"
	"millrace/internal/formats/runmessage"
)

// This file handles workspaces whose files are stored in an OCI registry instead of a PVC. The helper TaskRun treats them as any task does:
// its pod pulls the files before the step starts, and pushes the changes afterwards.

// RegistryOf returns the workspaces whose files will be stored in an OCI registry. Call it after creating run, because admission adds the cluster's
// default OCI repository to run. The run's Pipeline or Task may also name a repository, so RegistryOf may wait for the run's status to report that one.
func (u Uploader) RegistryOf(ctx context.Context, run metav1.Object) (crds.RegistryWorkspaces, error) {
	if !crds.AwaitsRepository(run, nil) {
		return crds.RegistryWorkspacesOf(run.GetAnnotations(), runspec.Bindings(run))
	}
	start, inherited, reported := time.Now(), "", ""
	err := cluster.Poll(ctx, u.Client, runspec.Kind(run), run.GetName(), func(state *cluster.RunState) (answered bool, _ error) {
		inherited, answered = state.Status.Annotations[crds.StatusDefinitionRepository]
		switch condition, hasStatus := state.Status.Conditions.Get(crds.ConditionSucceeded); {
		case condition.Status == corev1.ConditionFalse:
			return false, fmt.Errorf("the run failed before it started: %s", condition.Message)
		case answered:
			return true, nil
		case strings.HasPrefix(condition.Reason, "Resolving"):
			if condition.Message != reported {
				reported = condition.Message
				u.Printf("-- %s\n", reported)
			}
			return false, nil
		case !hasStatus && time.Since(start) < cluster.FirstStatusTimeout:
			return false, nil
		}
		// An older controller leaves the run pending and never reports a repository. Fall back to a PVC, which works with every Pipeline and Task.
		inherited = crds.NoWorkspaceRepository
		u.Printf("millrace: warning: the controller did not report the definition's %s, so the files use a PVC; "+
			"upgrade the controller, or set that annotation on the run\n", crds.AnnotationWorkspaceRepository)
		return true, nil
	})
	if err != nil {
		return crds.RegistryWorkspaces{}, err
	}
	return crds.RegistryWorkspacesOf(labels.Merge(labels.Set{crds.AnnotationWorkspaceRepository: inherited}, run.GetAnnotations()), runspec.Bindings(run))
}

// push stops the helper TaskRun's step, and waits while its pod pushes the uploaded files. The result is the argument registry plus the pushed digests.
func (u Uploader) push(ctx context.Context, c cluster.Container, registry crds.RegistryWorkspaces) (crds.RegistryWorkspaces, error) {
	// Ignore the error: "stop" makes the container exit, which can break the exec call itself.
	_ = u.Call(ctx, c, nil, nil, "stop")
	reported := ""
	err := cluster.Poll(ctx, u.Client, crds.KindTaskRun, c.TaskRun, func(helper *crds.TaskRun) (bool, error) {
		if helper.IsFailed() {
			return false, fmt.Errorf("push the uploaded files: %s", helper.Succeeded().Message)
		}
		if message := helper.Succeeded().Message; message != reported && runmessage.TransferRetrying.Starts(message) {
			reported = message
			u.Printf("-- The upload is waiting: %s\n", message)
		}
		if steps := helper.Status.Steps; len(steps) > 0 && steps[0].Running != nil {
			_ = u.Call(ctx, c, nil, nil, "stop") // the first request may have been lost
		}
		if helper.IsDone() {
			registry = registry.WithOutputs(helper.Status.Annotations)
		}
		return helper.IsDone(), nil
	})
	return registry, err
}
