package library_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
)

// The test builds a module that fetches Millrace from git, with the programs of docs/learn/library.md, of the examples that it
// links to, and of the latest release's manual. It runs each against a simulated API server.
func TestDocumentedControllersMirrorConfigMapsToSecrets(t *testing.T) {
	const json, protobuf = "application/json", "application/vnd.kubernetes.protobuf"
	repository := publishRepository(t)
	files, released := repository.filesOf(t, "docs/learn/library.md", "."), repository.filesOf(t, "test/library/testdata/released.txt")
	for _, example := range []string{"explicit/main.go", "configcheck/main.go"} {
		files[example] = require.ReadFile(t, filepath.Join(repository.root, "examples", example))
	}
	files["released-mirror/main.go"], files["released-configcheck/main.go"] = released["main.go"], released["configcheck/main.go"]
	files["released-replicas/main.go"], files["released-replicas/serve.go"] = applyDiff(t, released["main.go"], released["main.go.diff"]), released["serve.go"]
	binaries := repository.build(t, files)

	t.Run("controller", func(t *testing.T) {
		t.Parallel()
		newMirrorCluster(t).testReplicas(t, binaries, replicated{
			command: "controller", probes: "200 ok\n200 ok\n", lostLease: "the Lease was lost", use: (*mirrorCluster).testApplies,
			metrics: []string{`workqueue_depth{name="configmap"}`, `informer_store_objects{resource="configmaps",tier="plain"} 1`, "go_goroutines"},
		})
	})
	t.Run("its test passes", func(t *testing.T) {
		require.Contains(t, repository.run(t, writeModule(t, files), "go", "test", "-vet=off", "-ldflags=-s", "-v", "."), "--- PASS: TestTokenIsMirrored")
	})
	for command, contentType := range map[string]string{"released-mirror": protobuf, "explicit": json} {
		t.Run(command, func(t *testing.T) {
			t.Parallel()
			c := newMirrorCluster(t)
			controller := c.start(t, binaries, command)
			c.testLifecycle(t)
			controller.stop(t)
			require.Equal(t, slices.Compact(c.take(&c.watchTypes)), []string{contentType})
		})
	}
	t.Run("released-replicas", func(t *testing.T) {
		t.Parallel()
		newMirrorCluster(t).testReplicas(t, binaries, replicated{
			command: "released-replicas", probes: "200 200 ", lostLease: "Lost the Lease", use: (*mirrorCluster).testLifecycle,
			metrics: []string{`mirror_reconcile_seconds_count{outcome="success"}`},
		})
	})
	for _, command := range []string{"configcheck", "released-configcheck"} {
		t.Run(command, func(t *testing.T) {
			t.Parallel()
			newMirrorCluster(t).testConfigCheck(t, binaries, command)
		})
	}
	t.Run("wrong type does not compile", func(t *testing.T) {
		files["main.go"] += "func read(i *informer.Informer[corev1.ConfigMap]) (corev1.Secret, bool, error) { return i.Get(informer.Key(nil)) }\n"
		_, err := repository.try(t.Context(), writeModule(t, files), "go", "build", ".")
		require.Contains(t, fmt.Sprint(err), "cannot use", `ConfigMap) as "k8s.io/api/core/v1".Secret value in return statement`)
	})
}

// replicated describes a program with leader election, probes and metrics.
type replicated struct {
	command   string
	use       func(*mirrorCluster, *testing.T)
	probes    string // the responses of /healthz and /readyz
	metrics   []string
	lostLease string // in the log
}

