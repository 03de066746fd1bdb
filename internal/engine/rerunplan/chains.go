package rerunplan

import (
	"regexp"
	"slices"
	"strings"

	"millrace/crds"
)

// ChainsWatches reports whether Tekton Chains handles a run. The artifact results of such a rerun go to crds.StatusWithheld instead of
// status.results, because Chains would sign them with incomplete provenance: it reads only childReferences, which omit the reused tasks.
//
// ChainsWatches looks for the finalizer that Chains adds to runs, because that
// check needs no extra RBAC permission. A new rerun may not have the finalizer yet, so the result is also true if Chains
// handled the original run.
func ChainsWatches(run *crds.PipelineRun) bool {
	return slices.ContainsFunc(run.Finalizers, func(name string) bool { return strings.HasPrefix(name, "chains.tekton.dev") }) ||
		run.Annotations["chains.tekton.dev/signed"] == "true" || run.Status.Annotations[crds.StatusSourceHadChains] != ""
}

var chainsArtifactResultPattern = regexp.MustCompile(`^IMAGES$|(IMAGE_URL|IMAGE_DIGEST|ARTIFACT_URI|ARTIFACT_DIGEST|ARTIFACT_OUTPUTS)$`)

// IsSubject reports whether Tekton Chains treats a result of this name as an artifact to sign.
func IsSubject(result string) bool { return chainsArtifactResultPattern.MatchString(result) }
