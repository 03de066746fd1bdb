package crcache_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"millrace/crcache"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
	"millrace/test/util/testserver"
)

var podA = client.ObjectKey{Namespace: "ns", Name: "a"}

// serverWithPods starts a server that has the pods ns/a and ns/b.
func serverWithPods(t *testing.T, config apiserver.Config) *testserver.Server {
	t.Helper()
	s := newServer(t, config)
	s.Apply("pods/ns/a", `metadata: {labels: {app: a}}`)
	s.Apply("pods/ns/b", `metadata: {labels: {app: b}}`)
	return s
}

// bothCaches lets a test also run on the stock cache, which shows that it expects the stock behaviour.
var bothCaches = map[string]cache.NewCacheFunc{"the stock cache": cache.New, "the byte cache": bytesCache}

func TestBadArgumentsAreRejected(t *testing.T) {
	for want, create := range map[string]cache.NewCacheFunc{
		"pass at least one":                    crcache.For(),
		"add the type to the manager's Scheme": crcache.For(&struct{ corev1.Pod }{}),
		"a kind is nil":                        crcache.For((*unstructured.Unstructured)(nil)),
		"choose the kind Pod":                  crcache.For(&unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "PodList"}}),
		"call SetGroupVersionKind":             crcache.For(&unstructured.Unstructured{}),
		"Config.CompressAfter is 5ns":          crcache.Config{CompressAfter: 5}.For(&corev1.Pod{}),
		"Config.DecodedBytes is -1":            crcache.Config{DecodedBytes: -1}.For(&corev1.Pod{}),
	} {
		_, err := create(&rest.Config{}, withKinds(cache.Options{}))
		require.Contains(t, fmt.Sprint(err), want)
	}
}

func TestOnlyTheChosenKindsLeaveTheStockCache(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := serverWithPods(t, apiserver.Config{})
		c := startCache(t, s, bytesCache, cache.Options{})
		for object, want := range map[client.Object]bool{&corev1.Pod{}: false, &corev1.Secret{}: true} {
			informer, err := c.GetInformer(t.Context(), object)
			require.NoError(t, err)
			_, isStock := informer.(toolscache.SharedIndexInformer)
			require.Equal(t, isStock, want)
		}
	})
}

func TestChangingAResultDoesNotChangeTheCache(t *testing.T) {
	for name, create := range bothCaches {
		synctest.Test(t, func(t *testing.T) {
			t.Log(name)
			s := serverWithPods(t, apiserver.Config{})
			c := startCache(t, s, create, cache.Options{})
			for range 3 {
				pod, list := corev1.Pod{Spec: corev1.PodSpec{NodeName: "left over"}}, corev1.PodList{}
				require.NoError(t, c.Get(t.Context(), podA, &pod))
				require.NoError(t, c.List(t.Context(), &list, client.MatchingLabels{"app": "b"}))
				require.Equal(t, pod.Labels["app"]+list.Items[0].Labels["app"]+pod.Spec.NodeName, "ab")
				pod.Labels["app"], list.Items[0].Labels["app"] = "changed", "changed"
			}
		})
	}
}

// Guarantee 1: events are not merged, even for a handler that has fallen behind.
func TestSlowHandlerDelaysOnlyItselfAndMissesNothing(t *testing.T) {
	for name, create := range bothCaches {
		synctest.Test(t, func(t *testing.T) {
			t.Log(name)
			s := serverWithPods(t, apiserver.Config{})
			c := startCache(t, s, create, cache.Options{})
			informer, err := c.GetInformer(t.Context(), &corev1.Pod{})
			require.NoError(t, err)
			release, changes := make(chan struct{}), ""
			slow, err := informer.AddEventHandler(toolscache.ResourceEventHandlerFuncs{
				AddFunc: func(any) { <-release },
				UpdateFunc: func(old, o any) {
					before, _ := old.(*corev1.Pod)
					after, _ := o.(*corev1.Pod)
					changes += before.Labels["app"] + ">" + after.Labels["app"] + " "
				},
			})
			require.NoError(t, err)
			fast := record(t, c, &corev1.Pod{})
			for _, app := range []string{"p", "q", "p"} {
				s.Apply("pods/ns/a", "metadata: {labels: {app: "+app+"}}")
			}
			pass(time.Second)
			require.Equal(t, []bool{fast.registration.HasSynced(), slow.HasSynced()}, []bool{true, false})
			require.Equal(t, len(fast.summary()), 5)
			close(release)
			<-slow.HasSyncedChecker().Done()
			synctest.Wait()
			require.Equal(t, changes, "a>p p>q q>p ")
		})
	}
}

