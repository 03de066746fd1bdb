// Package complete provides shell completion for the names of namespaces and runs.
//
// It lists only metadata, in pages. A request that fails or exceeds [Patience] yields fewer
// completions and no error.
package complete

import (
	"cmp"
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
		return nil, fmt.Errorf("create the metadata client: %w", err)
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

// A Scope narrows the completions of a run. Empty fields do not narrow them.
type Scope struct {
	Namespace string // the value of --namespace
	Kind      string // the only kind of run that the command accepts
}

// Runs returns the completions of word, which starts NAME, NAMESPACE/NAME or KIND/NAME. A run is
// followed by "\tKIND". whole is false if some completions are only "KIND/" or "NAMESPACE/".
func (c *Cluster) Runs(ctx context.Context, scope Scope, word string) (words []string, whole bool) {
	ctx, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	kinds := []string{crds.KindTaskRun, crds.KindPipelineRun}
	if scope.Kind != "" {
		kinds = []string{scope.Kind}
	}
	namespace := cmp.Or(scope.Namespace, c.defaultNamespace)
	if first, prefix, hasSlash := strings.Cut(word, "/"); hasSlash {
		if kind := RunKind(first); kind != "" {
			kinds = slices.DeleteFunc(kinds, func(k string) bool { return k != kind })
		} else {
			namespace = first
		}
		return c.runNames(ctx, kinds, namespace, first+"/", prefix), true
	}
	words = c.runNames(ctx, kinds, namespace, "", word)
	runs := len(words)
	for _, kind := range kinds {
		if name := strings.ToLower(kind); strings.HasPrefix(name, word) {
			words = append(words, name+"/")
		}
	}
	if scope.Namespace == "" {
		for _, name := range c.Namespaces(ctx, word) {
			words = append(words, name+"/")
		}
	}
	return words, len(words) == runs
}

// runNames returns the sorted runs whose names start with prefix, each as qualifier+"NAME\tKIND".
func (c *Cluster) runNames(ctx context.Context, kinds []string, namespace, qualifier, prefix string) (words []string) {
	if namespace == "" { // a list would cover all namespaces
		return nil
	}
	kindByName := map[string]string{}
	for _, kind := range kinds {
		names, _ := c.listNames(ctx, RunResource(kind), namespace, prefix)
		for _, name := range names {
			kindByName[name] = kind
		}
	}
	for _, name := range slices.Sorted(maps.Keys(kindByName)) {
		words = append(words, qualifier+name+"\t"+kindByName[name])
	}
	return words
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
