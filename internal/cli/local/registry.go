package local

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"millrace/crds"
	"millrace/reconcile/call"
)

// This file handles workspaces whose files are stored in an OCI registry instead of a PVC. The helper TaskRun treats them as any task does:
// its pod pulls the files before the step starts, and pushes the changes afterwards.

// keepsInputs reports whether run should keep crds.AnnotationWorkspaceInputs, which names the files to pull from an OCI registry.
// A user may export a PipelineRun's child run and run it again. It should then start with the same files as the original. So the
// annotation stays, unless the user has replaced the emptyDir binding of a workspace that the annotation lists.
func keepsInputs(run metav1.Object) bool {
	registry, err := crds.RegistryWorkspacesOf(run.GetAnnotations(), nil)
	return err == nil && len(registry.Workspaces) > 0 &&
		!slices.ContainsFunc(bindingsOf(run), func(b crds.WorkspaceBinding) bool { return registry.Find(b.Name) != nil && b.EmptyDir == nil })
}

// needsDefinition reports whether the choice between a PVC and a registry depends on a Pipeline or Task that is not in the local files.
func (p *Plan) needsDefinition(run metav1.Object) bool {
	var refers bool
	switch run := run.(type) {
	case *crds.PipelineRun:
		refers = run.Spec.PipelineRef != nil
	case *crds.TaskRun:
		refers = run.Spec.TaskRef != nil
	}
	_, decided := run.GetAnnotations()[crds.AnnotationWorkspaceRepository]
	return refers && !decided && !isRerun(run) &&
		slices.ContainsFunc(bindingsOf(run), func(b crds.WorkspaceBinding) bool { return b.VolumeClaimTemplate != nil && p.transfers(b.Name) })
}

// A runState holds the fields of a TaskRun or PipelineRun that show where its files are.
type runState struct {
	metav1.PartialObjectMetadata `json:",inline"`

	Status struct {
		Conditions  crds.Conditions   `json:"conditions"`
		Annotations map[string]string `json:"annotations"`
	} `json:"status"`
}

// firstStatusTimeout is how long the CLI waits for a run's first status. A run with spec.managedBy may never get a status.
const firstStatusTimeout = 30 * time.Second

// registryOf returns the workspaces whose files will be stored in an OCI registry. Call it after creating run, because admission adds the cluster's
// default OCI repository to run. The run's Pipeline or Task may also name a repository, so registryOf may wait for the run's status to report that one.
func (s *Session) registryOf(ctx context.Context, run metav1.Object) (crds.RegistryWorkspaces, error) {
	if !crds.AwaitsRepository(run, nil) {
		return crds.RegistryWorkspacesOf(run.GetAnnotations(), bindingsOf(run))
	}
	start, inherited, reported := time.Now(), "", ""
	err := poll(ctx, s, kindOf(run), run.GetName(), func(state *runState) (answered bool, _ error) {
		inherited, answered = state.Status.Annotations[crds.StatusDefinitionRepository]
		switch condition, hasStatus := state.Status.Conditions.Get(crds.ConditionSucceeded); {
		case condition.Status == corev1.ConditionFalse:
			return false, fmt.Errorf("the run failed before it started: %s", condition.Message)
		case answered:
			return true, nil
		case strings.HasPrefix(condition.Reason, "Resolving"):
			if condition.Message != reported {
				reported = condition.Message
				s.printf("-- %s\n", reported)
			}
			return false, nil
		case !hasStatus && time.Since(start) < firstStatusTimeout:
			return false, nil
		}
		// An older controller leaves the run pending and never reports a repository. Fall back to a PVC, which works with every Pipeline and Task.
		inherited = crds.NoWorkspaceRepository
		s.printf("millrace: warning: the controller did not report the definition's %s, so the files use a PVC; "+
			"upgrade the controller, or set that annotation on the run\n", crds.AnnotationWorkspaceRepository)
		return true, nil
	})
	if err != nil {
		return crds.RegistryWorkspaces{}, err
	}
	return crds.RegistryWorkspacesOf(labels.Merge(labels.Set{crds.AnnotationWorkspaceRepository: inherited}, run.GetAnnotations()), bindingsOf(run))
}

