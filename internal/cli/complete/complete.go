// Package complete provides shell completion for the names of namespaces and runs.
//
// It lists only metadata, in pages. A request that fails or exceeds [Patience] yields fewer
// completions and no error.
package complete

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/rest"

	"millrace/crds"
)

// Patience is the timeout for the API requests of one shell completion.
const Patience = 3 * time.Second

const pageSize = 500

// Cluster lists names for completion. Create one with New.
type Cluster struct {
	client           metadata.Interface
	defaultNamespace string
}

// New returns a Cluster for rc. defaultNamespace is offered if namespaces cannot be listed.
func New(rc *rest.Config, defaultNamespace string) (*Cluster, error) {
	rc = metadata.ConfigFor(rc)
	rc.WarningHandlerWithContext = rest.NoWarnings{} // a printed API warning would corrupt the user's command line
	client, err := metadata.NewForConfig(rc)
	if err != nil {
		return nil, fmt.Errorf("client for metadata: %w", err)
	}
	return &Cluster{client, defaultNamespace}, nil
}

// Namespaces returns the sorted names of the namespaces that start with prefix.
func (c *Cluster) Namespaces(ctx context.Context, prefix string) []string {
	ctx, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	names, ok := c.listNames(ctx, schema.GroupVersionResource{Version: "v1", Resource: "namespaces"}, "", prefix)
	if !ok && strings.HasPrefix(c.defaultNamespace, prefix) {
		return []string{c.defaultNamespace}
	}
	return names
}

// Runs returns the sorted completions of word as "NAMESPACE/NAME\tKIND". If word has no slash yet,
// it returns "NAMESPACE/" completions and whole is false.
func (c *Cluster) Runs(ctx context.Context, word string) (words []string, whole bool) {
	namespace, prefix, hasSlash := strings.Cut(word, "/")
	if !hasSlash {
		for _, name := range c.Namespaces(ctx, namespace) {
			words = append(words, name+"/")
		}
		return words, false
	}
	ctx, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	kinds := map[string]string{}
	for _, runType := range []struct{ resource, kind string }{{crds.ResourceTaskRuns, crds.KindTaskRun}, {crds.ResourcePipelineRuns, crds.KindPipelineRun}} {
		names, _ := c.listNames(ctx, schema.GroupVersionResource{Group: crds.Group, Version: crds.Version, Resource: runType.resource}, namespace, prefix)
		for _, name := range names {
			kinds[name] = runType.kind
		}
	}
	for _, name := range slices.Sorted(maps.Keys(kinds)) {
		words = append(words, namespace+"/"+name+"\t"+kinds[name])
	}
	return words, true
}

// listNames returns the sorted names that start with prefix. ok is false if the first request
// failed.
func (c *Cluster) listNames(ctx context.Context, resource schema.GroupVersionResource, namespace, prefix string) (names []string, ok bool) {
	for token := ""; ; {
		list, err := c.client.Resource(resource).Namespace(namespace).List(ctx, metav1.ListOptions{Limit: pageSize, Continue: token})
		if err != nil {
			return names, ok
		}
		ok = true
		for i := range list.Items {
			if name := list.Items[i].Name; strings.HasPrefix(name, prefix) {
				names = append(names, name)
			}
		}
		if token = list.Continue; token == "" {
			return names, true
		}
	}
}
