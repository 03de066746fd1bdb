package lint

import (
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// codeReference matches a Go name followed by a relative link to its file: `merge` in [workqueue/state.go](workqueue/state.go).
var codeReference = regexp.MustCompile("`([A-Za-z]\\w*)` in \\[[^\\]]*\\]\\(([^):\\s]+\\.go)\\)")

func TestGoFilesLinkedFromDocsDeclareTheCitedIdentifiers(t *testing.T) {
	const guide = "docs/contribute/architecture.md"
	inGuide, code := 0, sources(t, ".go")
	for name, text := range sources(t, ".md") {
		for _, at := range codeReference.FindAllStringSubmatch(prose(text), -1) {
			file := path.Join(path.Dir(name), at[2])
			if !regexp.MustCompile(`\b` + at[1] + `\b`).MatchString(code[file]) {
				t.Errorf("%s: %s has no %s", name, file, at[1])
			}
			if name == guide {
				inGuide++
				if !declaredIn(t, file)[at[1]] {
					t.Errorf("%s: %s does not declare %s", name, file, at[1])
				}
			}
		}
	}
	if inGuide < 10 {
		t.Errorf("found %d code references in %s, want at least 10", inGuide, guide)
	}
}

// declaredIn returns the names that a file declares. Methods are listed without their receiver.
func declaredIn(t *testing.T, file string) map[string]bool {
	t.Helper()
	parsed, err := parser.ParseFile(token.NewFileSet(), filepath.Join("../..", file), nil, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	whole, names := map[string]bool{}, map[string]bool{}
	for _, d := range parsed.Decls {
		declare(whole, d)
	}
	for name := range whole {
		names[name[strings.LastIndex(name, ".")+1:]] = true
	}
	return names
}

// externalNames lists identifiers in docs/learn/client-go.md that cannot be checked, because their module is not in go.mod.
var externalNames = map[string]string{
	"EnqueueRequestForObject": "controller-runtime", "GenericEvent": "controller-runtime", "MaxConcurrentReconciles": "controller-runtime",
	"RecoverPanic": "controller-runtime", "TerminalError": "controller-runtime", "EnableReadYourWritesConsistency": "controller-runtime",
	"Predicate": "controller-runtime", "MatchEveryOwner": "controller-runtime", "EnqueueRequestForOwner": "controller-runtime",
}

func TestIdentifiersInClientGoComparisonDocExist(t *testing.T) {
	page, err := os.ReadFile("../../docs/learn/client-go.md")
	if err != nil {
		t.Fatal(err)
	}
	known := words(t)
	identifier, found := regexp.MustCompile(`^(?:[A-Za-z]+\.)?([A-Za-z_]*[a-z][A-Z]\w*)(?:\[T\])?(?:\(\).*)?$`), 0
	for _, tick := range ticked.FindAllStringSubmatch(prose(string(page)), -1) {
		m := identifier.FindStringSubmatch(tick[1])
		if m == nil {
			continue
		}
		found++
		if !known[m[1]] && externalNames[m[1]] == "" {
			t.Errorf("docs/learn/client-go.md mentions %s, which is not in client-go, apimachinery or Millrace", m[1])
		}
	}
	if found < 60 {
		t.Errorf("only %d names were found", found)
	}
}

// words returns every word in Millrace's Go source and in the client-go and apimachinery packages that the page compares.
func words(t *testing.T) map[string]bool {
	t.Helper()
	known, word := map[string]bool{}, regexp.MustCompile(`\w+`)
	learn := func(text string) {
		for _, w := range word.FindAllString(text, -1) {
			known[w] = true
		}
	}
	for _, text := range sources(t, ".go") {
		learn(text)
	}
	for module, folders := range map[string][]string{
		"k8s.io/client-go":    {"tools/cache", "tools/leaderelection", "util/workqueue", "features", "informers"},
		"k8s.io/apimachinery": {"pkg/util/wait", "pkg/apis/meta/v1"},
	} {
		dir, err := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.Dir}}", module).Output()
		if err != nil {
			t.Fatal(err)
		}
		for _, folder := range folders {
			files, _ := filepath.Glob(filepath.Join(strings.TrimSpace(string(dir)), folder, "*.go"))
			if len(files) == 0 {
				t.Fatalf("%s has no %s", module, folder)
			}
			for _, file := range files {
				text, err := os.ReadFile(file)
				if err != nil {
					t.Fatal(err)
				}
				learn(string(text))
			}
		}
	}
	return known
}
