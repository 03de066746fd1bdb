// Package cluster selects a cluster, and sends the commands' requests to it.
package cluster

import (
	"context"
	"encoding/json"
	"io"
	"strings"
	"time"

	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"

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
	config.WarningHandler = policyWarnings{config.WarningHandler}
	core, err := typedcorev1.NewForConfig(config)
	if err != nil {
		return nil, err
	}
	c := &Client{REST: config, API: core.RESTClient(), Namespace: namespace, KubectlFlags: a.CommandLine()}
	c.Exec = c.execOverNetwork
	return c, nil
}

// ScopeFlags returns the flags that select the namespace and cluster, for a kubectl command that is suggested to the user.
func (c *Client) ScopeFlags() string {
	return strings.TrimSpace("-n " + c.Namespace + " " + c.KubectlFlags)
}

// Get reads an object of the core API group.
func Get[T any](ctx context.Context, c *Client, resource, name string) (*T, error) {
	return readJSON[T](ctx, c.API.Get().Namespace(c.Namespace).Resource(resource).Name(name))
}

// List sends a list request and returns the items of the response.
func List[T any](ctx context.Context, request *rest.Request) ([]*T, error) {
	response, err := readJSON[struct{ Items []*T }](ctx, request)
	return response.Items, err
}

func readJSON[T any](ctx context.Context, request *rest.Request) (*T, error) {
	object := new(T)
	raw, err := call.Body(request.SetHeader("Accept", "application/json").Timeout(time.Minute).Do(ctx))
	if err != nil {
		return object, err
	}
	return object, json.Unmarshal(raw, object)
}

// WithoutLog returns a context in which client-go logs nothing. Otherwise it would log each broken exec stream, which the caller already reports.
func WithoutLog(ctx context.Context) context.Context { return klog.NewContext(ctx, klog.Logger{}) }

// Place names the client's namespace, at the start of a sentence.
func (c *Client) Place() string {
	if c.Namespace == "" {
		return "The cluster"
	}
	return "Namespace " + c.Namespace
}
