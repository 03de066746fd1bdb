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

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/test/simulation/apiserver"
)

// The test builds the example controller from docs/learn/library.md. It runs the controller against a simulated API server,
// once with JSON and once with protobuf.
func TestDocumentedControllerMirrorsConfigMapsToSecrets(t *testing.T) {
	binary := buildDocumentedModule(t)
	for contentType, flag := range map[string]string{"application/json": "-protobuf=false", "application/vnd.kubernetes.protobuf": "-protobuf"} {
		t.Run(flag, func(t *testing.T) {
			t.Parallel()
			c := newMirrorCluster(t)
			cmd := exec.CommandContext(t.Context(), binary, flag)
			cmd.Env, cmd.Stderr = []string{"KUBECONFIG=" + c.kubeconfig}, t.Output()
			if err := cmd.Start(); err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = cmd.Wait() }) // reaps the process after a failure
			c.testLifecycle(t)
			if err := errors.Join(cmd.Process.Signal(syscall.SIGTERM), cmd.Wait()); err != nil {
				t.Errorf("after SIGTERM: %v, want exit status 0", err)
			}
			if got := c.take(&c.watchTypes); !slices.Equal(slices.Compact(got), []string{contentType}) {
				t.Errorf("watches used %v, want %s", got, contentType)
			}
		})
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
		for deadline := time.Now().Add(time.Minute); c.state(key) != wantState; time.Sleep(5 * time.Millisecond) {
			if time.Now().After(deadline) {
				t.Fatalf("got %q, want %q", c.state(key), wantState)
			}
		}
		if got := c.take(&c.writes); !slices.Equal(got, wantWrites) {
			t.Fatalf("reached %q with writes %q, want %q", wantState, got, wantWrites)
		}
	}
	const mirrored = "finalizers [example.com/other example.com/mirror]; owned token "
	must(user.Create("configmaps", &corev1.ConfigMap{Data: map[string]string{"token": "one"}, ObjectMeta: metav1.ObjectMeta{
		Namespace: key.Namespace, Name: key.Name, Finalizers: []string{"example.com/other"}, Annotations: map[string]string{"example.com/mirror": ""},
	}}))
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
	c.server = apiserver.New(apiserver.Config{Interference: c, OnExchange: func(e apiserver.Exchange) {
		// Record rejected creates, because they show that the controller acted on a stale cache. Ignore rejected patches: removing the
		// last finalizer deletes the object, and the controller may patch it again before its cache shows the deletion.
		if e.Actor == "mirror" && (e.Committed() || e.Verb == "create") {
			c.record(&c.writes, e.Verb+" "+e.Resource)
		}
	}})
	ctx, stop := context.WithCancel(context.WithoutCancel(t.Context()))
	stopped := make(chan error)
	go func() { stopped <- c.server.Run(ctx) }()
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: "apiserver"})
	proxy.Transport, proxy.ErrorLog = &http.Transport{DialContext: c.server.Connect("mirror").Dial}, log.New(t.Output(), "", 0)
	proxy.ModifyResponse = func(r *http.Response) error {
		if r.Request.URL.Query().Has("watch") {
			contentType, _, _ := strings.Cut(r.Header.Get("Content-Type"), ";")
			c.record(&c.watchTypes, contentType)
		}
		return nil
	}
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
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

// buildDocumentedModule extracts the example's source files from the code blocks in docs/learn/library.md, and compiles them.
func buildDocumentedModule(t *testing.T) (binary string) {
	t.Helper()
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	read := func(name string) []byte {
		text, err := os.ReadFile(filepath.Join(root, name))
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	dir := filepath.Join(t.TempDir(), "controller")
	if err := errors.Join(os.Mkdir(dir, 0o755), os.Symlink(root, filepath.Join(dir, "../millrace"))); err != nil {
		t.Fatal(err)
	}
	files := map[string][]byte{"go.sum": read("go.sum")}
	for _, block := range regexp.MustCompile("(?s)```\\w*\n// (\\S+)\n(.*?)```").FindAllSubmatch(read("docs/learn/library.md"), -1) {
		files[string(block[1])] = block[2]
	}
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	cmd := exec.CommandContext(t.Context(), "go", "build", "-mod=mod", "-ldflags=-s", ".")
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "CGO_ENABLED=0")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("go build: %v\n%s", err, out)
	}
	return filepath.Join(dir, "controller")
}
