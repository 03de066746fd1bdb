package oracle

import (
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/client-go/util/retry"

	"millrace/test/simulation/apiserver"
)

func TestFAQConflictNeedsAFreshReadOrAPatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, c := startCluster(t, apiserver.Config{})
		pods := c.client.CoreV1().Pods("default")
		pod, err := pods.Create(ctx, faqPod("default", "a"), metav1.CreateOptions{})
		must(t, err)
		c.labelPod(t, "a", "theirs")
		update := func() error {
			_, err := pods.Update(ctx, pod, metav1.UpdateOptions{})
			return err
		}
		expectEqual(t, "retries with a stale copy", apierrors.ReasonForError(retry.RetryOnConflict(retry.DefaultRetry, update)), metav1.StatusReasonConflict)
		attempts := 0
		must(t, retry.RetryOnConflict(retry.DefaultRetry, func() error {
			pod, err = pods.Get(ctx, "a", metav1.GetOptions{})
			must(t, err)
			if attempts++; attempts == 1 {
				c.labelPod(t, "a", "concurrent")
			}
			return update()
		}))
		expectEqual(t, "attempts with fresh reads", attempts, 2)
		pod, err = pods.Patch(ctx, "a", types.MergePatchType, []byte(`{"metadata":{"labels":{"app":"ours"}}}`), metav1.PatchOptions{})
		must(t, err)
		expectEqual(t, "label after a patch", pod.Labels["app"], "ours")
	})
}

func TestFAQOnlyUpdateStatusSavesTheStatus(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, c := startCluster(t, apiserver.Config{})
		pods, pod := c.client.CoreV1().Pods("default"), faqPod("default", "a")
		events := logEvents(t, runInformer(ctx, c.podInformer(0)))
		pod.Status.Message = "saved"
		pod, err := pods.Create(ctx, pod, metav1.CreateOptions{})
		must(t, err)
		expectEqual(t, "status after Create", pod.Status.Message, "")
		pod.Status.Message = "saved"
		pod, err = pods.Update(ctx, pod, metav1.UpdateOptions{})
		must(t, err)
		expectEqual(t, "status after Update", pod.Status.Message, "")
		generation := pod.Generation
		for range 2 {
			pod.Status.Message = "saved"
			pod, err = pods.UpdateStatus(ctx, pod, metav1.UpdateOptions{})
			must(t, err)
			expectEqual(t, "status after UpdateStatus", pod.Status.Message, "saved")
		}
		synctest.Wait()
		expectEqual(t, "generation", pod.Generation, generation)
		expectEqual(t, "events", events.take(), []string{"add a", "update a"})

		tasks := dynamic.NewForConfigOrDie(c.config).Resource(faqTasks).Namespace("default")
		task, err := tasks.Create(ctx, faqTask(), metav1.CreateOptions{})
		must(t, err)
		_, err = tasks.UpdateStatus(ctx, task, metav1.UpdateOptions{})
		expectEqual(t, "UpdateStatus without the subresource", apierrors.ReasonForError(err), metav1.StatusReasonNotFound)
	})
}

func TestFAQStoredObjectHasDefaults(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, c := startCluster(t, apiserver.Config{})
		built := faqPod("default", "a")
		stored, err := c.client.CoreV1().Pods("default").Create(ctx, built, metav1.CreateOptions{})
		must(t, err)
		expectEqual(t, "restart policies", []corev1.RestartPolicy{built.Spec.RestartPolicy, stored.Spec.RestartPolicy}, []corev1.RestartPolicy{"", "Always"})
	})
}

func TestFAQClientThrottlesToFiveRequestsPerSecond(t *testing.T) {
	for qps, want := range map[int]time.Duration{0: 2 * time.Second, 20: 0} {
		synctest.Test(t, func(t *testing.T) {
			ctx, c := startCluster(t, apiserver.Config{})
			c.config.QPS, c.config.Burst = float32(qps), qps
			pods, start := kubernetes.NewForConfigOrDie(c.config).CoreV1().Pods(""), time.Now()
			for range 20 {
				_, err := pods.List(ctx, metav1.ListOptions{})
				must(t, err)
			}
			expectEqual(t, "time for 20 requests", time.Since(start).Round(time.Millisecond), want)
		})
	}
}

func TestFAQFakeClientsetDiffersFromAServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, client, pod := quietContext(t), fake.NewClientset(), faqPod("default", "a")
		informer := runInformer(ctx, informers.NewSharedInformerFactory(client, 0).Core().V1().Pods().Informer())
		expectEqual(t, "synced", informer.HasSynced(), true)
		pods, events := client.CoreV1().Pods("default"), logEvents(t, informer)
		pod.Finalizers = []string{"example.com/cleanup"}
		pod, err := pods.Create(ctx, pod, metav1.CreateOptions{})
		must(t, err)
		synctest.Wait()
		expectEqual(t, "events", events.take(), []string{"add a"})
		expectEqual(t, "resourceVersion, UID and generation", []any{pod.ResourceVersion, string(pod.UID), pod.Generation}, []any{"", "", int64(0)})

		list, err := pods.List(ctx, metav1.ListOptions{FieldSelector: "metadata.name=other"})
		must(t, err)
		expectEqual(t, "pods listed despite the field selector", len(list.Items), 1)
		for _, version := range []string{"9", "1"} {
			pod.ResourceVersion = version
			_, err = pods.Update(ctx, pod, metav1.UpdateOptions{})
			must(t, err)
		}
		must(t, pods.Delete(ctx, "a", metav1.DeleteOptions{}))
		_, err = pods.Get(ctx, "a", metav1.GetOptions{})
		expectEqual(t, "Get after Delete, despite the finalizer", apierrors.ReasonForError(err), metav1.StatusReasonNotFound)

		client.PrependReactor("get", "pods", func(clienttesting.Action) (bool, runtime.Object, error) {
			return true, &corev1.Pod{}, apierrors.NewServiceUnavailable("injected")
		})
		_, err = pods.Get(ctx, "a", metav1.GetOptions{})
		expectEqual(t, "injected error", apierrors.ReasonForError(err), metav1.StatusReasonServiceUnavailable)
	})
}
