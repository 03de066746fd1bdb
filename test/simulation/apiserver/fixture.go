package apiserver

import (
	"encoding/json"
	"fmt"
	"strconv"
	"sync"

	"k8s.io/apimachinery/pkg/types"
)

// Put creates or replaces an object for a test's setup, and notifies the watches. Unlike a write through the API, it
// keeps the object's status, UID and timestamps, applies no defaults, and is not reported to Config.OnExchange.
//
// An object without a UID inherits the UID of the object that it replaces, or gets a new one. An object keeps its
// resourceVersion only if that is newer than the server's, as in a replay of recorded events.
func (s *Server) Put(resource string, object any) *Object {
	r := s.resources[resource]
	u := must(r.untyped(object))
	u.SetAPIVersion(r.apiVersion())
	u.SetKind(r.Kind)
	key := types.NamespacedName{Namespace: u.GetNamespace(), Name: u.GetName()}

	s.mu.Lock()
	defer s.mu.Unlock()
	before := s.objects[resource][key]
	switch {
	case u.GetUID() != "":
	case before != nil:
		u.SetUID(before.GetUID())
	default:
		s.uids++
		u.SetUID(types.UID(fmt.Sprint("uid-", s.uids)))
	}
	if version, _ := strconv.ParseUint(u.GetResourceVersion(), 10, 64); version > s.version {
		s.version = version - 1
	}
	stored := s.commitLocked(r, key, before, &Object{Unstructured: u})
	if r.builtIn() { // encoding the Go type orders the fields as a real server does
		stored.json = sync.OnceValue(func() []byte { return must(json.Marshal(stored.builtIn())) })
	}
	return stored
}

// Replay is like Put, but takes an object from another Server. The object's resourceVersion must be newer than this server's.
// Replay reuses the object's encoded bytes, because encoding a large object is slow.
func (s *Server) Replay(o *Object) {
	s.mu.Lock()
	defer s.mu.Unlock()
	shared := *o
	shared.resource = s.resources[o.resource.Name()]
	objects := s.objects[o.resource.Name()]
	s.version, s.history = o.version, append(s.history, change{version: o.version, before: objects[o.key], after: &shared})
	objects[o.key] = &shared
	s.notifyLocked(shared.resource)
}

// Remove removes an object at once, if it exists, and notifies the watches. It ignores finalizers and grace periods.
func (s *Server) Remove(resource string, key types.NamespacedName) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if before := s.objects[resource][key]; before != nil {
		s.commitLocked(s.resources[resource], key, before, nil)
	}
}

// SendBookmarks makes every watch send a bookmark now, even a watch that sends no periodic ones.
func (s *Server) SendBookmarks() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for f := range s.watches {
		f.bookmarkNow.Store(true)
	}
	s.notifyAllLocked()
}
