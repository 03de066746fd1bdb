package oracle

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"millrace/fifo"
	"millrace/indexer"
	"millrace/reflector"
	"millrace/transform"
	"millrace/wire"
)

// packAfter is short enough that every cached object is compressed during a one-second pause in the script.
const packAfter = 400 * time.Millisecond

// startMillrace starts a simulated API server and a Millrace informer (reflector, FIFO and indexer) that watches it.
func startMillrace(t *testing.T, sc script, resync time.Duration) *side {
	t.Helper()
	s := &side{server: serve(t, sc.server), eventRecorder: newEventRecorder()}
	r := s.Resource
	x := indexer.New(r.Resource)
	label := indexer.AddIndex(x, "label", indexer.Label(r.label))
	owner := indexer.AddIndex(x, "owner", indexer.OwnerUID)
	f := fifo.New(x, fifo.Config{MaxInitialBacklog: 2, Transform: transform.Chain(s.refuseOnce, transform.Default())})
	cfg := reflector.Config{Format: wire.JSON, ResyncPeriod: resync, Rand: rand.NewPCG(1, 1)}
	if r.typed {
		cfg.Format = wire.Protobuf
	}
	if sc.ours.Facets {
		cfg.Facets = r.facets
	}
	cfg.Room = f.Room
	handlers := []func(indexer.Change){s.onMillraceChange}
	var packer *indexer.Packer
	if sc.ours.Packed {
		packer = indexer.NewPacker(x, indexer.PackConfig{After: packAfter, Every: packAfter / 4, InitialBatch: 2})
		handlers = append(handlers, packer.Handle)
	}
	stages := []func(context.Context) error{
		reflector.New(s.ourClient(t), r.Resource, f, cfg).Run,
		func(ctx context.Context) error { return x.Run(ctx, f, handlers...) },
	}
	if packer != nil {
		stages = append(stages, packer.Run)
	}
	decoded := fieldsMemo[string]{}
	s.snapshot = func() cacheSnapshot { return r.millraceSnapshot(t, x, label, owner, sc.ours, decoded) }
	stop := runAll(t, stages)
	s.stop = func() {
		stop()
		s.responses["packed"] += int(x.Stats().Packs)
		s.responses["unpacked"] += int(x.Stats().Unpacks)
	}
	return s
}

// runAll runs each stage in a goroutine until stop is called.
func runAll(t *testing.T, stages []func(context.Context) error) (stop func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(quietContext(t))
	done := make(chan error, len(stages))
	for _, run := range stages {
		go func() { done <- run(ctx) }()
	}
	return func() {
		cancel()
		for range stages {
			must(t, <-done)
		}
	}
}

func (s *side) refuseOnce(o *wire.Object) (*wire.Object, error) {
	if s.rejects(o.ResourceVersion()) {
		return nil, errRefused
	}
	return o, nil
}

func (s *server) ourClient(t *testing.T) rest.Interface {
	t.Helper()
	gv := s.Resource.GroupVersion()
	scheme := runtime.NewScheme()
	metav1.AddToGroupVersion(scheme, gv)
	metav1.AddToGroupVersion(scheme, schema.GroupVersion{Version: "v1"})
	cfg := s.Resource.restConfig()
	cfg.APIPath = "/apis"
	if gv.Group == "" {
		cfg.APIPath = "/api"
	}
	cfg.GroupVersion = &gv
	cfg.NegotiatedSerializer = serializer.NewCodecFactory(scheme).WithoutConversion()
	client, err := rest.RESTClientForConfigAndClient(cfg, s.client())
	must(t, err)
	return client
}

func (s *side) onMillraceChange(c indexer.Change) {
	if c.Resync || c.Old != nil && c.New != nil && c.Old.ResourceVersion() == c.New.ResourceVersion() {
		s.recordRedelivery(c.Key)
		return
	}
	o := c.Object()
	s.recordEvent(c.Key, handlerEvent{
		What: map[indexer.ChangeType]string{indexer.Created: "added", indexer.Updated: "updated", indexer.Deleted: "deleted"}[c.Type],
		UID:  o.UID(), Version: o.ResourceVersion(), Unknown: c.FinalStateUnknown, Merged: c.Merged > 0,
	})
}

func (r resource) millraceSnapshot(t *testing.T, x *indexer.Indexer, label *indexer.Index[string], owner *indexer.Index[types.UID],
	with extras, decoded fieldsMemo[string],
) cacheSnapshot {
	t.Helper()
	h := newCacheSnapshot()
	for _, o := range x.Objects("") {
		h.Objects[o.Key()] = decoded.get(string(o.Bytes()), func() map[string]any { return r.decodeFields(t, o) })
		for _, f := range r.facets {
			h.Facets[o.Key()] = append(h.Facets[o.Key()], f.String()+": "+ourFacet(o, f, h.Objects[o.Key()], with))
		}
	}
	for _, value := range r.values {
		h.Found["label "+value] = texts(label.Keys(value))
	}
	for _, uid := range r.owners() {
		h.Found["owner "+string(uid)] = texts(owner.Keys(uid))
	}
	return h
}

func texts(keys []types.NamespacedName) []string {
	all := []string{}
	for _, key := range keys {
		all = append(all, key.String())
	}
	slices.Sort(all) // "namespace/name" strings sort differently from (namespace, name) pairs
	return all
}

// decodeFields returns the fields of o as a map. If r.typed is set, it decodes o into a Pod first.
func (r resource) decodeFields(t *testing.T, o *wire.Object) map[string]any {
	t.Helper()
	if r.typed {
		pod, err := wire.Decode[*corev1.Pod](o)
		must(t, err)
		return fieldsOf(t, pod)
	}
	fields, err := wire.Decode[map[string]any](o)
	must(t, err)
	return fields
}

// ourFacet returns a field value that Millrace extracted from the raw object without decoding it (a facet). If extraction is
// disabled, it reads the value from the decoded object.
func ourFacet(o *wire.Object, f wire.Facet, fields map[string]any, with extras) string {
	values, known := o.FacetValues(f)
	switch {
	case known != with.Facets:
		return fmt.Sprintf("known: %t", known)
	case known:
		return strings.Join(values, ", ")
	}
	return referenceFacet(fields, f.String())
}
