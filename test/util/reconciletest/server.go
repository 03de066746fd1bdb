package reconciletest

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"reflect"
	"slices"
	"strconv"
	"time"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apimachinery/pkg/watch"

	"millrace/test/util/fixture"
)

// Namespace is the only namespace that the fake API server serves. A reconciler can read objects of other namespaces only from its cache.
const Namespace = metav1.NamespaceDefault

// A Server is an in-memory API server. It checks preconditions, and neither validates nor defaults objects.
// It is not safe for concurrent use. A watch only replays the past; tests that need more use the simulation's API server.
type Server struct {
	// Respond answers each request. A test can wrap this function to simulate an admission webhook or a subresource.
	Respond func(*Request) ([]byte, error)
	// Requests holds every request so far.
	Requests []*Request

	objects   map[string]map[string][]byte // JSON, by kind and name
	version   int                          // the latest resourceVersion
	created   int
	history   []event
	compacted int // the oldest resourceVersion from which a watch can start
	onEvent   func(kind string, event watch.EventType, object []byte)
}

// Object returns an object as JSON, or nil if it does not exist.
func (s *Server) Object(kind, name string) []byte { return s.objects[kind][name] }

// Names returns the sorted names of the objects of a kind.
func (s *Server) Names(kind string) []string { return slices.Sorted(maps.Keys(s.objects[kind])) }

// Remove deletes an object at once, even if it has finalizers.
func (s *Server) Remove(kind, name string) {
	object := decode(s.objects[kind][name])
	delete(s.objects[kind], name)
	s.version++
	object.SetResourceVersion(strconv.Itoa(s.version))
	s.publish(kind, watch.Deleted, fixture.Must(json.Marshal(object.Object)))
}

// put stores an object under a new resourceVersion.
func (s *Server) put(kind string, object *unstructured.Unstructured) ([]byte, error) {
	s.version++
	object.SetResourceVersion(strconv.Itoa(s.version))
	raw, err := json.Marshal(object.Object)
	if err != nil {
		return nil, err
	}
	change := watch.Modified
	if s.Object(kind, object.GetName()) == nil {
		change = watch.Added
	}
	if s.objects[kind] == nil {
		s.objects[kind] = map[string][]byte{}
	}
	s.objects[kind][object.GetName()] = raw
	s.publish(kind, change, raw)
	return raw, nil
}

// Serve executes a request and returns the response body. It is the default value of the Respond field.
func (s *Server) Serve(r *Request) ([]byte, error) {
	stored := s.Object(r.Kind, r.Name)
	switch {
	case r.Verb == "list":
		return s.list(r)
	case r.Verb == "watch":
		return s.replay(r)
	case r.Verb == "create" && stored == nil && r.DryRun():
		return r.Body, nil
	case r.Verb == "create" && stored == nil:
		return s.create(r)
	case r.Verb == "create":
		return nil, apierrors.NewAlreadyExists(r.Resource, r.Name)
	case stored == nil, r.definitionNamespace != "" && r.definitionNamespace != decode(stored).GetNamespace():
		return nil, apierrors.NewNotFound(r.Resource, r.Name)
	case r.Verb == "patch":
		return s.patch(r, stored)
	case r.Verb == "delete":
		return s.delete(r, stored)
	default:
		return stored, nil
	}
}

func (s *Server) list(r *Request) ([]byte, error) {
	selector, err := labels.Parse(r.Query.Get("labelSelector"))
	if err != nil {
		return nil, err
	}
	items := []json.RawMessage{}
	for _, name := range s.Names(r.Kind) {
		if raw := s.Object(r.Kind, name); selector.Matches(labels.Set(decode(raw).GetLabels())) {
			items = append(items, raw)
		}
	}
	return json.Marshal(map[string]any{"kind": r.Kind + "List", "metadata": map[string]string{"resourceVersion": strconv.Itoa(s.version)}, "items": items})
}

// create stores a new object. If the object already has a UID or creationTimestamp, create keeps it, so that a test can choose those values.
func (s *Server) create(r *Request) ([]byte, error) {
	s.created++
	object := decode(r.Body)
	object.SetKind(r.Kind)
	object.SetNamespace(cmp.Or(object.GetNamespace(), Namespace))
	object.SetGeneration(1)
	if object.GetUID() == "" {
		object.SetUID(types.UID(fmt.Sprintf("uid-%d", s.created)))
	}
	if object.GetCreationTimestamp().Time.IsZero() {
		object.SetCreationTimestamp(metav1.Now())
	}
	if r.Kind == "PersistentVolumeClaim" {
		object.SetFinalizers([]string{"kubernetes.io/pvc-protection"})
	}
	return s.put(r.Kind, object)
}

func (s *Server) patch(r *Request, stored []byte) ([]byte, error) {
	raw, err := applyPatch(r, stored)
	if err != nil {
		return nil, apierrors.NewGenericServerResponse(http.StatusUnprocessableEntity, "", schema.GroupResource{}, "", err.Error(), 0, false)
	}
	old, object := decode(stored), decode(raw)
	switch {
	case object.GetUID() != old.GetUID():
		return nil, apierrors.NewInvalid(schema.GroupKind{Kind: r.Kind}, r.Name,
			field.ErrorList{field.Invalid(field.NewPath("metadata", "uid"), object.GetUID(), "field is immutable")})
	case object.GetResourceVersion() != old.GetResourceVersion():
		return nil, conflict(r)
	case reflect.DeepEqual(object, old):
		return stored, nil
	case old.GetDeletionTimestamp() != nil && len(old.GetFinalizers()) > 0 && len(object.GetFinalizers()) == 0:
		s.Remove(r.Kind, r.Name)
		return raw, nil
	case !reflect.DeepEqual(object.Object["spec"], old.Object["spec"]):
		object.SetGeneration(old.GetGeneration() + 1)
	}
	return s.put(r.Kind, object)
}

func applyPatch(r *Request, object []byte) ([]byte, error) {
	if r.PatchType != types.JSONPatchType {
		return jsonpatch.MergePatch(object, r.Body)
	}
	patch, err := jsonpatch.DecodePatch(r.Body)
	if err != nil {
		return nil, err
	}
	return patch.Apply(object)
}

func (s *Server) delete(r *Request, stored []byte) ([]byte, error) {
	options := metav1.DeleteOptions{Preconditions: &metav1.Preconditions{}}
	if err := json.Unmarshal(r.Body, &options); err != nil {
		return nil, err
	}
	object := decode(stored)
	switch want := options.Preconditions; {
	case want.UID != nil && *want.UID != object.GetUID(), want.ResourceVersion != nil && *want.ResourceVersion != object.GetResourceVersion():
		return nil, conflict(r)
	case len(object.GetFinalizers()) > 0:
		object.SetDeletionTimestamp(&metav1.Time{Time: time.Now()})
		object.SetDeletionGracePeriodSeconds(options.GracePeriodSeconds)
		return s.put(r.Kind, object)
	}
	s.Remove(r.Kind, r.Name)
	return []byte(`{"apiVersion":"v1","kind":"Status","status":"Success"}`), nil
}

func conflict(r *Request) error {
	return apierrors.NewConflict(r.Resource, r.Name, errors.New("the object has been modified"))
}

// decode parses a JSON object. If raw is not a JSON object, decode returns an empty object.
func decode(raw []byte) *unstructured.Unstructured {
	object := &unstructured.Unstructured{}
	if err := utiljson.Unmarshal(raw, &object.Object); err != nil {
		return &unstructured.Unstructured{}
	}
	return object
}
