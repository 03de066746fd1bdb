//go:build e2e

package e2e

import (
	"crypto/tls"
	"encoding/base64"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"k8s.io/client-go/util/cert"

	"millrace/test/util/remotes"
	"millrace/test/util/testcluster"
)

const (
	nodeIP     = "10.99.0.1"
	remoteTask = `{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: remote}, spec: {steps: [{image: busybox, script: "true"}]}}`
)

// serveOnNode listens in the network namespace of the devcluster's node, which pods can
// reach, and returns host:port.
func serveOnNode(tb testing.TB, handler http.Handler, certificates ...tls.Certificate) string {
	tb.Helper()
	listener, err := testcluster.InNodeNetwork(func() (net.Listener, error) { return new(net.ListenConfig).Listen(tb.Context(), "tcp", nodeIP+":0") })
	if err != nil {
		tb.Fatal(err)
	}
	server := &httptest.Server{Listener: listener, Config: &http.Server{Handler: handler}}
	if len(certificates) > 0 {
		server.Listener = tls.NewListener(server.Listener, &tls.Config{Certificates: certificates})
	}
	server.Start()
	tb.Cleanup(func() { server.CloseClientConnections(); server.Close() })
	return server.Listener.Addr().String()
}

// resolverRef returns the YAML of a taskRef or pipelineRef that uses a resolver. Each param is given as name=value.
func resolverRef(resolver string, params ...string) string {
	var items []string
	for _, param := range params {
		name, value, _ := strings.Cut(param, "=")
		items = append(items, fmt.Sprintf("{name: %s, value: %q}", name, value))
	}
	return "{resolver: " + resolver + ", params: [" + strings.Join(items, ", ") + "]}"
}

func runYAML(kind, name, spec string) string {
	return fmt.Sprintf("---\n{apiVersion: tekton.dev/v1, kind: %s, metadata: {name: %s}, spec: {%s}}\n", kind, name, spec)
}

// completes waits for a run to complete, and checks that each expected string appears in the run's condition reason,
// its condition message or the given JSONPath fields.
func (s space) completes(object, fields string, want ...string) {
	s.t.Helper()
	s.must("wait", object, "--for=jsonpath={.status.completionTime}", "--timeout="+patience.String())
	got := s.field(object, "{.status.conditions[0].reason} {.status.conditions[0].message} "+fields)
	for _, part := range want {
		if !strings.Contains(got, part) || strings.Contains(got, "canary") {
			s.t.Errorf("%s: got %q, want %q", object, got, part)
		}
	}
}

