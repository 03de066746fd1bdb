package rerun

import (
	"regexp"
	"slices"
	"strings"

	"millrace/crds"
)

// AnnotationWithheld is the status annotation that holds a rerun's artifact results if [ChainsWatches] is true. They are left out of
// status.results, because Tekton Chains would sign them with incomplete provenance: it reads only childReferences, which omit the
// reused tasks.
const AnnotationWithheld = crds.StatusWithheld

// ChainsWatches reports whether Tekton Chains handles a run. Chains adds a finalizer to each run in the namespaces that it watches,
// so detection needs no RBAC permission. A rerun also counts as handled if its source run was, because Chains may not have added the
// finalizer yet.
func ChainsWatches(run *crds.PipelineRun) bool {
	return slices.ContainsFunc(run.Finalizers, func(name string) bool { return strings.HasPrefix(name, "chains.tekton.dev") }) ||
		run.Annotations["chains.tekton.dev/signed"] == "true" || run.Status.Annotations[crds.StatusSourceHadChains] != ""
}

var chainsArtifactResultPattern = regexp.MustCompile(`^IMAGES$|(IMAGE_URL|IMAGE_DIGEST|ARTIFACT_URI|ARTIFACT_DIGEST|ARTIFACT_OUTPUTS)$`)

// IsSubject reports whether Tekton Chains treats a result of this name as an artifact to sign.
func IsSubject(result string) bool { return chainsArtifactResultPattern.MatchString(result) }
