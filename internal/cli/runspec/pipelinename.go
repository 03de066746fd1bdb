package runspec

import (
	"cmp"
	"regexp"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/formats/pac"
)

// generatedSuffix matches the end of a generateName. That of a rerun also has the random suffix of the original run's name.
var generatedSuffix = regexp.MustCompile(`((-[bcdfghjklmnpqrstvwxz2456789]{5})?-r)?-$`)

// PipelineName returns the name that the PipelineRuns of one pipeline share. The label of an embedded pipeline holds only the run's own name.
func PipelineName(run metav1.Object) string {
	labels := run.GetLabels()
	if name := labels[crds.LabelPipeline]; labels[pac.RunName] == "" && name != "" && name != run.GetName() {
		return name
	}
	return cmp.Or(labels[pac.RunName], generatedSuffix.ReplaceAllString(run.GetGenerateName(), ""), run.GetName())
}
