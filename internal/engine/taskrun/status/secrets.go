package status

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// A SecretReport says that a step's results may contain a secret.
type SecretReport struct {
	Marks   string   // identify the secrets; empty if the step could not check its results, or its message had no room
	Results []string // the values in the step's termination message
}

// SecretReports returns a report for each step that has signalled a secret with a decimal comma. See the entrypoint's protocol.
func SecretReports(pod *corev1.Pod) (reports []SecretReport) {
	for _, step := range stepStatuses(pod) {
		if step.State.Terminated == nil {
			continue
		}
		entries, _ := parseTerminationMessage(step.State.Terminated.Message) // a step without a valid message has no results
		report, signalled := SecretReport{}, false
		for _, e := range entries {
			switch {
			case e.Type != entryTypeInternal:
				report.Results = append(report.Results, e.Value)
			case e.Key == "Secrets":
				report.Marks = e.Value
			case e.Key == "StartedAt":
				signalled = strings.Contains(e.Value, ",")
			}
		}
		if signalled {
			reports = append(reports, report)
		}
	}
	return reports
}

// SecretFiles returns a step's report of the secrets that it has left in workspaces, or "" if it has made none; see package secretfiles.
func SecretFiles(pod *corev1.Pod, container string) (report string, skipped bool) {
	exit := ContainerStatus(pod, container).State.Terminated
	if exit == nil {
		return "", false
	}
	entries, _ := parseTerminationMessage(exit.Message) // a step without a valid message has made no report
	for _, e := range entries {
		if e.Type == entryTypeInternal && e.Key == "Files" {
			report = e.Value
		}
		if e.Type == entryTypeInternal && e.Key == "Reason" && e.Value == reasonStepSkipped {
			skipped = true
		}
	}
	return report, skipped
}
