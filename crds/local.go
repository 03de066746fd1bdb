package crds

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// These names connect millrace run to the pods that it copies files through or debugs.
const (
	// PathLocalHelper is the path of the helper program that "millrace run" executes in a pod. The helper is present if a step uses
	// this path as its command, or if the run has AnnotationDebug or WorkspaceRepository.
	PathLocalHelper = PathBin + "/local"
	// WorkspaceRepository is the workspace to which "millrace run" uploads the user's git repository. If a run binds it, each of its
	// tasks gets it without declaring it, read-only at PathRepository.
	WorkspaceRepository = "millrace-repository"
	PathRepository      = "/millrace/repository"
	// LocalGitSettings starts the part of GIT_CONFIG_PARAMETERS that "millrace run" writes in a pod template. Sidecars get that part too.
	LocalGitSettings = "'millrace.run=true'"
	// LocalSecretInfix precedes the random suffix in the name of a Secret that "millrace run --secret" creates.
	LocalSecretInfix = "-local-"
	// ImageEntrypoint is a placeholder that a step can use as its image. The controller replaces it with the real entrypoint image.
	// The step must set a command. The placeholder's host name is invalid, so it cannot clash with a real image.
	ImageEntrypoint = "entrypoint.millrace.invalid/controller"
)

// UploadReplaced reports whether a later upload has reused a PVC of run, so that the PVC no longer holds the files of run.
func UploadReplaced(run, claim metav1.Object) bool {
	own := run.GetLabels()[LabelUpload]
	return own != "" && own < claim.GetLabels()[LabelUpload]
}

// AnnotationChainsSigned makes Tekton Chains leave a run unsigned, if its value is "failed".
const AnnotationChainsSigned = "chains.tekton.dev/signed"

// PreventSigning stops Tekton Chains from signing a run that uses uploaded files or is being debugged. The signed provenance
// would be incomplete: it would list neither the uploaded files nor the commands that the user ran in the debug shell.
func PreventSigning(annotations map[string]string) {
	if _, uploaded := annotations[AnnotationLocalSource]; uploaded || annotations[AnnotationDebug] == "true" {
		annotations[AnnotationChainsSigned] = "failed"
	}
}
