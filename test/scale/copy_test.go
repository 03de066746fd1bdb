package main

import (
	"encoding/json"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes/scheme"

	"millrace/test/util/testcluster"
)

func TestStoredTaskRunAndItsPodReferToEachOther(t *testing.T) {
	runEntry, podEntry, err := newCopier().entries(7, "ci")
	if err != nil {
		t.Fatal(err)
	}
	var run testcluster.Run
	if err := json.Unmarshal(runEntry.Value, &run); err != nil {
		t.Fatal(err)
	}
	var pod corev1.Pod
	if _, _, err := scheme.Codecs.UniversalDeserializer().Decode(podEntry.Value, nil, &pod); err != nil {
		t.Fatal(err)
	}
	name, owner := "build-00007 "+string(run.UID), pod.OwnerReferences[0]
	for _, field := range []struct{ what, got, want string }{
		{"the run's key", string(runEntry.Key), "/registry/tekton.dev/taskruns/ci/build-00007"},
		{"the pod's key", string(podEntry.Key), "/registry/pods/ci/build-00007-pod"},
		{"the namespaces", run.Namespace + " " + pod.Namespace, "ci ci"},
		{"the outcomes", run.Status.Succeeded().Status + " " + string(pod.Status.Phase), "True Succeeded"},
		{"the run's pod", run.Status.PodName, pod.Name},
		{"the pod's owner", owner.Name + " " + string(owner.UID), name},
		{"the pod's labels", pod.Labels["tekton.dev/taskRun"] + " " + pod.Labels["tekton.dev/taskRunUID"], name},
	} {
		if field.got != field.want {
			t.Errorf("%s: got %s, want %s", field.what, field.got, field.want)
		}
	}
	result, message := run.Status.Result("digest"), pod.Status.ContainerStatuses[1].State.Terminated.Message
	if result == "" || !strings.Contains(message, result) {
		t.Errorf("the run has the result %q, but its step's termination message is %s", result, message)
	}
}

func TestCopiesAreReproducibleAndDifferFromEachOther(t *testing.T) {
	copyOf := func(n int) string {
		run, pod, err := newCopier().copyOf(n, "n", "u")
		if err != nil {
			t.Fatal(err)
		}
		return run + pod
	}
	a, b := copyOf(2), copyOf(3)
	if again := copyOf(2); a != again || len(a) != len(b) {
		t.Errorf("got copies of %d and %d bytes, and repeatable=%t; want the same length, and true", len(a), len(b), a == again)
	}
	for _, left := range []string{recordedName, recordedUID, `"real"`} {
		if strings.Contains(a, left) {
			t.Errorf("the copy still contains %s", left)
		}
	}
	for _, prefix := range []string{`"value": "sha256:`, `"containerID": "containerd://`, `"completionTime": "`, `"startTime": "`} {
		if one, other := after(a, prefix), after(b, prefix); one == "" || one == other {
			t.Errorf("after %s, the copies have %q and %q, want different values", prefix, one, other)
		}
	}
}

// after returns the text between the first occurrence of a prefix and the next double quote.
func after(text, prefix string) string {
	_, rest, _ := strings.Cut(text, prefix)
	value, _, _ := strings.Cut(rest, `"`)
	return value
}
