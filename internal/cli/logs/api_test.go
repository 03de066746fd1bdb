package logs_test

import (
	"io"
	"net/http"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"millrace/internal/cli/logs"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
	"millrace/test/util/testserver"
)

const (
	started   = `status: {podName: p, taskSpec: {steps: [{name: s}]}}`
	succeeded = `status: {conditions: [{type: Succeeded, status: "True"}]}`
)

// follow follows the log of the run ci/build, and compares it with want.
func follow(t *testing.T, server *testserver.Server, want string) {
	t.Helper()
	cluster := logs.NewAPI(typedcorev1.NewForConfigOrDie(server.Config()).RESTClient())
	var out strings.Builder
	err := logs.Print(t.Context(), cluster, types.NamespacedName{Namespace: "ci", Name: "build"}, logs.Config{Follow: true}, &out)
	if err != nil || out.String() != want {
		t.Errorf("following the log printed %q and returned %v, want %q", &out, err, want)
	}
}

// To follow logs, the client may send only three kinds of request: get the run, watch it by name from its resourceVersion, and get a step's log.
func TestFollowingLogsSendsOnlyNecessaryAPIRequests(t *testing.T) {
	server := testserver.Start(t, apiserver.Config{PodLog: "2026-01-02T03:04:05.000000006Z hello\n"})
	server.Apply("pods/ci/p")
	server.Apply("taskruns/ci/build", `metadata: {resourceVersion: "7000"}`)
	server.Handle("/taskruns$", func(w http.ResponseWriter, r *http.Request) { // the run completes when the watch starts
		server.Apply("taskruns/ci/build", started, succeeded)
		server.Model.ServeHTTP(w, r)
	})
	follow(t, server, "[s] hello\n")
	const get = "GET /apis/tekton.dev/v1/namespaces/ci/"
	want := []string{
		get + "taskruns/build?timeout=1m0s",
		get + "pipelineruns/build?timeout=1m0s",
		get + "taskruns?fieldSelector=metadata.name%3Dbuild&resourceVersion=7000&watch=true",
		get + "taskruns/build?timeout=1m0s",
		"GET /api/v1/namespaces/ci/pods/p/log?container=step-s&timestamps=true",
	}
	require.Equal(t, server.TakeRequests(), want)
}

// The log connection drops mid-line and the watch returns 410 Gone. The client must get the run again, resume the log from
// one second before the last complete line, and confirm EOF with one more request.
func TestLogStreamResumesAfterConnectionDropsAndWatchExpires(t *testing.T) {
	const (
		one   = "2026-01-02T03:04:05.5Z one\n"
		two   = "2026-01-02T03:04:06.000000001Z two\n"
		three = "2026-01-02T03:04:06.000000001Z three\n"
		four  = "2026-01-02T03:04:07Z without an end"
	)
	server := testserver.Start(t, apiserver.Config{})
	server.Apply("taskruns/ci/build", started)
	var since []string
	server.Handle("/log$", func(w http.ResponseWriter, r *http.Request) {
		if since = append(since, r.FormValue("follow")+" "+r.FormValue("sinceTime")); len(since) == 1 {
			_, _ = io.WriteString(w, one+two+three[:36])
			w.(http.Flusher).Flush()
			panic(http.ErrAbortHandler)
		}
		_, _ = io.WriteString(w, one+two+three+four)
	})
	server.Handle("/taskruns$", func(w http.ResponseWriter, _ *http.Request) { // the watch
		server.Apply("taskruns/ci/build", succeeded)
		testserver.WriteError(w, apierrors.NewResourceExpired("too old resource version"))
	})
	follow(t, server, "[s] one\n[s] two\n[s] three\n[s] without an end\n")
	require.Equal(t, since, []string{"true ", "true 2026-01-02T03:04:05Z", "true 2026-01-02T03:04:05Z", " 2026-01-02T03:04:05Z"})
}
