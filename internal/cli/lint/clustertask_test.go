package lint

import (
	"fmt"
	"strings"
	"testing"
)

func TestClusterTaskIsReportedOnceUnlessItIsAnotherGroupsCustomTask(t *testing.T) {
	for apiVersion, want := range map[string]int{"": 1, "tekton.dev/v1beta1": 1, "tekton.dev/v1": 1, "example.com/v1": 0} {
		report := check(t, fmt.Sprintf(`{apiVersion: tekton.dev/v1, kind: Pipeline, metadata: {name: ci},
  spec: {tasks: [{name: build, taskRef: {name: kaniko, kind: ClusterTask, apiVersion: %q}}]}}`, apiVersion), "-")
		if report.Errors != want || strings.Count(fmt.Sprint(report.Findings), "ClusterTasks were removed") != want {
			t.Errorf("apiVersion %q: got %v, want %d errors", apiVersion, report.Findings, want)
		}
	}
}
