package resolver

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/engine/resolution"
)

// BenchmarkCachedResolution measures what a cache hit adds to a reconcile, for a 10 kB Task.
func BenchmarkCachedResolution(b *testing.B) {
	task := "apiVersion: tekton.dev/v1\nkind: Task\nspec:\n  steps:\n" +
		strings.Repeat("  - image: busybox\n    script: |\n"+strings.Repeat("      echo building the project\n", 15), 20)
	f := newFixture(b, reply(task))
	f.resolves(httpRef+" cache=always", task)
	hooks := f.Hooks(func(types.NamespacedName) {})
	for b.Loop() {
		q := f.query(httpRef + " cache=always")
		if task, out, err := resolution.Lookup[crds.Task](b.Context(), &resolution.Scope{Hooks: hooks, Run: q.Run}, q.Kind, q.Ref, nil); task == nil {
			b.Fatal(out, err)
		}
	}
}
