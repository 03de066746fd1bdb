package lint

import (
	"regexp"
	"testing"
)

// productCode returns the Go source of the controller, the CLI and the entrypoint, without comments.
func productCode(t *testing.T) map[string]string {
	t.Helper()
	notProduct, comment := regexp.MustCompile(`_test\.go$|^(bench|devcluster|examples|hack|test)/`), regexp.MustCompile(`(?m)(^|\s)//.*`)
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
