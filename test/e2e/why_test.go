//go:build e2e

package e2e

import (
	"strings"
	"testing"
)

const oneTaskPipelineRun = `
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: whole}
spec: {pipelineSpec: {tasks: [{name: part, taskSpec: {steps: [{name: s, image: busybox, script: "true"}]}}]}}
`

func TestWhyCommandShowsReconcileHistory(t *testing.T) {
	s := newSpace(t)
	path := program(t)
	s.create(oneTaskPipelineRun)
	s.untilPipelineRun("whole", "Succeeded")
	for name, wants := range map[string][]string{
		"whole":      {"pipelinerun   " + s.ns + "/whole", "pipelineruns create", "taskruns update whole-part", "success in"},
		"whole-part": {"taskrun       " + s.ns + "/whole-part", "taskruns create", "pods update whole-part-pod", "success in"},
	} {
		history, err := millrace(t, path, "why", s.ns+"/"+name)
		if err != nil {
			t.Error(err)
			continue
		}
		for _, want := range wants {
			if !strings.Contains(history, want) {
				t.Errorf("the output of millrace why %s lacks %q:\n%s", name, want, history)
			}
		}
	}
	if _, err := millrace(t, path, "why", s.ns+"/nobody"); err == nil || !strings.Contains(err.Error(), "no taskrun or pipelinerun of that name is known") {
		t.Errorf("unexpected error for an unknown run: %v", err)
	}
}

// Permission to use the API server's pod proxy must not be enough to read the debug endpoints.
func TestDebugEndpointsRequireAuthorization(t *testing.T) {
	s := newSpace(t)
	const livePods = `{{range .items}}{{if not .metadata.deletionTimestamp}}{{.metadata.name}}{{end}}{{end}}` // skips pods that a rollout is terminating
	pod := s.kubectl("-n", install, "get", "pods", "-l", "app.kubernetes.io/component=controller", "-o", "go-template="+livePods)
	for _, page := range []string{"pipeline", "pprof/heap", "key?controller=taskrun&key=a/b"} {
		_, err := kubectl("", "get", "--raw", "/api/v1/namespaces/"+install+"/pods/http:"+pod+":6060/proxy/debug/"+page)
		if err == nil || !strings.Contains(err.Error(), "must be logged in") { // kubectl's message for HTTP 401
			t.Errorf("%s without a token: got %v, want HTTP 401", page, err)
		}
	}
	// The controller's ServiceAccount is authenticated, but has no RBAC permission for the debug endpoints.
	if _, err := millrace(t, program(t), "why", "a/b", "--service-account=millrace-controller"); err == nil ||
		!strings.Contains(err.Error(), "may not get the nonResourceURL") {
		t.Errorf("with another ServiceAccount's token: %v", err)
	}
}

func TestLogsCommandFollowsARunUntilItCompletes(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create(`
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: talks}
spec:
  taskSpec:
    steps:
    - {name: one, image: busybox, script: "echo hello; sleep 2; echo again"}
    - {name: two, image: busybox, script: "echo world"}
`)
	out, err := millrace(t, program(t), "logs", "-f", s.ns+"/talks")
	if want := "[one] hello\n[one] again\n[two] world\n"; err != nil || out != want {
		t.Errorf("got %q, want %q: %v", out, want, err)
	}
}
