package defaulting

import (
	"cmp"
	"strings"

	"k8s.io/apimachinery/pkg/api/validate/content"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
)

// TaskRun fills in the run's unset fields in place, and merges the default pod template into the run's own.
func (d Defaults) TaskRun(run *crds.TaskRun) {
	spec := &run.Spec
	d.defaultTaskRef(spec.TaskRef)
	d.defaultTimeout(&spec.Timeout)
	d.defaultServiceAccount(&spec.ServiceAccountName)
	spec.PodTemplate = MergePodTemplate(spec.PodTemplate, d.PodTemplate)
	if spec.TaskSpec != nil {
		d.TaskSpec(spec.TaskSpec)
	}
	if d.Release != "" && !run.HasStarted() {
		metav1.SetMetaDataAnnotation(&run.ObjectMeta, crds.AnnotationRelease, d.Release)
	}
	if _, labelled := run.Labels[LabelManagedBy]; !labelled {
		metav1.SetMetaDataLabel(&run.ObjectMeta, LabelManagedBy, d.Manager())
	}
}

// PipelineRun applies defaults to a PipelineRun. The tasks and finally timeouts stay unset.
func (d Defaults) PipelineRun(run *crds.PipelineRun) {
	spec := &run.Spec
	if spec.PipelineRef != nil {
		d.defaultResolver(spec.PipelineRef.Name, &spec.PipelineRef.ResolverRef)
	}
	if spec.Timeouts == nil {
		spec.Timeouts = &crds.TimeoutFields{}
	}
	d.defaultTimeout(&spec.Timeouts.Pipeline)
	d.defaultServiceAccount(&spec.TaskRunTemplate.ServiceAccountName)
	spec.TaskRunTemplate.PodTemplate = MergePodTemplate(spec.TaskRunTemplate.PodTemplate, d.PodTemplate)
	if spec.PipelineSpec != nil {
		d.PipelineSpec(spec.PipelineSpec)
	}
}

// CustomRun sets the default ServiceAccount of a CustomRun.
func (d Defaults) CustomRun(run *crds.CustomRun) {
	d.defaultServiceAccount(&run.Spec.ServiceAccountName)
}

// ResolutionRequest does nothing, because each resolver applies its own defaults.
func (d Defaults) ResolutionRequest(*crds.ResolutionRequest) {}

// EmbeddedPipelineLabel returns the tekton.dev/pipeline label of a run that has no
// pipelineRef. Runs that share a generateName share the label.
func EmbeddedPipelineLabel(run *crds.PipelineRun) string {
	if run.GenerateName == "" {
		return run.Name
	}
	prefix := run.GenerateName[:min(len(run.GenerateName), content.LabelValueMaxLength)]
	return cmp.Or(run.Labels[crds.LabelPipeline], strings.TrimRight(prefix, "-."))
}
