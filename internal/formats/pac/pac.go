// Package pac reads the labels and annotations that Pipelines-as-Code (PAC) puts on the PipelineRuns that it creates.
// PAC overwrites these keys, so the author of a pull request cannot choose their values.
package pac

import (
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// These keys are annotations. The first three are also labels.
const (
	Repository   = Prefix + "repository" // the name of the Repository object
	State        = Prefix + "state"      // the label is set at creation, and the annotation after PAC's first report
	SHA          = Prefix + "sha"        // the commit
	EventType    = Prefix + "event-type"
	GitProvider  = Prefix + "git-provider"
	URL          = Prefix + "repo-url"        // the repository that sent the event
	SourceURL    = Prefix + "source-repo-url" // the repository that has the commit, which may be a fork
	SourceBranch = Prefix + "source-branch"
	TargetBranch = Prefix + "branch"
	PullRequest  = Prefix + "pull-request"    // the number; a push can have one too, from PAC or from its YAML
	GitSecret    = Prefix + "git-auth-secret" // the name of a Secret that only this run uses
	Sender       = Prefix + "sender"          // the user who caused the event
	RunName      = Prefix + "original-prname" // the run's name in .tekton

	Prefix = "pipelinesascode.tekton.dev/"
)

// Placeholders returns the fixed names of PAC's built-in {{ NAME }} placeholders.
func Placeholders() []string {
	return []string{
		"revision", "repo_url", "repo_owner", "repo_name", "source_branch", "source_url", "target_branch", "target_namespace", "git_tag",
		"git_auth_secret", "sender", "event_type", "trigger_comment", "release_body", "pull_request_number", "pull_request_labels",
	}
}

// Incoming is the EventType of a run that an incoming webhook has started. That is how PAC's runs are scheduled.
const Incoming = "incoming"

// ProgressKeys returns the labels and annotations that PAC writes after it has created the run, while the run's first tasks start.
func ProgressKeys() []string {
	return []string{
		State, Prefix + "log-url", Prefix + "secret-created", Prefix + "scm-reporting-plr-started", Prefix + "execution-order",
		Prefix + "check-run-id", Prefix + "gitlab-pipeline-id",
	}
}

// GitSecretPrefix starts every name in the annotation GitSecret.
const GitSecretPrefix = "pac-gitauth-" //nolint:gosec // a name, not a credential

// GitSecretOf returns the name of the Secret that PAC creates for this run alone, or "".
func GitSecretOf(run metav1.Object) string {
	if name := run.GetAnnotations()[GitSecret]; strings.HasPrefix(name, GitSecretPrefix) {
		return name
	}
	return ""
}

// Created reports whether PAC created the run, or one of its ancestors.
func Created(run metav1.Object) bool {
	return run.GetLabels()[Repository] != "" || run.GetAnnotations()[Repository] != ""
}

// Unreported reports whether PAC has not reported the outcome of the PipelineRun that has this metadata.
// The state "failed" means that PAC gave up on the report, so the commit's check is still pending.
func Unreported(labels, annotations map[string]string) bool {
	state, ok := annotations[State]
	if !ok {
		state = labels[State]
	}
	return state == "started" || state == "queued" || state == "failed"
}

// AsksForFullRun reports whether the comment /test started the run. Unlike /retest, it does not refer to an earlier failure.
func AsksForFullRun(run metav1.Object) bool {
	event := run.GetAnnotations()[EventType]
	return event == "test-comment" || event == "test-all-comment"
}

// hiddenPrefix replaces Prefix in the keys that Hide renames.
const hiddenPrefix = "pac.millrace.dev/"

// Hide renames the keys by which PAC would take a nested PipelineRun for one of its own. PAC reports every run
// with the annotation State, and selects runs by its labels for /retest, /cancel and cleanup.
func Hide(labels, annotations map[string]string) {
	rename(labels, Prefix, hiddenPrefix)
	rename(annotations, State, hiddenPrefix+"state")
}

// Restore reverses Hide, so that the steps of a nested pipeline see the same metadata as other steps.
func Restore(labels, annotations map[string]string) {
	rename(labels, hiddenPrefix, Prefix)
	rename(annotations, hiddenPrefix, Prefix)
}

func rename(metadata map[string]string, oldPrefix, newPrefix string) {
	for key, value := range metadata {
		if rest, ok := strings.CutPrefix(key, oldPrefix); ok {
			delete(metadata, key)
			metadata[newPrefix+rest] = value
		}
	}
}
