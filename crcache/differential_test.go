package crcache_test

import (
	"cmp"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"millrace/crcache"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/race"
	"millrace/test/util/require"
	"millrace/test/util/testserver"
)

var (
	firstSeed = flag.Uint64("from", 24, "the first seed of the differential test")
	seedCount = flag.Uint64("seeds", 24, "the number of seeds of the differential test")
)

// endOfSeeds returns the seed after the last one. With -short, each view gets one seed, or only two views do under the race detector.
func endOfSeeds() uint64 {
	if testing.Short() {
		return *firstSeed + uint64(race.Pick(len(views()), 2))
	}
	return *firstSeed + *seedCount
}

// The stock cache and the byte cache watch one server, with random options, writes and faults.
// Their reads must always be equal, and so must their events, unless a fault made the two relist at different times.
func TestCacheBehavesLikeTheStockCache(t *testing.T) {
	for seed := *firstSeed; seed < endOfSeeds(); seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				d := newDifferential(t, seed)
				for range 10 {
					d.step()
					d.compareReads()
				}
			})
		})
	}
}

// A view is one way to read one resource.
type view struct {
	resource string
	object   client.Object
	list     client.ObjectList
}

func views() (all []view) {
	untyped := func(resource string, gvk schema.GroupVersionKind) {
		for _, v := range []view{
			{resource, &unstructured.Unstructured{}, &unstructured.UnstructuredList{}},
			{resource, &metav1.PartialObjectMetadata{}, &metav1.PartialObjectMetadataList{}},
		} {
			v.object.GetObjectKind().SetGroupVersionKind(gvk)
			v.list.GetObjectKind().SetGroupVersionKind(gvk.GroupVersion().WithKind(gvk.Kind + "List"))
			all = append(all, v)
		}
	}
	untyped("pods", corev1.SchemeGroupVersion.WithKind("Pod"))
	untyped("widgets", widgets.GroupVersion().WithKind("Widget"))
	pods := view{"pods", &corev1.Pod{}, &corev1.PodList{}}
	return append(all, pods, view{"widgets", &Widget{}, &WidgetList{}}, view{"nodes", &corev1.Node{}, &corev1.NodeList{}}, pods)
}

type differential struct {
	view
	t        *testing.T
	random   *rand.Rand
	server   *testserver.Server
	faults   *faults
	caches   [2]cache.Cache // the stock cache, and then ours
	handlers [][2]*recorder
	replayed []map[string]client.Object // what each of our handlers has been told
	indexes  []string
}

