package oracle

import (
	"testing"
	"testing/synctest"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/util/retry"

	"millrace/test/simulation/apiserver"
)

func TestClientGoConflictNeedsAFreshReadOrAPatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, c := startCluster(t, apiserver.Config{})
		pods := c.client.CoreV1().Pods("default")
		pod, err := pods.Create(ctx, labelledPod("default", "a"), metav1.CreateOptions{})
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

func TestClientGoOnlyUpdateStatusSavesTheStatus(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, c := startCluster(t, apiserver.Config{})
		pods, pod := c.client.CoreV1().Pods("default"), labelledPod("default", "a")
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

		tasks := dynamic.NewForConfigOrDie(c.config).Resource(tasksResource).Namespace("default")
		task, err := tasks.Create(ctx, buildTask(), metav1.CreateOptions{})
		must(t, err)
		_, err = tasks.UpdateStatus(ctx, task, metav1.UpdateOptions{})
		expectEqual(t, "UpdateStatus without the subresource", apierrors.ReasonForError(err), metav1.StatusReasonNotFound)
	})
}

func TestClientGoClientThrottlesToFiveRequestsPerSecond(t *testing.T) {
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
