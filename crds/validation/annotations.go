package validation

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	ociname "github.com/google/go-containerregistry/pkg/name"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/crds/fields"
)

const maxConcurrencyGroupBytes = 1024

// Annotations validates the concurrency, rerun, prestart and control annotations of an object of
// the given kind. An unknown annotation is not an error.
func Annotations(kind string, annotations map[string]string) field.ErrorList {
	r := &validationReport{}
	r.validateAnnotations(kind, annotations, nil)
	return r.errs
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

// ChecksAnnotation reports whether name is a Millrace annotation that users set, or looks like a misspelling of one.
func ChecksAnnotation(name string) bool {
	return strings.HasPrefix(name, crds.AnnotationConcurrencyPrefix) ||
		strings.HasPrefix(name, crds.KeyPrefix+"rerun") || resemblesPrestart(name) || resemblesControl(name) || resemblesKnown(name)
}

// resemblesKnown reports whether annotation is a near match of a known one, under a prefix that is Millrace's, Tekton's, misspelt or missing.
func resemblesKnown(annotation string) bool {
	prefix, name, found := strings.Cut(strings.ToLower(annotation), "/")
	if !found {
		return slices.Contains(knownAnnotations(), crds.KeyPrefix+prefix)
	}
	if !strings.HasPrefix(prefix, "millrace") && !fields.Resembles(prefix, "millrace.dev") && prefix != crds.Group {
		return false
	}
	return slices.ContainsFunc(knownAnnotations(), func(known string) bool {
		return fields.Resembles(crds.KeyPrefix+name, strings.ReplaceAll(known, "-", ""))
	})
}

// warnAboutLabels warns about an annotation that was written as a label.
func (r *validationReport) warnAboutLabels(labels map[string]string, parent *field.Path) {
	for _, name := range knownAnnotations() {
		if _, ok := labels[name]; ok {
			r.warnf(parent.Child("metadata", "labels").Key(name), "has no effect as a label: move it to metadata.annotations")
		}
	}
}

type runWithCondition interface {
	metav1.Object
	Succeeded() crds.Condition
	HasStarted() bool
}

// InFlight reports whether a run has started, is a child of a PipelineRun, or is already queued, pending or waiting for a resolver.
// An invalid annotation must not fail such a run, because an older release may have admitted the run or its parent
// without validating that annotation.
func InFlight(object metav1.Object) bool {
	if parent := metav1.GetControllerOfNoCopy(object); parent != nil && parent.Kind == crds.KindPipelineRun {
		return true
	}
	run, ok := object.(runWithCondition)
	if !ok {
		return false
	}
	reason := run.Succeeded().Reason
	return run.HasStarted() || reason == crds.ReasonQueued || strings.HasSuffix(reason, "RunPending") || strings.HasPrefix(reason, "Resolving")
}

func knownAnnotations() []string {
	return append(controls(), crds.AnnotationConcurrencyGroup, crds.AnnotationConcurrencyLimit,
		crds.AnnotationConcurrencyPolicy, crds.AnnotationRerunOf, crds.AnnotationReuseKey, crds.AnnotationPrestart,
		crds.AnnotationCache, crds.AnnotationCacheBranch, crds.AnnotationCacheRepository,
		crds.AnnotationWorkspaceRepository, crds.AnnotationWorkspaceExclude, crds.AnnotationReserveLargestStep, crds.AnnotationMaskSecrets,
		crds.AnnotationKeepFailedLog, crds.AnnotationStepFailureReason, crds.AnnotationWorkspaceIdentical)
}

// writtenByController reports whether name is an annotation that the controller or the CLI puts on runs. Validation does not warn
// about these annotations, because copied and exported runs have them too.
func writtenByController(name string) bool {
	return slices.Contains([]string{
		crds.AnnotationBindingDefaults, crds.AnnotationLegacyParams, crds.AnnotationLiterals, crds.AnnotationParentQueues, crds.AnnotationPipelineClaims,
		crds.AnnotationQueueTicket, crds.AnnotationReuseRequest, crds.AnnotationSeveralPVCs, crds.AnnotationStatusMessage, crds.AnnotationContinuedBy,
		crds.AnnotationDebug, crds.AnnotationEdits, crds.AnnotationLocalSource, crds.AnnotationWorkspaceInputs, crds.AnnotationDefaultRepository,
		crds.AnnotationSkipFinally, crds.AnnotationFailures, crds.AnnotationCopied, crds.AnnotationSecretMarks,
	}, name)
}

// validateAnnotations checks the annotations that Annotations does. parent is the path of the
// embedded object that has them, or nil for the top-level object.
func (r *validationReport) validateAnnotations(kind string, annotations map[string]string, parent *field.Path) {
	var names []string
	for name := range annotations {
		if ChecksAnnotation(name) || strings.HasPrefix(name, crds.KeyPrefix) && !writtenByController(name) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	for _, name := range names {
		switch fldPath := annotationPath(parent, name); {
		case !ChecksAnnotation(name):
			r.warnf(fldPath, "%s: remove it, or use a prefix of your own", UnknownAnnotation)
		case !slices.Contains(knownAnnotations(), name):
			r.warnf(fldPath, "%s: did you mean %s?", UnknownAnnotation, closestAnnotation(name))
		case r.IgnoreInvalidAnnotations:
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

// UnknownAnnotation is part of the warning about an annotation that Millrace does not read.
const UnknownAnnotation = "unknown annotation has no effect"

// closestAnnotation returns the known annotation that is most similar to annotation. Similarity is the proportion of adjacent
// letter pairs that two names share, ignoring their prefixes.
func closestAnnotation(annotation string) string {
	pairs := func(annotation string) map[string]bool {
		name := strings.ToLower(strings.ReplaceAll(annotation[strings.Index(annotation, "/")+1:], "-", ""))
		found := map[string]bool{}
		for i := 1; i < len(name); i++ {
			found[name[i-1:i+1]] = true
		}
		return found
	}
	written := pairs(annotation)
	similarity := func(known string) float64 {
		shared := pairs(known)
		total := len(shared) + len(written)
		maps.DeleteFunc(shared, func(pair string, _ bool) bool { return !written[pair] })
		return float64(len(shared)) / float64(total)
	}
	return slices.MaxFunc(knownAnnotations(), func(a, b string) int { return cmp.Compare(similarity(a), similarity(b)) })
}

func annotationPath(parent *field.Path, name string) *field.Path {
	return parent.Child("metadata", "annotations").Key(name)
}

func resemblesPrestart(name string) bool {
	return strings.HasPrefix(name, crds.KeyPrefix+"pre") || name == crds.Group+"/prestart" || fields.Resembles(name, crds.AnnotationPrestart)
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
	case crds.AnnotationReuseKey:
		r.warnAboutReuseKey(kind, value, fldPath)
	case crds.AnnotationWorkspaceRepository:
		if value != crds.NoWorkspaceRepository && !IsRepository(value) {
			r.addInvalidf(fldPath, value, "use REGISTRY/PATH without a scheme or tag, in lower case and without spaces, or %q; the only variable is %s",
				crds.NoWorkspaceRepository, crds.RepositoryNamespaceVariable)
		}
	case crds.AnnotationCache, crds.AnnotationCacheBranch, crds.AnnotationCacheRepository:
		r.warnAboutCache(kind, name, value, fldPath)
	case crds.AnnotationWorkspaceExclude, crds.AnnotationWorkspaceIdentical:
		r.validateExcludedPaths(fldPath, value)
	case crds.AnnotationKeepFailedLog, crds.AnnotationStepFailureReason:
		r.warnAboutFailureReport(name, value, fldPath)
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

// warnAboutFailureReport does not reject an invalid value, because earlier releases have run YAML with any value.
func (r *validationReport) warnAboutFailureReport(name, value string, fldPath *field.Path) {
	known := []string{"true", "false"}
	if name == crds.AnnotationStepFailureReason {
		known = []string{string(crds.TaskRunReasonStepFailed), string(crds.TaskRunReasonFailed)}
	}
	if !slices.Contains(known, value) {
		r.warnf(fldPath, "the value %.40q has no effect: use %q or %q", value, known[0], known[1])
	}
}

func (r *validationReport) warnAboutReuseKey(kind, value string, fldPath *field.Path) {
	if kind != crds.KindPipeline && kind != crds.KindPipelineRun {
		r.warnf(fldPath, "has no effect on a task: move it to the PipelineRun")
	} else if value == "true" || value == "false" {
		r.warnf(fldPath, "is a key, not a switch: use the commit, such as $(params.revision), or remove the annotation")
	}
}

// IsRepository reports whether text names an OCI repository, including its registry. text may contain crds.RepositoryNamespaceVariable.
func IsRepository(text string) bool {
	text = crds.ExpandRepository(text, "namespace")
	_, err := ociname.NewRepository(text, ociname.StrictValidation)
	return err == nil && !strings.Contains(text, "$") // NewRepository accepts "$" in a host name
}

// validateRerunUnchanged rejects an update that adds or changes the rerun-of annotation.
func (r *validationReport) validateRerunUnchanged(updated, old *crds.PipelineRun) {
	if source := updated.Annotations[crds.AnnotationRerunOf]; source != "" && source != old.Annotations[crds.AnnotationRerunOf] {
		r.addForbiddenf(field.NewPath("metadata", "annotations").Key(crds.AnnotationRerunOf), "cannot be added or changed; create a new PipelineRun with it")
	}
}

// maxNameLength limits object names, because they are used as label values.
const maxNameLength = validation.LabelValueMaxLength

// validateMetadata checks the labels and the name's length. The API server truncates generated names to fit.
func (r *validationReport) validateMetadata(meta *metav1.ObjectMeta) {
	r.warnAboutLabels(meta.Labels, nil)
	if n := len(meta.Name); n > maxNameLength {
		r.addInvalidf(field.NewPath("metadata", "name"), field.OmitValueType{},
			"the name has %d characters but is used as a label value, which allows %d: shorten it", n, maxNameLength)
	}
}
