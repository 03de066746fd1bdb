package taskrun

import (
	"millrace/crds"
	"millrace/reconcile/resolution"
)

// provenance is that of a run which begins: the settings of the program, and where its
// task was found if it is not an object of the run's own namespace.
func (d decision) provenance() *crds.Provenance {
	ref := d.Run.Spec.TaskRef
	if ref == nil || ref.Resolver == "" || d.Task == nil || d.config.OmitRefSource {
		return d.config.Provenance
	}
	return resolution.Provenance(d.config.Provenance, d.Lookup.Source, crds.KindTask, d.Task, d.Task.Spec)
}

// stepProvenance returns a state for each step whose StepAction came from a resolver.
// It is stored with the Task, because nothing is resolved again after that.
func (d decision) stepProvenance(resolved *crds.TaskSpec) []crds.StepState {
	var states []crds.StepState
	for i, step := range taskSpec(d.Run, d.Task).Steps {
		if source := d.Actions[actionKey(step, i)].Source; source != nil {
			step = resolved.Steps[i]
			states = append(states, crds.StepState{Name: stepName(step, i), Container: containerName(step, i), Provenance: &crds.Provenance{RefSource: source}})
		}
	}
	return states
}

// onlyProvenance returns what a retry keeps of the step states.
func onlyProvenance(states []crds.StepState) []crds.StepState {
	var kept []crds.StepState
	for _, state := range states {
		if state.Provenance != nil {
			kept = append(kept, crds.StepState{Name: state.Name, Container: state.Container, Provenance: state.Provenance})
		}
	}
	return kept
}
