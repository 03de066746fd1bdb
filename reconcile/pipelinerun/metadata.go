package pipelinerun

import (
	"cmp"

	"k8s.io/apimachinery/pkg/util/validation"

	"millrace/crds/defaulting"
	"millrace/reconcile/resolution"
)

// withMetadata labels a run before the plan's first write, so that tkn also finds
// pending, cancelled and invalid runs by their Pipeline.
func (d *decision) withMetadata(p Plan) Plan {
	if len(p.Actions) == 0 {
		return p
	}
	if _, included := p.Actions[0].(PatchMetadata); included {
		return p
	}
	if patch := d.fromPipeline(); len(patch.Labels)+len(patch.Annotations) > 0 {
		p.Actions = append([]Action{patch}, p.Actions...)
	}
	return p
}

// fromPipeline returns the labels and annotations that the run still has to inherit.
// A pending run gets only the Pipeline's name, because the rest may change.
func (d *decision) fromPipeline() PatchMetadata {
	patch := PatchMetadata{Labels: map[string]string{}}
	if d.Pipeline != nil && !d.Run.IsPending() {
		patch.Labels, patch.Annotations = resolution.Inherited(d.Pipeline, d.Run)
	}
	if name := d.pipelineLabel(); d.Run.Labels[labelPipeline] != name && len(validation.IsValidLabelValue(name)) == 0 {
		patch.Labels[labelPipeline] = name
	}
	return patch
}

// pipelineLabel is the value of tekton.dev/pipeline.
func (d *decision) pipelineLabel() string {
	run := d.Run
	switch {
	case d.Pipeline != nil && d.Pipeline.Name != "":
		return d.Pipeline.Name
	case run.Spec.PipelineRef != nil:
		return cmp.Or(run.Labels[labelPipeline], pipelineName(run))
	default:
		return defaulting.EmbeddedPipelineLabel(run)
	}
}
