package validation

import (
	"strings"
	"testing"

	"millrace/crds"
)

func TestOnlyAMisspeltToolMakesAStoredCacheAnnotationUnusable(t *testing.T) {
	for value, want := range map[string]string{
		"go": "", "test: npm, a=/a": "", "npm=~/.npm": "",
		"build:go": `as in "go, npm" or "build: go"`, "go;npm": "unknown tool", "[go, npm]": "unknown tool", "- go": "unknown tool",
		"go, mvn": `"mvn": unknown tool; use one of cargo, ccache, go, gradle, maven, npm, pip`,
	} {
		got := Annotations(crds.KindPipelineRun, map[string]string{crds.AnnotationCache: value})
		if (len(got) == 0) != (want == "") || want != "" && !strings.Contains(got[0].Error(), want) {
			t.Errorf("%q: got %v, want %q", value, got, want)
		}
	}
}
