//go:build e2e

package e2e

import (
	"encoding/json"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"millrace/test/util/require"
)

// restore creates an object as Velero does. It returns kubectl's output.
func (s space) restore(backup *unstructured.Unstructured) (string, error) {
	s.t.Helper()
	labels := backup.GetLabels()
	labels["velero.io/backup-name"], labels["velero.io/restore-name"] = "nightly", "nightly-1"
	object, err := json.Marshal(map[string]any{
		"apiVersion": backup.GetAPIVersion(), "kind": backup.GetKind(), "spec": backup.Object["spec"],
		"metadata": map[string]any{"name": backup.GetName(), "labels": labels, "annotations": backup.GetAnnotations()},
	})
	require.NoError(s.t, err)
	return s.try(string(object), "create", "-f", "-")
}

func (s space) restoreStatus(backup *unstructured.Unstructured) {
	s.t.Helper()
	patch, err := json.Marshal([]map[string]any{{"op": "replace", "path": "/status", "value": backup.Object["status"]}})
	require.NoError(s.t, err)
	s.must("patch", backup.GetKind(), backup.GetName(), "--subresource=status", "--type=json", "-p", string(patch))
}

func TestRestoredRunsDoNotExecuteAgain(t *testing.T) {
	t.Parallel()
	old, s := newSpace(t), newSpace(t)
	old.create(`
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: ci, annotations: {millrace.dev/concurrency-group: g, millrace.dev/concurrency-policy: cancel-in-progress}}
spec:
  pipelineSpec:
    tasks:
    - {name: build, taskSpec: {steps: [{image: busybox, script: "true"}]}}
    - {name: approve, taskRef: {apiVersion: example.com/v1, kind: Approval}}
    - {name: deploy, runAfter: [build], taskSpec: {steps: [{image: busybox, script: sleep 3600}]}}
`)
	old.untilField("pod/ci-deploy-pod", "{.status.phase}", "Running")
	old.untilReason("ci-deploy", "Running")
	backup := map[string]*unstructured.Unstructured{}
	for _, name := range []string{"pod/ci-deploy-pod", "customrun/ci-approve", "pipelinerun/ci", "taskrun/ci-build", "taskrun/ci-deploy"} {
		object := &unstructured.Unstructured{}
		require.NoError(t, object.UnmarshalJSON([]byte(old.must("get", name, "-o", "json"))))
		backup[name] = object
	}
	old.must("delete", "pipelinerun", "ci")
	// A status counts as old if it started before the object was created, and these times have whole seconds.
	eventually(t, "the next second", func() bool {
		now := s.must("create", "configmap", "now", "--dry-run=server", "-o", "jsonpath={.metadata.creationTimestamp}")
		started, _, _ := unstructured.NestedString(backup["taskrun/ci-deploy"].Object, "status", "startTime")
		return now > started
	})
	for name, object := range backup {
		if out, err := s.restore(object); strings.HasPrefix(name, "pod/") {
			require.Contains(t, out, "would execute its steps again")
		} else {
			require.NoError(t, err)
		}
	}
	s.wantField("customrun/ci-approve", ".spec.status", "RunCancelled")
	for name, withStatus := range map[string]string{"pipelinerun/ci": "Restored", "taskrun/ci-deploy": "Restored", "taskrun/ci-build": "Succeeded"} {
		s.untilField(name, "{.status.conditions[0].reason}", "Restored")
		s.restoreStatus(backup[name])
		s.untilField(name, "{.status.conditions[0].reason}", withStatus)
	}
	require.Equal(t, s.must("get", "pods", "-o", "name"), "")

	// The Dashboard's rerun has Velero's labels, and so do its children and their pods.
	rerun := backup["pipelinerun/ci"]
	spec, err := json.Marshal(rerun.Object["spec"])
	require.NoError(t, err)
	s.create(`{apiVersion: tekton.dev/v1, kind: PipelineRun, spec: ` + string(spec) + `,
  metadata: {generateName: ci-r-, labels: {velero.io/restore-name: nightly-1, dashboard.tekton.dev/rerunOf: ci}}}`)
	s.untilField("pods", "{.items[*].status.phase}", "Succeeded Running")
	s.wantField("customruns", ".items[*].spec.status", "RunCancelled")
}
