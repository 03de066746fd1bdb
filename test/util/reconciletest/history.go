package reconciletest

import (
	"bytes"
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/watch"

	"millrace/test/util/fixture"
)

// An event is one change of an object, as a watch sends it.
type event struct {
	Type   watch.EventType            `json:"type"`
	Object *unstructured.Unstructured `json:"object"`

	version int
}

// publish records a change and passes it to the caches.
func (s *Server) publish(kind string, change watch.EventType, object []byte) {
	s.history = append(s.history, event{change, decode(object), s.version})
	s.onEvent(kind, change, object)
}

// LastDeleted returns the object of the latest DELETED event that a watch with this label selector would have got, or nil.
func (s *Server) LastDeleted(kind, label string) (object []byte) {
	var selected *unstructured.Unstructured
	for _, e := range s.history {
		if e.Object.GetKind() != kind {
			continue
		}
		_, hasLabel := e.Object.GetLabels()[label]
		if hasLabel {
			selected = e.Object
		}
		if selected != nil && (e.Type == watch.Deleted || !hasLabel) {
			object = fixture.Must(json.Marshal(selected.Object))
		}
	}
	return object
}

// replay answers a watch with the changes since its resourceVersion, and a bookmark.
func (s *Server) replay(r *Request) ([]byte, error) {
	since, err := strconv.Atoi(r.Query.Get("resourceVersion"))
	if err != nil || since < s.compacted {
		return nil, apierrors.NewResourceExpired("too old resource version")
	}
	bookmark := &unstructured.Unstructured{}
	bookmark.SetKind(r.Kind)
	bookmark.SetResourceVersion(strconv.Itoa(s.version))
	name := strings.TrimPrefix(r.Query.Get("fieldSelector"), "metadata.name=")
	selector, err := labels.Parse(r.Query.Get("labelSelector"))
	if err != nil {
		return nil, err
	}
	var body bytes.Buffer
	for _, e := range append(slices.Clip(s.history), event{Type: watch.Bookmark, Object: bookmark}) {
		selected := (name == "" || e.Object.GetName() == name) && selector.Matches(labels.Set(e.Object.GetLabels()))
		isWatched := e.version > since && e.Object.GetKind() == r.Kind && selected
		if e.Type == watch.Bookmark || isWatched {
			if err := json.NewEncoder(&body).Encode(e); err != nil {
				return nil, err
			}
		}
	}
	return body.Bytes(), nil
}