func TestResyncPeriods(t *testing.T) {
	for name, create := range bothCaches {
		synctest.Test(t, func(t *testing.T) {
			t.Log(name)
			s := serverWithPods(t, apiserver.Config{})
			c := newCache(t, s, create, cache.Options{SyncPeriod: new(time.Hour)})
			informer, err := c.GetInformer(t.Context(), &corev1.Pod{})
			require.NoError(t, err)
			add := func(period time.Duration) *recorder {
				r := &recorder{}
				_, err := informer.AddEventHandlerWithResyncPeriod(r, period)
				require.NoError(t, err)
				return r
			}
			byDefault, never, early := record(t, c, &corev1.Pod{}), add(0), add(20*time.Minute)
			s.Go(c.Start)
			pass(time.Second)
			late := add(time.Minute) // too short for an informer that has started
			resyncs := func(r *recorder) int { return strings.Count(fmt.Sprint(r.summary()), "ns/a update") }
			pass(30 * time.Minute)
			require.Equal(t, []int{resyncs(byDefault), resyncs(never), resyncs(early), min(resyncs(late), 2) / 2}, []int{0, 0, 1, 0})
			pass(60 * time.Minute)
			require.Equal(t, []int{resyncs(byDefault), resyncs(never)}, []int{1, 0})
		})
	}
}

func TestReadsWaitForTheirNamespaceAndErrorsReachTheHandler(t *testing.T) {
	for name, create := range bothCaches {
		synctest.Test(t, func(t *testing.T) {
			t.Log(name)
			s := serverWithPods(t, apiserver.Config{})
			allow := s.Forbid("/namespaces/other/")
			var forbidden atomic.Bool
			c := startCache(t, s, create, cache.Options{
				DefaultNamespaces: map[string]cache.Config{"ns": {}, "other": {}},
				DefaultWatchErrorHandler: func(_ context.Context, r *toolscache.Reflector, err error) {
					forbidden.Store(apierrors.IsForbidden(err) && r.TypeDescription() == "*v1.Pod")
				},
			})
			require.NoError(t, c.Get(t.Context(), podA, &corev1.Pod{}))
			require.Equal(t, apierrors.IsTimeout(c.List(within(t, time.Minute), &corev1.PodList{})), true)
			require.Equal(t, []bool{c.WaitForCacheSync(within(t, time.Minute)), forbidden.Load()}, []bool{false, true})
			allow()
			require.Equal(t, c.WaitForCacheSync(t.Context()), true)
		})
	}
}

func TestNamespaceInAFieldSelectorNeedsOnlyARole(t *testing.T) {
	for name, create := range bothCaches {
		synctest.Test(t, func(t *testing.T) {
			t.Log(name)
			s := serverWithPods(t, apiserver.Config{})
			s.Forbid("/v1/pods$")
			c := startCache(t, s, create, cache.Options{DefaultFieldSelector: fields.OneTermEqualSelector("metadata.namespace", "ns")})
			require.NoError(t, c.Get(within(t, time.Minute), podA, &corev1.Pod{}))
		})
	}
}

func TestRemovedInformerStopsAndIsRecreatedOnRequest(t *testing.T) {
	for name, create := range bothCaches {
		synctest.Test(t, func(t *testing.T) {
			t.Log(name)
			s := serverWithPods(t, apiserver.Config{})
			c := startCache(t, s, create, cache.Options{ReaderFailOnMissingInformer: true})
			informer, err := c.GetInformerForKind(t.Context(), corev1.SchemeGroupVersion.WithKind("Pod"))
			require.NoError(t, err)
			require.NoError(t, c.RemoveInformer(t.Context(), &corev1.Pod{}))
			pass(time.Second)
			_, err = informer.AddEventHandler(&recorder{})
			_, notCached := errors.AsType[*cache.ErrResourceNotCached](c.Get(t.Context(), podA, &corev1.Pod{}))
			require.Equal(t, []bool{informer.IsStopped(), err != nil, notCached}, []bool{true, true, true})
			r := record(t, c, &corev1.Pod{})
			pass(time.Second)
			require.Equal(t, r.summary(), []string{"ns/a initial", "ns/b initial"})
		})
	}
}

// Guarantee 5: a reconciler would take the missing object for a deleted one.
func TestCacheDoesNotSyncWhileATransformFails(t *testing.T) {
	for name, broken := range map[string]toolscache.TransformFunc{
		"error":                       func(any) (any, error) { return nil, errors.New("broken") },
		"no object":                   func(any) (any, error) { return "text", nil },
		"nil":                         func(any) (any, error) { return (*corev1.Pod)(nil), nil },
		"another type without a name": func(any) (any, error) { return &metav1.PartialObjectMetadata{}, nil },
		"no name":                     func(any) (any, error) { return &corev1.Pod{}, nil },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := serverWithPods(t, apiserver.Config{})
				c := startCache(t, s, bytesCache, cache.Options{DefaultTransform: func(o any) (any, error) {
					if pod, _ := o.(*corev1.Pod); pod.Labels["app"] == "a" {
						return broken(o)
					}
					return o, nil
				}})
				r := record(t, c, &corev1.Pod{})
				require.Equal(t, apierrors.IsTimeout(c.Get(within(t, time.Minute), podA, &corev1.Pod{})), true)
				s.Apply("pods/ns/a", `metadata: {labels: {app: fixed}}`)
				pass(time.Second)
				require.Equal(t, r.summary(), []string{"ns/a initial", "ns/b initial"})
			})
		})
	}
}

// damage corrupts the pod ns/a in the next streaming list.
type damage struct {
	apiserver.NoFaults
	next chan apiserver.Corruption
}

func (d damage) Event(e apiserver.Event) (v apiserver.EventVerdict) {
	if e.Initial && e.Type == "ADDED" && e.Object.Key() == podA && len(d.next) > 0 {
		v.Corrupt = <-d.next
	}
	return v
}

func TestUnreadableListItemIsNotReportedAsMissing(t *testing.T) {
	for _, corruption := range []apiserver.Corruption{apiserver.Malformed, apiserver.Nameless} {
		d := damage{next: make(chan apiserver.Corruption, 1)}
		synctest.Test(t, func(t *testing.T) {
			s := serverWithPods(t, apiserver.Config{Interference: d})
			d.next <- corruption
			c := startCache(t, s, bytesCache, cache.Options{})
			r := record(t, c, &corev1.Pod{})
			require.NoError(t, c.Get(t.Context(), podA, &corev1.Pod{}))
			pass(time.Minute)
			d.next <- corruption
			s.EndWatches(apiserver.Expire)
			pass(time.Hour)
			calls := fmt.Sprint(r.summary())
			if len(d.next) > 0 || !strings.HasPrefix(calls, "[ns/a initial ns/a update") || strings.Contains(calls, "tombstone") {
				t.Errorf("corruption %d: got the calls %s, want only updates after the initial list", corruption, calls)
			}
		})
	}
}

// Guarantee 4: a list that decoded the other objects would fail.
func TestUndecodableObjectFailsOnlyTheReadsThatCouldReturnIt(t *testing.T) {
	for _, transform := range []toolscache.TransformFunc{nil, cache.TransformStripManagedFields()} {
		synctest.Test(t, func(t *testing.T) {
			s := serverWithPods(t, apiserver.Config{})
			good, bad := map[string]any{}, "not an object"
			put := func(name string, spec any) {
				metadata := map[string]any{"namespace": "ns", "name": name, "labels": map[string]any{"app": name}}
				s.Put("widgets", map[string]any{"metadata": metadata, "spec": spec})
			}
			for name, spec := range map[string]any{"a": bad, "b": good, "c": bad, "d": good} {
				put(name, spec)
			}
			c := startCache(t, s, bytesCache, cache.Options{DefaultTransform: transform})
			require.NoError(t, c.IndexField(t.Context(), &Widget{}, "name", func(o client.Object) []string { return []string{o.GetName()} }))
			r := record(t, c, &Widget{})
			require.Contains(t, fmt.Sprint(c.Get(t.Context(), podA, &Widget{})), "ns/a", "Widget")
			require.Contains(t, fmt.Sprint(c.List(t.Context(), &WidgetList{})), "ns/a")
			require.Contains(t, fmt.Sprint(c.List(t.Context(), &WidgetList{}, client.MatchingFields{"name": "a"})), "ns/a could not be indexed")
			require.NoError(t, c.List(t.Context(), &WidgetList{}, client.MatchingFields{"name": "a"}, client.InNamespace("other")))
			require.NoError(t, c.List(t.Context(), &WidgetList{}, client.MatchingLabels{"app": "b"}))

			put("b", bad)
			put("d", bad)
			pass(time.Second)
			require.Contains(t, fmt.Sprint(c.Get(t.Context(), client.ObjectKey{Namespace: "ns", Name: "b"}, &Widget{})), "ns/b")
			require.Equal(t, r.summary(), []string{"ns/b initial", "ns/d initial"})

			put("a", good)
			put("b", good)
			s.Delete("widgets/ns/c")
			pass(time.Second)
			require.Equal(t, r.summary(), []string{"ns/a add", "ns/b update"})
			s.Delete("widgets/ns/d")
			pass(time.Second)
			deletion := r.take()["ns/d"][0]
			require.Equal(t, []string{deletion.Type, deletion.Old.GetLabels()["app"]}, []string{"tombstone ns/d", "d"})
			var list WidgetList
			require.NoError(t, c.List(t.Context(), &list, client.MatchingFields{"name": "a"}))
			require.Equal(t, len(list.Items), 1)
		})
	}
}

// slowLists delays each object of a streaming list by a second.
type slowLists struct{ *faults }

func (slowLists) Event(e apiserver.Event) (v apiserver.EventVerdict) {
	if e.Initial {
		v.Delay = time.Second
	}
	return v
}

// Guarantees 2 and 3: once a handler has seen a resourceVersion, the cache must have every older change.
func TestRelistBecomesVisibleAtOnce(t *testing.T) {
	server := slowLists{&faults{random: rand.New(rand.NewPCG(1, 1))}}
	synctest.Test(t, func(t *testing.T) {
		s := serverWithPods(t, apiserver.Config{Interference: server})
		c := startCache(t, s, bytesCache, cache.Options{})
		r := record(t, c, &corev1.Pod{})
		pass(time.Minute)
		r.take()
		server.set(outage)
		s.EndWatches(apiserver.Close)
		synctest.Wait()
		s.Apply("pods/ns/b", `metadata: {labels: {app: new}}`)
		s.Apply("pods/ns/a", `metadata: {labels: {app: new}}`)
		s.Compact()
		server.set(healthy)
		states := map[string]bool{}
		for range 100 {
			pass(333 * time.Millisecond)
			var list corev1.PodList
			require.NoError(t, c.List(t.Context(), &list, client.MatchingLabels{"app": "new"}))
			states[fmt.Sprint(len(list.Items), " changed, ", len(r.take()), " reported")] = true
		}
		require.Equal(t, states, map[string]bool{"0 changed, 0 reported": true, "2 changed, 2 reported": true, "2 changed, 0 reported": true})
	})
}
