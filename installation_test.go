package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/rest"

	"millrace/internal/controller/manager"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/configtest"
)

// An installation runs the controller and its webhook against a simulated API server to which the install manifests were applied.
type installation struct {
	*replica // the first replica

	server   *apiserver.Server
	actor    apiserver.Actor
	replicas []*replica
}

// install runs a test against a new installation in a synctest bubble, and returns the requests that the server received.
func install(t *testing.T, cfg apiserver.Config, test func(*installation)) (seen []apiserver.Exchange) {
	t.Helper()
	return installWith(t, cfg, func(*installation) {}, test)
}

// installWith is like install, but calls setup before the controller starts. Afterwards it stops every replica.
// A replica that returns an error fails the test, unless the test has checked that error with wantFailure.
func installWith(t *testing.T, cfg apiserver.Config, setup, test func(*installation)) (seen []apiserver.Exchange) {
	t.Helper()
	silenceKlog(t)
	manifests, err := installManifests()
	if err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		cfg.OnExchange = func(e apiserver.Exchange) { seen = append(seen, e) }
		i := &installation{server: apiserver.New(cfg)}
		i.actor, i.replica = i.server.Actor("admin"), i.newReplica(t, "millrace")
		for _, m := range manifests {
			i.create(m.resource, m.object)
		}
		serving, stopServer := context.WithCancel(context.WithoutCancel(t.Context()))
		var server sync.WaitGroup
		server.Go(func() { _ = i.server.Run(serving) })
		setup(i)
		i.start()
		defer func() {
			for _, r := range i.replicas {
				r.shutDown()
			}
			stopServer()
			server.Wait()
			time.Sleep(24 * time.Hour) // let sleeping goroutines exit, so that the synctest bubble can end
		}()
		test(i)
	})
	return seen
}

// A manifest is one object of the install manifests.
type manifest struct {
	resource string
	object   map[string]any
}

// installManifests parses the install manifests, and returns the objects that the controller needs: the Namespace, ConfigMaps, CRDs
// and webhook configurations. It parses the files only once, because parsing takes longer than most tests.
var installManifests = sync.OnceValues(func() (manifests []manifest, err error) {
	resources := map[any]string{
		"Namespace": "namespaces", "ConfigMap": "configmaps", "CustomResourceDefinition": "customresourcedefinitions",
		"MutatingWebhookConfiguration": "mutatingwebhookconfigurations", "ValidatingWebhookConfiguration": "validatingwebhookconfigurations",
	}
	for _, file := range []string{
		"manifests/base/namespace.yaml", "manifests/base/info.yaml", "manifests/base/webhook.yaml",
		"crds/tekton.dev_tasks.yaml", "crds/tekton.dev_taskruns.yaml", "crds/tekton.dev_pipelines.yaml", "crds/tekton.dev_pipelineruns.yaml",
	} {
		raw, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		for documents := yaml.NewYAMLOrJSONDecoder(bytes.NewReader(raw), 4096); ; {
			var object map[string]any
			if err := documents.Decode(&object); errors.Is(err, io.EOF) {
				break
			} else if err != nil {
				return nil, fmt.Errorf("%s: %w", file, err)
			}
			if resource := resources[object["kind"]]; resource != "" {
				dropSchemas(object)
				manifests = append(manifests, manifest{resource, object})
			}
		}
	}
	return manifests, nil
})

// dropSchemas removes a CRD's large schemas, which neither the controller nor the simulated server reads.
func dropSchemas(object map[string]any) {
	spec, _ := object["spec"].(map[string]any)
	versions, _ := spec["versions"].([]any)
	for _, version := range versions {
		delete(version.(map[string]any), "schema")
	}
}

func (i *installation) create(resource string, object any) {
	i.t.Helper()
	if _, err := i.actor.Create(resource, object); err != nil {
		i.t.Fatalf("create one of %s: %v", resource, err)
	}
}

func (i *installation) createYAML(resource, text string) {
	i.t.Helper()
	var object map[string]any
	if err := yaml.Unmarshal([]byte(text), &object); err != nil {
		i.t.Fatalf("parse %s: %v", text, err)
	}
	i.create(resource, object)
}

// A replica is one controller process. A test may set the fields from flags to intercept before it calls start.
type replica struct {
	t    *testing.T
	name string

	flags     []string // additional command-line flags
	host      manager.Host
	wiring    manager.Wiring
	intercept interceptor

	link              *apiserver.Link // the connection to the API server
	transport         *http.Transport
	ops, hooks, debug *pipeListener // the ports for metrics and probes, the webhook, and /debug

	stop   context.CancelFunc // acts like SIGTERM
	exited chan struct{}
	err    error // the result of manager.Run, once exited is closed

	mu       sync.Mutex
	requests []*http.Request
}

// An interceptor sees each API request of a replica. It calls next to pass the request on to the server.
type interceptor func(request *http.Request, next http.RoundTripper) (*http.Response, error)

func (i *installation) newReplica(t *testing.T, name string) *replica {
	t.Helper()
	r := &replica{
		t: t, name: name, wiring: start, link: i.server.Connect(name), exited: make(chan struct{}),
		ops: newPipeListener(), hooks: newPipeListener(), debug: newPipeListener(),
	}
	r.transport = &http.Transport{DialContext: r.link.Dial}
	i.replicas = append(i.replicas, r)
	return r
}

