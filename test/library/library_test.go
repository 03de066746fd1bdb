// Package library_test tests the informer pipeline as an external module would use it: through the exported API
// only, against a simulated API server, in JSON and protobuf.
package library_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/klog/v2"
	"k8s.io/klog/v2/textlogger"

	"millrace/fifo"
	"millrace/indexer"
	"millrace/reflector"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/testserver"
	"millrace/transform"
	"millrace/wire"
)

const (
	annotation = "example.com/owner"
	ownerPath  = `metadata.annotations["example.com/owner"]`
)

// informer describes a pod informer to run.
type informer struct {
	config    reflector.Config
	transform transform.Func
	index     func(*wire.Object, func(string))
	noPods    bool
	resource  string // the default is "pods"
}

// outcome is the state of an informer after its initial list.
type outcome struct {
	store  *indexer.Indexer
	index  *indexer.Index[string]
	synced bool
	log    string
	err    error
}

func (i informer) run(t *testing.T) (out outcome) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		server := testserver.Start(t, apiserver.Config{})
		if !i.noPods {
			createPod(t, server, "web", map[string]string{annotation: "alice", "other": "x"})
			createPod(t, server, "db", nil)
		}
		client := typedcorev1.NewForConfigOrDie(server.Config())
		out.store = indexer.New("pods")
		if i.index != nil {
			out.index = indexer.AddIndex(out.store, "test", i.index)
		}
		deltas := fifo.New(out.store, fifo.Config{Transform: i.transform})
		source := reflector.New(client.RESTClient(), cmp.Or(i.resource, "pods"), deltas, i.config)

		var log strings.Builder
		ctx, stop := context.WithCancel(klog.NewContext(t.Context(), textlogger.NewLogger(textlogger.NewConfig(textlogger.Output(&log)))))
		var group errgroup.Group
		group.Go(func() error { return source.Run(ctx) })
		group.Go(func() error { return out.store.Run(ctx, deltas) })
		synctest.Wait()
		select {
		case <-out.store.Synced():
			out.synced = true
		default:
		}
		stop()
		out.err = group.Wait()
		out.log = log.String()
	})
	return out
}

func createPod(t *testing.T, server *testserver.Server, name string, annotations map[string]string) {
	t.Helper()
	pod := &corev1.Pod{Namespace: "default", Name: name, Annotations: annotations}
	pod.Spec.Containers = []corev1.Container{{Name: "main", Image: "busybox"}}
	pod.Spec.NodeSelector, pod.Spec.Hostname = annotations, annotations[annotation]
	if _, err := server.Actor("user").Create("pods", pod); err != nil {
		t.Fatal(err)
	}
}

func TestIndexLookupsWorkWithEveryEncodingAndTransform(t *testing.T) {
	informers := map[string]informer{"Annotation": {index: indexer.Annotation(annotation)}}
	for name, facet := range map[string]wire.Facet{
		"NewFacet annotation":   wire.NewFacet(ownerPath),
		"NewFacet field":        wire.NewFacet("spec.hostname"),
		"NewFacetOf annotation": wire.NewFacetOf[corev1.Pod](ownerPath),
		"NewFacetOf field":      wire.NewFacetOf[corev1.Pod]("spec.hostname"),
		"NewFacetOf map":        wire.NewFacetOf[corev1.Pod](`spec.nodeSelector["example.com/owner"]`),
	} {
		informers[name] = informer{config: reflector.Config{Facets: []wire.Facet{facet}}, index: func(o *wire.Object, add func(string)) {
			if value, known := o.Facet(facet); value != "" || !known {
				add(value)
			}
		}}
	}
	typed := transform.Typed(func(pod *corev1.Pod) { pod.Spec = corev1.PodSpec{} })
	transforms := map[string]transform.Func{
		"none": nil, "Default": transform.Default(), "Typed": typed, "Chain": transform.Chain(transform.Default(), typed, typed),
	}
	for name, i := range informers {
		for transformName, fn := range transforms {
			for _, format := range []wire.Format{wire.JSON, wire.Protobuf} {
				t.Run(fmt.Sprint(name, "/", transformName, "/", format), func(t *testing.T) {
					i.transform, i.config.Format = fn, format
					out := i.run(t)
					if got := fmt.Sprint(out.index.Keys("alice")); out.err != nil || got != "[default/web]" || out.index.Values() != 1 {
						t.Errorf("index has %s for alice and %d values, want [default/web] and 1 (error: %v)", got, out.index.Values(), out.err)
					}
					wantFallback := name == "NewFacet field" && format == wire.Protobuf
					if strings.Contains(out.log, "requesting JSON") != wantFallback {
						t.Errorf("want fallback to JSON: %t, got log %q", wantFallback, out.log)
					}
				})
			}
		}
	}
}

func TestProtobufInformerFailsAtStartupIfItsTransformRequiresJSON(t *testing.T) {
	for want, fn := range map[error]transform.Func{
		wire.ErrPath:        transform.Chain(transform.Default(), transform.Cut(wire.Path{"spec", "containers"})),
		wire.ErrNoUnmarshal: transform.Typed(func(*map[string]any) {}),
	} {
		for _, c := range []struct{ noPods, paged bool }{{false, false}, {false, true}, {true, false}, {true, true}} {
			i := informer{config: reflector.Config{Format: wire.Protobuf, PagedListOnly: c.paged}, transform: fn, noPods: c.noPods}
			if out := i.run(t); !errors.Is(out.err, want) || out.synced {
				t.Errorf("%+v: got error %v, synced %t; want %v before syncing", c, out.err, out.synced, want)
			}
			i.config.Format = wire.JSON
			if out := i.run(t); out.err != nil || !out.synced {
				t.Errorf("%+v in JSON: got error %v, synced %t", c, out.err, out.synced)
			}
		}
	}
}

func TestObjectRejectedByTransformIsLoggedAndNotCached(t *testing.T) {
	out := informer{transform: func(o *wire.Object) (*wire.Object, error) {
		if o.Key().Name == "web" {
			return nil, errors.New("too large")
		}
		return o, nil
	}}.run(t)
	if got := fmt.Sprint(slices.Collect(out.store.Keys())); out.err != nil || got != "[default/db]" {
		t.Errorf("cache has %s, want [default/db] (error: %v)", got, out.err)
	}
	if want := "transform default/web: too large"; !strings.Contains(out.log, want) {
		t.Errorf("log %q does not contain %q", out.log, want)
	}
}
