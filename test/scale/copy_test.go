package main

import (
	"encoding/json"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes/scheme"
)

func copyOf(t *testing.T, n int, namespace string) runCopy {
	t.Helper()
	o, err := newOriginal()
	if err != nil {
		t.Fatal(err)
	}
	made, err := o.copyOf(n, namespace)
	if err != nil {
		t.Fatal(err)
	}
	return made
}

func TestGeneratedTaskRunAndItsPodReferToEachOther(t *testing.T) {
	made := copyOf(t, 42, "completed-07")
	var run head
	if err := json.Unmarshal([]byte(made.taskRun), &run); err != nil {
		t.Fatal(err)
	}
	var pod corev1.Pod
	if err := json.Unmarshal(made.podOf("uid-of-the-server"), &pod); err != nil {
		t.Fatal(err)
	}
	if run.Metadata.Name != "build-00042" || run.Metadata.Namespace != "completed-07" || run.succeeded() != "True" {
		t.Errorf("the run is %+v", run)
	}
	if run.Status.PodName != pod.Name || pod.Namespace != run.Metadata.Namespace || pod.Status.Phase != corev1.PodSucceeded {
		t.Errorf("pod %s/%s in phase %s of a run whose pod is %s", pod.Namespace, pod.Name, pod.Status.Phase, run.Status.PodName)
	}
	owner := pod.OwnerReferences[0]
	if owner.Name != run.Metadata.Name || owner.UID != "uid-of-the-server" || pod.Labels["tekton.dev/taskRun"] != run.Metadata.Name ||
		pod.Labels["tekton.dev/taskRunUID"] != "uid-of-the-server" {
		t.Errorf("owned by %+v, labels %v", owner, pod.Labels)
	}
	result := run.Status.Results[0]
	if message := pod.Status.ContainerStatuses[1].State.Terminated.Message; !strings.Contains(message, result.Value) {
		t.Errorf("the run has the result %s, but its step's termination message is %s", result.Value, message)
	}
	for _, left := range []string{recordedName, recordedUID, `"real"`} {
		if strings.Contains(made.taskRun+string(made.podOf("u")), left) {
			t.Errorf("the copy still contains %s", left)
		}
	}
}

func TestGeneratedTaskRunsAreReproducibleAndDifferFromEachOther(t *testing.T) {
	a, b, again := copyOf(t, 1, "n"), copyOf(t, 2, "n"), copyOf(t, 1, "n")
	if a != again {
		t.Error("generating copy 1 twice gave different results")
	}
	if len(a.taskRun) != len(b.taskRun) || len(a.pod) != len(b.pod) {
		t.Error("the copies differ in length")
	}
	for _, pattern := range []string{`"value": "sha256:`, `"containerID": "containerd://`, `"completionTime": "`, `"startTime": "`} {
		one, other := after(a.taskRun+a.pod, pattern), after(b.taskRun+b.pod, pattern)
		if one == "" || one == other {
			t.Errorf("%s%s in one, %s in the other", pattern, one, other)
		}
	}
}

// after returns the text between the first occurrence of the given marker and the next double quote.
func after(text, begin string) string {
	_, rest, _ := strings.Cut(text, begin)
	value, _, _ := strings.Cut(rest, `"`)
	return value
}

func TestObjectsWrittenDirectlyToEtcdUseTheAPIServerKeysAndEncoding(t *testing.T) {
	o, err := newOriginal()
	if err != nil {
		t.Fatal(err)
	}
	runEntry, podEntry, err := o.entries(7, "ci")
	if err != nil {
		t.Fatal(err)
	}
	if got := string(runEntry.Key) + " " + string(podEntry.Key); got != "/registry/tekton.dev/taskruns/ci/build-00007 /registry/pods/ci/build-00007-pod" {
		t.Errorf("keys: %s", got)
	}
	var run head
	if err := json.Unmarshal(runEntry.Value, &run); err != nil {
		t.Fatal(err)
	}
	var pod corev1.Pod
	if _, _, err := scheme.Codecs.UniversalDeserializer().Decode(podEntry.Value, nil, &pod); err != nil {
		t.Fatal(err)
	}
	if owner := string(pod.OwnerReferences[0].UID); owner != run.Metadata.UID || run.succeeded() != "True" {
		t.Errorf("the pod belongs to %s, and the run is %+v", owner, run)
	}
}
