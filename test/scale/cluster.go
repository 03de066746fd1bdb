package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
)

// A cluster holds REST clients that exchange raw JSON with the cluster under test.
type cluster struct {
	kubeconfig string

	core, tekton rest.Interface
}

// writers is the number of concurrent create requests. It is high enough to make the API server the bottleneck.
const writers = 16

func connect() (*cluster, error) {
	path := os.Getenv("KUBECONFIG")
	if path == "" {
		return nil, errors.New("KUBECONFIG is not set; point it at the cluster to measure")
	}
	rc, err := clientcmd.BuildConfigFromFlags("", path)
	if err != nil {
		return nil, fmt.Errorf("KUBECONFIG=%s: %w", path, err)
	}
	c, err := clientsOf(rc)
	if err != nil {
		return nil, err
	}
	c.kubeconfig = path
	return c, nil
}

func clientsOf(rc *rest.Config) (*cluster, error) {
	c := &cluster{}
	for _, each := range []struct {
		client *rest.Interface
		path   string
		gv     schema.GroupVersion
	}{
		{&c.core, "/api", corev1.SchemeGroupVersion},
		{&c.tekton, "/apis", schema.GroupVersion{Group: "tekton.dev", Version: "v1"}},
	} {
		of := rest.CopyConfig(rc)
		of.QPS, of.UserAgent = -1, "scale"
		of.WarningHandler = rest.NoWarnings{}
		of.GroupVersion, of.APIPath = &each.gv, each.path
		of.NegotiatedSerializer = scheme.Codecs.WithoutConversion()
		client, err := rest.RESTClientFor(of)
		if err != nil {
			return nil, fmt.Errorf("client of %s: %w", each.gv, err)
		}
		*each.client = client
	}
	return c, nil
}

// A head holds the fields of a run or pod that the benchmark reads.
type head struct {
	Metadata struct {
		Namespace       string `json:"namespace"`
		Name            string `json:"name"`
		UID             string `json:"uid"`
		ResourceVersion string `json:"resourceVersion"`
	} `json:"metadata"`
	Status struct {
		Phase      string             `json:"phase"`
		PodName    string             `json:"podName"`
		Conditions []metav1.Condition `json:"conditions"`
		Results    []struct {
			Name  string `json:"name"`
			Value string `json:"value"`
		} `json:"results"`
	} `json:"status"`
}

// succeeded returns the status of a run's Succeeded condition: True, False or Unknown.
func (h head) succeeded() string {
	for _, c := range h.Status.Conditions {
		if c.Type == "Succeeded" {
			return string(c.Status)
		}
	}
	return "Unknown"
}

// create creates an object and decodes the server's response.
func create(ctx context.Context, client rest.Interface, resource, namespace string, body []byte) (h head, err error) {
	response, err := client.Post().Namespace(namespace).Resource(resource).Body(body).Do(ctx).Raw()
	if err != nil {
		return h, fmt.Errorf("create %s: %w", resource, err)
	}
	return h, json.Unmarshal(response, &h)
}

// namespace creates a namespace, and waits for the default ServiceAccount that its pods need.
func (c *cluster) namespace(ctx context.Context, name string) error {
	body, err := json.Marshal(map[string]any{"metadata": map[string]any{"name": name}})
	if err != nil {
		return err
	}
	err = c.core.Post().Resource("namespaces").Body(body).Do(ctx).Error()
	if err != nil && !apierrors.IsAlreadyExists(err) {
		return fmt.Errorf("create namespace %s: %w", name, err)
	}
	return poll(ctx, "the ServiceAccount of "+name, func() (bool, error) {
		err := c.core.Get().Namespace(name).Resource("serviceaccounts").Name("default").Do(ctx).Error()
		return err == nil, ignoreNotFound(err)
	})
}

func (c *cluster) namespaces(ctx context.Context, names []string) error {
	all, ctx := errgroup.WithContext(ctx)
	for _, name := range names {
		all.Go(func() error { return c.namespace(ctx, name) })
	}
	return all.Wait()
}

// each lists a resource in a namespace with pagination, and passes every object to the callback.
func each(ctx context.Context, client rest.Interface, resource, namespace string, see func(head)) error {
	for next := ""; ; {
		var list struct {
			Metadata struct {
				Continue string `json:"continue"`
			} `json:"metadata"`
			Items []head `json:"items"`
		}
		response, err := client.Get().Namespace(namespace).Resource(resource).
			Param("limit", "500").Param("continue", next).Do(ctx).Raw()
		if err != nil {
			return fmt.Errorf("list %s of %q: %w", resource, namespace, err)
		}
		if err := json.Unmarshal(response, &list); err != nil {
			return fmt.Errorf("list %s of %q: %w", resource, namespace, err)
		}
		for _, h := range list.Items {
			see(h)
		}
		if next = list.Metadata.Continue; next == "" {
			return nil
		}
	}
}

// clear deletes the runs, pods and Events in the namespaces. It waits until the pods are gone, so that the cleanup
// does not slow down the next scenario.
func (c *cluster) clear(ctx context.Context, names []string) error {
	background := []byte(`{"propagationPolicy":"Background"}`)
	all, ctx := errgroup.WithContext(ctx)
	for _, name := range names {
		all.Go(func() error {
			for _, each := range []struct {
				client   rest.Interface
				resource string
			}{{c.tekton, "pipelineruns"}, {c.tekton, "taskruns"}, {c.core, "pods"}, {c.core, "events"}} {
				err := each.client.Delete().Namespace(name).Resource(each.resource).Body(background).Do(ctx).Error()
				if err != nil {
					return fmt.Errorf("delete %s of %s: %w", each.resource, name, err)
				}
			}
			return poll(ctx, "the deletion of the pods in "+name, func() (bool, error) {
				left := 0
				err := each(ctx, c.core, "pods", name, func(head) { left++ })
				return left == 0, err
			})
		})
	}
	return all.Wait()
}

func ignoreNotFound(err error) error {
	if apierrors.IsNotFound(err) {
		return nil
	}
	return err
}