func pick[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

func newDifferential(t *testing.T, seed uint64) *differential {
	t.Helper()
	d := &differential{view: views()[seed%8], t: t, random: rand.New(rand.NewPCG(seed, 0)), faults: &faults{random: rand.New(rand.NewPCG(seed, 1))}}
	d.server = newServer(t, apiserver.Config{Interference: d.faults})
	d.write(250) // enough objects to train a compression dictionary
	opts := d.randomOptions()
	ours := crcache.Config{CompressAfter: pick(d.random, 0, 10*time.Second, time.Hour), DecodedBytes: pick(d.random, 0, 1, 40<<10)}
	d.caches = [2]cache.Cache{newCache(t, d.server, cache.New, opts), newCache(t, d.server, ours.For(d.object), opts)}
	if d.random.IntN(2) == 0 {
		d.addHandler()
		d.addIndex()
	}
	d.compareReads()
	for _, c := range d.caches {
		d.server.Go(c.Start)
	}
	pass(time.Second)
	d.compareReads()
	d.compareEvents(true)
	return d
}

func selector(text string) labels.Selector {
	s, err := labels.Parse(text)
	if err != nil {
		panic(err)
	}
	return s
}

func (d *differential) randomConfig() (c cache.Config) {
	c.LabelSelector = pick(d.random, nil, nil, nil, labels.Everything(), selector("color!=red"), selector("size"))
	c.FieldSelector = pick(d.random, nil, nil, nil, fields.OneTermNotEqualSelector("metadata.name", "o1"))
	c.UnsafeDisableDeepCopy = pick(d.random, nil, nil, new(false), new(true))
	if n := d.random.IntN(9); n < 3 {
		c.Transform = func(o any) (any, error) {
			object, _ := o.(client.Object)
			object.SetAnnotations(nil)
			object.SetLabels(labels.Merge(object.GetLabels(), labels.Set{"size": fmt.Sprint(n)}))
			if object.GetGeneration() == 1 { // so that objects move between the two stores
				object.SetAnnotations(map[string]string{})
			}
			if n == 0 {
				object.SetResourceVersion("")
			}
			return object, nil
		}
	}
	return c
}

func (d *differential) randomNamespaces() map[string]cache.Config {
	var namespaces map[string]cache.Config
	if names := pick(d.random, nil, nil, []string{}, []string{"a"}, []string{"a", "b"}, []string{"a", ""}); names != nil {
		namespaces = map[string]cache.Config{}
		for _, name := range names {
			namespaces[name] = d.randomConfig()
		}
	}
	return namespaces
}

func (d *differential) randomOptions() cache.Options {
	all, one := d.randomConfig(), d.randomConfig()
	opts := cache.Options{
		DefaultLabelSelector: all.LabelSelector, DefaultFieldSelector: all.FieldSelector, DefaultTransform: all.Transform,
		DefaultUnsafeDisableDeepCopy: all.UnsafeDisableDeepCopy, DefaultNamespaces: d.randomNamespaces(), NewInformer: newStockInformer,
	}
	by := cache.ByObject{Label: one.LabelSelector, Field: one.FieldSelector, Transform: one.Transform, UnsafeDisableDeepCopy: one.UnsafeDisableDeepCopy}
	if d.resource != "nodes" {
		by.Namespaces = d.randomNamespaces()
	}
	opts.ByObject = pick(d.random, nil, map[client.Object]cache.ByObject{d.object: by})
	return opts
}

// newStockInformer removes three accidents from the stock informer. A custom resource would keep its TypeMeta if it arrived in
// a paged list, but not in a watch. A stopped metadata watch would leak a goroutine, which synctest rejects.
// And a watch would restart at a random time; if a test closed it within the next second, only the stock informer would relist.
func newStockInformer(lw toolscache.ListerWatcher, o runtime.Object, resync time.Duration, indexers toolscache.Indexers) toolscache.SharedIndexInformer {
	stock := toolscache.ToListerWatcherWithContext(lw)
	return toolscache.NewSharedIndexInformer(&toolscache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, opts metav1.ListOptions) (runtime.Object, error) {
			list, err := stock.ListWithContext(ctx, opts)
			if typed, ok := list.(*WidgetList); ok {
				for n := range typed.Items {
					typed.Items[n].TypeMeta = metav1.TypeMeta{}
				}
			}
			return list, err
		},
		WatchFuncWithContext: func(ctx context.Context, opts metav1.ListOptions) (watch.Interface, error) {
			opts.TimeoutSeconds = nil
			w, err := stock.WatchWithContext(ctx, opts)
			if err == nil {
				context.AfterFunc(ctx, func() {
					for range w.ResultChan() {
						continue
					}
				})
			}
			return w, err
		},
	}, o, resync, indexers)
}

// randomKey prefers a few keys, so that they change repeatedly.
func (d *differential) randomKey() types.NamespacedName {
	key := types.NamespacedName{Namespace: pick(d.random, "a", "a", "b", "c"), Name: fmt.Sprint("o", d.random.IntN(pick(d.random, 3, 300, 300)))}
	if d.resource == "nodes" {
		key.Namespace = ""
	}
	return key
}

