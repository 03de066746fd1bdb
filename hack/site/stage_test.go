package main

import (
	"maps"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
)

// repository returns a small repository, with the given files added or replaced.
func repository(changes map[string]string) fstest.MapFS {
	files := map[string]string{
		home:                 "# Millrace\n",
		index:                "# Manual\n\n## Use\n\n- [Run](use/run.md): see [examples](../examples/README.md)\n",
		"docs/use/run.md":    "# Run a pipeline\n",
		"docs/picture.svg":   "<svg/>",
		examples:             "# Examples\n",
		"examples/task.yaml": "kind: Task\n",
		"SECURITY.md":        "# Security\n",
		"fifo/pop.go":        "var c <-chan int\n",
	}
	maps.Copy(files, changes)
	fsys := fstest.MapFS{}
	for name, text := range files {
		fsys[name] = &fstest.MapFile{Data: []byte(text)}
	}
	return fsys
}

func mustStage(t *testing.T, changes map[string]string, source string) map[string]string {
	t.Helper()
	files, err := stage(repository(changes), source)
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func TestNavigationFollowsTheIndex(t *testing.T) {
	files := mustStage(t, map[string]string{
		index: "# Manual\n\n## Start\n\n- [Examples](../examples/README.md)\n\n## Use\n\n- [Run](use/run.md): see [Security](../SECURITY.md)\n" +
			"- [Run again](use/run.md#again)\n\n## Glossary\n\n- Gate\n",
	}, "")
	const want = `# Summary

[Overview](README.md)
[Contents and glossary](docs/README.md)

# Start

- [Examples](examples/README.md)
  - [task.yaml](examples/task.yaml.md)

# Use

- [Run](docs/use/run.md)

# More

- [Security](SECURITY.md)
`
	if diff := cmp.Diff(want, files["SUMMARY.md"]); diff != "" {
		t.Error(diff)
	}
}

func TestIndexMustMatchThePages(t *testing.T) {
	for want, changes := range map[string]map[string]string{
		"docs/use/new.md is missing from docs/README.md": {"docs/use/new.md": "# New\n", home: "[Linked, but not listed](docs/use/new.md)"},
		"lists docs/use/old.md, which does not exist":    {index: "- [Run](use/run.md)\n- [Old](use/old.md)\n"},
	} {
		if _, err := stage(repository(changes), ""); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}

func TestLinksLeadToStagedFilesOrTheRepository(t *testing.T) {
	const source = "https://git.example/ci/blob/v1"
	const unchanged = "[a](#b) [a](../../SECURITY.md#b) [a](https://example.com/a.go) [a](missing.go) ![a](../picture.svg) `f[T](../../fifo)`\n" +
		"```go\nf[T](../../fifo)\n```\n"
	page := map[string]string{"docs/use/run.md": unchanged + "[`a`](../../fifo/pop.go#L1) [a](../../fifo/) [a](../../examples/task.yaml)"}

	for source, want := range map[string]string{
		source: "[`a`](" + source + "/fifo/pop.go#L1) [a](" + source + "/fifo)",
		"":     "[`a`](../../source/fifo/pop.go.html) [a](../../source/fifo.html)",
	} {
		if diff := cmp.Diff(unchanged+want+" [a](../../examples/task.yaml.md)", mustStage(t, page, source)["docs/use/run.md"]); diff != "" {
			t.Errorf("with source %q: %s", source, diff)
		}
	}

	files := mustStage(t, page, "")
	for name, want := range map[string]string{
		"source/fifo/pop.go.html": "var c &lt;-chan int", "source/fifo.html": "fifo/pop.go", "docs/picture.svg": "<svg/>",
		"examples/task.yaml": "kind: Task", "examples/task.yaml.md": "yaml\nkind: Task\n",
	} {
		if !strings.Contains(files[name], want) {
			t.Errorf("%s is %q, want it to contain %q", name, files[name], want)
		}
	}
}
