package crds

// These paths in a run's containers are managed by the controller. They match Tekton's, because
// task authors hard-code some of them.
const (
	PathWorkspaces        = "/workspace"
	PathHome              = "/tekton/home"
	PathResults           = "/tekton/results"
	PathSteps             = "/tekton/steps"
	PathRun               = "/tekton/run"
	PathScripts           = "/tekton/scripts"
	PathBin               = "/tekton/bin"
	PathCredentials       = "/tekton/creds"         //nolint:gosec // a path, not a credential
	PathCredentialSecrets = "/tekton/creds-secrets" //nolint:gosec // a path, not a credential
	PathTermination       = "/tekton/termination"
)
