// Package fakeapi is the in-memory API server of the reconcilers' unit tests.
//
// It stores the objects of one namespace as JSON, checks resourceVersions, records every call,
// and fails chosen calls. Each reconciler's tests embed a [Server] and add the methods of their
// own Client interface. Tests that need HTTP and watches use the simulation's API server.
package fakeapi

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"time"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"

	"millrace/crds"
)

// A Server is an in-memory fake API server. It is not safe for concurrent use.
type Server struct {
	Objects map[string]map[string][]byte // by resource, then name
	Version int                          // the latest resourceVersion
	Claims  map[string]bool              // names of the PVCs that exist

	Calls  []string // a description of each call, such as "get pod"
	Bodies []any    // the body of each call in Calls, or nil

	Faults  map[int]Fault // faults to inject, keyed by the zero-based number of the API call
	OnFault func()        // runs just before a fault is injected
	OnEvent func(resource string, event watch.EventType, object []byte)

	ClaimError error // if set, the response to every PVC create
	MaxBytes   int   // if set, the largest object that an update may store

	created int
}

// New returns an empty Server.
func New() *Server {
	return &Server{Objects: map[string]map[string][]byte{}, Claims: map[string]bool{}, Faults: map[int]Fault{}}
}

// Insert stores a new object and sets the metadata that an API server sets.
func (s *Server) Insert(resource, name string, object []byte) {
	s.created++
	s.Put(resource, name, Merge(object, fmt.Appendf(nil, `{"metadata":{"namespace":"default","uid":"%s-%d","generation":1,"creationTimestamp":%q}}`,
		resource, s.created, time.Now().UTC().Format(time.RFC3339))))
}

// Put stores an object under a new resourceVersion.
func (s *Server) Put(resource, name string, object []byte) {
	s.Version++
	object = Merge(object, fmt.Appendf(nil, `{"metadata":{"resourceVersion":"%d"}}`, s.Version))
	event := watch.Modified
	if s.Objects[resource][name] == nil {
		event = watch.Added
	}
	if s.Objects[resource] == nil {
		s.Objects[resource] = map[string][]byte{}
	}
	s.Objects[resource][name] = object
	s.OnEvent(resource, event, object)
}

// Remove deletes an object.
func (s *Server) Remove(resource, name string) {
	object := s.Objects[resource][name]
	delete(s.Objects[resource], name)
	s.OnEvent(resource, watch.Deleted, object)
}

// Get simulates an API request that reads an object.
func Get[T any](s *Server, call, resource, name string) (*T, error) {
	if apply, err := s.Begin(call, nil); !apply || err != nil {
		return nil, err
	}
	raw, ok := s.Objects[resource][name]
	if !ok {
		return nil, NotFound(resource, name)
	}
	object := new(T)
	return object, json.Unmarshal(raw, object)
}

// Update simulates an API request that changes an object, and returns the object's resourceVersion.
// As on a real API server, an update that changes nothing keeps the version.
func (s *Server) Update(call string, body any, resource, name string, change func([]byte) ([]byte, error)) (string, error) {
	apply, fault := s.Begin(call, body)
	if !apply {
		return "", fault
	}
	current := s.Objects[resource][name]
	if current == nil {
		return "", NotFound(resource, name)
	}
	changed, err := change(current)
	switch {
	case err != nil:
		return "", err
	case s.MaxBytes > 0 && len(changed) > s.MaxBytes:
		return "", apierrors.NewInternalError(errors.New("etcdserver: request is too large"))
	case string(changed) == string(current):
		return Metadata(current).ResourceVersion, fault
	}
	s.Put(resource, name, changed)
	return strconv.Itoa(s.Version), fault
}

// MergePatch returns a callback for Update. The callback checks the patch's resourceVersion precondition and applies the patch.
func MergePatch(patch []byte) func([]byte) ([]byte, error) {
	return func(object []byte) ([]byte, error) {
		if current := Metadata(object); current.ResourceVersion != Metadata(patch).ResourceVersion {
			return nil, Conflict("", current.Name)
		}
		return jsonpatch.MergePatch(object, patch)
	}
}

// HasClaim simulates an API request that checks whether a PVC exists.
func (s *Server) HasClaim(_ context.Context, key types.NamespacedName) (bool, error) {
	if apply, err := s.Begin("get claim", nil); !apply || err != nil {
		return false, err
	}
	return s.Claims[key.Name], nil
}

// CreateClaim simulates an API request that creates a PVC.
func (s *Server) CreateClaim(_ context.Context, claim *corev1.PersistentVolumeClaim) error {
	apply, err := s.Begin("create claim", claim)
	switch {
	case !apply:
		return err
	case s.ClaimError != nil:
		return s.ClaimError
	case s.Claims[claim.Name]:
		return apierrors.NewAlreadyExists(schema.GroupResource{Resource: "persistentvolumeclaims"}, claim.Name)
	}
	s.Claims[claim.Name] = true
	return err
}

// NotFound returns the API error for a missing object of the tekton.dev group.
func NotFound(resource, name string) error {
	return apierrors.NewNotFound(schema.GroupResource{Group: crds.Group, Resource: resource}, name)
}

// Conflict returns the API error for a stale resourceVersion.
func Conflict(resource, name string) error {
	return apierrors.NewConflict(schema.GroupResource{Resource: resource}, name, errors.New("the object has been modified"))
}

// Merge applies a JSON merge patch. It panics on invalid JSON.
func Merge(object, patch []byte) []byte {
	merged, err := jsonpatch.MergePatch(object, patch)
	if err != nil {
		panic(err)
	}
	return merged
}

// Metadata decodes an object's metadata. It panics on invalid JSON.
func Metadata(object []byte) metav1.ObjectMeta {
	var partial metav1.PartialObjectMetadata
	if err := json.Unmarshal(object, &partial); err != nil {
		panic(err)
	}
	return partial.ObjectMeta
}
