package resolver

import (
	"context"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/cache"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/engine/resolution"
)

// inMemory is a transport that calls a handler, so no URL in these tests reaches a network.
type inMemory http.HandlerFunc

func (handler inMemory) RoundTrip(req *http.Request) (*http.Response, error) {
	recorder := httptest.NewRecorder()
	handler(recorder, req)
	if err := req.Context().Err(); err != nil {
		return nil, err
	}
	resp := recorder.Result()
	resp.Request = req
	return resp, nil
}

type fixture struct {
	*Service

	tb        testing.TB
	namespace string
	objects   map[string]any // the fake API server's objects, keyed by NAMESPACE/RESOURCE/NAME
	requests  atomic.Int32   // the number of requests to the remote server
	runs      int
}

func newFixture(tb testing.TB, remote http.HandlerFunc) *fixture {
	tb.Helper()
	f := &fixture{tb: tb, namespace: "team", objects: map[string]any{}}
	core := typedcorev1.NewForConfigOrDie(&rest.Config{Host: "api.test", QPS: -1, Transport: inMemory(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		switch object := f.objects[strings.TrimPrefix(r.URL.Path, "/api/v1/namespaces/")].(type) {
		case nil:
			w.WriteHeader(http.StatusNotFound)
		case http.HandlerFunc:
			object(w, r)
		default:
			if err := json.NewEncoder(w).Encode(object); err != nil {
				tb.Error(err)
			}
		}
	})})
	f.Service = New(Config{Core: core, Namespace: "system", ArtifactHub: "https://hub.test", Transport: inMemory(func(w http.ResponseWriter, r *http.Request) {
		f.requests.Add(1)
		remote(w, r)
	})})
	tb.Cleanup(f.Close)
	return f
}

// pairs parses "key=value key=value". The last value of a key wins.
func pairs(text string) map[string]string {
	parsed := map[string]string{}
	for field := range strings.FieldsSeq(text) {
		key, value, _ := strings.Cut(field, "=")
		parsed[key] = value
	}
	return parsed
}

func (f *fixture) configure(name, data string) {
	f.objects["system/configmaps/"+name] = corev1.ConfigMap{Data: pairs(data)}
	f.configMaps = cache.NewExpiring()
}

func (f *fixture) secret(namespace, name, key, value string) {
	f.objects[namespace+"/secrets/"+name] = corev1.Secret{Type: corev1.SecretTypeDockerConfigJson, Data: map[string][]byte{key: []byte(value)}}
}

// query parses "RESOLVER param=value ..." into a resolution query for a new run.
func (f *fixture) query(ref string) resolution.Query {
	f.runs++
	id := strconv.Itoa(f.runs)
	q := resolution.Query{Run: &metav1.ObjectMeta{Namespace: f.namespace, Name: id, UID: types.UID(id)}, Kind: crds.KindTask, Timeout: 10 * time.Minute}
	q.Ref.Resolver, ref, _ = strings.Cut(ref, " ")
	params := pairs(ref)
	for _, name := range slices.Sorted(maps.Keys(params)) {
		q.Ref.Params = append(q.Ref.Params, crds.Param{Name: name, Value: crds.NewString(params[name])})
	}
	return q
}

// start begins resolving ref for a new run, and returns a function that waits for the result.
func (f *fixture) start(ref string) func() (string, resolution.Outcome) {
	q, enqueued := f.query(ref), make(chan struct{}, 1)
	fetch := f.Hooks(func(types.NamespacedName) { enqueued <- struct{}{} }).Fetch
	data, out, err := fetch(context.Background(), q)
	return func() (string, resolution.Outcome) {
		for out.Pending {
			<-enqueued
			data, out, err = fetch(context.Background(), q)
		}
		if err != nil {
			f.tb.Fatal(err)
		}
		return string(data), out
	}
}

// A testRun resolves several references in each reconcile, as a PipelineRun does.
type testRun struct {
	*fixture

	meta     metav1.Object
	enqueued chan struct{}
}

func (f *fixture) newRun() testRun { return testRun{f, f.query("").Run, make(chan struct{}, 1)} }

// reconcile returns the content or the error of each reference that is not pending.
func (r testRun) reconcile(refs ...string) (results []string) {
	fetch := r.Hooks(func(types.NamespacedName) {
		select {
		case r.enqueued <- struct{}{}:
		default:
		}
	}).Fetch
	for _, ref := range refs {
		q := r.query(ref)
		q.Run, q.Timeout = r.meta, time.Minute
		switch data, out, err := fetch(context.Background(), q); {
		case err != nil:
			r.tb.Fatal(err)
		case out.Err != nil:
			results = append(results, out.Err.Error())
		case !out.Pending:
			results = append(results, string(data))
		}
	}
	return results
}

// resolve reconciles until no reference is pending, and joins the results with spaces.
func (r testRun) resolve(refs ...string) string {
	for {
		if results := r.reconcile(refs...); len(results) == len(refs) {
			return strings.Join(results, " ")
		}
		<-r.enqueued
	}
}

// resolves checks that ref resolves to want, and returns its provenance as "URI ALGORITHM:DIGEST ENTRYPOINT".
func (f *fixture) resolves(ref, want string) string {
	f.tb.Helper()
	got, out := f.start(ref)()
	if out.Err != nil || got != want {
		f.tb.Fatalf("%s: got %.80q, %v; want %.80q", ref, got, out.Err, want)
	}
	source := []string{out.Source.URI}
	for algorithm, digest := range out.Source.Digest {
		source = append(source, algorithm+":"+digest)
	}
	return strings.TrimSpace(strings.Join(append(source, out.Source.EntryPoint), " "))
}

// fails checks that resolving ref fails with want. The error must not contain "canary", which marks secrets and response bodies.
func (f *fixture) fails(ref, want string) {
	f.tb.Helper()
	if _, out := f.start(ref)(); out.Err == nil || !strings.Contains(out.Err.Error(), want) || strings.Contains(out.Err.Error(), "canary") {
		f.tb.Errorf("%s: got error %v, want %q", ref, out.Err, want)
	}
}

func equal[T comparable](tb testing.TB, what string, got, want T) {
	tb.Helper()
	if got != want {
		tb.Errorf("%s: got %v, want %v", what, got, want)
	}
}

func reply(body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, body) }
}

// replies returns a handler that serves the body registered for each full URL, or 404.
func replies(bodies map[string]string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if body, ok := bodies[r.URL.String()]; ok {
			reply(body)(w, r)
		} else {
			http.Error(w, "canary", http.StatusNotFound)
		}
	}
}

func status(code int) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(code) }
}

func hang(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }
