package oracle

import (
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/informers"
	corelisters "k8s.io/client-go/listers/core/v1"
	"k8s.io/client-go/tools/cache"

	"millrace/test/simulation/apiserver"
)

func withSelectors(label, field string) informers.SharedInformerOption {
	return informers.WithTweakListOptions(func(o *metav1.ListOptions) { o.LabelSelector, o.FieldSelector = label, field })
}

func TestClientGoFilteringHandlerDoesNotShrinkTheCache(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, c := startCluster(t, apiserver.Config{})
		informer, events := runInformer(ctx, c.podInformer(0)), &lineLog{}
		_, err := informer.AddEventHandler(cache.FilteringResourceEventHandler{FilterFunc: func(o any) bool { return keyOf(o).Name == "a" }, Handler: events})
		must(t, err)
		c.createPods(t, "default", "a", "b")
		expectEqual(t, "events", events.take(), []string{"add a"})
		expectEqual(t, "cache", cachedKeys(informer), []string{"default/a", "default/b"})
	})
}

func TestClientGoTransformCachesFewerFields(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, c := startCluster(t, apiserver.Config{})
		c.createPods(t, "default", "a")
		stripped := runInformer(ctx, c.podInformer(0, informers.WithTransform(func(o any) (any, error) {
			o.(*corev1.Pod).Spec.Containers = nil
			return o, nil
		})))
		expectEqual(t, "containers", stripped.GetStore().List()[0].(*corev1.Pod).Spec.Containers, nil)
	})
}

func TestClientGoObjectThatStopsMatchingLooksDeleted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, c := startCluster(t, apiserver.Config{})
		informer := runInformer(ctx, c.podInformer(0, withSelectors("app=a", "")))
		events := logEvents(t, informer)
		c.createPods(t, "default", "a")
		c.labelPod(t, "a", "other")
		expectEqual(t, "events", events.take(), []string{"add a", "delete a"})
		_, err := corelisters.NewPodLister(informer.GetIndexer()).Pods("default").Get("a")
		expectEqual(t, "lister error", apierrors.ReasonForError(err), metav1.StatusReasonNotFound)
		_, err = c.client.CoreV1().Pods("default").Get(ctx, "a", metav1.GetOptions{})
		must(t, err)
	})
}

func TestClientGoListerReadsOnlyTheCacheAndSharesItsObjects(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, c := startCluster(t, apiserver.Config{})
		c.createPods(t, "default", "a")
		lister := corelisters.NewPodLister(runInformer(ctx, c.podInformer(0)).GetIndexer()).Pods("default")
		read := func() *corev1.Pod {
			pod, err := lister.Get("a")
			must(t, err)
			return pod
		}
		read().DeepCopy().Labels["app"] = "copy"
		expectEqual(t, "label after changing a copy", read().Labels["app"], "a")
		read().Labels["app"] = "shared"
		expectEqual(t, "label after changing the original", read().Labels["app"], "shared")

		elapse(10 * time.Second)
		c.Down()
		elapse(time.Second)
		c.labelPod(t, "a", "new")
		expectEqual(t, "label while disconnected", read().Labels["app"], "shared")
		c.Up()
		elapse(time.Minute)
		expectEqual(t, "label after reconnecting", read().Labels["app"], "new")
	})
}

func TestClientGoIndexMatchesExactValuesWithoutRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, c := startCluster(t, apiserver.Config{})
		c.createPods(t, "default", "a", "ab")
		informer := c.podInformer(0)
		must(t, informer.AddIndexers(cache.Indexers{"app": func(o any) ([]string, error) { return []string{o.(*corev1.Pod).Labels["app"]}, nil }}))
		runInformer(ctx, informer)
		for value, want := range map[string]int{"a": 1, "app=a": 0, "a*": 0} {
			found, err := informer.GetIndexer().ByIndex("app", value)
			must(t, err)
			expectEqual(t, "matches of "+value, len(found), want)
		}
		labelled, err := corelisters.NewPodLister(informer.GetIndexer()).List(labels.SelectorFromSet(labels.Set{"app": "ab"}))
		must(t, err)
		expectEqual(t, "matches of a label selector", len(labelled), 1)
		expectEqual(t, "requests", c.requests.take(), []string{"stream"})
	})
}
