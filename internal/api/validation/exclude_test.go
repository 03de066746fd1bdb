package validation

import (
	"strings"
	"testing"

	"millrace/crds"
)

func TestExcludedPathThatCannotMatchIsRejected(t *testing.T) {
	for value, want := range map[string]string{
		"": "", "node_modules/.cache, *.pyc,": "", "# caches\n/target/\n**/x/y\nout/**\n": "", "[ab].log": "",
		"./cache": "without ./", "../cache": "without ./", "~/.cache": "without ./", "/workspace/source/cache": "inside the workspace",
		"$(workspaces.w.path)/cache": "or variables", "a, !b": "not supported", "a/**/b": "not supported", "[a": "close each [",
		"- a\n- b": "commas between them", `["a", "b"]`: "commas between them", "*.{a,b}": "commas between them",
		".cache tmp": "commas between them", "a;b": "commas between them", "# not ./this, or [that\na # nor !this": "",
		strings.Repeat("a,", 3000): "at most 4096 bytes",
	} {
		got := Annotations(crds.KindPipelineRun, map[string]string{crds.AnnotationWorkspaceExclude: value})
		if (len(got) == 0) != (want == "") || want != "" && !strings.Contains(got[0].Error(), want) {
			t.Errorf("%.40q: got %v, want %q", value, got, want)
		}
	}
}