func (c *mirrorCluster) testReplicas(t *testing.T, binaries string, program replicated) {
	t.Helper()
	lease := types.NamespacedName{Namespace: "default", Name: "mirror"}
	setHolder := func(holder string) {
		c.server.Put("leases", &coordinationv1.Lease{
			Namespace: lease.Namespace, Name: lease.Name,
			Spec: coordinationv1.LeaseSpec{HolderIdentity: &holder, LeaseDurationSeconds: new(int32(3600))},
		})
	}
	setHolder("another replica")
	standby, replica := c.start(t, binaries, program.command+" -address=127.0.0.1:0"), c.start(t, binaries, program.command+" -address=127.0.0.1:0")
	for _, p := range []*process{standby, replica} {
		p.awaitLog(t, "Attempting to acquire leader lease")
		require.Equal(t, p.get(t, "/healthz")+p.get(t, "/readyz"), program.probes)
	}
	standby.stop(t)
	require.Equal(t, c.take(&c.watchTypes), nil)

	setHolder("")
	program.use(c, t)
	require.Equal(t, replica.get(t, "/healthz")+replica.get(t, "/readyz"), program.probes)
	require.Contains(t, replica.get(t, "/metrics"), program.metrics...)

	setHolder("another replica")
	replica.awaitLog(t, program.lostLease)
	require.Equal(t, fmt.Sprint(replica.cmd.Wait()), "exit status 1")
}

func (c *mirrorCluster) testConfigCheck(t *testing.T, binaries, command string) {
	t.Helper()
	meta := metav1.ObjectMeta{Namespace: "default", Name: "shop", Annotations: map[string]string{"example.com/config": "shop"}}
	expect := func(status metav1.ConditionStatus, events int) {
		t.Helper()
		for deadline := time.Now().Add(time.Minute); len(c.server.Objects("events")) < events && time.Now().Before(deadline); {
			time.Sleep(5 * time.Millisecond)
		}
		require.Equal(t, len(c.server.Objects("events")), events)
		require.Equal(t, apiserver.As[corev1.Service](c.server.Objects("services")[0]).Status.Conditions[0].Status, status)
	}
	c.server.Put("services", &corev1.Service{ObjectMeta: meta})
	controller := c.start(t, binaries, command)
	expect(metav1.ConditionFalse, 1)
	c.server.Put("configmaps", &corev1.ConfigMap{ObjectMeta: meta})
	expect(metav1.ConditionTrue, 2)
	controller.stop(t)
}

// A process is one of the guide's programs.
type process struct {
	cmd     *exec.Cmd
	logFile string
}

func (c *mirrorCluster) start(t *testing.T, binaries, command string) *process {
	t.Helper()
	args := strings.Fields(command)
	p := &process{exec.CommandContext(t.Context(), filepath.Join(binaries, args[0]), args[1:]...), filepath.Join(t.TempDir(), "log")}
	logFile, err := os.Create(p.logFile)
	require.NoError(t, err)
	defer logFile.Close()
	p.cmd.Env, p.cmd.Stderr = []string{"KUBECONFIG=" + c.kubeconfig}, logFile
	require.NoError(t, p.cmd.Start())
	t.Cleanup(func() {
		_ = p.cmd.Wait() // reaps the process after a failure
		t.Logf("log of %s:\n%s", command, require.ReadFile(t, p.logFile))
	})
	return p
}

func (p *process) stop(t *testing.T) {
	t.Helper()
	if err := errors.Join(p.cmd.Process.Signal(syscall.SIGTERM), p.cmd.Wait()); err != nil {
		t.Errorf("after SIGTERM: %v, want exit status 0", err)
	}
}

// awaitLog waits until the log matches pattern, and returns the submatches.
func (p *process) awaitLog(t *testing.T, pattern string) []string {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		if match := regexp.MustCompile(pattern).FindStringSubmatch(require.ReadFile(t, p.logFile)); match != nil {
			return match
		}
	}
	t.Fatalf("the log does not contain %s", pattern)
	return nil
}

// get returns the status code and the body of one of the process's endpoints.
func (p *process) get(t *testing.T, path string) string {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+p.awaitLog(t, `address="(.*)"`)[1]+path, nil)
	require.NoError(t, err)
	response, err := (&http.Client{Timeout: time.Minute}).Do(request)
	require.NoError(t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	return fmt.Sprint(response.StatusCode, " ", string(body))
}

