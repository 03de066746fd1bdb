package oracle

import (
	"context"
	"errors"
	"fmt"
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
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/dynamic/dynamicinformer"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	watchtools "k8s.io/client-go/tools/watch"
	"k8s.io/klog/v2"
	"k8s.io/klog/v2/textlogger"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

var faqTasks = schema.GroupVersionResource{Group: crds.Group, Version: "v1", Resource: "tasks"}

func faqTask() *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": faqTasks.GroupVersion().String(), "kind": "Task", "metadata": map[string]any{"namespace": "default", "name": "build"},
		"spec": map[string]any{"description": "compiles"},
	}}
}

func TestFAQForbiddenInformerRetriesWithoutSyncing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, c := startCluster(t, apiserver.Config{})
		granted := time.Now().Add(time.Hour)
		c.verdict = func(apiserver.Request) (v apiserver.Verdict) {
			if time.Now().Before(granted) {
				v.Reject = apierrors.NewForbidden(corev1.Resource("pods"), "", errors.New("no RBAC permission"))
			}
			return v
		}
		var reasons faqLog
		informer := c.podInformer(0)
		onError := func(_ *cache.Reflector, err error) { reasons.add(string(apierrors.ReasonForError(err))) }
		must(t, informer.SetWatchErrorHandler(onError))
		runInformer(ctx, informer)
		var log faqLog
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

func TestFAQFactoryStartsOnlyInformersRequestedEarlier(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, c := startCluster(t, apiserver.Config{})
		c.createPods(t, "default", "a")
		factory := informers.NewSharedInformerFactory(c.client, 0)
		pods := factory.Core().V1().Pods()
		factory.Start(ctx.Done())
		lister := pods.Lister().Pods("default")
		elapse(time.Hour)
		_, err := lister.Get("a")
		expectEqual(t, "lister error", apierrors.ReasonForError(err), metav1.StatusReasonNotFound)
		expectEqual(t, "requests", c.requests.take(), nil)
		factory.Start(ctx.Done())
		synctest.Wait()
		_, err = lister.Get("a")
		must(t, err)
	})
}

func TestFAQInformerStreamsAndFallsBackToAList(t *testing.T) {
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

func TestFAQMissingBookmarkPreventsSyncUnlessStreamingIsDisabled(t *testing.T) {
	source := &cache.ListWatch{
		ListWithContextFunc: func(context.Context, metav1.ListOptions) (runtime.Object, error) { return &corev1.PodList{}, nil },
		WatchFuncWithContext: func(context.Context, metav1.ListOptions) (watch.Interface, error) {
			w := watch.NewRaceFreeFake()
			w.Add(faqPod("default", "a"))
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

func TestFAQStoppedInformerCannotRestart(t *testing.T) {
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

func TestFAQRemovingAHandlerKeepsTheInformerRunning(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, c := startCluster(t, apiserver.Config{})
		informer, events := runInformer(ctx, c.podInformer(0)), &faqLog{}
		registration, err := informer.AddEventHandler(events)
		must(t, err)
		c.createPods(t, "default", "a")
		must(t, informer.RemoveEventHandler(registration))
		c.createPods(t, "default", "b")
		expectEqual(t, "events", events.take(), []string{"add a"})
		expectEqual(t, "cache", cachedKeys(informer), []string{"default/a", "default/b"})
	})
}

func TestFAQDynamicInformerWaitsForItsCRD(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, c := startCluster(t, apiserver.Config{})
		c.RemoveCRD("tasks")
		client := dynamic.NewForConfigOrDie(c.config)
		informer := runInformer(ctx, dynamicinformer.NewDynamicSharedInformerFactory(client, 0).ForResource(faqTasks).Informer())
		elapse(time.Hour)
		expectEqual(t, "synced without the CRD", informer.HasSynced(), false)
		c.RestoreCRD("tasks")
		_, err := client.Resource(faqTasks).Namespace("default").Create(ctx, faqTask(), metav1.CreateOptions{})
		must(t, err)
		elapse(2 * time.Minute)
		expectEqual(t, "synced with the CRD", informer.HasSynced(), true)
		var task crds.Task
		must(t, runtime.DefaultUnstructuredConverter.FromUnstructured(informer.GetStore().List()[0].(*unstructured.Unstructured).Object, &task))
		expectEqual(t, "converted field", task.Spec.Description, "compiles")

		c.RemoveCRD("tasks")
		elapse(time.Hour)
		c.requests.take()
		elapse(2 * time.Minute)
		expectEqual(t, "still retrying an hour after the CRD's removal", slices.Contains(c.requests.take(), "list"), true)
	})
}

func TestFAQOnlyAnInformerSurvivesAnExpiredWatch(t *testing.T) {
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

func TestFAQUntilWithSyncChecksTheCurrentStateAndThenWatches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, c := startCluster(t, apiserver.Config{})
		c.createPods(t, "default", "a", "b")
		source := cache.NewListWatchFromClient(c.client.CoreV1().RESTClient(), "pods", "default", fields.OneTermEqualSelector("metadata.name", "a"))
		var seen faqLog
		go func() {
			_, err := watchtools.UntilWithSync(ctx, source, &corev1.Pod{}, nil, func(e watch.Event) (bool, error) {
				app := e.Object.(*corev1.Pod).Labels["app"]
				seen.add(app)
				return app == "ready", nil
			})
			seen.add(fmt.Sprint("returned ", err))
		}()
		synctest.Wait()
		c.labelPod(t, "a", "ready")
		expectEqual(t, "calls", seen.take(), []string{"a", "ready", "returned <nil>"})
	})
}

func TestFAQEveryReplicaReceivesEventsButOnlyOneLeads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, c := startCluster(t, apiserver.Config{})
		var leaders faqLog
		startReplica := func(ctx context.Context, name string) *faqLog {
			go leaderelection.RunOrDie(ctx, leaderelection.LeaderElectionConfig{
				Lock: &resourcelock.LeaseLock{
					LeaseMeta: metav1.ObjectMeta{Namespace: "default", Name: "lock"}, Client: c.client.CoordinationV1(),
					LockConfig: resourcelock.ResourceLockConfig{Identity: name},
				},
				LeaseDuration: 15 * time.Second, RenewDeadline: 10 * time.Second, RetryPeriod: 2 * time.Second,
				Callbacks: leaderelection.LeaderCallbacks{OnStartedLeading: func(context.Context) { leaders.add(name) }, OnStoppedLeading: func() {}},
			})
			return logEvents(t, runInformer(ctx, c.podInformer(0)))
		}
		oneCtx, stopOne := context.WithCancel(ctx)
		defer stopOne()
		one, two := startReplica(oneCtx, "one"), startReplica(ctx, "two")
		c.createPods(t, "default", "a")
		elapse(time.Minute)
		expectEqual(t, "events of both replicas", append(one.take(), two.take()...), []string{"add a", "add a"})
		expectEqual(t, "leaders", leaders.take(), []string{"one"})
		stopOne()
		elapse(time.Minute)
		expectEqual(t, "leaders after failover", leaders.take(), []string{"two"})
	})
}
