package library_test

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"

	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
)

// discovery holds what controller-runtime requests before it watches pods. The simulated API server has no discovery.
var discovery = map[string]string{
	"/api":    `{"kind":"APIVersions","versions":["v1"]}`,
	"/apis":   `{"kind":"APIGroupList","apiVersion":"v1"}`,
	"/api/v1": `{"kind":"APIResourceList","groupVersion":"v1","resources":[{"name":"pods","namespaced":true,"kind":"Pod"}]}`,
}

// The test builds the program in docs/learn/controller-runtime.md, which fetches both modules from git.
func TestDocumentedManagerLabelsFailedPodsFromTheByteCache(t *testing.T) {
	repository := publishRepository(t)
	binaries := repository.build(t, repository.filesOf(t, "docs/learn/controller-runtime.md", ".", "crcache"))
	c := newMirrorCluster(t)
	// Only an object that is created over HTTP gets its defaults, without which the labeler's patch would change the spec.
	pods := corev1client.NewForConfigOrDie(&rest.Config{Host: "http://apiserver", Dial: c.server.Connect("user").Dial}).Pods("default")
	for _, name := range []string{"early", "late", "pending"} {
		_, err := pods.Create(t.Context(), &corev1.Pod{
			Namespace: "default", Name: name,
			Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "main", Image: "main"}}},
		}, metav1.CreateOptions{})
		require.NoError(t, err)
	}
	fail := func(name string) {
		_, err := c.server.Actor("user").Patch("pods", "status", types.NamespacedName{Namespace: "default", Name: name}, `{"status":{"phase":"Failed"}}`)
		require.NoError(t, err)
	}
	awaitLabel := func(name string) {
		t.Helper()
		for deadline := time.Now().Add(time.Minute); ; time.Sleep(5 * time.Millisecond) {
			o, _ := c.server.Object("pods", types.NamespacedName{Namespace: "default", Name: name})
			if apiserver.As[corev1.Pod](o).Labels["example.com/failed"] == "true" {
				return
			} else if time.Now().After(deadline) {
				t.Fatalf("pod %s was not labelled", name)
			}
		}
	}

	fail("early")
	labeler := c.start(t, binaries, "labeler")
	labeler.awaitLog(t, `"Byte cache has synced".* kind="Pod".* objects=3`)
	awaitLabel("early")
	fail("late")
	awaitLabel("late")
	labeler.stop(t)
	require.Equal(t, c.take(&c.writes), []string{"patch pods", "patch pods"})
}
