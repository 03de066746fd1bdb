package lint

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"

	"millrace/crds"
	"millrace/test/util/cputime"
	"millrace/test/util/require"
)

func TestLookupStaysFastWhenManyTasksShareAName(t *testing.T) {
	const n = 20_000
	f := &file{name: "a.yaml"}
	objects := make([]*Object, n)
	for i := range objects {
		objects[i] = &Object{Kind: crds.KindTask, Name: "t", document: &document{file: f}, digest: [32]byte{byte(i), byte(i >> 8)}}
	}
	cputime.Within(t, 500*time.Millisecond, "20,000 lookups among 20,000 definitions", func() {
		index := newObjectIndex(objects)
		for _, o := range objects {
			if found := index.find(o, crds.KindTask, "t").nearest; len(found) != n {
				t.Fatalf("found %d definitions", len(found))
			}
		}
	})
}

func TestLintMemoryGrowsLinearlyWithTheNumberOfFindings(t *testing.T) {
	allocatedBytes := func(pipelines int) uint64 {
		var text strings.Builder
		for i := range pipelines {
			fmt.Fprintf(&text, "---\n{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: t}, spec: {steps: [{image: i%d}]}}\n", i)
			text.WriteString("---\napiVersion: tekton.dev/v1\nkind: Pipeline\nmetadata: {name: p}\nspec:\n  tasks:\n")
			for j := range 10 {
				fmt.Fprintf(&text, "  - {name: t%d, taskRef: {name: t}}\n", j)
			}
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		report := check(t, text.String(), "-")
		runtime.ReadMemStats(&after)
		if n := len(report.Findings); n != 10*pipelines || report.Findings[n-1].Line != 18*pipelines || report.UncheckedTasks != n {
			t.Fatalf("%d pipelines: %d findings, %d unchecked tasks", pipelines, n, report.UncheckedTasks)
		}
		return after.TotalAlloc - before.TotalAlloc
	}
	if few, many := allocatedBytes(50), allocatedBytes(500); many > 12*few {
		t.Errorf("500 findings allocate %d bytes and 5,000 allocate %d, want at most 12 times as many", few, many)
	}
}

func TestNonTektonFilesAreNotParsed(t *testing.T) {
	dir := t.TempDir()
	other := "---\napiVersion: v1\nkind: ConfigMap\ndata:\n" + strings.Repeat("  key: [a, b]\n", 2000)
	require.WriteFile(t, dir+"/other.yaml", other)
	require.WriteFile(t, dir+"/mixed.yaml", other+"---\n{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: t}, spec: {steps: [{image: i}]}}")
	// Parsing the 4,000 ConfigMap lines would take several allocations per line, so a low count shows that they were skipped.
	allocations := testing.AllocsPerRun(1, func() {
		if report := check(t, "", dir); report.Objects != 1 || len(report.Findings) > 0 {
			t.Errorf("%+v", report)
		}
	})
	if allocations > 2000 {
		t.Errorf("%v allocations, want at most 2000", allocations)
	}
}

func BenchmarkTenThousandDocuments(b *testing.B) {
	text := strings.Repeat("---\napiVersion: tekton.dev/v1\nkind: Task\nmetadata: {name: t}\nspec: {steps: [{image: i, args: [$(params.x)]}]}\n", 10_000)
	for b.Loop() {
		if report := check(b, text, "-"); report.Errors != 10_000 {
			b.Fatalf("%d errors", report.Errors)
		}
	}
}