func (d *differential) write(count int) {
	for range count {
		key := d.randomKey()
		if d.random.IntN(5) == 0 {
			d.server.Remove(d.resource, key)
			continue
		}
		color := pick(d.random, "red", "green", "")
		m := metav1.ObjectMeta{
			Namespace: key.Namespace, Name: key.Name, Generation: d.random.Int64N(3),
			Labels:      pick(d.random, nil, labels.Set{"color": color}, labels.Set{"color": color, "size": fmt.Sprint(d.random.IntN(3))}),
			Annotations: pick(d.random, nil, map[string]string{"note": strings.Repeat("é<", 200), corev1.LastAppliedConfigAnnotation: "{}"}),
			Finalizers:  pick(d.random, nil, []string{"x"}, []string{"x", "y"}),
		}
		spec := corev1.PodSpec{Containers: []corev1.Container{{Name: "c", Args: slices.Repeat([]string{"argument"}, pick(d.random, 20, 21))}}}
		status := corev1.PodStatus{Phase: pick(d.random, "", corev1.PodRunning, corev1.PodFailed)}
		d.server.Put(d.resource, map[string]any{
			"pods": &corev1.Pod{ObjectMeta: m, Spec: spec, Status: status}, "widgets": &Widget{ObjectMeta: m, Spec: spec, Status: status},
			"nodes": &corev1.Node{ObjectMeta: m},
		}[d.resource])
	}
}

func (d *differential) step() {
	sameEvents := true
	switch d.random.IntN(8) {
	case 0:
		d.addHandler()
	case 1:
		d.addIndex()
	case 2:
		d.removeHandler()
	case 3: // both caches resume their watches
		d.server.EndWatches(apiserver.Close)
		d.write(20)
	case 4: // both caches miss the same writes, and relist
		d.faults.set(outage)
		d.server.EndWatches(apiserver.Close)
		pass(time.Second)
		d.write(60)
		d.server.Compact()
		d.faults.set(healthy)
	case 5:
		sameEvents = false
		d.faults.set(flaky)
		for range 20 {
			d.write(3)
			pass(time.Duration(d.random.IntN(2000)) * time.Millisecond)
		}
		d.faults.set(healthy)
	default:
		d.write(40)
	}
	pass(3 * time.Minute)
	d.compareEvents(sameEvents)
}

func (d *differential) addHandler() {
	d.handlers = append(d.handlers, [2]*recorder{record(d.t, d.caches[0], d.object), record(d.t, d.caches[1], d.object)})
	d.replayed = append(d.replayed, map[string]client.Object{})
}

// removeHandler removes the newest handler, and checks that it receives nothing more.
func (d *differential) removeHandler() {
	last := len(d.handlers) - 1
	if last < 1 {
		d.addHandler()
		return
	}
	removed := d.handlers[last]
	d.handlers, d.replayed = d.handlers[:last], d.replayed[:last]
	for n, c := range d.caches {
		informer, err := c.GetInformer(d.t.Context(), d.object)
		require.NoError(d.t, err)
		require.NoError(d.t, informer.RemoveEventHandler(removed[n].registration))
	}
	d.write(10)
	pass(time.Second)
	require.Equal(d.t, removed[1].summary(), nil)
}

func (d *differential) addIndex() {
	field := pick(d.random, "finalizer", "color")
	d.indexes = append(d.indexes, field)
	d.compare("index "+field, func(c cache.Cache) (any, error) {
		return nil, c.IndexField(d.t.Context(), d.object, field, func(o client.Object) []string {
			return map[string][]string{"finalizer": o.GetFinalizers(), "color": {o.GetLabels()["color"]}}[field]
		})
	})
}

// show prints values as JSON, in which nil and empty collections are mostly the same.
func show(t *testing.T, value any) string {
	t.Helper()
	text, err := json.MarshalIndent(value, "", " ")
	require.NoError(t, err)
	return string(text)
}

func (d *differential) compare(what string, read func(cache.Cache) (any, error)) {
	var results [2]string
	for n, c := range d.caches {
		value, err := read(c)
		if results[n] = show(d.t, value); err != nil {
			results[n] = fmt.Sprint(apierrors.ReasonForError(err), " ", strings.ToLower(err.Error()))
		}
	}
	require.Equal(d.t, what+"\n"+results[1], what+"\n"+results[0])
}

