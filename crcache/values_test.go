package crcache_test

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"millrace/crcache"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
	"millrace/test/util/testserver"
)

// Guarantee 6: each seed generates a type and its objects, and reads them under one transform, also in the other forms.
func TestValuesEqualTheStockCachesForGeneratedTypes(t *testing.T) {
	others := slices.Concat(views()[:5], []view{customView[fieldMap](), customView[struct{}](), {"widgets", &selfLabeled{}, &listOf[selfLabeled]{}}})
	for seed := *firstSeed; seed < endOfSeeds(); seed++ {
		for n, v := range append([]view{customView[generated]()}, others...) {
			t.Run(fmt.Sprint(seed, "/", n), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) { compareValues(t, seed, v) })
			})
		}
	}
}

func compareValues(t *testing.T, seed uint64, v view) {
	t.Helper()
	random, s := rand.New(rand.NewPCG(seed, 0)), newServer(t, apiserver.Config{})
	spec := randomStruct(random, 2)
	generatedType = spec.goType
	write := func() {
		for range 8 {
			m := metav1.ObjectMeta{Namespace: "ns", Name: pick(random, "a", "b", "c"), Generation: random.Int64N(2)}
			m.Labels = pick(random, nil, map[string]string{"color": pick(random, "red", "green")})
			switch {
			case random.IntN(6) == 0:
				s.Remove(v.resource, client.ObjectKey{Namespace: "ns", Name: m.Name})
			case v.resource == "pods":
				volume := corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{SizeLimit: new(resource.MustParse("128Mi"))}}
				s.Put("pods", &corev1.Pod{ObjectMeta: m, Spec: corev1.PodSpec{Volumes: []corev1.Volume{{VolumeSource: volume}}}})
			default:
				unknown := strings.Repeat("x", pick(random, 0, 0, 1000))
				s.Put("widgets", fieldMap{"metadata": m, "spec": spec.sample(), "notCopied": pick(random, "", "", "", "x"), "unknown": unknown})
			}
		}
	}
	write()
	var setting atomic.Int64
	all := transforms(&setting)
	opts := cache.Options{DefaultTransform: all[int(seed)%len(all)], NewInformer: newStockInformer}
	stock, ours := startView(t, s, cache.New, opts, v), startView(t, s, crcache.Config{DecodedBytes: random.IntN(2)}.For(v.object), opts, v)
	stockEvents, ourEvents := record(t, stock, v.object), record(t, ours, v.object)
	relist := func() {
		setting.Add(1)
		s.EndWatches(apiserver.Expire)
	}
	for _, step := range []func(){func() {}, write, relist, write} {
		step()
		pass(time.Minute)
		requireIdentical(t, readAll(t, ours, v), readAll(t, stock, v))
		requireIdentical(t, ourEvents.take(), stockEvents.take())
	}
}

func editing(edit func(client.Object)) toolscache.TransformFunc {
	return func(o any) (any, error) {
		object, _ := o.(client.Object)
		edit(object)
		return o, nil
	}
}

// transforms returns idempotent transforms, as client-go requires.
func transforms(setting *atomic.Int64) []toolscache.TransformFunc {
	return []toolscache.TransformFunc{
		nil,
		cache.TransformStripManagedFields(),
		editing(setUnencodable),
		editing(func(o client.Object) { o.SetFinalizers([][]string{nil, {}}[o.GetGeneration()]) }),
		editing(func(o client.Object) { o.SetCreationTimestamp(metav1.Unix(1, o.GetGeneration())) }),
		editing(func(o client.Object) { o.SetGenerateName("invalid UTF-8: \xff") }),
		editing(func(o client.Object) { o.GetObjectKind().SetGroupVersionKind(widgets.GroupVersion().WithKind("Other")) }),
		editing(func(o client.Object) { o.SetResourceVersion("1") }),
		editing(func(o client.Object) { o.SetName(strings.ToUpper(o.GetName())) }),
		editing(func(o client.Object) { o.SetNamespace("other") }),
		editing(func(o client.Object) { o.SetGeneration(setting.Load()) }),
		func(o any) (any, error) {
			object, _ := o.(client.Object)
			return meta.AsPartialObjectMetadata(object), nil
		},
	}
}

func setUnencodable(o client.Object) {
	switch o := o.(type) {
	case *custom[generated]:
		o.Spec.note = o.Labels["color"]
	case *custom[struct{}]:
		o.Computed = o.Labels["color"]
	case *custom[fieldMap]:
		o.Spec["number"] = uint8(1)
	case *unstructured.Unstructured:
		o.Object["number"] = float64(1)
	case *corev1.Pod:
		o.Spec.Overhead = corev1.ResourceList{"cpu": resource.MustParse("0.50")}
	}
}

