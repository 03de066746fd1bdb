package reconciletest

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"reflect"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
)

// A Request is an API request and its outcome.
type Request struct {
	Verb                    string // get, list, watch, create, patch or delete
	Kind, Subresource, Name string
	Resource                schema.GroupResource
	Query                   url.Values
	PatchType               types.PatchType
	Body                    []byte
	Err                     error

	definitionNamespace string // set only for a read of a Task or StepAction
}

// String returns the request in the form that transcript files (golden-file tests) use, such as "patch taskrun/status build".
func (r *Request) String() string {
	return strings.TrimSpace(r.Verb + " " + path.Join(strings.ToLower(r.Kind), r.Subresource) + " " + r.Name)
}

// DryRun reports whether the request must store nothing.
func (r *Request) DryRun() bool { return r.Query.Has("dryRun") }

// typeOfKind returns the Go type for a kind or resource name, matched case-insensitively. The returned type's Name is the Kubernetes kind.
func typeOfKind(word string) (reflect.Type, error) {
	for _, object := range []any{
		crds.PipelineRun{}, crds.TaskRun{}, crds.CustomRun{}, crds.Pipeline{}, crds.Task{}, crds.StepAction{}, crds.ResolutionRequest{},
		corev1.Pod{}, corev1.PersistentVolumeClaim{}, corev1.Secret{}, corev1.ServiceAccount{}, corev1.LimitRange{}, corev1.Event{},
		appsv1.StatefulSet{}, corev1.ConfigMap{}, corev1.Service{}, corev1.Node{},
	} {
		if t := reflect.TypeOf(object); strings.EqualFold(t.Name(), strings.TrimSuffix(word, "s")) {
			return t, nil
		}
	}
	return nil, fmt.Errorf("unknown kind %q", word)
}

// RoundTrip implements http.RoundTripper. It records the request and answers it, unless the test has injected a fault for that request.
func (c *Cluster) RoundTrip(in *http.Request) (*http.Response, error) {
	r, err := parseRequest(in)
	if err != nil {
		return nil, err
	}
	var body []byte
	c.Requests = append(c.Requests, r)
	body, r.Err = c.respondOrFail(r)
	c.reportRequest(r)

	code := http.StatusOK
	if failure, ok := errors.AsType[*apierrors.StatusError](r.Err); ok {
		status := failure.Status()
		status.APIVersion, status.Kind, code = "v1", "Status", int(status.Code)
		if body, err = json.Marshal(status); err != nil {
			return nil, err
		}
	} else if r.Err != nil {
		return nil, r.Err
	}
	return jsonResponse(code, body), nil
}

// parseRequest parses a request for /api/v1/namespaces/default/RESOURCE/NAME/SUBRESOURCE, or a similar path under /apis/GROUP.
func parseRequest(in *http.Request) (*Request, error) {
	prefix, suffix, namespaced := strings.Cut(in.URL.Path, "/namespaces/")
	var definitionNamespace string
	isDefinition := strings.Contains(suffix, "/tasks/") || strings.Contains(suffix, "/stepactions/") || strings.Contains(suffix, "/pipelines/")
	if in.Method == http.MethodGet && isDefinition { // the cluster resolver can read another namespace
		definitionNamespace, suffix, _ = strings.Cut(suffix, "/")
	} else if namespaced {
		suffix, namespaced = strings.CutPrefix(suffix, Namespace+"/")
	}
	if !namespaced { // such as a Node
		suffix = strings.TrimPrefix(prefix, "/api/v1/")
	}
	resource, suffix, _ := strings.Cut(suffix, "/")
	kind, err := typeOfKind(resource)
	if err != nil {
		return nil, err
	}
	r := &Request{Verb: strings.ToLower(in.Method), Kind: kind.Name(), Query: in.URL.Query(), PatchType: types.PatchType(in.Header.Get("Content-Type"))}
	r.Name, r.Subresource, _ = strings.Cut(suffix, "/")
	r.Resource.Resource, r.definitionNamespace = resource, definitionNamespace
	if groupVersion, ok := strings.CutPrefix(prefix, "/apis/"); ok {
		r.Resource.Group = path.Dir(groupVersion)
	}
	r.Body, err = readBody(in)
	switch {
	case in.Method == http.MethodPost:
		r.Verb, r.Name = "create", decode(r.Body).GetName()
	case r.Query.Has("watch"):
		r.Verb = "watch"
	case r.Name == "":
		r.Verb = "list"
	}
	return r, err
}