func (d *differential) compareReads() {
	for range 30 {
		key := d.randomKey()
		key.Namespace = cmp.Or(key.Namespace, pick(d.random, "", "ignored"))
		d.compare("get "+key.String(), func(c cache.Cache) (any, error) {
			out, _ := d.object.DeepCopyObject().(client.Object)
			return out, c.Get(d.t.Context(), key, out)
		})
	}
	d.compareList(&client.ListOptions{})
	for range 8 {
		d.compareList(&client.ListOptions{
			Namespace:     pick(d.random, "", "", "a", "b", "c"),
			LabelSelector: selector(pick(d.random, "", "color=red", "color=", "color!=red", "!size", "size>0,color", "color in (red,green),size notin (1)")),
			FieldSelector: pick(d.random, nil, nil, nil, fields.Everything(), fields.ParseSelectorOrDie(
				pick(d.random, "color=green", "finalizer=y", "finalizer==x,color=red", "color!=red"))),
			Limit:                 pick[int64](d.random, 0, 0, 0, 3),
			UnsafeDisableDeepCopy: pick(d.random, nil, nil, new(true)),
		})
	}
}

func (d *differential) compareList(opts *client.ListOptions) {
	d.compare(fmt.Sprintf("list %+v with indexes %v", opts, d.indexes), func(c cache.Cache) (any, error) {
		list, _ := d.list.DeepCopyObject().(client.ObjectList)
		if err := c.List(d.t.Context(), list, opts); err != nil {
			return nil, err
		}
		if opts.Limit > 0 { // the stock cache returns any of the matching objects
			return meta.LenList(list), nil
		}
		items := map[string]runtime.Object{}
		err := meta.EachListItem(list, func(o runtime.Object) error {
			object, _ := o.(client.Object)
			items[client.ObjectKeyFromObject(object).String()] = o
			return nil
		})
		return []any{meta.LenList(list), list.GetContinue(), items}, err
	})
}

// compareEvents also checks that each of our events continues from the previous one, and that they add up to the cache.
func (d *differential) compareEvents(same bool) {
	for n, pair := range d.handlers {
		stock, ours, state := pair[0].take(), pair[1].take(), d.replayed[n]
		require.Equal(d.t, pair[1].registration.HasSynced(), pair[0].registration.HasSynced())
		if same {
			require.Equal(d.t, slices.Sorted(maps.Keys(ours)), slices.Sorted(maps.Keys(stock)))
			for key := range stock {
				require.Equal(d.t, strings.Split(show(d.t, ours[key]), "\n"), strings.Split(show(d.t, stock[key]), "\n"))
			}
		}
		for key, calls := range ours {
			for _, c := range calls {
				if c.Type != "delete" { // a deletion has a resourceVersion of its own
					require.Equal(d.t, show(d.t, c.Old), show(d.t, state[key]))
				}
				if state[key] = c.New; c.New == nil {
					delete(state, key)
				}
			}
		}
		list, _ := d.list.DeepCopyObject().(client.ObjectList)
		require.NoError(d.t, d.caches[0].List(d.t.Context(), list, client.UnsafeDisableDeepCopy))
		require.Equal(d.t, len(state), meta.LenList(list))
		require.NoError(d.t, meta.EachListItem(list, func(o runtime.Object) error {
			object, _ := o.(client.Object)
			require.Equal(d.t, show(d.t, state[client.ObjectKeyFromObject(object).String()]), show(d.t, object))
			return nil
		}))
	}
}

type health int

const (
	healthy health = iota
	flaky          // some watches break, and some requests are rejected
	outage         // every request is rejected
)

type faults struct {
	mu     sync.Mutex
	random *rand.Rand
	health health
}

func (f *faults) set(h health) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.health = h
}

func (f *faults) Request(apiserver.Request) apiserver.Verdict {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.health == healthy || f.health == flaky && f.random.IntN(4) > 0 {
		return apiserver.Verdict{}
	}
	return apiserver.Verdict{Reject: pick(f.random, apierrors.NewServiceUnavailable("injected"), apierrors.NewResourceExpired("injected"))}
}

func (f *faults) Event(e apiserver.Event) apiserver.EventVerdict {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.health != flaky || f.random.IntN(map[bool]int{false: 8, true: 300}[e.Initial]) > 0 {
		return apiserver.EventVerdict{}
	}
	return apiserver.EventVerdict{End: pick(f.random, apiserver.Close, apiserver.CloseMidEvent, apiserver.Reset, apiserver.Expire)}
}
