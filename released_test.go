package main

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/formats/runwarning"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
)

// These files have the objects that a release stored on a real cluster during holdRecords of test/e2e. Do not edit them.
const (
	storedBy060 = "testdata/released/358f4840.json"
	storedBy070 = "testdata/released/aaca8846.json"
)

// storedBy080 has the objects that the controller of 0.8.0 stored on the simulated API server, with simulated pods. Do not edit it.
const storedBy080 = "testdata/released/c94d26b0.json"

// A restoredNamespace is the namespace of such a file in an installation.
type restoredNamespace struct {
	*installation

	name string
}

func withEachRelease(t *testing.T, files []string, test func(restoredNamespace)) {
	t.Helper()
	for _, file := range files {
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

// rerun creates a PipelineRun that continues a stored one.
func (n restoredNamespace) rerun(stored, name string) {
	n.copyRunWith(stored, name, map[string]string{crds.AnnotationRerunOf: stored})
}

// copyRunWith creates a PipelineRun like a stored one, with further annotations, and lets the controller start it.
func (n restoredNamespace) copyRunWith(stored, name string, annotations map[string]string) {
	source, _ := n.server.Object(crds.ResourcePipelineRuns, n.key(stored))
	annotations = collect.Merged(source.GetAnnotations(), annotations)
	n.create(crds.ResourcePipelineRuns, map[string]any{
		"metadata": map[string]any{"namespace": n.name, "name": name, "annotations": annotations}, "spec": source.Object["spec"],
	})
	time.Sleep(time.Minute)
}

// completeCustomRun makes a CustomRun succeed, and lets the controller continue its pipeline.
func (n restoredNamespace) completeCustomRun(name string) {
	n.t.Helper()
	_, err := n.actor.Patch("customruns", "status", n.key(name), `{"status":{"conditions":[{"type":"Succeeded","status":"True"}]}}`)
	require.NoError(n.t, err)
	time.Sleep(time.Minute)
}

func (n restoredNamespace) pipelineRun(name string) *crds.PipelineRun {
	run, _ := n.server.Object(crds.ResourcePipelineRuns, n.key(name))
	return apiserver.As[crds.PipelineRun](run)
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
	withEachRelease(t, []string{storedBy060, storedBy070, storedBy080}, func(n restoredNamespace) {
		n.completeCustomRun("pinned-gate")
		n.wantInPod("pinned-one-pod", "one pinned")
		n.wantInPod("pinned-two-pod", "two pinned")
	})
}

func TestReleasedReuseRecordIsContinued(t *testing.T) {
	withEachRelease(t, []string{storedBy070, storedBy080}, func(n restoredNamespace) {
		claim := n.server.Objects("persistentvolumeclaims")[0].GetName()
		n.rerun("tested", "retest")
		n.wantInPod("retest-test-pod", `"claimName":"`+claim+`"`)
		if _, ok := n.server.Object(crds.ResourceTaskRuns, n.key("retest-build")); ok {
			n.t.Error("the task build ran again")
		}
	})
}

// The stored runs declare no reusable task.
func TestRetestOfAReleasedRunExecutesEveryTask(t *testing.T) {
	withEachRelease(t, []string{storedBy060, storedBy070, storedBy080}, func(n restoredNamespace) {
		n.copyRunWith("tested", "retest", map[string]string{crds.AnnotationReusableTasks: "build"})
		n.wantInPod("retest-build-pod", "step-")
		require.Contains(n.t, n.pipelineRun("retest").Status.Annotations[crds.StatusNotReused], "millrace.dev/reus")
	})
}

// These releases did not record for which images they saved a directory. Package buildcache tests that their entries are still read.
func TestReleasedCacheOfADirectoryStartsEmptyWithoutAWarning(t *testing.T) {
	withEachRelease(t, []string{storedBy060, storedBy070}, func(n restoredNamespace) {
		record, _ := n.server.Object("resolutionrequests", n.key("millrace-caches"))
		var entry struct{ Digest string }
		for _, value := range apiserver.As[crds.ResolutionRequest](record).Status.Annotations {
			require.NoError(n.t, json.Unmarshal([]byte(value), &entry))
		}
		source, _ := n.server.Object(crds.ResourcePipelineRuns, n.key("saves"))
		run := apiserver.As[crds.PipelineRun](source)
		run.Spec.PipelineSpec.Tasks[0].TaskSpec.Steps[0].Image += "@sha256:" + strings.Repeat("1", 64) // no registry could resolve the tag
		n.create(crds.ResourcePipelineRuns, map[string]any{
			"metadata": map[string]any{"namespace": n.name, "name": "restores", "annotations": run.Annotations}, "spec": run.Spec,
		})
		time.Sleep(time.Minute)
		n.wantInPod("restores-a-pod", "cache-restore")
		pod, _ := n.server.Object("pods", n.key("restores-a-pod"))
		require.Equal(n.t, strings.Contains(fmt.Sprint(pod.Object), entry.Digest), false)
		require.Equal(n.t, pod.GetAnnotations()[crds.AnnotationCacheWarnings], "")
	})
}

// The stored run's task "build" has read the ConfigMap.
func TestReleasedReadsAreCompared(t *testing.T) {
	withStoredRecords(t, storedBy080, func(n restoredNamespace) {
		_, err := n.actor.Patch("configmaps", "", n.key("settings"), `{"data":{"level":"2"}}`)
		require.NoError(n.t, err)
		n.rerun("tested", "retest")
		n.wantInPod("retest-build-pod", "settings")
		require.Contains(n.t, n.pipelineRun("retest").Status.Annotations[crds.StatusNotReused], "settings")
	})
}

// The task "login" has written a secret to a result, which the task "use" gets after the gate.
func TestReleasedSecretMarksMaskALaterTask(t *testing.T) {
	withStoredRecords(t, storedBy080, func(n restoredNamespace) {
		n.completeCustomRun("secret-gate")
		n.wantInPod("secret-use-pod", `"-mask","-value=tok-7fQx2mVd"`)
	})
}

func TestReleasedWarningsAreRead(t *testing.T) {
	withStoredRecords(t, storedBy080, func(n restoredNamespace) {
		require.Equal(n.t, runwarning.Of(n.pipelineRun("warned").Status.Annotations), runwarning.List{{
			Reason:  runwarning.NotReused,
			Message: `every task runs: millrace.dev/reuse-key is "main": use the full hash of the commit, as text or from a string param`,
		}})
	})
}

// Both matrices have the entries "web" and "api", and run one at a time. Only the first child exists.
func TestReleasedRunKeepsNumberingItsChildren(t *testing.T) {
	withStoredRecords(t, storedBy080, func(n restoredNamespace) {
		want := []string{"limited-build-0 web", "limited-build-1 api", "limited-sign-0 web", "limited-sign-1 api"}
		for _, child := range want {
			n.completeCustomRun(strings.Fields(child)[0])
		}
		var got []string
		for _, object := range n.server.Objects("customruns") {
			if run := apiserver.As[crds.CustomRun](object); run.Labels[crds.LabelPipelineRun] == "limited" {
				got = append(got, run.Name+" "+run.Spec.Params[0].Value.StringVal)
			}
		}
		require.Equal(n.t, got, want)
		require.Equal(n.t, n.pipelineRun("limited").Succeeded().Status, corev1.ConditionTrue)
	})
}
