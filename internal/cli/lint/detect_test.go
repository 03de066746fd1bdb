package lint

import (
	"strings"
	"testing"

	"millrace/test/util/require"
)

func TestDirectoryScanReportsMisspelledAPIVersionOrKind(t *testing.T) {
	const rest = "\nmetadata: {name: t}\nspec: {steps: [{image: i}]}\n"
	for header, want := range map[string]int{
		"apiVersion: tekon.dev/v1\nkind: Task":                1,
		"apiVersion: Tekton.dev/v1\nkind: 'Task'":             1,
		"apiVersion: tekton.io/v1\nkind: Task":                1,
		"apiVersion: tekton/v1\n\"kind\" : Task":              1,
		"apiVersion: triggers.tekton.dev/v1beta1\nkind: Task": 1,
		"apiVersion: v1\nkind: Task":                          1,
		"apiversion: tekton.dev/v1\nkind: Task":               1,
		"apiVersion: tekton.dev/v1\nknd: Task":                1,
		"apiVersion: tekton.dev/v1\nKind: Task":               1,
		"apiVersion: tekton.dev/v1\nkind: task":               1,
		"apiVersion: tekton.dev/v1\nkind:Task":                1,
		"apiVersion: tekton.dev/v1\nkind: Task":               0,
		"apiVersion: example.com/v1\nkind: Task":              0,
	} {
		dir := t.TempDir()
		require.WriteFile(t, dir+"/a.yaml", header+rest)
		if report := check(t, "", dir); report.Errors != want {
			t.Errorf("%q: %v, want %d errors", header, report.Findings, want)
		}
	}
}

func TestTektonAPIVersionIsDetectedEvenIfSplitAcrossTwoReads(t *testing.T) {
	for _, before := range []int{0, 1<<20 - 4, 1 << 20, 2<<20 - 1} {
		padding := strings.Repeat("#", before)
		if !streamMayBeTekton(strings.NewReader(padding+"tekton.dev/v1")) || streamMayBeTekton(strings.NewReader(padding+"kind: Secret")) {
			t.Errorf("wrong result after %d bytes", before)
		}
	}
}
