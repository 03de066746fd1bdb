package cli

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"millrace/internal/controller/inspect"
	"millrace/workqueue"
)

func TestWhyCommandPrintsTheReplicaResponse(t *testing.T) {
	inspector := inspect.New("v1", func() bool { return true })
	inspector.Controller("taskrun", "taskruns")
	shown := inspector.Controller("pipelinerun", "pipelineruns")
	queue := workqueue.New(workqueue.Config[types.NamespacedName]{Trace: shown.Queue(workqueue.Trace[types.NamespacedName]{})})
	shown.Attach(queue, nil)
	queue.Add(types.NamespacedName{Namespace: "ci", Name: "release"},
		workqueue.Cause{Source: "taskruns", Event: "update", Name: "release-test", OldRV: "7", NewRV: "9"})
	server := httptest.NewServer(inspector.Handler())
	defer server.Close()

	code, out, errOut := runCLI(t, nil, "why", "ci/release", "--server", server.URL)
	if code != 0 || errOut != "" || !strings.Contains(out, "taskruns update release-test 7→9: idle → ready") {
		t.Errorf("%d %q\n%s", code, errOut, out)
	}
	if _, out, _ = runCLI(t, nil, "why", "ci/release", "--server", server.URL, "-o", "yaml"); !strings.Contains(out, "\nkey: ci/release\n") {
		t.Errorf("as YAML:\n%s", out)
	}
	code, _, errOut = runCLI(t, nil, "why", "ci/release", "--controller=taskrun", "--server="+server.URL)
	if code != exitFailed || errOut != "millrace: no taskrun of that name is known: ci/release\n" {
		t.Errorf("%d %q", code, errOut)
	}
	gone := httptest.NewServer(http.NotFoundHandler())
	gone.Close()
	if code, _, errOut = runCLI(t, nil, "why", "ci/release", "--server="+gone.URL); code != exitFailed || !strings.Contains(errOut, "connection refused") {
		t.Errorf("%d %q", code, errOut)
	}
	if code, _, errOut = runCLI(t, nil, "why", "release", "-n", "ci", "--controller=taskrun", "--server="+server.URL); code != exitFailed ||
		!strings.HasSuffix(errOut, "known: ci/release\n") {
		t.Errorf("%d %q", code, errOut)
	}
}
