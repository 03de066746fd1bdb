package registryworkspaces

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/runwarning"
	"millrace/internal/formats/steplog"
)

// A pullReport is the termination message of a successful pull.
type pullReport struct {
	Conflict string `json:"conflict"` // describes changes of parallel tasks that could not be merged
	Warning  string `json:"warning"`
}

// parsePullReport decodes the pull's termination message. If the kubelet has truncated the message, only the first field is returned.
func parsePullReport(message string) (report pullReport) {
	if message == "" || json.Unmarshal([]byte(message), &report) == nil {
		return report
	}
	key, text, _ := strings.Cut(message, `":"`)
	text += fmt.Sprintf(" (see the log of %q)", layout.PullContainer)
	if key == `{"warning` { // "conflict" would come before "warning" in the JSON, so this message has no conflict
		report.Warning = text
	} else {
		report.Conflict = text
	}
	return report
}

// addPullReport adds the pull container's warnings and merge conflicts to the status annotations. `missing` describes changes that earlier
// tasks failed to push. If the previous attempt ran on incomplete files, a retry keeps that report, because it starts from those files.
func addPullReport(status crds.TaskRunStatus, pod *corev1.Pod, missing string) crds.TaskRunStatus {
	terminated := pullStatus(pod).State.Terminated
	if terminated == nil || terminated.ExitCode != 0 {
		return status
	}
	report := parsePullReport(terminated.Message)
	join := func(texts ...string) string {
		return strings.Join(slices.DeleteFunc(texts, func(text string) bool { return text == "" }), "; ")
	}
	problems, _ := crds.WorkspaceProblemsOf(status.Annotations)
	problems.Incomplete = cmp.Or(problems.Incomplete, join(missing, report.Conflict))
	if problems.Incomplete != "" {
		status.Annotations = collect.Merged(status.Annotations, map[string]string{crds.StatusWorkspaceProblems: problems.String()})
	}
	if warning := join(problems.Incomplete, report.Warning); warning != "" {
		status.Annotations = runwarning.Add(status.Annotations, runwarning.Warning{Reason: runwarning.WorkspaceFilesDiffer, Message: warning})
	}
	return status
}

// A pushReport is the termination message of a successful push, as JSON.
type pushReport struct {
	Outputs map[string]string `json:"outputs"` // the digest of the new manifest, for each workspace that changed
	Seconds float64           `json:"seconds"` // the duration of the pull and the push together
}

// withPushReport stores each workspace's digests in the status, for later tasks to pull. An unchanged workspace keeps its input digests.
func withPushReport(run *crds.TaskRun, status crds.TaskRunStatus, report pushReport) (crds.TaskRunStatus, error) {
	registry, err := crds.RegistryWorkspacesOf(run.Annotations, run.Spec.Workspaces)
	if err != nil {
		return status, err
	}
	outputs := crds.WorkspaceDigests{}
	for _, w := range registry.WithOutputs(run.Status.Annotations).Workspaces {
		outputs[w.Name] = append([]string{}, w.Inputs...)
	}
	for name, digest := range report.Outputs {
		outputs[name] = []string{digest}
	}
	status.Annotations = collect.Merged(status.Annotations, map[string]string{
		crds.StatusWorkspaceOutputs: outputs.String(), crds.StatusWorkspaceSeconds: strconv.FormatFloat(report.Seconds, 'f', -1, 64),
	})
	return status, nil
}

// lastRetryCause finds the last line of the form "retrying in DELAY: CAUSE" in a container's log. It returns CAUSE, or "" if there is no such line.
func lastRetryCause(log []byte) (cause string) {
	for line := range strings.Lines(string(log)) {
		if rest, ok := strings.CutPrefix(line, steplog.Retrying); ok {
			_, cause, _ = strings.Cut(rest, ": ")
		}
	}
	return strings.TrimSpace(cause)
}
