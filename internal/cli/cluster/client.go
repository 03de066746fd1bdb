// Package cluster selects a cluster, and sends the commands' requests to it.
package cluster

import (
	"cmp"
	"context"
	"encoding/json"
	"io"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/reconcile/call"
)

// ResourceClaims is the API resource of PVCs.
const ResourceClaims = "persistentvolumeclaims"

// A Client sends requests to one namespace.
type Client struct {
	REST      *rest.Config
	API       rest.Interface // a client for the core API group
	Exec      ExecFunc
	Namespace string // "" means all namespaces
	// KubectlFlags holds the --kubeconfig and --context flags to add to the commands that are suggested to the user.
	KubectlFlags string
}

// Connect returns a client that prints the API server's warnings on stderr. It sends no request.
func (a Flags) Connect(namespace string, stderr io.Writer) (*Client, error) {
	config, err := a.RESTConfig(stderr)
	if err != nil {
		return nil, err
	}
	if a.Linted {
		config.WarningHandler = policyWarnings{config.WarningHandler}
	}
	core, err := typedcorev1.NewForConfig(config)
	if err != nil {
		return nil, err
	}
	c := &Client{REST: config, API: core.RESTClient(), Namespace: namespace, KubectlFlags: a.CommandLine()}
	c.Exec = c.execOverNetwork
	return c, nil
}

// ConnectCurrent is like Connect, for the CurrentNamespace.
func (a Flags) ConnectCurrent(stderr io.Writer) (*Client, error) {
	namespace, err := a.CurrentNamespace()
	if err != nil {
		return nil, err
	}
	return a.Connect(namespace, stderr)
}

// ScopeFlags returns the flags that select the namespace and cluster, for a kubectl command that is suggested to the user.
func (c *Client) ScopeFlags() string {
	return strings.TrimSpace("-n " + c.Namespace + " " + c.KubectlFlags)
}

// Object returns a request for a Tekton definition, a CustomRun or an object of the core API group. The default namespace is the client's.
func (c *Client) Object(kind, namespace, name string) *rest.Request {
	request := c.API.Get().Namespace(cmp.Or(namespace, c.Namespace)).Resource(strings.ToLower(kind) + "s").Name(name)
	switch kind {
	case crds.KindTask, crds.KindPipeline:
		request.AbsPath("/apis", crds.APIVersion)
	case crds.KindStepAction:
		request.AbsPath("/apis", crds.Group, crds.VersionStepActions)
	case crds.KindCustomRun:
		request.AbsPath("/apis", crds.APIVersionCustomRuns)
	}
	return request
}

// TaskSpec returns the spec of a Task, or nil if the name is empty or the Task cannot be read.
func (c *Client) TaskSpec(ctx context.Context, namespace, name string) *crds.TaskSpec {
	if task, err := call.Get[crds.Task](ctx, c.Object(crds.KindTask, namespace, name), crds.KindTask); err == nil {
		return &task.Spec
	}
	return nil
}

// Get reads an object of the core API group.
func Get[T any](ctx context.Context, c *Client, resource, name string) (*T, error) {
	return Read[T](ctx, c.API.Get().Namespace(c.Namespace).Resource(resource).Name(name))
}

// Read sends a request, and decodes the response. Its result is never nil. Like List and Each, it requests only the metadata if T has nothing else.
func Read[T any](ctx context.Context, request *rest.Request) (*T, error) {
	object := new(T)
	return object, decode[T](ctx, request, "PartialObjectMetadata", object)
}

type page[T any] struct {
	Metadata metav1.ListMeta
	Items    []*T
}

// List sends a list request and returns the items of the response.
func List[T any](ctx context.Context, request *rest.Request) ([]*T, error) {
	var all page[T]
	err := decode[T](ctx, request, "PartialObjectMetadataList", &all)
	return all.Items, err
}

// Each is like List, but keeps only one page in memory. It calls newRequest for each page.
func Each[T any](ctx context.Context, newRequest func() *rest.Request, visit func(*T)) error {
	for token := ""; ; {
		var some page[T]
		if err := decode[T](ctx, newRequest().Param("limit", "250").Param("continue", token), "PartialObjectMetadataList", &some); err != nil {
			return err
		}
		for _, item := range some.Items {
			visit(item)
		}
		if token = some.Metadata.Continue; token == "" {
			return nil
		}
	}
}

func decode[T any](ctx context.Context, request *rest.Request, metadataKind string, into any) error {
	accept := "application/json"
	if _, ok := any((*T)(nil)).(*metav1.PartialObjectMetadata); ok {
		accept += ";as=" + metadataKind + ";g=meta.k8s.io;v=v1,application/json"
	}
	raw, err := call.Body(request.SetHeader("Accept", accept).Timeout(time.Minute).Do(ctx))
	if err != nil {
		return err
	}
	return json.Unmarshal(raw, into)
}

// Place names the client's namespace, at the start of a sentence.
func (c *Client) Place() string {
	if c.Namespace == "" {
		return "The cluster"
	}
	return "Namespace " + c.Namespace
}
