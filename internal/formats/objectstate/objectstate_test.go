package objectstate

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"

	"millrace/internal/base/mounted"
	"millrace/test/util/require"
)

func TestDigestChangesOnlyWithDataOrUID(t *testing.T) {
	bodies := map[string]string{
		"original":  `"metadata":{"uid":"1","resourceVersion":"1"},"data":{"a":"x","b":"y"}`,
		"labelled":  `"metadata":{"uid":"1","resourceVersion":"2","labels":{"l":"v"}},"data":{"b":"y","a":"x"}`,
		"edited":    `"metadata":{"uid":"1","resourceVersion":"3"},"data":{"a":"x","b":"z"}`,
		"binary":    `"metadata":{"uid":"1","resourceVersion":"4"},"data":{"a":"x","b":"y"},"binaryData":{"c":"AA=="}`,
		"recreated": `"metadata":{"uid":"2","resourceVersion":"5"},"data":{"a":"x","b":"y"}`,
	}
	mux := http.NewServeMux()
	mux.HandleFunc("/api/v1/namespaces/ci/secrets/", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusForbidden) })
	for name, body := range bodies {
		mux.HandleFunc("/api/v1/namespaces/ci/configmaps/"+name, func(w http.ResponseWriter, _ *http.Request) {
			_, _ = fmt.Fprintf(w, `{"kind":"ConfigMap",%s}`, body)
		})
	}
	server := httptest.NewServer(mux)
	defer server.Close()
	client := typedcorev1.NewForConfigOrDie(&rest.Config{Host: server.URL, QPS: -1}).RESTClient()
	read := func(name string) State {
		state, err := Read(t.Context(), client, "ci", "ConfigMap", name)
		require.NoError(t, err)
		return state
	}
	for name := range bodies {
		if same, want := read(name).Digest == read("original").Digest, name == "original" || name == "labelled"; same != want {
			t.Errorf("%s: has the original's digest: %t, want %t", name, same, want)
		}
	}
	for _, name := range []string{"missing", "", "not/a/name"} {
		if got := read(name); got != (State{}) {
			t.Errorf("%q: got %v, want the zero value", name, got)
		}
	}
	if _, err := Read(t.Context(), client, "ci", "Secret", "login"); !apierrors.IsForbidden(err) {
		t.Errorf("got %v, want Forbidden", err)
	}
}

func TestLoginsChangeWithTheSecretsThatStepsGet(t *testing.T) {
	objects := map[string]string{
		"serviceaccounts/none":     `{}`,
		"serviceaccounts/unusable": `{"secrets":[{"name":"unannotated"},{"name":"missing"}]}`,
		"serviceaccounts/git":      `{"secrets":[{"name":"unannotated"},{"name":"git"},{"name":"git"}]}`,
		"secrets/unannotated":      `{"metadata":{"name":"unannotated"},"type":"kubernetes.io/basic-auth"}`,
		"secrets/git":              `{"metadata":{"name":"git","annotations":{"tekton.dev/git-0":"https://git.example"}},"type":"kubernetes.io/basic-auth"}`,
	}
	mux := http.NewServeMux()
	for name, body := range objects {
		mux.HandleFunc("/api/v1/namespaces/ci/"+name, func(w http.ResponseWriter, _ *http.Request) { _, _ = fmt.Fprint(w, body) })
	}
	server := httptest.NewServer(mux)
	defer server.Close()
	client := typedcorev1.NewForConfigOrDie(&rest.Config{Host: server.URL, QPS: -1}).RESTClient()
	for account, want := range map[string]string{
		"missing": "", "none": "", "unusable": "", "git": LoginsDigest([]string{"-basic-git", "git=https://git.example"}),
	} {
		state, err := Read(t.Context(), client, "ci", mounted.Logins, account)
		require.NoError(t, err)
		if state.Digest != want {
			t.Errorf("%s: got the digest %q, want %q", account, state.Digest, want)
		}
	}
}
