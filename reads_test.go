package main

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"millrace/test/util/require"
)

// apiRead matches a GET request, a client's method that reads, and the helpers that read for another file.
var apiRead = regexp.MustCompile(`\.Get\(\)\.[A-Z]|\b(API|api|Client)\.(Get|List|Select|Has|ReadLog|Warning|\w+History)|` +
	`\.(GetRequest|GetChild|FindFirstExisting|RereadPod)\(|objectstate\.Read\(`)

func TestArchitecturePageListsEachReadFromTheAPIServer(t *testing.T) {
	page, err := os.ReadFile("docs/contribute/architecture.md")
	require.NoError(t, err)
	_, section, _ := strings.Cut(string(page), "## Reads from the API server\n")
	section, _, _ = strings.Cut(section, "\n## ")

	var readers []string
	require.NoError(t, fs.WalkDir(os.DirFS("."), "internal/engine", func(file string, _ fs.DirEntry, err error) error {
		isWiring := path.Base(file) == "client.go" || path.Base(file) == "reconciler.go" // these only provide the methods
		if err != nil || isWiring || path.Ext(file) != ".go" || strings.HasSuffix(file, "_test.go") {
			return err
		}
		source, err := os.ReadFile(file)
		if apiRead.Match(source) {
			readers = append(readers, file)
		}
		return err
	}))

	unlisted := slices.Clone(readers)
	for _, link := range regexp.MustCompile(`\(\.\./\.\./(internal/engine/[^)]+)\)`).FindAllStringSubmatch(section, -1) {
		isLinked := func(file string) bool { return file == link[1] || path.Dir(file) == link[1] }
		if !slices.ContainsFunc(readers, isLinked) {
			t.Errorf("the table names %s, which makes no read", link[1])
		}
		unlisted = slices.DeleteFunc(unlisted, isLinked)
	}
	if len(unlisted) > 0 || len(readers) == 0 {
		t.Errorf("%d files read from the API server, and the table lacks %q", len(readers), unlisted)
	}
}
