// Package taskspec resolves the task of a TaskRun: it validates the task against the run,
// substitutes variables and inlines StepActions. Start with [Resolve].
package taskspec

import (
	"errors"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/internal/engine/taskrun/failure"
	"millrace/internal/engine/taskrun/workspace"
	"millrace/internal/engine/variables"
)

// Config holds the settings for resolving a task.
type Config struct {
	Validation validation.Options
	Artifacts  bool
	Namespace  string // the only namespace that may provide Tasks; empty for all
	Workspaces workspace.Config
	// KeepDescriptions keeps the task's descriptions in status.taskSpec.
	KeepDescriptions bool
	// ResolverEnabled reports whether the named remote or external resolver can be used.
	ResolverEnabled func(name string) bool
}

// Resolve returns the validated and substituted task, for status.taskSpec. task is the Task that
// spec.taskRef names, or nil for an embedded task.
func Resolve(run *crds.TaskRun, task *crds.Task, actions Actions, c Config) (*crds.TaskSpec, *failure.Error) {
	spec := Written(run, task)
	if failed := joinErrors(validation.TooMany(spec, specFieldPath(run))); failed != nil {
		return nil, failed
	}
	if failed := checkStepRefs(run, spec, c.Validation); failed != nil {
		return nil, failed
	}
	if failed := checkRun(run, c); failed != nil {
		return nil, failed
	}
	if failed := checkResourceOverrides(run, spec); failed != nil {
		return nil, failed
	}
	if err := variables.Check(spec.Params, run.Spec.Params); err != nil {
		return nil, failure.Invalid("invalid input params for task %s: %v", Name(run), err)
	}
	if failed := checkCEL(spec, c); failed != nil {
		return nil, failed
	}
	if failed := checkEnums(spec.Params, run.Spec.Params, c); failed != nil {
		return nil, failed
	}
	resolved, failed := substituteTask(run, task, actions, c)
	if failed != nil {
		return nil, failed
	}
	if failed := checkTask(run, resolved, c.Validation); failed != nil {
		if failsAtPodCreation(run, spec, resolved, c.Validation) {
			failed = failure.PodCreation(run, errors.New(failed.Message))
		}
		return c.ForStatus(resolved), failed
	}
	resolved = c.ForStatus(resolved)
	_, failed = ForAttempt(run, resolved)
	return resolved, failed
}

// ForStatus returns spec as status.taskSpec stores it. It does not modify spec.
func (c Config) ForStatus(spec *crds.TaskSpec) *crds.TaskSpec {
	if c.KeepDescriptions {
		return spec
	}
	return spec.WithoutDescriptions()
}

// Written returns the run's task as its author wrote it, before substitution.
func Written(run *crds.TaskRun, task *crds.Task) *crds.TaskSpec {
	if task != nil {
		return &task.Spec
	}
	return run.Spec.TaskSpec
}

// Claims returns the PVCs for the volumeClaimTemplates of a started run.
func Claims(run *crds.TaskRun, c workspace.Config) []*corev1.PersistentVolumeClaim {
	spec := run.Status.TaskSpec
	if spec == nil {
		return nil
	}
	w, err := workspace.Bind(run, spec.Workspaces, WithContext(run, RunVariables(run, spec)), c)
	if err != nil {
		return nil
	}
	return w.Claims(run)
}
