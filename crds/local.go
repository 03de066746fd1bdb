package crds

// These names connect millrace run to the pods that it copies files through or debugs.
const (
	// PathLocalHelper is the path of the helper program that "millrace run" executes in a pod. The helper is present if a step uses
	// this path as its command, or if the run has AnnotationDebug.
	PathLocalHelper = PathBin + "/local"
	// ImageEntrypoint is a placeholder that a step can use as its image. The controller replaces it with the real entrypoint image.
	// The step must set a command. The placeholder's host name is invalid, so it cannot clash with a real image.
	ImageEntrypoint = "entrypoint.millrace.invalid/controller"
)

// AnnotationChainsSigned makes Tekton Chains leave a run unsigned, if its value is "failed".
const AnnotationChainsSigned = "chains.tekton.dev/signed"

// PreventSigning stops Tekton Chains from signing a run that uses uploaded files or is being debugged. The signed provenance
// would be incomplete: it would list neither the uploaded files nor the commands that the user ran in the debug shell.
func PreventSigning(annotations map[string]string) {
	if _, uploaded := annotations[AnnotationLocalSource]; uploaded || annotations[AnnotationDebug] == "true" {
		annotations[AnnotationChainsSigned] = "failed"
	}
}
