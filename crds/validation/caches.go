package validation

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/base/cachespec"
)

// warnAboutCache rejects nothing, because earlier releases ran such objects, and a task also works without its cache.
func (r *validationReport) warnAboutCache(kind, name, value string, fldPath *field.Path) {
	switch _, err := cachespec.Parse(value); {
	case name == crds.AnnotationCache && err != nil:
		r.warnf(fldPath, "%v", err)
	case name == crds.AnnotationCacheRepository && !IsRepository(value):
		r.warnf(fldPath, "is ignored: use REGISTRY/PATH without a scheme or tag")
	case name != crds.AnnotationCacheBranch:
	case kind == crds.KindTask:
		r.warnf(fldPath, "has no effect on a task: move it to the run")
	case strings.Contains(value, "$(params"):
		r.warnf(fldPath, "params are not substituted here, so no cache is saved: write the branch's name")
	}
}

// CacheTasks returns a warning for each task that crds.AnnotationCache names and the pipeline lacks.
func CacheTasks(annotations map[string]string, spec *crds.PipelineSpec) (warnings []string) {
	caches, _ := cachespec.Parse(annotations[crds.AnnotationCache]) // warnAboutCache reports the error
	for _, c := range caches {
		for _, name := range c.Tasks {
			mayBe := func(t crds.PipelineTask) bool { return t.Name == name || t.PipelineRef != nil || t.PipelineSpec != nil }
			if !slices.ContainsFunc(spec.Tasks, mayBe) && !slices.ContainsFunc(spec.Finally, mayBe) {
				warnings = append(warnings, fmt.Sprintf("the cache %q is for the task %q, which the pipeline lacks: correct the name", c.Name, name))
			}
		}
	}
	return warnings
}

func (r *validationReport) warnAboutCacheTasks(annotations map[string]string, spec *crds.PipelineSpec) {
	for _, warning := range CacheTasks(annotations, spec) {
		r.warnf(annotationPath(nil, crds.AnnotationCache), "%s", warning)
	}
}