func (r *replica) start() {
	r.t.Helper()
	flags := []string{"--pod-name=" + r.name, "--entrypoint-image=registry.example.com/millrace", "--leader-elect=false"}
	cfg, err := configtest.FromFlags(append(flags, r.flags...))
	if err != nil {
		r.t.Fatal(err)
	}
	cfg.Version = "v1.2.3"
	listeners := map[string]net.Listener{cfg.Bind: r.ops, cfg.WebhookBind: r.hooks, cfg.DebugBind: r.debug}
	r.host.Listen = func(_ context.Context, _, address string) (net.Listener, error) { return listeners[address], nil }
	ctx, stop := context.WithCancel(r.t.Context())
	r.stop = stop
	go func() {
		defer close(r.exited)
		r.err = manager.Run(ctx, cfg, &rest.Config{Host: "http://apiserver", Transport: r}, r.host, r.wiring)
	}()
}

func (r *replica) shutDown() {
	r.t.Helper()
	r.stop()
	<-r.exited
	if r.err != nil {
		r.t.Errorf("the replica %s exited with an error: %v", r.name, r.err)
	}
	r.link.Disconnect()
	r.transport.CloseIdleConnections()
}

// wantFailure checks that the replica exits within a minute, with an error that contains the text.
func (r *replica) wantFailure(text string) {
	r.t.Helper()
	select {
	case <-r.exited:
	case <-time.After(time.Minute):
		r.t.Fatalf("the replica still runs after a minute, want it to exit with the error %q", text)
	}
	if r.err == nil || !strings.Contains(r.err.Error(), text) {
		r.t.Errorf("the replica exited with the error %v, want one that contains %q", r.err, text)
	}
	r.err = nil
}

// RoundTrip records an API request and sends it.
func (r *replica) RoundTrip(request *http.Request) (*http.Response, error) {
	r.mu.Lock()
	r.requests = append(r.requests, request)
	r.mu.Unlock()
	if r.intercept != nil {
		return r.intercept(request, r.transport)
	}
	return r.transport.RoundTrip(request)
}

// sent returns the API requests that the replica has sent so far. It includes only those whose "METHOD URL" string contains every given word.
func (r *replica) sent(words ...string) (requests []*http.Request) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, request := range r.requests {
		if matches(request, words...) {
			requests = append(requests, request)
		}
	}
	return requests
}

func matches(request *http.Request, words ...string) bool {
	line := request.Method + " " + request.URL.String()
	return !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(line, word) })
}

func (r *replica) wantRequest(words ...string) {
	r.t.Helper()
	if len(r.sent(words...)) == 0 {
		r.t.Errorf("the replica %s sent no API request with %q, want at least one", r.name, words)
	}
}

func (r *replica) wantNoRequest(words ...string) {
	r.t.Helper()
	if sent := r.sent(words...); len(sent) > 0 {
		r.t.Errorf("the replica %s sent %s %s, want no API request with %q", r.name, sent[0].Method, sent[0].URL, words)
	}
}

// probe returns the status and body of a GET on the health and metrics port.
func (r *replica) probe(path string) string {
	r.t.Helper()
	return r.get(r.ops, path)
}

func (r *replica) get(port *pipeListener, path string) string {
	r.t.Helper()
	client := http.Client{Transport: &http.Transport{DialContext: port.dial, DisableKeepAlives: true}, Timeout: time.Second}
	resp, err := client.Get("http://millrace" + path)
	if err != nil {
		r.t.Fatal(err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		r.t.Fatalf("GET %s: %v", path, err)
	}
	return resp.Status + " " + strings.TrimSpace(string(body))
}

// wants probes the path, and checks that the response starts with status and contains all the words.
func (r *replica) wants(path, status string, words ...string) {
	r.t.Helper()
	got := r.probe(path)
	if !strings.HasPrefix(got, status) {
		r.t.Errorf("GET %s: got %.500q, want %s", path, got, status)
	}
	for _, word := range words {
		if !strings.Contains(got, word) {
			r.t.Errorf("GET %s: got %.500q, want it to contain %q", path, got, word)
		}
	}
}

func (r *replica) metric(series string) string {
	r.t.Helper()
	return metricValue(r.probe("/metrics"), series)
}

// metricValue returns the value of a series on a /metrics page, or "" if there is no such series.
func metricValue(page, series string) string {
	_, after, _ := strings.Cut(page, "\n"+series+" ")
	value, _, _ := strings.Cut(after, "\n")
	return value
}

func (r *replica) wantMetric(series, want string) {
	r.t.Helper()
	if got := r.metric(series); got != want {
		r.t.Errorf("the replica %s reports %s = %q, want %q", r.name, series, got, want)
	}
}

// pipeListener is an in-memory net.Listener, which works with the virtual time of testing/synctest.
type pipeListener struct {
	conns chan net.Conn
	over  chan struct{}
}

func newPipeListener() *pipeListener { return &pipeListener{make(chan net.Conn), make(chan struct{})} }

func (p *pipeListener) Accept() (net.Conn, error) {
	select {
	case c := <-p.conns:
		return c, nil
	case <-p.over:
		return nil, net.ErrClosed
	}
}

func (p *pipeListener) Close() error {
	select {
	case <-p.over:
	default:
		close(p.over)
	}
	return nil
}

func (p *pipeListener) Addr() net.Addr { return &net.UnixAddr{Name: "pipes"} }

func (p *pipeListener) dial(ctx context.Context, _, _ string) (net.Conn, error) {
	here, there := net.Pipe()
	select {
	case p.conns <- there:
		return here, nil
	case <-p.over:
		return nil, errors.New("connection refused")
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}