func (c *mirrorCluster) awaitState(t *testing.T, key types.NamespacedName, want string) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); c.state(key) != want; time.Sleep(5 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("got %q, want %q", c.state(key), want)
		}
	}
}

// testApplies uses the controller that has no finalizer.
func (c *mirrorCluster) testApplies(t *testing.T) {
	t.Helper()
	user, key := c.server.Actor("user"), types.NamespacedName{Namespace: "default", Name: "web"}
	_, err := user.Create("configmaps", &corev1.ConfigMap{Namespace: key.Namespace, Name: key.Name, Data: map[string]string{"token": "one"}})
	require.NoError(t, err)
	for _, step := range []struct{ resource, patch, want string }{
		{"configmaps", `{"metadata":{"annotations":{"example.com/mirror":""}}}`, "owned token one"},
		{"configmaps", `{"data":{"token":"two"}}`, "owned token two"},
		{"secrets", `{"data":{"token":"eA=="}}`, "owned token two"},
		{"configmaps", `{"metadata":{"annotations":null}}`, "no secret"},
	} {
		_, err := user.Patch(step.resource, "", key, step.patch)
		require.NoError(t, err)
		c.awaitState(t, key, "finalizers []; "+step.want)
	}
}

func (c *mirrorCluster) testLifecycle(t *testing.T) {
	t.Helper()
	user, key := c.server.Actor("user"), types.NamespacedName{Namespace: "default", Name: "web"}
	must := func(_ *apiserver.Object, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	expect := func(wantState string, wantWrites ...string) {
		t.Helper()
		c.awaitState(t, key, wantState)
		if got := c.take(&c.writes); !slices.Equal(got, wantWrites) {
			t.Fatalf("reached %q with writes %q, want %q", wantState, got, wantWrites)
		}
	}
	const mirrored = "finalizers [example.com/other example.com/mirror]; owned token "
	must(user.Create("configmaps", &corev1.ConfigMap{Data: map[string]string{"token": "one"},
		Namespace: key.Namespace, Name: key.Name, Finalizers: []string{"example.com/other"}, Annotations: map[string]string{"example.com/mirror": ""}}))
	expect(mirrored+"one", "patch configmaps", "create secrets")
	// Update the ConfigMap before the new Secret reaches the controller's cache. The controller must not try to create the Secret again.
	must(user.Patch("configmaps", "", key, `{"data":{"token":"two"}}`))
	expect(mirrored+"two", "patch secrets")
	must(user.Patch("secrets", "", key, `{"data":{"token":"eA=="}}`))
	expect(mirrored+"two", "patch secrets")
	must(user.Delete("secrets", key, metav1.DeleteOptions{}))
	expect(mirrored+"two", "create secrets")
	must(user.Patch("configmaps", "", key, `{"metadata":{"annotations":null}}`))
	expect("finalizers [example.com/other]; no secret", "delete secrets", "patch configmaps")
	must(user.Patch("configmaps", "", key, `{"metadata":{"finalizers":null,"annotations":{"example.com/mirror":""}}}`))
	expect("finalizers [example.com/mirror]; owned token two", "patch configmaps", "create secrets")
	must(user.Delete("configmaps", key, metav1.DeleteOptions{}))
	expect("no configmap; no secret", "delete secrets", "patch configmaps")

	// A Secret that the ConfigMap does not own is neither changed nor deleted.
	meta := metav1.ObjectMeta{Namespace: key.Namespace, Name: key.Name}
	must(user.Create("secrets", &corev1.Secret{ObjectMeta: meta, Data: map[string][]byte{"token": []byte("mine")}}))
	meta.Finalizers = []string{"example.com/mirror"}
	must(user.Create("configmaps", &corev1.ConfigMap{ObjectMeta: meta}))
	expect("finalizers []; foreign token mine", "patch configmaps")
}

// mirrorCluster is a simulated API server on a loopback port. It records the example controller's requests.
type mirrorCluster struct {
	server     *apiserver.Server
	kubeconfig string

	mu                 sync.Mutex
	writes, watchTypes []string // the controller's writes, including rejected creates, and the content types of its watches
}

func (*mirrorCluster) Request(apiserver.Request) apiserver.Verdict { return apiserver.Verdict{} }

// Event delays Secret events, so that the controller's Secret cache lags behind its writes.
func (*mirrorCluster) Event(e apiserver.Event) apiserver.EventVerdict {
	if e.Watch.Resource == "secrets" {
		return apiserver.EventVerdict{Delay: 50 * time.Millisecond}
	}
	return apiserver.EventVerdict{}
}

func newMirrorCluster(t *testing.T) *mirrorCluster {
	t.Helper()
	c := &mirrorCluster{kubeconfig: filepath.Join(t.TempDir(), "kubeconfig")}
	c.server = apiserver.New(apiserver.Config{FieldManagement: true, Interference: c, OnExchange: func(e apiserver.Exchange) {
		// Record rejected creates, because they show that the controller acted on a stale cache. Ignore rejected patches: removing the
		// last finalizer deletes the object, and the controller may patch it again before its cache shows the deletion.
		if e.Actor == "mirror" && e.Resource != "leases" && (e.Committed() || e.Verb == "create") {
			c.record(&c.writes, e.Verb+" "+e.Resource)
		}
	}})
	ctx, stop := context.WithCancel(context.WithoutCancel(t.Context()))
	stopped := make(chan error)
	go func() { stopped <- c.server.Run(ctx) }()
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: "apiserver"})
	proxy.Transport, proxy.ErrorLog = &http.Transport{DialContext: c.server.Connect("mirror").Dial}, log.New(t.Output(), "", 0)
	proxy.ModifyResponse = func(r *http.Response) error {
		if r.Request.URL.Query().Has("watch") && !strings.HasSuffix(r.Request.URL.Path, "/leases") {
			contentType, _, _ := strings.Cut(r.Header.Get("Content-Type"), ";")
			c.record(&c.watchTypes, contentType)
		}
		return nil
	}
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if document := discovery[r.URL.Path]; document != "" {
			w.Header().Set("Content-Type", "application/json")
			_, _ = io.WriteString(w, document)
			return
		}
		// Buffer the body, which the server closes as soon as the proxy starts to respond.
		body, _ := io.ReadAll(r.Body)
		r.Body = io.NopCloser(bytes.NewReader(body))
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(func() {
		front.Close()
		stop()
		if err := <-stopped; err != nil {
			t.Error(err)
		}
	})
	config := fmt.Appendf(nil, "current-context: c\ncontexts: [{name: c, context: {cluster: c}}]\nclusters: [{name: c, cluster: {server: %q}}]\n", front.URL)
	if err := os.WriteFile(c.kubeconfig, config, 0o600); err != nil {
		t.Fatal(err)
	}
	return c
}

func (c *mirrorCluster) record(list *[]string, value string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	*list = append(*list, value)
}

func (c *mirrorCluster) take(list *[]string) (values []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	values, *list = *list, nil
	return values
}

// state describes the ConfigMap and the Secret at key.
func (c *mirrorCluster) state(key types.NamespacedName) string {
	owner, state := &corev1.ConfigMap{}, "no configmap"
	if o, ok := c.server.Object("configmaps", key); ok {
		owner = apiserver.As[corev1.ConfigMap](o)
		state = fmt.Sprint("finalizers ", owner.Finalizers)
	}
	o, ok := c.server.Object("secrets", key)
	if !ok {
		return state + "; no secret"
	}
	secret := apiserver.As[corev1.Secret](o)
	if metav1.IsControlledBy(secret, owner) {
		return state + "; owned token " + string(secret.Data["token"])
	}
	return state + "; foreign token " + string(secret.Data["token"])
}
