package apiserver

import (
	"net/http"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// parse extracts the verb, resource and object name from a request, or returns nil for an unknown resource. A create request
// has the name in its body, which is read later.
func (s *Server) parse(r *http.Request, a call) *call {
	parts := strings.Split(strings.Trim(r.URL.Path, "/"), "/")
	switch {
	case len(parts) > 2 && parts[0] == "api":
		a.gv, parts = schema.GroupVersion{Version: parts[1]}, parts[2:]
	case len(parts) > 3 && parts[0] == "apis":
		a.gv, parts = schema.GroupVersion{Group: parts[1], Version: parts[2]}, parts[3:]
	default:
		return nil
	}
	watch := parts[0] == "watch" // the deprecated /watch/ path prefix
	if watch {
		parts = parts[1:]
	}
	if len(parts) > 2 && parts[0] == "namespaces" && parts[2] != "status" {
		a.Key.Namespace, parts = parts[1], parts[2:]
	}
	if len(parts) == 0 {
		return nil
	}
	a.Group = a.gv.Group
	if len(parts) > 1 {
		a.Key.Name = parts[1]
	}
	if len(parts) > 2 {
		a.Subresource = parts[2]
	}
	if a.resource = s.routes[a.gv.WithResource(parts[0])]; a.resource == nil {
		return nil
	}
	a.Resource = a.resource.Name()
	a.Verb = verb(r, a)
	if watch {
		a.Verb = "watch"
	}
	a.Continues, a.Initial = a.query.Has("continue"), a.query.Get("sendInitialEvents") == "true"
	if a.Verb == "list" || a.Verb == "watch" {
		a.OnlyName = onlyName(a.query.Get("fieldSelector"))
	}
	if (a.Verb == "list" || a.Verb == "watch") && a.Key.Namespace != "" {
		a.Labels = a.query.Get("labelSelector")
	}
	return &a
}

// onlyName returns the metadata.name that a field selector requires, if any. RBAC matches it against resourceNames.
func onlyName(selector string) string {
	by, err := fields.ParseSelector(selector)
	if err != nil {
		return ""
	}
	name, _ := by.RequiresExactMatch("metadata.name")
	return name
}

func verb(r *http.Request, a call) string {
	switch r.Method {
	case http.MethodPost:
		return "create"
	case http.MethodPut:
		return "update"
	case http.MethodPatch:
		return "patch"
	case http.MethodDelete:
		if a.Key.Name == "" {
			return "deletecollection"
		}
		return "delete"
	}
	switch {
	case a.Key.Name != "":
		return "get"
	case a.query.Get("watch") == "true" || a.query.Get("watch") == "1":
		return "watch"
	default:
		return "list"
	}
}

func (a call) readsLog() bool {
	return a.Verb == "get" && a.Resource == "pods" && a.Subresource == "log"
}

// checkVerb rejects a verb or subresource that the path does not support.
func (a call) checkVerb() *apierrors.StatusError {
	builtIn := a.resource.builtIn()
	named := a.Key.Name != ""
	switch {
	case a.readsLog():
		return nil
	case a.Subresource != "" && (a.Subresource != "status" || !a.resource.status):
		if builtIn {
			return noResource()
		}
		return apierrors.NewNotFound(a.resource.GroupResource(), a.Key.Name)
	case a.Verb == "get" || a.Verb == "list" || a.Verb == "watch":
		return nil
	case a.Key.Namespace == "" && !a.resource.global && !builtIn:
		return noPath()
	case builtIn && (a.Key.Namespace == "" && !a.resource.global || named == (a.Verb == "create" || a.Verb == "deletecollection")):
		return methodNotAllowed()
	case !named && (a.Verb == "update" || a.Verb == "patch"):
		return apierrors.NewBadRequest("name must be provided")
	case named && a.Verb == "create":
		return methodNotAllowed()
	default:
		return nil
	}
}

func methodNotAllowed() *apierrors.StatusError {
	err := status(http.StatusMethodNotAllowed, metav1.StatusReasonMethodNotAllowed, "the server does not allow this method on the requested resource")
	err.ErrStatus.Details = &metav1.StatusDetails{}
	return err
}

func noResource() *apierrors.StatusError {
	err := status(http.StatusNotFound, metav1.StatusReasonNotFound, "the server could not find the requested resource")
	err.ErrStatus.Details = &metav1.StatusDetails{}
	return err
}

// noPath returns the 404 for an unknown path. It is sent as plain text instead of a Status.
func noPath() *apierrors.StatusError {
	err := status(http.StatusNotFound, metav1.StatusReasonNotFound, "404 page not found")
	err.ErrStatus.Status = ""
	return err
}
