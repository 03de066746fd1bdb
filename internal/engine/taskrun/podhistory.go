package taskrun

import (
	"context"
	"errors"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/rest"

	"millrace/wire"
)

// ErrNoHistory means that the API server no longer has all changes since a resource version.
var ErrNoHistory = errors.New("the API server has no history that far back")

// A PodEvent is one change of a pod.
type PodEvent struct {
	Type watch.EventType
	Pod  *corev1.Pod
}

// historySeconds is the timeout of the watch that replays the history. The API server sends a bookmark two seconds before a watch times out.
const historySeconds = 4

// PodHistory replays the changes of the pods with this name. A list gives the present resource version, and a bookmark shows that
// the watch has come that far.
func (c *APIClient) PodHistory(ctx context.Context, key types.NamespacedName, since string) (events []PodEvent, until string, _ error) {
	pods := func() *rest.Request {
		return c.Core().Get().MaxRetries(0).Namespace(key.Namespace).Resource("pods").Param("fieldSelector", "metadata.name="+key.Name)
	}
	now := &corev1.PodList{}
	if err := pods().Do(ctx).Into(now); err != nil {
		return nil, "", err
	}
	until = now.ResourceVersion
	switch order, err := wire.CompareResourceVersions(since, until); {
	case err != nil, order > 0: // etcd was restored, or the run comes from another cluster
		return nil, "", ErrNoHistory
	case order == 0:
		return nil, until, nil
	}
	ctx, cancel := context.WithTimeout(ctx, 10*historySeconds*time.Second) // in case the connection falls silent
	defer cancel()
	timeout := time.Now().Add(historySeconds * time.Second)
	replay, err := pods().Param("watch", "true").Param("resourceVersion", since).Param("allowWatchBookmarks", "true").
		Param("timeoutSeconds", strconv.Itoa(historySeconds)).Watch(ctx)
	if err != nil {
		return nil, "", historyError(err)
	}
	defer replay.Stop()
	for e := range replay.ResultChan() {
		pod, ok := e.Object.(*corev1.Pod)
		if !ok {
			return nil, "", historyError(apierrors.FromObject(e.Object))
		}
		if e.Type != watch.Bookmark {
			events = append(events, PodEvent{e.Type, pod})
		}
		if isOlder(until, pod.ResourceVersion) {
			return events, pod.ResourceVersion, nil
		}
	}
	if time.Now().Before(timeout) || ctx.Err() != nil {
		return nil, "", errors.New("the watch was interrupted")
	}
	return nil, "", ErrNoHistory // an API server without a watch cache sends no bookmarks
}

func historyError(err error) error {
	if apierrors.IsResourceExpired(err) || apierrors.IsGone(err) {
		return ErrNoHistory
	}
	return err
}
