//go:build e2e

package e2efaults

import (
	"context"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
)

// A podRecorder watches the API server directly and records every pod that was created. The fault proxy's request log is not enough to
// count pods, because the proxy may never see the response to a create request.
type podRecorder struct {
	core typedcorev1.CoreV1Interface

	mu   sync.Mutex
	pods map[types.NamespacedName]map[types.UID]bool
}

func newPodRecorder(core typedcorev1.CoreV1Interface) *podRecorder {
	return &podRecorder{core: core, pods: map[types.NamespacedName]map[types.UID]bool{}}
}

// run lists and watches pods until ctx is cancelled. Watches resume from the last resourceVersion. So a pod is missed only if it is
// created and deleted between two watches, and etcd compacts both events before the second watch starts.
func (w *podRecorder) run(ctx context.Context) {
	version := ""
	for ctx.Err() == nil {
		if version == "" {
			version = w.list(ctx)
		} else {
			version = w.watch(ctx, version)
		}
		select {
		case <-ctx.Done():
		case <-time.After(time.Second / 4):
		}
	}
}

func (w *podRecorder) list(ctx context.Context) (version string) {
	list, err := w.core.Pods("").List(ctx, metav1.ListOptions{})
	if err != nil {
		return ""
	}
	for i := range list.Items {
		w.see(&list.Items[i])
	}
	return list.ResourceVersion
}

// watch records pods until the watch ends. It returns the resourceVersion to resume from, or "" if a new list is needed.
func (w *podRecorder) watch(ctx context.Context, version string) string {
	events, err := w.core.Pods("").Watch(ctx, metav1.ListOptions{ResourceVersion: version, AllowWatchBookmarks: true})
	if apierrors.IsResourceExpired(err) || apierrors.IsGone(err) {
		return ""
	}
	if err != nil {
		return version
	}
	defer events.Stop()
	for e := range events.ResultChan() {
		pod, ok := e.Object.(*corev1.Pod)
		if !ok { // an ERROR event, such as an expired resourceVersion
			return ""
		}
		w.see(pod)
		version = pod.ResourceVersion
	}
	return version
}

func (w *podRecorder) see(pod *corev1.Pod) {
	if pod.UID == "" {
		return // ignore bookmark events, which describe no pod
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	key := types.NamespacedName{Namespace: pod.Namespace, Name: pod.Name}
	if w.pods[key] == nil {
		w.pods[key] = map[types.UID]bool{}
	}
	w.pods[key][pod.UID] = true
}

// podCounts returns the number of pods created in a namespace, by run name.
func (w *podRecorder) podCounts(ns string) map[string]int {
	w.mu.Lock()
	defer w.mu.Unlock()
	podCounts := map[string]int{}
	for key, uids := range w.pods {
		if key.Namespace == ns {
			podCounts[runOf(key.Name)] += len(uids)
		}
	}
	return podCounts
}
