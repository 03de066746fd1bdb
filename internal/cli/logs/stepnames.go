package logs

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/cli/runspec"
)

// This file implements Config.Steps.

// isNamed reports whether name is that of a step or sidecar. A sidecar also has the name in its log prefix.
func (c container) isNamed(name string) bool {
	return name == c.logPrefix || c.kind != "step" && containerName("sidecar-", name) == c.name
}

// selectedContainers returns the steps and sidecars of run whose logs are printed.
func (p *logPrinter) selectedContainers(run *crds.TaskRun) (steps, sidecars []container) {
	p.noteSteps(run.Status.TaskSpec)
	isUnnamed := func(c container) bool { return !slices.ContainsFunc(p.Steps, c.isNamed) }
	steps, sidecars = stepContainers(run.Status.TaskSpec), sidecarContainers(run.Status.TaskSpec)
	if len(p.Steps) > 0 {
		steps = slices.DeleteFunc(steps, isUnnamed)
	}
	if !p.Sidecars {
		sidecars = slices.DeleteFunc(sidecars, isUnnamed)
	}
	return steps, sidecars
}

// noteSteps records the steps and sidecars of a selected task for unknownStep.
func (p *logPrinter) noteSteps(spec *crds.TaskSpec) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range slices.Concat(stepContainers(spec), sidecarContainers(spec)) {
		p.knownSteps[c.logPrefix] = c
	}
}

// noteDeclaredSteps records the steps that run itself shows. It reports whether the selected tasks can have no others.
func (p *logPrinter) noteDeclaredSteps(run runspec.Run) (complete bool) {
	switch run := run.(type) {
	case *crds.TaskRun:
		spec := cmp.Or(run.Status.TaskSpec, run.Spec.TaskSpec)
		p.noteSteps(spec)
		return spec != nil
	case *crds.PipelineRun:
		tasks := runspec.Tasks(cmp.Or(run.Status.PipelineSpec, run.Spec.PipelineSpec, &crds.PipelineSpec{}))
		complete = len(tasks) > 0
		for _, task := range tasks {
			switch {
			case len(p.Tasks) > 0 && !slices.ContainsFunc(p.Tasks, func(path string) bool { return firstTask(path) == task.Name }):
			case task.TaskSpec != nil:
				p.noteSteps(&task.TaskSpec.TaskSpec)
			default:
				complete = false
			}
		}
	}
	return complete
}

// unknownStep returns an error for a name in Config.Steps that no recorded step or sidecar has.
func (p *logPrinter) unknownStep() error {
	known := slices.Collect(maps.Values(p.knownSteps))
	for _, name := range p.Steps {
		if len(known) > 0 && !slices.ContainsFunc(known, func(c container) bool { return c.isNamed(name) }) {
			names := strings.Join(slices.Sorted(maps.Keys(p.knownSteps)), ", ")
			return UnknownTaskError(fmt.Sprintf("--step %s: no selected task has such a step or sidecar; use one of %s", name, names))
		}
	}
	return nil
}
