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

// This file handles the workspaces that pass through a registry. Their helper is like any other task of the run: its pod
// gets the files before its step, and pushes the changes afterwards.

// keepsInputs reports whether run is a child run, exported from a cluster, whose registry workspaces are still bound as its
// parent bound them. Such a run starts from the same files as the original child, as it would with a PVC.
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

// firstStatusTimeout is how long the controller has to write any status. A run with spec.managedBy may never get one.
const firstStatusTimeout = 30 * time.Second

// registryOf returns the workspaces whose files will pass through a registry. run must already be created, so that admission has added the
// cluster's default repository. If run may inherit a repository from its Pipeline or Task, registryOf waits for the controller to report it.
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
		// An older controller leaves the run pending and never reports a repository. Fall back to a PVC, which every definition allows.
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

// useRegistry configures the helper TaskRun to use the registry for the workspaces that registry lists. It reports whether the helper has any.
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

// push stops the helper TaskRun's step, and waits while its pod pushes the uploaded files. It returns registry, updated with the pushed files.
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

// finalFiles returns the registry workspaces of a completed run, set up so that a helper pulls the files that the run pushed
// last. It allows incomplete files, because users often need the files of a failed run.
func (s *Session) finalFiles(ctx context.Context, run metav1.Object) (crds.RegistryWorkspaces, error) {
	templates := slices.DeleteFunc(s.plan.downloaded(), func(name string) bool { return binding(run, name).VolumeClaimTemplate == nil })
	if len(templates) == 0 {
		return crds.RegistryWorkspaces{}, nil
	}
	completed, err := call.Get[runState](ctx, s.runRequest(s.API.Get(), kindOf(run)).Name(run.GetName()), kindOf(run))
	if err != nil {
		return crds.RegistryWorkspaces{}, err
	}
	// A PipelineRun's status overrides its annotations here, because a rerun takes its choice of registry from the original run.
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
