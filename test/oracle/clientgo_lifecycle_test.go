package oracle

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/tools/cache"
	watchtools "k8s.io/client-go/tools/watch"
	"k8s.io/klog/v2"
	"k8s.io/klog/v2/textlogger"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

var tasksResource = schema.GroupVersionResource{Group: crds.Group, Version: "v1", Resource: "tasks"}

func buildTask() *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": tasksResource.GroupVersion().String(), "kind": "Task", "metadata": map[string]any{"namespace": "default", "name": "build"},
		"spec": map[string]any{"description": "compiles"},
	}}
}

func TestClientGoForbiddenInformerRetriesWithoutSyncing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, c := startCluster(t, apiserver.Config{})
		granted := time.Now().Add(time.Hour)
		c.verdict = func(apiserver.Request) (v apiserver.Verdict) {
			if time.Now().Before(granted) {
				v.Reject = apierrors.NewForbidden(corev1.Resource("pods"), "", errors.New("no RBAC permission"))
			}
			return v
		}
		var reasons lineLog
		informer := c.podInformer(0)
		onError := func(_ *cache.Reflector, err error) { reasons.add(string(apierrors.ReasonForError(err))) }
		must(t, informer.SetWatchErrorHandler(onError))
		runInformer(ctx, informer)
		var log lineLog
		runInformer(klog.NewContext(ctx, textlogger.NewLogger(textlogger.NewConfig(textlogger.Output(&log)))), c.podInformer(0))
		expectEqual(t, "error logged by default", strings.Contains(strings.Join(log.take(), ""), "no RBAC permission"), true)
		expectEqual(t, "SetWatchErrorHandler fails after the start", informer.SetWatchErrorHandler(onError) != nil, true)
		deadline, cancel := context.WithTimeout(ctx, 59*time.Minute)
		defer cancel()
		expectEqual(t, "synced while forbidden", cache.WaitForCacheSync(deadline.Done(), informer.HasSynced), false)
		expectEqual(t, "errors", slices.Compact(reasons.take()), []string{"Forbidden"})
		elapse(3 * time.Minute)
		expectEqual(t, "synced once permitted", informer.HasSynced(), true)
	})
}

func TestClientGoInformerStreamsAndFallsBackToAList(t *testing.T) {
	for rejected, want := range map[bool][]string{false: {"stream"}, true: {"stream", "list", "watch"}} {
		synctest.Test(t, func(t *testing.T) {
			ctx, c := startCluster(t, apiserver.Config{NoWatchList: rejected})
			c.createPods(t, "default", "a")
			expectEqual(t, "cache", cachedKeys(runInformer(ctx, c.podInformer(0))), []string{"default/a"})
			expectEqual(t, "requests", c.requests.take(), want)
		})
	}
}

// A fakeClient tells an informer whether to avoid streaming lists, as client-go's fake clientset does.
type fakeClient struct{ cannotStream bool }

func (c fakeClient) IsWatchListSemanticsUnSupported() bool { return c.cannotStream }

func TestClientGoMissingBookmarkPreventsSyncUnlessStreamingIsDisabled(t *testing.T) {
	source := &cache.ListWatch{
		ListWithContextFunc: func(context.Context, metav1.ListOptions) (runtime.Object, error) { return &corev1.PodList{}, nil },
		WatchFuncWithContext: func(context.Context, metav1.ListOptions) (watch.Interface, error) {
			w := watch.NewRaceFreeFake()
			w.Add(labelledPod("default", "a"))
			return w, nil
		},
	}
	for _, disabled := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			wrapped := cache.ToListWatcherWithWatchListSemantics(source, fakeClient{cannotStream: disabled})
			informer := runInformer(quietContext(t), cache.NewSharedIndexInformer(wrapped, &corev1.Pod{}, 0, nil))
			elapse(time.Hour)
			expectEqual(t, "synced", informer.HasSynced(), disabled)
		})
	}
}

func TestClientGoStoppedInformerCannotRestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, c := startCluster(t, apiserver.Config{})
		factory := informers.NewSharedInformerFactory(c.client, 0)
		pods, secrets := factory.Core().V1().Pods().Informer(), factory.Core().V1().Secrets().Informer()
		stop, separate := make(chan struct{}), runInformer(ctx, c.podInformer(0))
		factory.Start(stop)
		synctest.Wait()
		close(stop)
		synctest.Wait()
		expectEqual(t, "stopped", []bool{pods.IsStopped(), secrets.IsStopped(), separate.IsStopped()}, []bool{true, true, false})
		c.createPods(t, "default", "a")
		factory.Start(ctx.Done())
		expectEqual(t, "restarted informer", cachedKeys(runInformer(ctx, factory.Core().V1().Pods().Informer())), nil)
		expectEqual(t, "new informer", cachedKeys(runInformer(ctx, c.podInformer(0))), []string{"default/a"})
	})
}

func TestClientGoRemovingAHandlerKeepsTheInformerRunning(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, c := startCluster(t, apiserver.Config{})
		informer, events := runInformer(ctx, c.podInformer(0)), &lineLog{}
		registration, err := informer.AddEventHandler(events)
		must(t, err)
		c.createPods(t, "default", "a")
		must(t, informer.RemoveEventHandler(registration))
		c.createPods(t, "default", "b")
		expectEqual(t, "events", events.take(), []string{"add a"})
		expectEqual(t, "cache", cachedKeys(informer), []string{"default/a", "default/b"})
	})
}

func TestClientGoOnlyAnInformerSurvivesAnExpiredWatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, c := startCluster(t, apiserver.Config{})
		informer := runInformer(ctx, c.podInformer(0))
		options := metav1.ListOptions{ResourceVersion: informer.LastSyncResourceVersion()}
		plain, err := c.client.CoreV1().Pods("").Watch(ctx, options)
		must(t, err)
		source := cache.NewListWatchFromClient(c.client.CoreV1().RESTClient(), "pods", "", fields.Everything())
		retrying, err := watchtools.NewRetryWatcherWithContext(ctx, options.ResourceVersion, source)
		must(t, err)
		elapse(10 * time.Second)
		c.EndWatches(apiserver.Close)
		elapse(10 * time.Second)
		c.createPods(t, "default", "a")
		expectEqual(t, "plain watch", eventsUntilClosed(plain), nil)
		c.EndWatches(apiserver.Expire)
		expectEqual(t, "RetryWatcher", eventsUntilClosed(retrying), []watch.EventType{watch.Added, watch.Error})
		c.createPods(t, "default", "b")
		elapse(time.Minute)
		expectEqual(t, "informer", cachedKeys(informer), []string{"default/a", "default/b"})
	})
}

func eventsUntilClosed(w watch.Interface) (events []watch.EventType) {
	for event := range w.ResultChan() {
		events = append(events, event.Type)
	}
	return events
}