func TestPipelineResolvesFromGitAndBundles(t *testing.T) {
	t.Parallel()
	s, host := newSpace(t), remotes.New(t)
	public, private := serveOnNode(t, host), serveOnNode(t, remotes.RequireLogin("git", "canary", host))
	gitRef := func(path string) string {
		return resolverRef("git", "url=http://$(params.host)/repo", "gitToken=$(params.secret)", "pathInRepo="+path)
	}
	commit := host.Commit(map[string]string{
		"large":  strings.Repeat("x", 2<<20),
		"action": `{apiVersion: tekton.dev/v1beta1, kind: StepAction, metadata: {name: greet}, spec: {image: busybox, script: echo hello}}`,
		"pipeline": `{apiVersion: tekton.dev/v1, kind: Pipeline, metadata: {name: remote}, spec: {params: [{name: host}, {name: secret}],
  tasks: [{name: build, params: [{name: host, value: $(params.host)}, {name: secret, value: $(params.secret)}],
  taskRef: ` + resolverRef("bundles", "bundle=$(params.host)/tasks", "name=build", "secret=$(params.secret)") + `}]}}`,
	})
	digest := host.Push("tasks", remotes.Layer{Kind: "task", Name: "build", Content: `{apiVersion: tekton.dev/v1beta1, kind: Task, metadata: {name: build},
  spec: {params: [{name: host}, {name: secret}], steps: [{name: greet, resources: {requests: {cpu: 7m}}, ref: ` + gitRef("action") + `}]}}`})
	s.must("create", "secret", "generic", "login", "--type=kubernetes.io/dockerconfigjson", "--from-literal=token=canary",
		`--from-literal=.dockerconfigjson={"auths":{"`+private+`":{"username":"git","password":"canary"}}}`)
	pipelineRun := func(name, path, host, secret string) string {
		return runYAML("PipelineRun", name,
			fmt.Sprintf("params: [{name: host, value: %q}, {name: secret, value: %q}], pipelineRef: %s", host, secret, gitRef(path)))
	}
	busy := serveOnNode(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "canary", http.StatusTooManyRequests) }))
	runs := pipelineRun("public", "pipeline", public, "") + pipelineRun("private", "pipeline", private, "login") +
		pipelineRun("anonymous", "pipeline", private, "") + pipelineRun("missing", "typo", public, "") +
		pipelineRun("large", "large", public, "") + pipelineRun("busy", "pipeline", busy, "") +
		runYAML("TaskRun", "revision", "taskRef: "+resolverRef("git", "url=http://"+public+"/repo", "pathInRepo=task", "revision=typo")) +
		"---\n" + strings.ReplaceAll(scenario(t, "remote-stepaction"), "value: eco", "value: "+s.ns)
	s.create(pipelineRun("unlisted", "pipeline", private, "login"))
	s.completes("pipelinerun/unlisted", "", "CouldntGetPipeline", `would get a login over plain HTTP`, `workspace-plain-http: "`+private+`"`)
	newSpace(t).allowPlainHTTP()
	if _, err := kubectl(runs, "-n", s.ns, "create", "--warnings-as-errors", "-f", "-"); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"anonymous": "HTTP 401", "missing": "does not exist", "large": "exceeds the limit", "busy": "HTTP 429"} {
		s.completes("pipelinerun/"+name, "", "CouldntGetPipeline", want)
	}
	s.completes("taskrun/revision", "", "TaskRunResolutionFailed", `revision "typo" not found`)
	s.completes("taskrun/remote-step", "{.status.steps[0].provenance.refSource.uri}", "Succeeded", "/stepaction/greet@")
	for _, name := range []string{"public", "private"} {
		s.completes("pipelinerun/"+name, "{.status.provenance.refSource.digest.sha1}", "Succeeded", commit)
		s.completes("taskrun/"+name+"-build", "sha256:{.status.provenance.refSource.digest.sha256} {.status.steps[0].provenance} {.status.taskSpec.steps[0]}",
			digest, commit, `"cpu":"7m"`, "echo hello")
	}
}

// The controller restarts while its request for a remote definition hangs, and the run must still complete. The test uses a
// single-namespace installation with a private CA and an external git resolver.
func TestResolutionSurvivesControllerRestart(t *testing.T) {
	s := newSpace(t)
	chain, key, err := cert.GenerateSelfSignedCertKey(nodeIP, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	pair, err := tls.X509KeyPair(chain, key)
	if err != nil {
		t.Fatal(err)
	}
	var requests atomic.Int32
	server := serveOnNode(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if requests.Add(1) == 1 {
			<-r.Context().Done()
		}
		_, _ = io.WriteString(w, remoteTask)
	}), pair)
	s.must("create", "configmap", "config-registry-cert", "--from-literal=cert="+string(chain))
	s.must("create", "configmap", "config-defaults", "--from-literal=default-maximum-resolution-timeout=1h")
	s.must("create", "configmap", "http-resolver-config", "--from-literal=fetch-timeout=1h")
	s.must("create", "configmap", "resolvers-feature-flags", "--from-literal=enable-cluster-resolver=false", "--from-literal=enable-git-resolver=false")
	s.installNamespaced("git")

	const managedBy = "managedBy: " + localOwner
	s.create(runYAML("TaskRun", "hangs", managedBy+", taskRef: "+resolverRef("http", "url=https://"+server)))
	eventually(t, "the download to start", func() bool { return requests.Load() == 1 })
	s.create(strings.Replace(scenario(t, "resolver-answer"), "\nspec:", "\nspec:\n  "+managedBy, 1) +
		runYAML("TaskRun", "disabled", managedBy+", taskRef: "+resolverRef("cluster", "name=t")))
	s.completes("taskrun/disabled", "", "enable-cluster-resolver")
	var request string
	eventually(t, "a ResolutionRequest", func() bool { request = s.must("get", "resolutionrequests", "-o", "name"); return request != "" })

	s.must("delete", "pod", "-l", "app.kubernetes.io/name=millrace", "--wait=false")
	s.must("patch", request, "--subresource=status", "--type=merge", "-p", `{"status":{"data":"`+base64.StdEncoding.EncodeToString([]byte(remoteTask))+`"}}`)
	s.completes("taskrun/answered", "", "Succeeded")
	s.completes("taskrun/hangs", "", "Succeeded")
}
