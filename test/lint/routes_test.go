package lint

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"millrace/test/util/golden"
)

// These regular expressions find HTTP routes in the Go source, because a ServeMux cannot list its routes.
var (
	muxPattern   = regexp.MustCompile(`(?m)^\s*\w+\.Handle(?:Func)?\("([^"]*/[^"]*)",`)
	pageFile     = regexp.MustCompile(`(?m)^\s*"(/[^"]*)":\s+staticFileHandler\(`)
	webhookPath  = regexp.MustCompile(`(?m)^\s*([Pp]ath\w+)\s+= "(/[^"]*)"`)
	routeFolders = []string{".", "internal/controller/probes", "internal/controller/manager", "internal/controller/inspect", "internal/controller/webhook"}
)

func TestHTTPRoutesMatchGoldenList(t *testing.T) {
	var entries []string
	for name, text := range sources(t, ".go") {
		if strings.HasSuffix(name, "_test.go") || !slices.Contains(routeFolders, filepath.Dir(name)) {
			continue
		}
		for _, m := range muxPattern.FindAllStringSubmatch(text, -1) {
			entries = append(entries, m[1])
		}
		for _, m := range pageFile.FindAllStringSubmatch(text, -1) {
			entries = append(entries, "GET "+m[1])
		}
		for _, m := range webhookPath.FindAllStringSubmatch(text, -1) {
			if strings.Contains(text, "\tadd("+m[1]+",") {
				entries = append(entries, "POST "+m[2])
			}
		}
	}
	golden.CompareList(t, "testdata/routes.txt", entries)
}
