package cli

import (
	"io"
	"net/http"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/internal/cli/cluster"
	"millrace/test/simulation/apiserver"
)

// If one task's log cannot be read, the other logs are still printed and the error is reported last.
func TestLogsReportFailuresAtTheEnd(t *testing.T) {
	const done = `status: {conditions: [{type: Succeeded, status: "True"}]}`
	server, kubeconfig := startCluster(t, apiserver.Config{})
	server.Apply("pipelineruns/ci/build", done, `status: {childReferences: [{kind: TaskRun, name: a, pipelineTaskName: a},
		{kind: TaskRun, name: b, pipelineTaskName: b}, {kind: TaskRun, name: c, pipelineTaskName: c}]}`)
	for _, name := range []string{"a", "b", "c"} {
		server.Apply("taskruns/ci/"+name, done, `status: {podName: `+name+`, taskSpec: {steps: [{name: s}], sidecars: [{name: db}]}}`)
	}
	server.Handle("/log$", func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.WriteString(w, "2026-01-02T03:04:05Z from "+r.FormValue("container")+"\n")
	})
	server.Fail("/pods/b/log$", &apierrors.StatusError{ErrStatus: metav1.Status{
		Status: metav1.StatusFailure, Code: http.StatusInternalServerError, Message: "dial tcp 10.0.0.7:10250: connect: no route to host",
	}})
	code, out, errOut := runCLI(t, nil, "logs", "--kubeconfig="+kubeconfig, "ci/build")
	if code != exitFailed || out != "[a : s] from step-s\n[c : s] from step-s\n" ||
		errOut != "millrace: read the log of step s in TaskRun ci/b: dial tcp 10.0.0.7:10250: connect: no route to host\n" {
		t.Errorf("exit code %d, want a failure with the logs of a and c and the error of b:\n%s%s", code, out, errOut)
	}
	code, out, errOut = runCLI(t, nil, "logs", "--kubeconfig="+kubeconfig, "ci/a", "--sidecars")
	if code != 0 || out != "[s] from step-s\n[sidecar-db] from sidecar-db\n" || errOut != "" {
		t.Errorf("--sidecars: exit code %d, want 0 and the logs of the step and the sidecar:\n%s%s", code, out, errOut)
	}
}

// A pipeline with many tasks opens many log streams at once, which client-side rate limiting would delay.
func TestLogsAreNotRateLimited(t *testing.T) {
	_, kubeconfig := startCluster(t, apiserver.Config{})
	rc, err := cluster.Flags{Kubeconfig: kubeconfig}.RESTConfig(io.Discard)
	if err != nil || rc.QPS >= 0 {
		t.Errorf("%v: client-side rate limiting is enabled", err)
	}
}
