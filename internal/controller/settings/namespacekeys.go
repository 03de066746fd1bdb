package settings

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/internal/controller/config/option"
)

// overridableKeys lists the cluster's settings that a namespace's ConfigMaps may override. They are the same as in Tekton. A new
// setting belongs here only if a team cannot use it to weaken what the operator enforces.
func overridableKeys() []string {
	return []string{
		"await-sidecar-readiness", "coschedule", "enable-artifacts", "enable-cel-in-whenexpression", "enable-kubernetes-sidecar", "enable-param-enum",
		"enable-wait-exponential-backoff", "keep-pod-on-cancel", "max-result-size", "running-in-environment-with-injected-sidecars",

		"default-container-resource-requirements", "default-imagepullbackoff-timeout", "default-managed-by-label-value",
		"default-max-matrix-combinations-count", "default-pod-template", "default-service-account", "default-task-run-workspace-binding",
		"default-timeout-minutes",
	}
}

// Overridable reports whether a namespace's ConfigMap may override the setting.
func (k Key) Overridable() bool { return slices.Contains(overridableKeys(), k.Name) }

// annotationKinds lists the annotations for which a namespace can have a default, with the kind of run that gets each.
// Both kinds get crds.AnnotationCacheBranch.
func annotationKinds() map[string]string {
	return map[string]string{
		crds.AnnotationMaskSecrets: crds.KindTaskRun, crds.AnnotationReserveLargestStep: crds.KindTaskRun,
		crds.AnnotationRetryOn: crds.KindTaskRun, crds.AnnotationRetryBackoff: crds.KindTaskRun, crds.AnnotationRetryMemory: crds.KindTaskRun,
		crds.AnnotationFailFast: crds.KindPipelineRun, crds.AnnotationMaxParallel: crds.KindPipelineRun, crds.AnnotationPrestart: crds.KindPipelineRun,
		crds.AnnotationKeepFailedLog: crds.KindTaskRun, crds.AnnotationStepFailureReason: crds.KindTaskRun, crds.AnnotationCacheBranch: crds.KindPipelineRun,
		crds.AnnotationCacheRepository: crds.KindTaskRun,
	}
}

// AnnotationKeys returns the sorted ConfigMap keys that give an annotation a default, such as fail-fast.
// They lack the prefix, because a key of a ConfigMap cannot contain a slash.
func AnnotationKeys() []string {
	keys := slices.Sorted(maps.Keys(annotationKinds()))
	for i, name := range keys {
		keys[i] = strings.TrimPrefix(name, crds.KeyPrefix)
	}
	return keys
}

// checkAnnotation returns what is wrong with the value of an annotation, or "".
func checkAnnotation(name, value string) string {
	annotations := map[string]string{name: value}
	if errs := validation.Annotations(annotationKinds()[name], annotations); len(errs) > 0 {
		return errs[0].Error()
	}
	// A stored object only gets a warning about these values.
	if name == crds.AnnotationKeepFailedLog || name == crds.AnnotationStepFailureReason || name == crds.AnnotationCacheRepository {
		_, warnings := validation.Task(&crds.Task{Annotations: annotations}, validation.Options{Stored: true})
		return strings.Join(warnings.Strings(), "; ")
	}
	return ""
}

// isKnownKey reports whether a name is a setting, supported or not, or one of AnnotationKeys.
func isKnownKey(name string) bool {
	_, isFlag := UnsupportedKeys()[FeatureFlags][name]
	_, isDefault := UnsupportedKeys()[ConfigDefaults][name]
	return isFlag || isDefault || slices.Contains(AnnotationKeys(), name) || slices.ContainsFunc(Keys(), func(k Key) bool { return k.Name == name })
}

func (v *Values) isLocked(key string) bool { return slices.Contains(splitList(v.NonOverridable), key) }

// keyListValue is the option for non-overridable-fields. A misspelled name is reported, and the other names still apply.
type keyListValue struct{ option.Value }

func (l keyListValue) Set(text string) error {
	if err := l.Value.Set(text); err != nil {
		return err
	}
	if unknown := slices.DeleteFunc(splitList(text), isKnownKey); len(unknown) > 0 {
		return fmt.Errorf("%w: no setting is named %s: check the spelling", errPartlyApplied, strings.Join(unknown, " or "))
	}
	return nil
}
