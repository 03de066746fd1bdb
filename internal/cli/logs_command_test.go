package cli

import (
	"io"
	"net/http"
	"strings"
	"testing"
)

// If one task's log cannot be read, the other logs are still printed and the error is reported last.
func TestLogsReportFailuresAtTheEnd(t *testing.T) {
	const done = `"conditions":[{"type":"Succeeded","status":"True"}]`
	kubeconfig := kubeconfigOf(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		name := r.URL.Path[strings.LastIndex(r.URL.Path, "/")+1:]
		var text string
		switch {
		case strings.HasSuffix(r.URL.Path, "/pods/b/log"):
			w.WriteHeader(http.StatusInternalServerError)
			text = `{"kind":"Status","apiVersion":"v1","status":"Failure","message":"dial tcp 10.0.0.7:10250: connect: no route to host","code":500}`
		case name == "log":
			text = "2026-01-02T03:04:05Z from " + r.URL.Query().Get("container") + "\n"
		case strings.HasSuffix(r.URL.Path, "/pipelineruns/build"):
			text = `{"metadata":{"namespace":"ci","name":"build"},"status":{` + done + `,"childReferences":[
				{"kind":"TaskRun","name":"a","pipelineTaskName":"a"},{"kind":"TaskRun","name":"b","pipelineTaskName":"b"},` +
				`{"kind":"TaskRun","name":"c","pipelineTaskName":"c"}]}}`
		case strings.Contains(r.URL.Path, "/taskruns/") && name != "build":
			text = `{"metadata":{"namespace":"ci","name":"` + name + `"},"status":{"podName":"` + name + `",` + done +
				`,"taskSpec":{"steps":[{"name":"s"}],"sidecars":[{"name":"db"}]}}}`
		default:
			w.WriteHeader(http.StatusNotFound)
			text = `{"kind":"Status","apiVersion":"v1","status":"Failure","reason":"NotFound","code":404}`
		}
		_, _ = io.WriteString(w, text)
	}))
	code, out, errOut := runCLI(t, nil, "logs", "--kubeconfig="+kubeconfig, "ci/build")
	if code != exitFailed || out != "[a : s] from step-s\n[c : s] from step-s\n" ||
		errOut != "millrace: read the log of step s in TaskRun ci/b: dial tcp 10.0.0.7:10250: connect: no route to host\n" {
		t.Errorf("%d\n%s%s", code, out, errOut)
	}
	code, out, errOut = runCLI(t, nil, "logs", "--kubeconfig="+kubeconfig, "ci/a", "--sidecars")
	if code != 0 || out != "[s] from step-s\n[sidecar-db] from sidecar-db\n" || errOut != "" {
		t.Errorf("%d\n%s%s", code, out, errOut)
	}
}

// A pipeline with many tasks opens many log streams at once, which client-side rate limiting would delay.
func TestLogsAreNotRateLimited(t *testing.T) {
	rc, err := clusterFlags{kubeconfig: kubeconfigOf(t, http.NotFoundHandler())}.restConfig()
	if err != nil || rc.QPS >= 0 {
		t.Errorf("%v: client-side rate limiting is enabled", err)
	}
}
