// Package namespacedefaults reads the annotations that a namespace gives to all of its runs. They are on the ServiceAccount
// "default": every namespace has one, its team can edit it, and the controller has it cached before any run starts.
package namespacedefaults

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/api/validation"
)

// kindByAnnotation lists the annotations that can have a default, with the kind of run that gets each.
// Both kinds get crds.AnnotationCacheBranch.
func kindByAnnotation() map[string]string {
	return map[string]string{
		crds.AnnotationMaskSecrets: crds.KindTaskRun, crds.AnnotationReserveLargestStep: crds.KindTaskRun,
		crds.AnnotationRetryOn: crds.KindTaskRun, crds.AnnotationRetryBackoff: crds.KindTaskRun, crds.AnnotationRetryMemory: crds.KindTaskRun,
		crds.AnnotationFailFast: crds.KindPipelineRun, crds.AnnotationMaxParallel: crds.KindPipelineRun, crds.AnnotationPrestart: crds.KindPipelineRun,
		crds.AnnotationKeepFailedLog: crds.KindTaskRun, crds.AnnotationStepFailureReason: crds.KindTaskRun, crds.AnnotationCacheBranch: crds.KindPipelineRun,
		crds.AnnotationCacheRepository: crds.KindTaskRun,
	}
}

// Read returns a namespace's defaults for a kind of run, and a warning for each unknown or invalid annotation. getAccount may be nil.
func Read(getAccount func(types.NamespacedName) (corev1.ServiceAccount, bool, error), namespace, kind string,
) (defaults map[string]string, warnings []string, _ error) {
	if getAccount == nil {
		return nil, nil, nil
	}
	account, _, err := getAccount(types.NamespacedName{Namespace: namespace, Name: "default"})
	if err != nil || len(account.Annotations) == 0 {
		return nil, nil, err
	}
	defaults, kinds := map[string]string{}, kindByAnnotation()
	for _, name := range slices.Sorted(maps.Keys(account.Annotations)) {
		value := account.Annotations[name]
		if kinds[name] == "" {
			if validation.ChecksKey(name) {
				warnings = append(warnings, fmt.Sprintf("ServiceAccount default: %s has no effect: use one of %s",
					name, strings.Join(slices.Sorted(maps.Keys(kinds)), ", ")))
			}
			continue
		}
		if problem := checkValue(kinds[name], name, value); problem != "" {
			warnings = append(warnings, "ServiceAccount default: "+problem)
			if name != crds.AnnotationMaskSecrets {
				continue
			}
			value = "true" // fail closed
		}
		if kinds[name] == kind || name == crds.AnnotationCacheBranch {
			defaults[name] = value
		}
	}
	return defaults, warnings, nil
}

// checkValue returns what is wrong with the value of an annotation, or "".
func checkValue(kind, name, value string) string {
	annotations := map[string]string{name: value}
	if errs := validation.Annotations(kind, annotations); len(errs) > 0 {
		return errs[0].Error()
	}
	// A stored object only gets a warning about these values.
	if name == crds.AnnotationKeepFailedLog || name == crds.AnnotationStepFailureReason || name == crds.AnnotationCacheRepository {
		_, warnings := validation.Task(&crds.Task{Annotations: annotations}, validation.Options{Stored: true})
		return strings.Join(warnings, "; ")
	}
	return ""
}

// Fill returns the annotations that a run inherits from its definition, plus the defaults that neither of them sets.
func Fill(inherited map[string]string, run metav1.Object, defaults map[string]string) map[string]string {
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
