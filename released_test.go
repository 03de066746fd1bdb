package main

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
)

// These files have the objects that a release stored on a real cluster during holdRecords of test/e2e. Do not edit them.
const (
	storedBy060 = "testdata/released/358f4840.json"
	storedBy070 = "testdata/released/aaca8846.json"
)

// A restoredNamespace is the namespace of such a file in an installation.
type restoredNamespace struct {
	*installation

	name string
}

func withEachRelease(t *testing.T, test func(restoredNamespace)) {
	t.Helper()
	for _, file := range []string{storedBy060, storedBy070} {
		t.Run(filepath.Base(file), func(t *testing.T) { withStoredRecords(t, file, test) })
	}
}

// withStoredRecords starts the controller on the objects of a file, a minute after the last was created.
func withStoredRecords(t *testing.T, file string, test func(restoredNamespace)) {
	t.Helper()
	var list unstructured.UnstructuredList
	require.NoError(t, list.UnmarshalJSON([]byte(require.ReadFile(t, file))))
	namespace := list.Items[0].GetNamespace()
	installWith(t, apiserver.Config{}, func(i *installation) {
		i.host.Registry = unreachable{}
		i.create("namespaces", &corev1.Namespace{Name: namespace})
		for _, object := range list.Items {
			time.Sleep(time.Until(object.GetCreationTimestamp().Add(time.Minute)))
			object.SetResourceVersion("")
			i.server.Put(strings.ToLower(object.GetKind())+"s", object.Object)
		}
	}, func(i *installation) { test(restoredNamespace{i, namespace}) })
}

func (n restoredNamespace) key(name string) types.NamespacedName {
	return types.NamespacedName{Namespace: n.name, Name: name}
}

// copyRun creates a PipelineRun like a stored one, and lets the controller start it.
func (n restoredNamespace) copyRun(stored, name string) {
	source, _ := n.server.Object(crds.ResourcePipelineRuns, n.key(stored))
	n.create(crds.ResourcePipelineRuns, map[string]any{
		"metadata": map[string]any{"namespace": n.name, "name": name, "annotations": source.GetAnnotations()}, "spec": source.Object["spec"],
	})
	time.Sleep(time.Minute)
}

// wantInPod checks that the spec of a pod contains a text.
func (n restoredNamespace) wantInPod(name, text string) {
	n.t.Helper()
	pod, ok := n.server.Object("pods", n.key(name))
	if !ok {
		n.t.Fatalf("the pod %s was not created", name)
	}
	spec, err := json.Marshal(pod.Object["spec"])
	require.NoError(n.t, err)
	if text == "" || !strings.Contains(string(spec), text) {
		n.t.Errorf("the pod %s lacks %q: %s", name, text, spec)
	}
}

// The Tasks were edited after the run had pinned them.
func TestReleasedSharedPinsAreUsed(t *testing.T) {
	withEachRelease(t, func(n restoredNamespace) {
		_, err := n.actor.Patch("customruns", "status", n.key("pinned-gate"), `{"status":{"conditions":[{"type":"Succeeded","status":"True"}]}}`)
		require.NoError(n.t, err)
		time.Sleep(time.Minute)
		n.wantInPod("pinned-one-pod", "one pinned")
		n.wantInPod("pinned-two-pod", "two pinned")
	})
}

func TestReleasedReuseRecordIsContinued(t *testing.T) {
	withStoredRecords(t, storedBy070, func(n restoredNamespace) {
		claim := n.server.Objects("persistentvolumeclaims")[0].GetName()
		n.copyRun("tested", "retest")
		n.wantInPod("retest-test-pod", `"claimName":"`+claim+`"`)
		if _, ok := n.server.Object(crds.ResourceTaskRuns, n.key("retest-build")); ok {
			n.t.Error("the task build ran again")
		}
	})
}

// The stored run's key has no commit, and its failed task could write to the PVC.
func TestReleasedReuseRecordWithoutEvidenceRunsEveryTask(t *testing.T) {
	withStoredRecords(t, storedBy060, func(n restoredNamespace) {
		n.copyRun("tested", "retest")
		n.wantInPod("retest-build-pod", "retest-build")
		run, _ := n.server.Object(crds.ResourcePipelineRuns, n.key("retest"))
		require.Contains(n.t, apiserver.As[crds.PipelineRun](run).Status.Annotations[crds.StatusNotReused], "commit")
	})
}

func TestReleasedCacheRecordIsRestored(t *testing.T) {
	withEachRelease(t, func(n restoredNamespace) {
		record, _ := n.server.Object("resolutionrequests", n.key("millrace-caches"))
		var entry struct{ Digest string }
		for _, value := range apiserver.As[crds.ResolutionRequest](record).Status.Annotations {
			require.NoError(n.t, json.Unmarshal([]byte(value), &entry))
		}
		n.copyRun("saves", "restores")
		n.wantInPod("restores-a-pod", entry.Digest)
	})
}
