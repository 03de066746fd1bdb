package logs_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"millrace/internal/cli/logs"
)

// Following logs should only get the run, watch it by name from its resourceVersion, and request each step's log.
func TestFollowingLogsSendsOnlyNecessaryAPIRequests(t *testing.T) {
	const begun = `{"apiVersion":"tekton.dev/v1","kind":"TaskRun","metadata":{"namespace":"ci","name":"build","resourceVersion":"%s"},"status":{%s}}`
	var asked []string
	watched := false
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked = append(asked, strings.TrimPrefix(r.URL.String(), "/ap"))
		switch {
		case strings.HasSuffix(r.URL.Path, "/log"):
			_, _ = io.WriteString(w, "2026-01-02T03:04:05.000000006Z hello\n")
		case r.URL.Query().Get("watch") == "true":
			watched = true
			_, _ = io.WriteString(w, `{"type":"MODIFIED"}`)
		case !strings.Contains(r.URL.Path, "/taskruns/"):
			w.WriteHeader(http.StatusNotFound)
			_, _ = io.WriteString(w, `{"kind":"Status","apiVersion":"v1","status":"Failure","reason":"NotFound","code":404}`)
		case watched:
			_, _ = fmt.Fprintf(w, begun, "8", `"podName":"p","taskSpec":{"steps":[{"name":"s"}]},"conditions":[{"type":"Succeeded","status":"True"}]`)
		default:
			_, _ = fmt.Fprintf(w, begun, "7", "")
		}
	}))
	defer server.Close()
	cluster, err := logs.NewAPI(&rest.Config{Host: server.URL, QPS: -1})
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	err = logs.Print(context.Background(), cluster, types.NamespacedName{Namespace: "ci", Name: "build"}, logs.Config{Follow: true}, &out)
	if err != nil || out.String() != "[s] hello\n" {
		t.Errorf("%q %v", out.String(), err)
	}
	const run = "is/tekton.dev/v1/namespaces/ci/taskruns/build"
	want := []string{
		run, "is/tekton.dev/v1/namespaces/ci/pipelineruns/build",
		"is/tekton.dev/v1/namespaces/ci/taskruns?fieldSelector=metadata.name%3Dbuild&resourceVersion=7&watch=true",
		run, "i/v1/namespaces/ci/pods/p/log?container=step-s&timestamps=true",
	}
	if !slices.Equal(asked, want) {
		t.Errorf("asked\n  %s\nwant\n  %s", strings.Join(asked, "\n  "), strings.Join(want, "\n  "))
	}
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
	var mu sync.Mutex
	var since []string
	running := true
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		switch {
		case strings.HasSuffix(r.URL.Path, "/log"):
			if since = append(since, r.URL.Query().Get("follow")+" "+r.URL.Query().Get("sinceTime")); len(since) == 1 {
				_, _ = io.WriteString(w, one+two+three[:36])
				w.(http.Flusher).Flush()
				panic(http.ErrAbortHandler)
			}
			_, _ = io.WriteString(w, one+two+three+four)
		case r.URL.Query().Get("watch") == "true":
			running = false
			w.WriteHeader(http.StatusGone)
			_, _ = io.WriteString(w, `{"kind":"Status","apiVersion":"v1","status":"Failure","reason":"Expired","code":410}`)
		case !strings.Contains(r.URL.Path, "/taskruns/"):
			w.WriteHeader(http.StatusNotFound)
			_, _ = io.WriteString(w, `{"kind":"Status","apiVersion":"v1","status":"Failure","reason":"NotFound","code":404}`)
		case running:
			_, _ = io.WriteString(w,
				`{"metadata":{"namespace":"ci","name":"build","resourceVersion":"7"},"status":{"podName":"p","taskSpec":{"steps":[{"name":"s"}]}}}`)
		default:
			_, _ = io.WriteString(w, `{"metadata":{"namespace":"ci","name":"build","resourceVersion":"8"},`+
				`"status":{"podName":"p","taskSpec":{"steps":[{"name":"s"}]},"conditions":[{"type":"Succeeded","status":"True"}]}}`)
		}
	}))
	defer server.Close()
	cluster, err := logs.NewAPI(&rest.Config{Host: server.URL, QPS: -1})
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	err = logs.Print(t.Context(), cluster, types.NamespacedName{Namespace: "ci", Name: "build"}, logs.Config{Follow: true}, &out)
	if err != nil || out.String() != "[s] one\n[s] two\n[s] three\n[s] without an end\n" {
		t.Errorf("%q %v", out.String(), err)
	}
	if want := []string{"true ", "true 2026-01-02T03:04:05Z", "true 2026-01-02T03:04:05Z", " 2026-01-02T03:04:05Z"}; !slices.Equal(since, want) {
		t.Errorf("requested %q, want %q", since, want)
	}
}
