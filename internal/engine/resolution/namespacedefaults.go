package resolution

import (
	"maps"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
)

// WithNamespaceDefaults returns the annotations that a run inherits from its definition, plus the defaults that neither of them sets.
func WithNamespaceDefaults(inherited map[string]string, run metav1.Object, defaults map[string]string) map[string]string {
	if len(defaults) == 0 {
		return inherited
	}
	filled := maps.Clone(defaults)
	for name := range run.GetAnnotations() {
		delete(filled, name)
	}
	delete(filled, crds.AnnotationCacheBranch) // package origin applies it, and only to a run that nothing else describes
	maps.Copy(filled, inherited)
	return filled
}
