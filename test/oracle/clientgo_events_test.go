package oracle

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/cache"

	"millrace/test/simulation/apiserver"
)

func TestClientGoExistingObjectsAreAddedAsTheInitialList(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, c := startCluster(t, apiserver.Config{})
		c.createPods(t, "default", "old")
		informer, events := c.podInformer(0), &lineLog{}
		_, err := informer.AddEventHandler(cache.ResourceEventHandlerDetailedFuncs{AddFunc: func(o any, isInInitialList bool) {
			events.add(fmt.Sprint(keyOf(o).Name, " ", isInInitialList))
		}})
		must(t, err)
		runInformer(ctx, informer)
		c.createPods(t, "default", "new")
		expectEqual(t, "add events", events.take(), []string{"old true", "new false"})
	})
}

func TestClientGoResyncPeriodsOfInformerAndHandler(t *testing.T) {
	for _, tc := range []struct {
		informer, handler time.Duration
		want              []string
	}{
		{0, 0, []string{"add a"}},
		{0, time.Minute, []string{"add a"}},
		{time.Minute, 0, []string{"add a"}},
		{time.Minute, time.Minute, []string{"add a", "resync a", "resync a"}},
		{time.Minute, 2 * time.Minute, []string{"add a", "resync a"}},
		{time.Hour, time.Minute, []string{"add a", "resync a", "resync a"}},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, c := startCluster(t, apiserver.Config{})
			c.createPods(t, "default", "a")
			informer, events := c.podInformer(tc.informer), &lineLog{}
			_, err := informer.AddEventHandlerWithResyncPeriod(events, tc.handler)
			must(t, err)
			runInformer(ctx, informer)
			elapse(150 * time.Second)
			expectEqual(t, fmt.Sprintf("informer %v, handler %v", tc.informer, tc.handler), events.take(), tc.want)
			expectEqual(t, "requests", c.requests.take(), []string{"stream"})
		})
	}
}

func TestClientGoEachHandlerIsSequentialAndIndependent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, c := startCluster(t, apiserver.Config{})
		c.createPods(t, "default", "a")
		informer, slow, release := c.podInformer(0), &lineLog{}, make(chan struct{})
		fast := logEvents(t, informer)
		_, err := informer.AddEventHandler(cache.ResourceEventHandlerFuncs{UpdateFunc: func(_, o any) {
			slow.add("event " + o.(*corev1.Pod).Labels["app"] + ", cache " + informer.GetStore().List()[0].(*corev1.Pod).Labels["app"])
			<-release
		}})
		must(t, err)
		runInformer(ctx, informer)
		for _, value := range []string{"1", "2", "3"} {
			c.labelPod(t, "a", value)
		}
		expectEqual(t, "fast handler", fast.take(), []string{"add a", "update a", "update a", "update a"})
		expectEqual(t, "blocked handler", slow.take(), []string{"event 1, cache 1"})
		close(release)
		synctest.Wait()
		expectEqual(t, "released handler", slow.take(), []string{"event 2, cache 3", "event 3, cache 3"})
	})
}

func TestClientGoRelistSkipsIntermediateVersions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, c := startCluster(t, apiserver.Config{})
		c.createPods(t, "default", "a")
		events := logEvents(t, runInformer(ctx, c.podInformer(0)))
		elapse(10 * time.Second)
		c.Down()
		c.labelPod(t, "a", "1")
		c.labelPod(t, "a", "2")
		c.Compact()
		c.Up()
		elapse(time.Minute)
		expectEqual(t, "events", events.take(), []string{"add a", "update a"})
	})
}

func TestClientGoDeletionWithAFinalizerIsFirstAnUpdate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, c := startCluster(t, apiserver.Config{})
		pods, pod := c.client.CoreV1().Pods("default"), labelledPod("default", "a")
		pod.Finalizers = []string{"example.com/cleanup"}
		_, err := pods.Create(ctx, pod, metav1.CreateOptions{})
		must(t, err)
		events := logEvents(t, runInformer(ctx, c.podInformer(0)))
		must(t, pods.Delete(ctx, "a", metav1.DeleteOptions{}))
		synctest.Wait()
		expectEqual(t, "events with the finalizer", events.take(), []string{"add a", "update a"})
		_, err = pods.Patch(ctx, "a", types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`), metav1.PatchOptions{})
		must(t, err)
		synctest.Wait()
		expectEqual(t, "events without the finalizer", events.take(), []string{"delete a"})
	})
}

func TestClientGoInformerSyncsBeforeItsHandler(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, c := startCluster(t, apiserver.Config{})
		c.createPods(t, "default", "a")
		informer, release := c.podInformer(0), make(chan struct{})
		registration, err := informer.AddEventHandler(cache.ResourceEventHandlerFuncs{AddFunc: func(any) { <-release }})
		must(t, err)
		runInformer(ctx, informer)
		expectEqual(t, "informer and blocked handler synced", []bool{informer.HasSynced(), registration.HasSynced()}, []bool{true, false})
		close(release)
		synctest.Wait()
		expectEqual(t, "released handler synced", registration.HasSynced(), true)
	})
}
