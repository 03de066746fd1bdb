package oracle

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/dynamic/dynamicinformer"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/cache"
)

// startClientGo starts an API server and a client-go informer that watches it.
func startClientGo(t *testing.T, k serverConfig, resync time.Duration) *side {
	t.Helper()
	s := &side{server: serve(t, k), eventRecorder: newEventRecorder()}
	informer := s.clientGoInformer(t, resync)
	must(t, informer.SetTransform(s.clientGoTransform))
	_, err := informer.AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc: func(o any) {
			s.recordEvent(keyOf(o), newEvent("added", o))
		},
		UpdateFunc: s.onClientGoUpdate,
		DeleteFunc: s.onClientGoDelete,
	})
	must(t, err)
	converted := fieldsMemo[any]{}
	s.snapshot = func() cacheSnapshot { return k.Resource.clientGoSnapshot(t, informer.GetIndexer(), converted) }

	ctx, cancel := context.WithCancel(quietContext(t))
	done := make(chan struct{})
	go func() {
		defer close(done)
		informer.RunWithContext(ctx)
	}()
	s.stop = func() {
		cancel()
		<-done
	}
	return s
}

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}

// clientGoInformer returns a client-go Pod informer if the resource under test has a Go type, and a dynamic informer otherwise.
func (s *side) clientGoInformer(t *testing.T, resync time.Duration) cache.SharedIndexInformer {
	t.Helper()
	r := s.Resource
	indexers := cache.Indexers{"label": r.theirLabel, "owner": theirOwners}
	if !r.typed {
		client, err := dynamic.NewForConfigAndClient(r.restConfig(), s.client())
		must(t, err)
		return dynamicinformer.NewFilteredDynamicInformer(client, r.GroupVersionResource, "", resync, indexers, nil).Informer()
	}
	client, err := corev1client.NewForConfigAndClient(r.restConfig(), s.client())
	must(t, err)
	return cache.NewSharedIndexInformer(cache.ToListWatcherWithWatchListSemantics(&cache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, opts metav1.ListOptions) (runtime.Object, error) {
			return client.Pods("").List(ctx, opts)
		},
		WatchFuncWithContext: func(ctx context.Context, opts metav1.ListOptions) (watch.Interface, error) {
			return client.Pods("").Watch(ctx, opts)
		},
	}, client), &corev1.Pod{}, resync, indexers)
}

func (r resource) theirLabel(o any) ([]string, error) {
	value, has := o.(metav1.Object).GetLabels()[r.label]
	if !has {
		return nil, nil
	}
	return []string{value}, nil
}

func theirOwners(o any) (uids []string, err error) {
	for _, owner := range o.(metav1.Object).GetOwnerReferences() {
		uids = append(uids, string(owner.UID))
	}
	return uids, nil
}

const lastApplied = "kubectl.kubernetes.io/last-applied-configuration"

var errRefused = errors.New("injected transform error")

// clientGoTransform strips the same fields as transform.Default. It returns an error for the resourceVersions at which
// the test scenario injects a transform failure.
func (s *side) clientGoTransform(o any) (any, error) {
	if s.rejects(o.(metav1.Object).GetResourceVersion()) {
		return nil, errRefused
	}
	switch o := o.(type) {
	case *unstructured.Unstructured:
		unstructured.RemoveNestedField(o.Object, "metadata", "managedFields")
		unstructured.RemoveNestedField(o.Object, "metadata", "annotations", lastApplied)
	case *corev1.Pod:
		o.ManagedFields = nil
		delete(o.Annotations, lastApplied)
	}
	return o, nil
}

func keyOf(o any) types.NamespacedName {
	m := o.(metav1.Object)
	return types.NamespacedName{Namespace: m.GetNamespace(), Name: m.GetName()}
}

func newEvent(what string, o any) handlerEvent {
	m := o.(metav1.Object)
	return handlerEvent{What: what, UID: m.GetUID(), Version: m.GetResourceVersion()}
}

func (s *side) onClientGoUpdate(before, after any) {
	was, is := newEvent("deleted", before), newEvent("updated", after)
	switch {
	case was.UID != is.UID:
		s.recordException(recreateIsNotUpdate)
		is.What = "added"
	case was.Version == is.Version:
		s.recordRedelivery(keyOf(after))
		return
	}
	s.recordEvent(keyOf(after), is)
}

func (s *side) onClientGoDelete(o any) {
	tombstone, unknown := o.(cache.DeletedFinalStateUnknown)
	if unknown {
		o = tombstone.Obj
	}
	t := newEvent("deleted", o)
	t.Unknown = unknown
	s.recordEvent(keyOf(o), t)
}

func (r resource) clientGoSnapshot(t *testing.T, x cache.Indexer, converted fieldsMemo[any]) cacheSnapshot {
	t.Helper()
	h := newCacheSnapshot()
	for _, o := range x.List() {
		fields := converted.get(o, func() map[string]any { return fieldsOf(t, o) })
		h.Objects[keyOf(o)] = fields
		for _, f := range r.facets {
			h.Facets[keyOf(o)] = append(h.Facets[keyOf(o)], f.String()+": "+referenceFacet(fields, f.String()))
		}
	}
	for _, value := range r.values {
		h.Found["label "+value] = clientGoIndexKeys(t, x, "label", value)
	}
	for _, uid := range r.owners() {
		h.Found["owner "+string(uid)] = clientGoIndexKeys(t, x, "owner", string(uid))
	}
	return h
}

func clientGoIndexKeys(t *testing.T, x cache.Indexer, index, value string) []string {
	t.Helper()
	found, err := x.IndexKeys(index, value)
	must(t, err)
	slices.Sort(found)
	return append([]string{}, found...)
}

// fieldsOf converts a decoded object to a map for comparison. For a Pod it adds the protobuf encoding, because
// JSON loses details such as fractional seconds.
func fieldsOf(t *testing.T, o any) map[string]any {
	t.Helper()
	switch o := o.(type) {
	case *unstructured.Unstructured:
		return o.Object
	case *corev1.Pod:
		fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(o)
		must(t, err)
		raw, err := o.Marshal()
		must(t, err)
		fields["protobuf"] = string(raw)
		return fields
	}
	t.Fatalf("unexpected object type %T", o)
	return nil
}
