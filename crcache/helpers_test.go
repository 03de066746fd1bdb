package crcache_test

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"millrace/crcache"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
	"millrace/test/util/testserver"
)

func TestMain(m *testing.M) {
	// client-go's second error handler limits its rate by the real clock, so it would sleep for decades under synctest.
	utilruntime.ErrorHandlers = utilruntime.ErrorHandlers[:1] //nolint:reassign // The variable is exported so that callers can replace it.
	log.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard())
	os.Exit(m.Run())
}

var widgets = schema.GroupVersionResource{Group: "example.com", Version: "v1", Resource: "widgets"}

// Widget is a custom resource.
type Widget struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`

	Spec   corev1.PodSpec   `json:"spec"`
	Status corev1.PodStatus `json:"status"`
}

func (w *Widget) DeepCopyObject() runtime.Object {
	return &Widget{w.TypeMeta, *w.DeepCopy(), *w.Spec.DeepCopy(), *w.Status.DeepCopy()}
}

type WidgetList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata"`

	Items []Widget `json:"items"`
}

func (l *WidgetList) DeepCopyObject() runtime.Object {
	return &WidgetList{l.TypeMeta, l.ListMeta, slices.Clone(l.Items)} // only empty lists are copied
}

// bytesCache stores every kind of these tests as bytes.
var bytesCache = crcache.For(&corev1.Pod{}, &corev1.Node{}, &Widget{})

func newServer(t *testing.T, config apiserver.Config) *testserver.Server {
	t.Helper()
	config.Custom = []*apiserver.Resource{apiserver.Custom(widgets, "Widget", func() any { return &Widget{} })}
	return testserver.Start(t, config)
}

// withKinds adds a Scheme and a Mapper for the kinds of these tests.
func withKinds(opts cache.Options) cache.Options {
	opts.Scheme = runtime.NewScheme()
	utilruntime.Must(corev1.AddToScheme(opts.Scheme))
	opts.Scheme.AddKnownTypes(widgets.GroupVersion(), &Widget{}, &WidgetList{})
	metav1.AddToGroupVersion(opts.Scheme, widgets.GroupVersion())
	mapper := meta.NewDefaultRESTMapper(nil)
	for _, suffix := range []string{"", "List"} {
		mapper.Add(corev1.SchemeGroupVersion.WithKind("Pod"+suffix), meta.RESTScopeNamespace)
		mapper.Add(corev1.SchemeGroupVersion.WithKind("Secret"+suffix), meta.RESTScopeNamespace)
		mapper.Add(corev1.SchemeGroupVersion.WithKind("Node"+suffix), meta.RESTScopeRoot)
		mapper.Add(widgets.GroupVersion().WithKind("Widget"+suffix), meta.RESTScopeNamespace)
	}
	opts.Mapper = mapper
	return opts
}

func newCache(t *testing.T, s *testserver.Server, create cache.NewCacheFunc, opts cache.Options) cache.Cache {
	t.Helper()
	c, err := create(s.Config(), withKinds(opts))
	require.NoError(t, err)
	return c
}

func startCache(t *testing.T, s *testserver.Server, create cache.NewCacheFunc, opts cache.Options) cache.Cache {
	t.Helper()
	c := newCache(t, s, create, opts)
	s.Go(c.Start)
	synctest.Wait()
	return c
}

// pass lets time pass in a synctest bubble.
func pass(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

func within(t *testing.T, d time.Duration) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), d)
	t.Cleanup(cancel)
	return ctx
}

// A call is one call of an event handler.
type call struct {
	Type     string
	Old, New client.Object
}

// A recorder is an event handler that records its calls for each key.
type recorder struct {
	registration toolscache.ResourceEventHandlerRegistration

	mu    sync.Mutex
	calls map[string][]call
}

func record(t *testing.T, c cache.Cache, kind client.Object) *recorder {
	t.Helper()
	informer, err := c.GetInformer(t.Context(), kind, cache.BlockUntilSynced(false))
	require.NoError(t, err)
	r := &recorder{}
	r.registration, err = informer.AddEventHandler(r)
	require.NoError(t, err)
	return r
}

func (r *recorder) OnAdd(o any, initial bool) {
	r.add(map[bool]string{true: "initial", false: "add"}[initial], nil, o)
}

func (r *recorder) OnUpdate(old, o any) { r.add("update", old, o) }

func (r *recorder) OnDelete(o any) {
	if tombstone, ok := o.(toolscache.DeletedFinalStateUnknown); ok {
		r.add("tombstone "+tombstone.Key, tombstone.Obj, nil)
	} else {
		r.add("delete", o, nil)
	}
}

func (r *recorder) add(what string, old, o any) {
	c := call{Type: what}
	c.Old, _ = old.(client.Object)
	c.New, _ = o.(client.Object)
	key := c.New
	if key == nil {
		key = c.Old
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.calls == nil {
		r.calls = map[string][]call{}
	}
	r.calls[client.ObjectKeyFromObject(key).String()] = append(r.calls[client.ObjectKeyFromObject(key).String()], c)
}

// take returns the calls since the previous take.
func (r *recorder) take() (calls map[string][]call) {
	r.mu.Lock()
	defer r.mu.Unlock()
	calls, r.calls = r.calls, nil
	return calls
}

// summary is like take, but returns only the key and the type of each call.
func (r *recorder) summary() (lines []string) {
	calls := r.take()
	for _, key := range slices.Sorted(maps.Keys(calls)) {
		for _, c := range calls[key] {
			lines = append(lines, fmt.Sprint(key, " ", c.Type))
		}
	}
	return lines
}
