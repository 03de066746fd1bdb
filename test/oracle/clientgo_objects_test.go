package oracle

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"

	"millrace/test/simulation/apiserver"
)

func TestClientGoTypedObjectsHaveNoKindButTheSchemeKnowsIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, c := startCluster(t, apiserver.Config{})
		c.createPods(t, "default", "a")
		pod := runInformer(ctx, c.podInformer(0)).GetStore().List()[0].(*corev1.Pod)
		expectEqual(t, "TypeMeta", pod.TypeMeta, metav1.TypeMeta{})
		kinds, _, err := scheme.Scheme.ObjectKinds(pod)
		must(t, err)
		expectEqual(t, "kinds", fmt.Sprint(kinds), "[/v1, Kind=Pod]")
	})
}

func TestClientGoCachedListIsUnsorted(t *testing.T) {
	store := cache.NewStore(cache.MetaNamespaceKeyFunc)
	for i := range 100 {
		must(t, store.Add(labelledPod("default", fmt.Sprintf("%03d", i))))
	}
	if slices.IsSortedFunc(store.List(), func(a, b any) int { return slices.Compare([]byte(keyOf(a).Name), []byte(keyOf(b).Name)) }) {
		t.Error("the store returned 100 objects in order")
	}
}

func TestClientGoKeyFunctions(t *testing.T) {
	tombstone := cache.DeletedFinalStateUnknown{Key: "default/a"}
	keys := func(keyFunc cache.KeyFunc) (all []string) {
		for _, object := range []any{labelledPod("default", "a"), &corev1.Node{Name: "n"}, tombstone} {
			key, _ := keyFunc(object)
			all = append(all, key)
		}
		return all
	}
	expectEqual(t, "plain keys", keys(cache.MetaNamespaceKeyFunc), []string{"default/a", "n", ""})
	expectEqual(t, "deletion-handling keys", keys(cache.DeletionHandlingMetaNamespaceKeyFunc), []string{"default/a", "n", "default/a"})
}

func TestClientGoZeroDelayLeavesThePendingTimer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		queue := workqueue.NewTypedDelayingQueue[string]()
		defer queue.ShutDown()
		queue.AddAfter("a", time.Hour)
		queue.AddAfter("a", 0)
		key, _ := queue.Get()
		queue.Done(key)
		elapse(time.Hour)
		expectEqual(t, "keys after an hour", queue.Len(), 1)
	})
}

func TestClientGoHandlersAndIndexesCanBeAddedToARunningInformer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, c := startCluster(t, apiserver.Config{})
		c.createPods(t, "default", "a")
		informer := runInformer(ctx, c.podInformer(0))
		must(t, informer.AddIndexers(cache.Indexers{"name": func(o any) ([]string, error) { return []string{keyOf(o).Name}, nil }}))
		keys, err := informer.GetIndexer().IndexKeys("name", "a")
		must(t, err)
		expectEqual(t, "indexed keys", keys, []string{"default/a"})
		events := logEvents(t, informer)
		synctest.Wait()
		expectEqual(t, "events", events.take(), []string{"add a"})
	})
}

func TestClientGoQueueReturnsWaitingKeysAfterShutDown(t *testing.T) {
	queue := workqueue.NewTyped[string]()
	queue.Add("a")
	queue.ShutDown()
	expectEqual(t, "first Get", fmt.Sprint(queue.Get()), "afalse")
	expectEqual(t, "second Get", fmt.Sprint(queue.Get()), "true")
}

func TestClientGoHandlerPanicEndsTheProcess(t *testing.T) {
	if os.Getenv("PANIC_IN_HANDLER") == "" {
		cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), "PANIC_IN_HANDLER=1")
		if out, err := cmd.CombinedOutput(); err == nil || !bytes.Contains(out, []byte("panic: in the handler")) {
			t.Errorf("got %v, want a crash:\n%s", err, out)
		}
		return
	}
	synctest.Test(t, func(t *testing.T) {
		ctx, c := startCluster(t, apiserver.Config{})
		_, err := runInformer(ctx, c.podInformer(0)).AddEventHandler(cache.ResourceEventHandlerFuncs{AddFunc: func(any) { panic("in the handler") }})
		must(t, err)
		c.createPods(t, "default", "a")
	})
}
