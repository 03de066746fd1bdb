package validation

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	ociname "github.com/google/go-containerregistry/pkg/name"
	"k8s.io/apimachinery/pkg/api/validate/content"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
)

const maxConcurrencyGroupBytes = 1024

// Annotations returns the errors for which Millrace cannot use the annotations of a stored object of the given kind.
// It leaves out what only a new object is rejected for, such as an unknown key.
func Annotations(kind string, annotations map[string]string) field.ErrorList {
	r := &validationReport{Stored: true}
	r.validateAnnotations(kind, annotations, nil)
	return r.errs.FieldErrors()
}

// ValidAnnotations returns annotations without those that [Annotations] rejects. It does not modify
// the map.
func ValidAnnotations(kind string, annotations map[string]string) map[string]string {
	for _, name := range knownAnnotations() {
		if value, ok := annotations[name]; ok && len(Annotations(kind, map[string]string{name: value})) > 0 {
			annotations = maps.Clone(annotations)
			delete(annotations, name)
		}
	}
	return annotations
}

// validateAnnotations checks the keys and values of the annotations. parent is the path of the
// embedded object that has them, or nil for the top-level object.
func (r *validationReport) validateAnnotations(kind string, annotations map[string]string, parent *field.Path) {
	for _, name := range checkedKeys(annotations) {
		switch fldPath := annotationPath(parent, name); {
		case !slices.Contains(knownAnnotations(), name):
			r.reportUnknownAnnotation(name, fldPath)
		case r.IgnoreInvalidAnnotations:
		case kind == crds.KindCustomRun, kind == crds.KindResolutionRequest: // they can have their PipelineRun's annotations
		case kind == crds.KindStepAction, kind == crds.KindVerificationPolicy:
			r.rejectIfNewf(fldPath, "has no effect on a %s: move it to the Task, the Pipeline or the run", kind)
		case slices.Contains(controls(), name):
			r.validateControl(kind, name, annotations[name], fldPath)
			if name == crds.AnnotationRetryMemory {
				r.warnRetryMemoryExcluded(annotations, fldPath)
			}
		default:
			r.validateAnnotation(kind, name, annotations[name], fldPath)
		}
	}
}

// validateEmbeddedMetadata checks the metadata of the object at parent, if there is any.
func (r *validationReport) validateEmbeddedMetadata(kind string, meta *crds.PipelineTaskMetadata, parent *field.Path) {
	if meta != nil {
		r.validateAnnotations(kind, meta.Annotations, parent)
		r.validateLabels(meta.Labels, parent)
	}
}

func annotationPath(parent *field.Path, name string) *field.Path {
	return parent.Child("metadata", "annotations").Key(name)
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
	case crds.AnnotationConcurrencyOrder:
		r.validateConcurrencyOrder(kind, value, fldPath)
	case crds.AnnotationRerunOf:
		if kind != crds.KindPipelineRun {
			r.addForbiddenf(fldPath, "only a PipelineRun can be a rerun; remove the annotation")
		} else if len(validation.IsDNS1123Subdomain(value)) > 0 {
			r.addInvalidf(fldPath, value, "use the name of a PipelineRun in the same namespace, without the namespace")
		}
	case crds.AnnotationReuseKey:
		r.validateReuseKey(kind, value, fldPath)
	case crds.AnnotationReusableTasks:
		if kind != crds.KindPipeline && kind != crds.KindPipelineRun {
			r.addForbiddenf(fldPath, "the annotation names tasks of a pipeline; move it to the Pipeline or PipelineRun")
		}
	case crds.AnnotationWorkspaceRepository:
		if value != crds.NoWorkspaceRepository && !IsRepository(value) {
			r.addInvalidf(fldPath, value, "use REGISTRY/PATH without a scheme or tag, in lower case and without spaces, or %q; the only variable is %s",
				crds.NoWorkspaceRepository, crds.RepositoryNamespaceVariable)
		}
	case crds.AnnotationCache, crds.AnnotationCacheBranch, crds.AnnotationCacheProject, crds.AnnotationCacheRepository:
		r.validateCache(kind, name, value, fldPath)
	case crds.AnnotationWorkspaceExclude, crds.AnnotationWorkspaceIdentical:
		r.validateExcludedPaths(fldPath, value)
	case crds.AnnotationKeepFailedLog, crds.AnnotationStepFailureReason:
		r.validateFailureReport(name, value, fldPath)
	case crds.AnnotationReserveLargestStep, crds.AnnotationMaskSecrets:
		if known := []string{"true", "false"}; !slices.Contains(known, value) {
			addUnsupportedValue(r, fldPath, value, known)
		}
	case crds.AnnotationPrestart:
		if kind != crds.KindPipeline && kind != crds.KindPipelineRun {
			r.addForbiddenf(fldPath, "prestart applies to a whole pipeline; move the annotation to the Pipeline or PipelineRun")
		} else if known := []string{"true", "false", crds.PrestartSharedFiles}; !slices.Contains(known, value) {
			addUnsupportedValue(r, fldPath, value, known)
		}
	}
}

func (r *validationReport) validateConcurrencyOrder(kind, value string, fldPath *field.Path) {
	if kind == crds.KindPipeline || kind == crds.KindTask {
		r.addForbiddenf(fldPath, "the annotation describes the event behind one run; move it to the PipelineRun or TaskRun")
	} else if _, err := strconv.ParseUint(value, 10, 64); err != nil && value != "" {
		r.addInvalidf(fldPath, value, "use a whole number, such as the time of the push in seconds since 1970")
	}
}

func (r *validationReport) validateFailureReport(name, value string, fldPath *field.Path) {
	known := []string{"true", "false"}
	if name == crds.AnnotationStepFailureReason {
		known = []string{string(crds.TaskRunReasonStepFailed), string(crds.TaskRunReasonFailed)}
	}
	if !slices.Contains(known, value) {
		r.rejectIfNewf(fldPath, "the value %.40q has no effect: use %q or %q", value, known[0], known[1])
	}
}

// IsRepository reports whether text names an OCI repository, including its registry. text may contain crds.RepositoryNamespaceVariable.
func IsRepository(text string) bool {
	text = crds.ExpandRepository(text, "namespace")
	_, err := ociname.NewRepository(text, ociname.StrictValidation)
	return err == nil && !strings.Contains(text, "$") && !strings.Contains(text, "://") // NewRepository accepts "$" and "https:" in a host name
}

// validateRerunUnchanged rejects an update that adds or changes the rerun-of annotation.
func (r *validationReport) validateRerunUnchanged(updated, old *crds.PipelineRun) {
	if source := updated.Annotations[crds.AnnotationRerunOf]; source != "" && source != old.Annotations[crds.AnnotationRerunOf] {
		r.addForbiddenf(field.NewPath("metadata", "annotations").Key(crds.AnnotationRerunOf), "cannot be added or changed; create a new PipelineRun with it")
	}
}

// maxNameLength limits object names, because they are used as label values.
const maxNameLength = content.LabelValueMaxLength

// validateMetadata checks the labels and the name's length. The API server truncates generated names to fit.
func (r *validationReport) validateMetadata(meta *metav1.ObjectMeta) {
	r.validateLabels(meta.Labels, nil)
	if n := len(meta.Name); n > maxNameLength {
		r.addInvalidf(field.NewPath("metadata", "name"), field.OmitValueType{},
			"the name has %d characters but is used as a label value, which allows %d: shorten it", n, maxNameLength)
	}
}
