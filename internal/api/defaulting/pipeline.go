package defaulting

import "millrace/crds"

// Pipeline fills in the unset fields of a Pipeline and of the specs that it embeds, in place.
func (d Defaults) Pipeline(pipeline *crds.Pipeline) { d.PipelineSpec(&pipeline.Spec) }

// PipelineSpec applies defaults to a standalone or embedded pipeline spec.
func (d Defaults) PipelineSpec(spec *crds.PipelineSpec) {
	defaultParams(spec.Params)
	for i := range spec.Tasks {
		d.defaultPipelineTask(&spec.Tasks[i])
	}
	for i := range spec.Finally {
		d.defaultPipelineTask(&spec.Finally[i])
	}
}

func (d Defaults) defaultPipelineTask(task *crds.PipelineTask) {
	d.defaultTaskRef(task.TaskRef)
	if task.PipelineRef != nil {
		d.defaultResolver(task.PipelineRef.Name, &task.PipelineRef.ResolverRef)
	}
	if task.TaskSpec != nil {
		d.TaskSpec(&task.TaskSpec.TaskSpec)
	}
	if task.PipelineSpec != nil {
		d.PipelineSpec(task.PipelineSpec)
	}
}
