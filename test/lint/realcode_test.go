package lint

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// A goFile holds the names in the code of a Go file, without those in its comments.
type goFile struct {
	declared map[string]bool // a method or field is listed with and without its type
	used     map[string]bool
}

func readGoFile(t *testing.T, path string) goFile {
	t.Helper()
	parsed, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	f := goFile{declared: map[string]bool{}, used: map[string]bool{}}
	for _, d := range parsed.Decls {
		declare(f.declared, d)
	}
	for name := range f.declared {
		f.declared[name[strings.LastIndex(name, ".")+1:]] = true
	}
	for node := range ast.Preorder(parsed) {
		if identifier, ok := node.(*ast.Ident); ok {
			f.used[identifier.Name] = true
		}
	}
	return f
}

// A name that is followed by a link must be declared in the linked file. Any other name must occur in a client-go file that
// its section links to. A subsection without such a link continues the files of the section before it.
func TestNamesInTheGuideToTheRealCodeExistInTheirFiles(t *testing.T) {
	page, err := os.ReadFile("../../docs/learn/real-code.md")
	if err != nil {
		t.Fatal(err)
	}
	module, err := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.Version}} {{.Dir}}", "k8s.io/client-go").Output()
	if err != nil {
		t.Fatal(err)
	}
	version, dir, _ := strings.Cut(strings.TrimSpace(string(module)), " ")
	open := func(link string) goFile {
		if file, upstream := strings.CutPrefix(link, "https://github.com/kubernetes/client-go/blob/"+version+"/"); upstream {
			return readGoFile(t, filepath.Join(dir, file))
		} else if strings.HasPrefix(link, "https:") {
			t.Fatalf("%s is not in client-go %s; check the page against that version, and update its links", link, version)
		}
		return readGoFile(t, filepath.Join("../../docs/learn", link))
	}
	var (
		upstreamLink = regexp.MustCompile(`\((https:\S+\.go)\)`)
		reference    = regexp.MustCompile("`(\\w+(?:\\.\\w+)?)`" + `(?:\sin\s\[[^\]]*\]\((\S+\.go)\))?`)
		files        []goFile
		found        int
	)
	for _, section := range isHeader.Split(prose(string(page)), -1) {
		for i, link := range upstreamLink.FindAllStringSubmatch(section, -1) {
			if i == 0 {
				files = nil
			}
			files = append(files, open(link[1]))
		}
		for _, at := range reference.FindAllStringSubmatch(section, -1) {
			name, link, exists := at[1], at[2], false
			found++
			for _, f := range files {
				exists = exists || f.declared[name] || f.used[name]
			}
			if link != "" && !open(link).declared[name] {
				t.Errorf("%s does not declare %s", link, name)
			} else if link == "" && !exists {
				t.Errorf("%s is in none of the client-go files that its section links to", name)
			}
		}
	}
	if found < 200 {
		t.Errorf("found %d names, want at least 200", found)
	}
}
