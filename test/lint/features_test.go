package lint

import (
	"maps"
	"regexp"
	"slices"
	"testing"
)

// productCode returns the Go source of the controller, the CLI and the entrypoint, without comments.
func productCode(t *testing.T) map[string]string {
	t.Helper()
	notProduct, comment := regexp.MustCompile(`_test\.go$|^(bench|devcluster|examples|hack|internal/testing|test)/`), regexp.MustCompile(`(?m)(^|\s)//.*`)
	code := map[string]string{}
	for name, text := range sources(t, ".go") {
		if !notProduct.MatchString(name) {
			code[name] = comment.ReplaceAllString(text, "")
		}
	}
	return code
}

func TestLabelAndAnnotationKeysAreDeclaredOnce(t *testing.T) {
	key, declared := regexp.MustCompile(`"(slot\.)?millrace\.dev/[\w.-]*"`), map[string]bool{}
	for name, text := range productCode(t) {
		for _, literal := range key.FindAllString(text, -1) {
			if name != "crds/keys.go" || declared[literal] {
				t.Errorf("%s contains %s; declare the key once in crds/keys.go and use that constant", name, literal)
			}
			declared[literal] = true
		}
	}
	if len(declared) == 0 {
		t.Error("no keys were found")
	}
}

// The limit keeps features such as rerun from spreading through the code. API types and controller and CLI setup files are not counted.
func TestEachFeatureIsReferencedByAtMost12FilesOutsideItsPackages(t *testing.T) {
	code := productCode(t)
	for feature, pattern := range map[string]string{
		"prestart": `[pP]restart`,
		"rerun":    `\brerun|Rerun`,
		"controls": `\bcontrols\.|Controls|[fF]ailFast|MaxParallel|AnnotationRetry`,
	} {
		exempt := regexp.MustCompile(`^((reconcile|internal/cli)/` + feature + `/|crds/|\w+\.go|internal/cli/\w*command\.go)`)
		named := regexp.MustCompile(pattern)
		files := slices.DeleteFunc(slices.Sorted(maps.Keys(code)), func(name string) bool { return exempt.MatchString(name) || !named.MatchString(code[name]) })
		t.Logf("%s is named in %d files: %v", feature, len(files), files)
		if len(files) == 0 || len(files) > 12 {
			t.Errorf("want 1 to 12 files; move the rules of %s into its package", feature)
		}
	}
}
