package validation

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/fields"
	"millrace/internal/api/fields/finding"
)

// knownAnnotations returns the annotations that users set.
func knownAnnotations() []string {
	return append(controls(), crds.AnnotationConcurrencyGroup, crds.AnnotationConcurrencyLimit, crds.AnnotationConcurrencyOrder,
		crds.AnnotationConcurrencyPolicy, crds.AnnotationRerunOf, crds.AnnotationReuseKey, crds.AnnotationReusableTasks, crds.AnnotationPrestart,
		crds.AnnotationCache, crds.AnnotationCacheBranch, crds.AnnotationCacheProject, crds.AnnotationCacheRepository,
		crds.AnnotationWorkspaceRepository, crds.AnnotationWorkspaceExclude, crds.AnnotationReserveLargestStep, crds.AnnotationMaskSecrets,
		crds.AnnotationKeepFailedLog, crds.AnnotationStepFailureReason, crds.AnnotationWorkspaceIdentical)
}

// internalAnnotations returns the annotations that the controller or a command puts on runs, or did in an earlier release.
// A new object may have them, because copied and exported runs do.
func internalAnnotations() []string {
	return []string{
		crds.AnnotationBindingDefaults, crds.AnnotationLegacyParams, crds.AnnotationLiterals, crds.AnnotationParentQueues, crds.AnnotationPipelineClaims,
		crds.AnnotationQueueTicket, crds.AnnotationReuseRequest, crds.AnnotationSeveralPVCs, crds.AnnotationStatusMessage, crds.AnnotationContinuedBy,
		crds.AnnotationDebug, crds.AnnotationEdits, crds.AnnotationLocalSource, crds.AnnotationWorkspaceInputs, crds.AnnotationDefaultRepository,
		crds.AnnotationLocalBranch, crds.AnnotationLocalCommit,
		crds.AnnotationRepository, crds.AnnotationStartedIn, crds.AnnotationStartedBy, crds.AnnotationUploadedFrom,
		crds.AnnotationSkipFinally, crds.AnnotationFailures, crds.AnnotationSecretMarks, crds.AnnotationSecretFiles, crds.AnnotationCopied,
	}
}

// internalLabels is like internalAnnotations, for labels.
func internalLabels() []string {
	return []string{
		crds.LabelCoschedule, crds.LabelEngine, crds.LabelQueue, crds.LabelReuse, crds.LabelTakeover, crds.LabelTemporary,
		crds.LabelUpload, crds.LabelUploading,
	}
}

// ChecksKey reports whether the key of a label or annotation has Millrace's prefix, or looks like a misspelling of a key that users set.
func ChecksKey(key string) bool {
	prefix, name := splitKey(key)
	if prefix == ownDomain {
		return true
	}
	mayMeanOwnPrefix := prefix == "" || prefix == crds.Group || strings.HasPrefix(prefix, ownName)
	if !mayMeanOwnPrefix && !fields.Resembles(prefix, ownDomain) {
		return false
	}
	return slices.ContainsFunc(knownAnnotations(), func(known string) bool {
		known = strings.TrimPrefix(known, crds.KeyPrefix)
		return name == known || prefix != "" && fields.Resembles(crds.KeyPrefix+name, crds.KeyPrefix+strings.ReplaceAll(known, "-", ""))
	})
}

const ownName, ownDomain = "millrace", "millrace.dev"

// splitKey returns a key's prefix and name in lower case. It also finds Millrace's prefix if another character replaces the slash.
func splitKey(key string) (prefix, name string) {
	key = strings.ToLower(key)
	if prefix, name, found := strings.Cut(key, "/"); found {
		return prefix, name
	}
	for _, prefix := range []string{ownDomain, ownName} {
		if rest, found := strings.CutPrefix(key, prefix); found && strings.IndexAny(rest, ".-_") == 0 {
			return prefix, rest[1:]
		}
	}
	return "", key
}

// hasOwnPrefix reports whether a key that ChecksKey selects can only have been meant for Millrace. A key without a prefix, or
// under the domain of Tekton or of another organisation, may be for another tool.
func hasOwnPrefix(key string) bool {
	prefix, _ := splitKey(key)
	first, rest, _ := strings.Cut(prefix, ".")
	isOfOtherOrganisation := rest != crds.Group && strings.Contains(rest, ".")
	return first == ownName && !isOfOtherOrganisation || fields.Resembles(prefix, ownDomain)
}

// checkedKeys returns the keys that ChecksKey selects, in order.
func checkedKeys(metadata map[string]string) (keys []string) {
	for key := range metadata {
		if ChecksKey(key) {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return keys
}

// UnknownKeys describes the labels and annotations that have no effect because Millrace does not know their keys.
func UnknownKeys(object metav1.Object) []string {
	r := &validationReport{IgnoreInvalidAnnotations: true}
	r.validateLabels(object.GetLabels(), nil)
	r.validateAnnotations("", object.GetAnnotations(), nil)
	return r.warnings.Strings()
}

func (r *validationReport) reportUnknownAnnotation(key string, fldPath *field.Path) {
	unknown := finding.Facts{Reason: finding.UnknownAnnotation}
	switch {
	case slices.Contains(internalAnnotations(), key):
	case key == crds.LabelEngine:
		r.rejectIfNewAboutf(unknown, fldPath, "unknown annotation: set this key as a label of the Namespace")
	case hasOwnPrefix(key):
		r.rejectIfNewAboutf(unknown, fldPath, "unknown annotation: did you mean %s? For a key of your own, use another prefix", closestAnnotation(key))
	default:
		r.warnAboutf(unknown, fldPath, "unknown annotation: did you mean %s?", closestAnnotation(key))
	}
}

// validateLabels rejects the labels under Millrace's prefix that it does not write itself. Users set only annotations on these objects.
func (r *validationReport) validateLabels(labels map[string]string, parent *field.Path) {
	unknown := finding.Facts{Reason: finding.UnknownLabel}
	for _, key := range checkedKeys(labels) {
		switch fldPath := parent.Child("metadata", "labels").Key(key); {
		case slices.Contains(internalLabels(), key), !hasOwnPrefix(key):
		case slices.Contains(knownAnnotations(), key):
			r.rejectIfNewAboutf(unknown, fldPath, "unknown label: move it to metadata.annotations")
		default:
			r.rejectIfNewAboutf(unknown, fldPath,
				"unknown label: did you mean the annotation %s? For a key of your own, use another prefix", closestAnnotation(key))
		}
	}
}

// closestAnnotation returns the known annotation that is most similar to annotation. Similarity is the proportion of adjacent
// letter pairs that two names share, ignoring their prefixes.
func closestAnnotation(annotation string) string {
	pairs := func(annotation string) map[string]bool {
		_, name := splitKey(annotation)
		name = strings.ReplaceAll(name, "-", "")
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
