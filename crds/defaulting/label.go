package defaulting

import (
	"cmp"
	"strings"

	"k8s.io/apimachinery/pkg/api/validate/content"

	"millrace/crds"
)

// EmbeddedPipelineLabel returns the tekton.dev/pipeline label of a run that has no
// pipelineRef. Runs that share a generateName share the label.
func EmbeddedPipelineLabel(run *crds.PipelineRun) string {
	if run.GenerateName == "" {
		return run.Name
	}
	prefix := run.GenerateName[:min(len(run.GenerateName), content.LabelValueMaxLength)]
	return cmp.Or(run.Labels[crds.LabelPipeline], strings.TrimRight(prefix, "-."))
}
