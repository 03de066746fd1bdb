package testcluster

import (
	"context"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/util/jsonpath"
)

// Create creates an object of any kind. It ignores the namespace if the kind has none.
func (c *Cluster) Create(ctx context.Context, namespace string, o *unstructured.Unstructured, opts metav1.CreateOptions) (*unstructured.Unstructured, error) {
	client, err := c.clientFor(o.GroupVersionKind(), namespace)
	if err != nil {
		return nil, err
	}
	return client.Create(ctx, o, opts)
}

// JSONPath returns what "kubectl get OBJECT -o jsonpath=TEMPLATE" prints, without the CPU time that starting kubectl takes.
// The object is written as RESOURCE/NAME, or as RESOURCE for a list.
func (c *Cluster) JSONPath(ctx context.Context, namespace, object, template string) (string, error) {
	resource, name, _ := strings.Cut(object, "/")
	kind, err := c.mapper.KindFor(schema.GroupVersionResource{Resource: resource})
	if err != nil {
		return "", err
	}
	client, err := c.clientFor(kind, namespace)
	if err != nil {
		return "", err
	}
	var got runtime.Unstructured
	if name == "" {
		got, err = client.List(ctx, metav1.ListOptions{})
	} else {
		got, err = client.Get(ctx, name, metav1.GetOptions{})
	}
	if err != nil {
		return "", err
	}
	var out strings.Builder
	path := jsonpath.New(object).AllowMissingKeys(true)
	if err = path.Parse(template); err == nil {
		err = path.Execute(&out, got.UnstructuredContent())
	}
	return strings.TrimSpace(out.String()), err
}

func (c *Cluster) clientFor(kind schema.GroupVersionKind, namespace string) (dynamic.ResourceInterface, error) {
	mapping, err := c.mapper.RESTMapping(kind.GroupKind(), kind.Version)
	if err != nil {
		return nil, err
	}
	if mapping.Scope.Name() == meta.RESTScopeNameRoot {
		namespace = ""
	}
	return c.dynamic.Resource(mapping.Resource).Namespace(namespace), nil
}
