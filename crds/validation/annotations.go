package validation

import (
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/crds/fields"
)

const maxConcurrencyGroupBytes = 1024

// Annotations validates the concurrency, rerun, prestart and control annotations of an object of
// the given kind.
func Annotations(kind string, annotations map[string]string) field.ErrorList {
	r := &validationReport{}
	r.validateAnnotations(kind, annotations, nil)
	return r.errs
}

// validateAnnotations checks the annotations that Annotations does. parent is the path of the
// embedded object that has them, or nil for the top-level object.
func (r *validationReport) validateAnnotations(kind string, annotations map[string]string, parent *field.Path) {
	var names []string
	for name := range annotations {
		if strings.HasPrefix(name, crds.AnnotationConcurrencyPrefix) || strings.HasPrefix(name, "millrace.dev/rerun") || resemblesPrestart(name) || resemblesControl(name) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	for _, name := range names {
		if fldPath := annotationPath(parent, name); resemblesControl(name) {
			r.validateControl(kind, name, annotations[name], fldPath)
		} else {
			r.validateAnnotation(kind, name, annotations[name], fldPath)
		}
	}
}

func annotationPath(parent *field.Path, name string) *field.Path {
	return parent.Child("metadata", "annotations").Key(name)
}

func resemblesPrestart(name string) bool {
	return strings.HasPrefix(name, "millrace.dev/pre") || name == crds.Group+"/prestart" || fields.Resembles(name, crds.AnnotationPrestart)
}

func (r *validationReport) validateAnnotation(kind, name, value string, fldPath *field.Path) {
	switch name {
	case crds.AnnotationConcurrencyGroup:
		if strings.TrimSpace(value) == "" || len(value) > maxConcurrencyGroupBytes {
			r.addInvalidf(fldPath, value, "use a group name of 1 to %d bytes, or remove the annotation", maxConcurrencyGroupBytes)
		}
	case crds.AnnotationConcurrencyLimit:
		if n, err := strconv.ParseInt(value, 10, 32); err != nil || n < 1 {
			r.addInvalidf(fldPath, value, `use a whole number from 1 to 2147483647, such as "2"`)
		}
	case crds.AnnotationConcurrencyPolicy:
		if known := []string{crds.ConcurrencyQueue, crds.ConcurrencyCancel}; !slices.Contains(known, value) {
			addUnsupportedValue(r, fldPath, value, known)
		}
	case crds.AnnotationRerunOf:
		if kind != crds.KindPipelineRun {
			r.addForbiddenf(fldPath, "only a PipelineRun can be a rerun; remove the annotation")
		} else if len(validation.IsDNS1123Subdomain(value)) > 0 {
			r.addInvalidf(fldPath, value, "use the name of a PipelineRun in the same namespace, without the namespace")
		}
	case crds.AnnotationPrestart:
		if kind != crds.KindPipeline && kind != crds.KindPipelineRun {
			r.addForbiddenf(fldPath, "prestart applies to a whole pipeline; move the annotation to the Pipeline or PipelineRun")
		} else if known := []string{"true", "false"}; !slices.Contains(known, value) {
			addUnsupportedValue(r, fldPath, value, known)
		}
	default:
		r.addForbiddenf(fldPath, "unknown annotation; use %s, %s, %s, %s or %s",
			crds.AnnotationConcurrencyGroup, crds.AnnotationConcurrencyLimit, crds.AnnotationConcurrencyPolicy, crds.AnnotationRerunOf, crds.AnnotationPrestart)
	}
}

// validateRerunUnchanged rejects an update that adds or changes the rerun-of annotation.
func (r *validationReport) validateRerunUnchanged(updated, old *crds.PipelineRun) {
	if source := updated.Annotations[crds.AnnotationRerunOf]; source != "" && source != old.Annotations[crds.AnnotationRerunOf] {
		r.addForbiddenf(field.NewPath("metadata", "annotations").Key(crds.AnnotationRerunOf), "cannot be added or changed; create a new PipelineRun with it")
	}
}
