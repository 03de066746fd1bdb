package runclient

import (
	"context"
	"encoding/json"
	"errors"
	"strconv"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/rest"

	"millrace/reconcile/call"
	"millrace/wire"
)

// ErrNoHistory means that the API server no longer has all changes since a resource version.
var ErrNoHistory = errors.New("the API server has no history that far back")

// A Change is one event of a watch.
type Change[T any] struct {
	Type   watch.EventType
	Object *T
}

// historySeconds is the timeout of the watch that replays the history. The API server sends a bookmark two seconds before a watch times out.
const historySeconds = 4

// History returns the changes after a resource version, and the version that they reach. objects returns a request that lists
// the objects of interest. The list gives the present resource version, and a bookmark shows that the watch has come that far.
func History[T any, P interface {
	*T
	metav1.Object
}](ctx context.Context, objects func() *rest.Request, since string) (changes []Change[T], until string, _ error) {
	request := func() *rest.Request { return objects().MaxRetries(0).SetHeader("Accept", runtime.ContentTypeJSON) }
	until, err := listVersion(ctx, request())
	if err != nil {
		return nil, "", err
	}
	switch order, err := wire.CompareResourceVersions(since, until); {
	case err != nil, order > 0: // etcd was restored, or the run comes from another cluster
		return nil, "", ErrNoHistory
	case order == 0:
		return nil, until, nil
	}
	ctx, cancel := context.WithTimeout(ctx, 10*historySeconds*time.Second) // in case the connection falls silent
	defer cancel()
	timeout := time.Now().Add(historySeconds * time.Second)
	replay, err := request().Param("watch", "true").Param("resourceVersion", since).Param("allowWatchBookmarks", "true").
		Param("timeoutSeconds", strconv.Itoa(historySeconds)).Stream(ctx)
	if err != nil {
		return nil, "", historyError(err)
	}
	defer replay.Close()
	events := json.NewDecoder(replay)
	for e := (metav1.WatchEvent{}); events.Decode(&e) == nil; e = (metav1.WatchEvent{}) {
		change, err := decodeChange[T](e)
		if err != nil {
			return nil, "", historyError(err)
		}
		if change.Type != watch.Bookmark {
			changes = append(changes, change)
		}
		version := P(change.Object).GetResourceVersion()
		if order, err := wire.CompareResourceVersions(until, version); err == nil && order <= 0 {
			return changes, version, nil
		}
	}
	if time.Now().Before(timeout) || ctx.Err() != nil {
		return nil, "", errors.New("the watch was interrupted")
	}
	return nil, "", ErrNoHistory // an API server without a watch cache sends no bookmarks
}

func listVersion(ctx context.Context, list *rest.Request) (string, error) {
	raw, err := call.Body(list.Do(ctx))
	if err != nil {
		return "", err
	}
	var now metav1.PartialObjectMetadataList
	err = json.Unmarshal(raw, &now)
	return now.ResourceVersion, err
}

func decodeChange[T any](e metav1.WatchEvent) (Change[T], error) {
	change := Change[T]{Type: watch.EventType(e.Type), Object: new(T)}
	if change.Type == watch.Error {
		var failed apierrors.StatusError
		if err := json.Unmarshal(e.Object.Raw, &failed.ErrStatus); err != nil {
			return change, err
		}
		return change, &failed
	}
	return change, json.Unmarshal(e.Object.Raw, change.Object)
}

func historyError(err error) error {
	if apierrors.IsResourceExpired(err) || apierrors.IsGone(err) {
		return ErrNoHistory
	}
	return err
}