func startView(t *testing.T, s *testserver.Server, create cache.NewCacheFunc, opts cache.Options, v view) cache.Cache {
	t.Helper()
	c, err := create(s.Config(), withView(opts, v))
	require.NoError(t, err)
	require.NoError(t, c.IndexField(t.Context(), v.object, "color", func(o client.Object) []string { return []string{o.GetLabels()["color"]} }))
	s.Go(c.Start)
	pass(time.Second)
	return c
}

// readAll reads in every way, and returns each result under a description.
func readAll(t *testing.T, c cache.Cache, v view) fieldMap {
	t.Helper()
	results := fieldMap{}
	for _, option := range []client.ListOption{
		client.InNamespace(""), client.InNamespace("ns"), client.MatchingLabels{"color": "red"}, client.MatchingFields{"color": "red"},
		client.UnsafeDisableDeepCopy,
	} {
		list, _ := v.list.DeepCopyObject().(client.ObjectList)
		what := fmt.Sprintf("list with %#v: ", option)
		results[what] = fmt.Sprint(c.List(t.Context(), list, option), meta.LenList(list))
		require.NoError(t, meta.EachListItem(list, func(o runtime.Object) error {
			object, _ := o.(client.Object)
			results[what+object.GetName()] = o
			return nil
		}))
	}
	for _, name := range []string{"a", "b", "c", "A"} {
		out, _ := v.object.DeepCopyObject().(client.Object)
		results["get "+name] = []any{fmt.Sprint(c.Get(t.Context(), client.ObjectKey{Namespace: "ns", Name: name}, out)), out}
	}
	return results
}

// requireIdentical is stricter than require.Equal, which uses the Equal methods of times and quantities.
func requireIdentical(t *testing.T, got, want any) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Fatalf("the values differ (-want +got):\n%s", cmp.Diff(want, got, cmp.Exporter(func(reflect.Type) bool { return true })))
	}
}

func putWidget(s *testserver.Server, generation int, spec any) {
	s.Put("widgets", fieldMap{"metadata": fieldMap{"namespace": "ns", "name": "a", "generation": generation}, "spec": spec})
	pass(time.Second)
}

// Guarantee 6: omitempty would turn false into the default, and the empty list into nil.
func TestTransformKeepsExplicitZeroValues(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, v := newServer(t, apiserver.Config{}), customView[defaulted]()
		spec := fieldMap{"enabled": false, "allow": []any{}, "opts": fieldMap{"k": "v"}}
		putWidget(s, 0, spec)
		c := startView(t, s, crcache.For(v.object), cache.Options{DefaultTransform: cache.TransformStripManagedFields()}, v)
		for n := range 3 {
			var got custom[defaulted]
			require.NoError(t, c.Get(t.Context(), podA, &got))
			require.Equal(t, got.Spec, defaulted{Allow: []string{}, Opts: map[string]string{"k": "v"}})
			putWidget(s, n+1, spec)
		}
	})
}

// Guarantee 7: for updates, relists and resyncs, with and without pinning.
func TestEditToAnOldObjectDoesNotReachTheCache(t *testing.T) {
	for _, transform := range []toolscache.TransformFunc{nil, editing(func(o client.Object) { o.SetFinalizers([]string{}) })} {
		for _, v := range views()[:6] {
			synctest.Test(t, func(t *testing.T) {
				s := newServer(t, apiserver.Config{})
				update := func() {
					s.Apply(v.resource+"/ns/a", fmt.Sprintf("metadata: {labels: {k: v}, annotations: {time: t%d}}", time.Now().Unix()))
				}
				update()
				opts := cache.Options{DefaultTransform: transform, SyncPeriod: new(time.Hour)}
				c := startView(t, s, crcache.Config{CompressAfter: time.Hour}.For(v.object), opts, v)
				r := record(t, c, v.object)
				pass(time.Second)
				r.take()
				for _, step := range []func(){update, update, func() { s.EndWatches(apiserver.Expire) }, func() { pass(70 * time.Minute) }} {
					step()
					pass(time.Minute)
					old := r.take()["ns/a"][0].Old
					clear(old.GetLabels())
					old.SetLabels(nil)
					got, _ := v.object.DeepCopyObject().(client.Object)
					require.NoError(t, c.Get(t.Context(), podA, got))
					require.Equal(t, got.GetLabels(), map[string]string{"k": "v"})
				}
			})
		}
	}
}

func TestTransformCannotMoveAnObjectOutOfItsWatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		move := editing(func(o client.Object) { o.SetNamespace("other") })
		s := serverWithPods(t, apiserver.Config{})
		c := startCache(t, s, bytesCache, cache.Options{DefaultNamespaces: map[string]cache.Config{"ns": {Transform: move}}})
		require.Contains(t, fmt.Sprint(c.List(within(t, time.Minute), &corev1.PodList{})), "failed waiting for *v1.Pod Informer to sync")
	})
}
