package why

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"

	authentication "k8s.io/api/authentication/v1"
	authorization "k8s.io/api/authorization/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	authenticationclient "k8s.io/client-go/kubernetes/typed/authentication/v1"
	authorizationclient "k8s.io/client-go/kubernetes/typed/authorization/v1"

	"millrace/internal/controller/guard"
	"millrace/internal/controller/inspect"
	"millrace/internal/controller/shard"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
	"millrace/test/util/testserver"
	"millrace/workqueue"
)

// A cluster is an API server that proxies to controller replicas, each with the real debug handler and authorization.
// The leader's workqueue holds the key ci/build.
type cluster struct {
	*testserver.Server

	mayAsk bool // whether the debug ServiceAccount is authorized
}

// newCluster returns a cluster with two replicas. The leader is millrace-b.
func newCluster(t *testing.T) *cluster {
	t.Helper()
	c := &cluster{Server: testserver.Start(t, apiserver.Config{}), mayAsk: true}
	c.Handle("/serviceaccounts/millrace-debug/token$", func(w http.ResponseWriter, _ *http.Request) {
		testserver.WriteJSON(w, authentication.TokenRequest{Status: authentication.TokenRequestStatus{Token: "short-lived"}})
	})
	c.Handle("/tokenreviews$", reviewToken)
	c.Handle("/subjectaccessreviews$", func(w http.ResponseWriter, _ *http.Request) {
		testserver.WriteJSON(w, authorization.SubjectAccessReview{Status: authorization.SubjectAccessReviewStatus{Allowed: c.mayAsk}})
	})
	c.addReplica("millrace-a", c.debugHandler(false))
	c.addReplica("millrace-b", c.debugHandler(true))
	c.leads("millrace-b")
	return c
}

func reviewToken(w http.ResponseWriter, r *http.Request) {
	var review authentication.TokenReview
	if json.NewDecoder(r.Body).Decode(&review) == nil && review.Spec.Token == "short-lived" && len(review.Spec.Audiences) == 1 {
		review.Status = authentication.TokenReviewStatus{Authenticated: true, Audiences: review.Spec.Audiences,
			User: authentication.UserInfo{Username: "system:serviceaccount:tekton-pipelines:millrace-debug"}}
	}
	testserver.WriteJSON(w, review)
}

// debugHandler returns what a controller replica serves on its debug port.
func (c *cluster) debugHandler(leader bool) http.Handler {
	inspector := inspect.New("v1", func() bool { return leader })
	inspector.Controller("taskrun", "taskruns")
	runs := inspector.Controller("pipelinerun", "pipelineruns")
	queue := workqueue.New(workqueue.Config[types.NamespacedName]{Trace: runs.Queue(workqueue.Trace[types.NamespacedName]{})})
	runs.Attach(queue, nil)
	if leader {
		queue.Add(types.NamespacedName{Namespace: "ci", Name: "build"}, workqueue.Cause{Source: "pipelineruns", Event: "create", NewRV: "7"})
	}
	rc := c.Config()
	rc.ContentType = "application/json"
	tokens, access := authenticationclient.NewForConfigOrDie(rc), authorizationclient.NewForConfigOrDie(rc)
	return guard.New(tokens.TokenReviews(), access.SubjectAccessReviews()).Wrap(inspector.Handler())
}

// addReplica creates or replaces a ready controller pod. The API server's pod proxy forwards requests for that pod to the handler debugPort.
func (c *cluster) addReplica(pod string, debugPort http.Handler) {
	c.Apply("pods/tekton-pipelines/"+pod, `{metadata: {labels: {app: millrace}}, status: {conditions: [{type: Ready, status: "True"}]}}`)
	proxy := "/api/v1/namespaces/tekton-pipelines/pods/http:" + pod + ":6060/proxy"
	c.Handle(proxy, func(w http.ResponseWriter, r *http.Request) {
		r.Header.Del("Authorization") // The API server's pod proxy strips this header.
		r.RemoteAddr = "10.0.0.1:443"
		http.StripPrefix(proxy, debugPort).ServeHTTP(w, r)
	})
}

// leads makes the given replica the holder of the leader Lease.
func (c *cluster) leads(holder string) {
	c.Apply("leases/tekton-pipelines/millrace-controller", fmt.Sprintf("spec: {holderIdentity: %q}", holder))
}

// claims creates a shard Lease with the given holder and namespace range annotation.
func (c *cluster) claims(lease, holder, claim string) {
	c.Apply("leases/tekton-pipelines/"+lease, fmt.Sprintf("{metadata: {labels: {%s}, annotations: {%s: %q}}, spec: {holderIdentity: %q}}",
		strings.ReplaceAll(shard.Selector, "=", ": "), shardRangeAnnotation, claim, holder))
}

// ask runs `millrace why` for a run in the namespace ci.
func (c *cluster) ask(t *testing.T, name string) (string, error) {
	t.Helper()
	rc := c.Config()
	rc.BearerToken = "the user's own"
	var out strings.Builder
	err := In(t.Context(), rc, install(), question(name), &out)
	return out.String(), err
}

// whoWasAsked returns the pods that received a /debug/key request since its previous call, in order.
func (c *cluster) whoWasAsked() (pods []string) {
	for _, match := range regexp.MustCompile(`/http:(\S+):6060/proxy/debug/key`).FindAllStringSubmatch(strings.Join(c.TakeRequests(), "\n"), -1) {
		pods = append(pods, match[1])
	}
	return slices.Compact(pods) // Each pod receives one request per controller.
}

func install() Install {
	return Install{Namespace: "tekton-pipelines", Lease: "millrace-controller", Labels: "app=millrace", Port: "6060", ServiceAccount: "millrace-debug"}
}

