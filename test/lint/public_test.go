package lint

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// publicPackages lists the packages of the main module that other modules may import.
var publicPackages = []string{
	"crds", "fifo", "handler", "indexer", "informer", "informer/informertest", "predicate", "reconcile", "reconcile/call", "reflector", "transform", "wire",
	"workqueue",
}

func TestOnlyThePackagesInTheManualArePublic(t *testing.T) {
	notPublic := regexp.MustCompile(`^(examples|hack|test)/|(^|/)internal(/|$)`)
	var found []string
	for _, p := range packages(t) {
		if name := strings.TrimPrefix(p.ImportPath, "millrace/"); p.Name != "main" && !notPublic.MatchString(name) {
			found = append(found, name)
		}
	}
	slices.Sort(found)
	if diff := cmp.Diff(publicPackages, found); diff != "" {
		t.Errorf("the public packages have changed; put a package below internal unless the manual shows it (-want +got):\n%s", diff)
	}
}
