// Package complete provides shell completion for the names of namespaces and runs.
//
// It lists only metadata, in pages. A request that fails or exceeds [Patience] yields fewer
// completions and no error.
package complete

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"millrace/internal/cli/cluster"
)

// Patience is the timeout for the API requests of one shell completion.
const Patience = 3 * time.Second

// Namespaces returns the sorted names of the namespaces that start with prefix. If they cannot be listed, it offers the client's.
func Namespaces(ctx context.Context, c *cluster.Client, prefix string) []string {
	ctx, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	names, err := listNames(ctx, func() *rest.Request { return c.API.Get().Resource("namespaces") }, prefix)
	if err != nil && len(names) == 0 && strings.HasPrefix(c.Namespace, prefix) {
		return []string{c.Namespace}
	}
	return names
}

// Runs returns the completions of word, which starts NAME, NAMESPACE/NAME or KIND/NAME. A run is
// followed by "\tKIND". whole is false if some completions are only "KIND/" or "NAMESPACE/".
// namespaceFlag and onlyKind narrow the completions, unless they are empty.
func Runs(ctx context.Context, c *cluster.Client, namespaceFlag, onlyKind, word string) (words []string, whole bool) {
	ctx, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	kinds := RunKinds(onlyKind)
	namespace := cmp.Or(namespaceFlag, c.Namespace)
	if first, prefix, hasSlash := strings.Cut(word, "/"); hasSlash {
		if kind := RunKind(first); kind != "" {
			kinds = slices.DeleteFunc(kinds, func(k string) bool { return k != kind })
		} else {
			namespace = first
		}
		return runNames(ctx, c, kinds, namespace, first+"/", prefix), true
	}
	words = runNames(ctx, c, kinds, namespace, "", word)
	runs := len(words)
	for _, kind := range kinds {
		if name := strings.ToLower(kind); strings.HasPrefix(name, word) {
			words = append(words, name+"/")
		}
	}
	if namespaceFlag == "" {
		for _, name := range Namespaces(ctx, c, word) {
			words = append(words, name+"/")
		}
	}
	return words, len(words) == runs
}

// runNames returns the sorted runs whose names start with prefix, each as qualifier+"NAME\tKIND".
func runNames(ctx context.Context, c *cluster.Client, kinds []string, namespace, qualifier, prefix string) (words []string) {
	if namespace == "" { // a list would cover all namespaces
		return nil
	}
	kindByName, in := map[string]string{}, &cluster.Client{API: c.API, Namespace: namespace}
	for _, kind := range kinds {
		names, _ := listNames(ctx, func() *rest.Request { return in.RunRequest(in.API.Get(), kind) }, prefix)
		for _, name := range names {
			kindByName[name] = kind
		}
	}
	for _, name := range slices.Sorted(maps.Keys(kindByName)) {
		words = append(words, qualifier+name+"\t"+kindByName[name])
	}
	return words
}

// listNames returns the sorted names that start with prefix. After an error, it returns those that it has found.
func listNames(ctx context.Context, newRequest func() *rest.Request, prefix string) (names []string, err error) {
	err = cluster.Each(ctx, newRequest, func(o *metav1.PartialObjectMetadata) {
		if strings.HasPrefix(o.Name, prefix) {
			names = append(names, o.Name)
		}
	})
	return names, err
}