// useRegistry makes the helper TaskRun use the OCI registry instead of a PVC for the workspaces that registry lists. It returns false if helper has none.
func useRegistry(helper *crds.TaskRun, registry crds.RegistryWorkspaces) bool {
	assigned := registry
	assigned.Workspaces = nil
	for i, b := range helper.Spec.Workspaces {
		if w := registry.Find(b.Name); w != nil {
			assigned.Workspaces = append(assigned.Workspaces, *w)
			helper.Spec.Workspaces[i] = crds.WorkspaceBinding{Name: b.Name, SubPath: b.SubPath, EmptyDir: &corev1.EmptyDirVolumeSource{}}
		}
	}
	if len(assigned.Workspaces) > 0 {
		metav1.SetMetaDataAnnotation(&helper.ObjectMeta, crds.AnnotationWorkspaceInputs, assigned.String())
	}
	return len(assigned.Workspaces) > 0
}

// push stops the helper TaskRun's step, and waits while its pod pushes the uploaded files. The result is the argument registry plus the pushed digests.
func (s *Session) push(ctx context.Context, c container, registry crds.RegistryWorkspaces) (crds.RegistryWorkspaces, error) {
	// Ignore the error: "stop" makes the container exit, which can break the exec call itself.
	_ = s.call(ctx, c, nil, nil, "stop")
	reported := ""
	err := poll(ctx, s, crds.KindTaskRun, c.taskRun, func(helper *crds.TaskRun) (bool, error) {
		if helper.IsFailed() {
			return false, fmt.Errorf("push the uploaded files: %s", helper.Succeeded().Message)
		}
		if message := helper.Succeeded().Message; message != reported && strings.Contains(message, " is retrying") {
			reported = message
			s.printf("-- The upload is waiting: %s\n", message)
		}
		if steps := helper.Status.Steps; len(steps) > 0 && steps[0].Running != nil {
			_ = s.call(ctx, c, nil, nil, "stop") // the first request may have been lost
		}
		if helper.IsDone() {
			registry = registry.WithOutputs(helper.Status.Annotations)
		}
		return helper.IsDone(), nil
	})
	return registry, err
}

// finalFiles returns the settings that a helper TaskRun needs to pull a completed run's files from the OCI registry. The pull is allowed to
// be incomplete, because users often need the files of a failed run.
func (s *Session) finalFiles(ctx context.Context, run metav1.Object) (crds.RegistryWorkspaces, error) {
	templates := slices.DeleteFunc(s.plan.downloaded(), func(name string) bool { return binding(run, name).VolumeClaimTemplate == nil })
	if len(templates) == 0 {
		return crds.RegistryWorkspaces{}, nil
	}
	completed, err := call.Get[runState](ctx, s.runRequest(s.API.Get(), kindOf(run)).Name(run.GetName()), kindOf(run))
	if err != nil {
		return crds.RegistryWorkspaces{}, err
	}
	// Let status.annotations override metadata.annotations, because a rerun takes its registry settings from the original run.
	registry, err := crds.RegistryWorkspacesOf(labels.Merge(completed.Annotations, completed.Status.Annotations), bindingsOf(run))
	if err != nil {
		return registry, err
	}
	if i := slices.IndexFunc(templates, func(name string) bool { return registry.Find(name) == nil }); i >= 0 {
		return registry, fmt.Errorf("--out: workspace %q did not pass through a registry, so nothing is downloaded; "+
			"if any task ran, its files are on the run's PVC", templates[i])
	}
	if _, pushed := completed.Status.Annotations[crds.StatusWorkspaceOutputs]; !pushed {
		s.printf("millrace: warning: the run ended before it pushed its files, so --out copies only what it started with\n")
	}
	registry.AllowIncomplete, registry.IgnoreOwners = true, true
	return registry.WithOutputs(completed.Status.Annotations), nil
}