func question(name string) Question {
	return Question{Key: types.NamespacedName{Namespace: "ci", Name: name}, Controllers: []string{"taskrun", "pipelinerun"}}
}

// Guarantees 1 and 4: `millrace why` finds the leader in the Lease and queries it through the pod proxy with a short-lived token.
func TestLeaderIsQueriedThroughProxyWithDebugToken(t *testing.T) {
	c := newCluster(t)
	out, err := c.ask(t, "build")
	if asked := c.whoWasAsked(); err != nil || !slices.Equal(asked, []string{"millrace-b"}) {
		t.Errorf("queried %v and got %v, want one successful query of millrace-b", asked, err)
	}
	require.Contains(t, out, "pipelinerun ", "ci/build, at ", "pipelineruns create →7", "idle → ready")
}

// Guarantee 2: if the Lease holder is not a pod, such as a controller outside the cluster, any ready pod is queried.
func TestWhyCommandQueriesAnyReadyPodIfTheLeaseHolderIsNotAPod(t *testing.T) {
	const a, b = "pods/tekton-pipelines/millrace-a", "pods/tekton-pipelines/millrace-b"
	c := newCluster(t)
	c.leads("laptop_1234")
	c.Apply(a, "status: null")
	if _, err := c.ask(t, "build"); err != nil {
		t.Errorf("with one ready pod: got %v, want an answer", err)
	}
	c.Apply(b, "status: null")
	if _, err := c.ask(t, "build"); fmt.Sprint(err) != "none of the controller's 2 pods is ready" {
		t.Errorf("without a ready pod: got %v, want an error that none is ready", err)
	}
	c.Delete(a)
	c.Delete(b)
	if _, err := c.ask(t, "build"); !strings.Contains(fmt.Sprint(err), "if Millrace is installed in another namespace, set --controller-namespace") {
		t.Errorf("without pods: got %v, want a hint at --controller-namespace", err)
	}
}

// Guarantee 3: each error from `millrace why` tells the user how to fix the problem.
func TestErrorsIncludeTheFix(t *testing.T) {
	closed := apierrors.NewServiceUnavailable("error trying to reach service: dial tcp 10.0.0.7:6060: connect: connection refused")
	for name, c := range map[string]struct {
		do   func(*cluster)
		key  string
		want string
	}{
		"unknown": {func(*cluster) {}, "other", "no taskrun or pipelinerun of that name is known: ci/other"},
		"loopback": {func(c *cluster) { c.Fail("/proxy/", closed) }, "build",
			"--debug-bind-address=:6060, or use port forwarding: kubectl -n tekton-pipelines port-forward pod/millrace-b 6060"},
		"no account": {func(c *cluster) { c.Handle("/token$", c.Model.ServeHTTP) }, "build", "no ServiceAccount tekton-pipelines/millrace-debug " +
			"(single-namespace installs omit it); use port forwarding: kubectl -n tekton-pipelines port-forward pod/millrace-b 6060"},
		"no token": {func(c *cluster) { c.Forbid("/token$") }, "build", "create serviceaccounts/token of tekton-pipelines/millrace-debug): " +
			"no RBAC rule; to connect without a token, use port forwarding: kubectl -n tekton-pipelines port-forward pod/millrace-b 6060"},
		"forbidden": {func(c *cluster) { c.mayAsk = false }, "build", "ServiceAccount millrace-debug needs permission to get /debug/*"},
	} {
		t.Run(name, func(t *testing.T) {
			cluster := newCluster(t)
			c.do(cluster)
			if _, err := cluster.ask(t, c.key); !strings.Contains(fmt.Sprint(err), c.want) {
				t.Errorf("got %v\nwant an error with: %s", err, c.want)
			}
		})
	}
}

// With --server, typically a port-forward, the command needs neither the API server nor a token.
func TestServerFlagBypassesTheAPIServerProxy(t *testing.T) {
	server := httptest.NewServer(newCluster(t).debugHandler(true))
	defer server.Close()
	var out bytes.Buffer
	if err := At(t.Context(), server.URL+"/", question("build"), &out); err != nil || !strings.Contains(out.String(), "pipelineruns create →7") {
		t.Errorf("a queued run: got %v, want its cause in:\n%s", err, &out)
	}
	if err := At(t.Context(), server.URL, question("other"), io.Discard); err == nil ||
		err.Error() != "no taskrun or pipelinerun of that name is known: ci/other" {
		t.Errorf("an unknown run: got %v, want an error that names it", err)
	}
	other := httptest.NewServer(http.NotFoundHandler())
	defer other.Close()
	if err := At(t.Context(), other.URL, question("build"), io.Discard); err == nil ||
		err.Error() != fmt.Sprintf("--server=%s returned 404 Not Found: 404 page not found", other.URL) {
		t.Errorf("another kind of server: got %v, want its 404", err)
	}
}

func TestTerminalEscapeCodesInResponseAreEscaped(t *testing.T) {
	status := http.StatusOK
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		_, _ = io.WriteString(w, "one\ttwo\n\x1b[1Athree")
	}))
	defer server.Close()
	var out bytes.Buffer
	if err := At(t.Context(), server.URL, question("build"), &out); err != nil || out.String() != "one\ttwo\n\\x1b[1Athree" {
		t.Errorf("got %q and %v, want the text with the escape code quoted", &out, err)
	}
	status = http.StatusBadGateway
	if err := At(t.Context(), server.URL, question("build"), &out); err == nil || strings.Contains(err.Error(), "\x1b") {
		t.Errorf("a 502 with an escape code: got %q, want an error without one", err)
	}
}
