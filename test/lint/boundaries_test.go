package lint

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// planning matches the packages that hold the reconcilers' pure decision logic, which must not do I/O.
var planning = regexp.MustCompile(`^millrace/internal/(formats/(childname|layout)|` +
	`engine/((taskrun|pipelinerun)/.*|legacy|lostfiles|placement|rejection|rerunplan|timing))$`)

// clients matches the packages that reach the API server, a registry, a cache or a queue.
var clients = regexp.MustCompile(`^(k8s\.io/client-go/.*|millrace/(indexer|workqueue|internal/network/(egress|imagelookup|registry)|` +
	`reconcile(/call)?|internal/engine/(coschedule|features/.*|runclient|taskrun|pipelinerun)))$`)

func TestReconcileDecisionLogicImportsNoAPIClientOrCache(t *testing.T) {
	checked := 0
	for _, p := range packages(t) {
		if !planning.MatchString(p.ImportPath) {
			continue
		}
		checked++
		if i := slices.IndexFunc(p.Deps, clients.MatchString); i >= 0 {
			t.Errorf("%s depends on %s; read the value in observe and pass it to the plan", p.ImportPath, p.Deps[i])
		}
	}
	if checked < 5 {
		t.Errorf("only %d planning packages were found", checked)
	}
}

const featureList = "millrace/internal/engine/features"

// The core must work without any feature, and each feature without the others.
func TestOnlyTheListImportsAFeature(t *testing.T) {
	hasHandlers := []string{featureList + "/concurrency", featureList + "/prestart"} // package main connects them to the informers
	listed := 0
	for _, p := range packages(t) {
		for _, imported := range p.Imports {
			switch isFeature := strings.HasPrefix(imported, featureList+"/"); {
			case isFeature && p.ImportPath == featureList:
				listed++
			case p.ImportPath == "millrace" && slices.Contains(hasHandlers, imported):
			case isFeature:
				t.Errorf("%s imports %s; connect them in %s", p.ImportPath, imported, featureList)
			}
		}
	}
	if listed == 0 {
		t.Error("the list imports no feature")
	}
}

// An API call needs a context, so a feature's other files hold pure decisions.
func TestFeaturesCallTheAPIServerOnlyInFilesNamedAPI(t *testing.T) {
	inFeature, checked := regexp.MustCompile(`^internal/engine/features/\w+/\w+\.go$`), 0
	for name, text := range productCode(t) {
		if !inFeature.MatchString(name) || strings.HasSuffix(name, "api.go") {
			continue
		}
		checked++
		if strings.Contains(text, `"context"`) {
			t.Errorf("%s imports context; move its API calls to a file whose name ends with api.go", name)
		}
	}
	if checked == 0 {
		t.Error("no feature files were found")
	}
}

func TestShippedProgramsImportNoTestSupport(t *testing.T) {
	notShipped := regexp.MustCompile(`^millrace/((examples|hack|test)/|informer/informertest$)`)
	for _, p := range packages(t) {
		if i := slices.IndexFunc(p.Imports, notShipped.MatchString); i >= 0 && !notShipped.MatchString(p.ImportPath) {
			t.Errorf("%s imports %s", p.ImportPath, p.Imports[i])
		}
	}
}
