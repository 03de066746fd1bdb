package lint

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
)

// These tests check that the links, Go names, metrics and quoted code in Markdown files match the repository.

var (
	fenced   = regexp.MustCompile("(?ms)^```([^\n]*)\n(.*?)^```$")
	linked   = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	ticked   = regexp.MustCompile("`([^`\n]+)`")
	goName   = regexp.MustCompile(`^([a-z]+)\.([A-Z]\w*)(?:\[\w+\])?(?:\.([A-Z]\w*))?$`)
	snake    = regexp.MustCompile(`\b([a-z]+)_[a-z_]*\*?`)
	isHeader = regexp.MustCompile(`(?m)^#+ (.*)$`)
)

// prose returns a page without its fenced code blocks.
func prose(text string) string { return fenced.ReplaceAllString(text, "") }

func TestDocLinksResolve(t *testing.T) {
	pages := sources(t, ".md")
	n := 0
	for name, text := range pages {
		for _, link := range linked.FindAllStringSubmatch(ticked.ReplaceAllStringFunc(prose(text), escapeLinks), -1) {
			file, anchor, _ := strings.Cut(link[1], "#")
			if strings.Contains(file, "://") {
				continue
			}
			n++
			target := name
			if file != "" {
				target = path.Join(path.Dir(name), file)
			}
			if _, err := os.Stat("../../" + target); err != nil {
				t.Errorf("%s: the link target %s does not exist", name, link[1])
			}
			if anchor != "" && strings.HasSuffix(target, ".md") && !anchors(pages[target])[anchor] {
				t.Errorf("%s: %s has no heading #%s", name, target, anchor)
			}
		}
	}
	if n < 50 {
		t.Errorf("only %d links were found", n)
	}
}

// Messages, comments, scripts and manifests name a page by its path from the repository's root.
func TestPagesThatTheSourceNamesExist(t *testing.T) {
	pages, named := sources(t, ".md"), regexp.MustCompile(`\b(docs/[a-z0-9/-]+\.md)(?:#([a-z0-9-]+))?`)
	for _, suffix := range []string{".go", ".sh", ".yaml", ".tpl", "NOTES.txt", ".1"} {
		for name, text := range sources(t, suffix) {
			if strings.HasSuffix(name, "_test.go") { // tests make up paths, and fail by themselves if they cannot read a page
				continue
			}
			for _, m := range named.FindAllStringSubmatch(text, -1) {
				if page, ok := pages[m[1]]; !ok || m[2] != "" && !anchors(page)[m[2]] {
					t.Errorf("%s names %s, which does not exist", name, m[0])
				}
			}
		}
	}
}

// escapeLinks keeps inline code such as Read[T](x) from matching as a Markdown link.
func escapeLinks(span string) string { return strings.ReplaceAll(span, "](", "] (") }

// anchors returns the URL fragments that GitHub generates for a page's headings.
func anchors(page string) map[string]bool {
	found := map[string]bool{}
	for _, heading := range isHeader.FindAllStringSubmatch(prose(page), -1) {
		anchor := strings.Map(func(r rune) rune {
			switch {
			case r == ' ':
				return '-'
			case r == '-' || r == '_' || r >= '0' && r <= '9' || r >= 'a' && r <= 'z' || r > 0x7f:
				return r
			}
			return -1
		}, strings.ToLower(heading[1]))
		found[anchor] = true
	}
	return found
}

// A code block whose opening fence names a file, such as ```go fifo/pop.go, must match text in that file.
// A line that contains only … marks omitted text.
func TestCodeQuotedInDocsMatchesTheSource(t *testing.T) {
	n := 0
	for name, text := range sources(t, ".md") {
		for _, block := range fenced.FindAllStringSubmatch(text, -1) {
			words := strings.Fields(block[1])
			if len(words) < 2 {
				continue
			}
			n++
			quoted, err := os.ReadFile("../../" + words[1])
			if err != nil {
				t.Errorf("%s quotes %s: %v", name, words[1], err)
				continue
			}
			rest := string(quoted)
			for part := range strings.SplitSeq(block[2], "\n…\n") {
				_, after, found := strings.Cut(rest, strings.Trim(part, "\n"))
				if !found {
					t.Errorf("%s quotes %s, which does not contain:\n%s", name, words[1], part)
				}
				rest = after
			}
		}
	}
	if n == 0 {
		t.Error("no quotes were found")
	}
}

// declarations maps each package name to the names that it declares, such as New, Queue and Queue.Add.
func declarations(t *testing.T) map[string]map[string]bool {
	t.Helper()
	of := map[string]map[string]bool{}
	for name, text := range sources(t, ".go") {
		file, err := parser.ParseFile(token.NewFileSet(), name, text, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		in := strings.TrimSuffix(file.Name.Name, "_test")
		if of[in] == nil {
			of[in] = map[string]bool{}
		}
		for _, d := range file.Decls {
			declare(of[in], d)
		}
	}
	return of
}

func declare(names map[string]bool, d ast.Decl) {
	switch d := d.(type) {
	case *ast.FuncDecl:
		if d.Recv == nil {
			names[d.Name.Name] = true
		} else {
			names[receiver(d.Recv.List[0].Type)+"."+d.Name.Name] = true
		}
	case *ast.GenDecl:
		for _, s := range d.Specs {
			switch s := s.(type) {
			case *ast.ValueSpec:
				for _, n := range s.Names {
					names[n.Name] = true
				}
			case *ast.TypeSpec:
				names[s.Name.Name] = true
				members(names, s)
			}
		}
	}
}

func receiver(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.StarExpr:
		return receiver(e.X)
	case *ast.IndexExpr:
		return receiver(e.X)
	case *ast.IndexListExpr:
		return receiver(e.X)
	case *ast.Ident:
		return e.Name
	default:
		return ""
	}
}

func members(names map[string]bool, s *ast.TypeSpec) {
	var fields *ast.FieldList
	switch typ := s.Type.(type) {
	case *ast.StructType:
		fields = typ.Fields
	case *ast.InterfaceType:
		fields = typ.Methods
	default:
		return
	}
	for _, f := range fields.List {
		for _, n := range f.Names {
			names[s.Name.Name+"."+n.Name] = true
		}
		if len(f.Names) == 0 { // an embedded field: this check cannot list its promoted members, so it accepts any name
			names[s.Name.Name+".*"] = true
		}
	}
}

func TestGoNamesInDocsExist(t *testing.T) {
	of := declarations(t)
	found := 0
	for name, text := range sources(t, ".md") {
		for _, tick := range ticked.FindAllStringSubmatch(prose(text), -1) {
			word := tick[1]
			if m := goName.FindStringSubmatch(word); m != nil && of[m[1]] != nil {
				found++
				if whole := strings.TrimSuffix(m[2]+"."+m[3], "."); !of[m[1]][whole] && !of[m[1]][m[2]+".*"] {
					t.Errorf("%s: package %s has no %s", name, m[1], whole)
				}
			}
		}
	}
	if found < 50 {
		t.Errorf("only %d Go names were found", found)
	}
}

// exposedMetrics returns the metric names in the metrics golden file, and their prefixes, such as workqueue.
func exposedMetrics(t *testing.T) (names, prefixes map[string]bool) {
	t.Helper()
	golden, err := os.ReadFile("../../internal/controller/metrics/testdata/series.txt")
	if err != nil {
		t.Fatal(err)
	}
	names, prefixes = map[string]bool{}, map[string]bool{}
	for line := range strings.Lines(string(golden)) {
		name := snake.FindStringSubmatch(line)
		names[name[0]], prefixes[name[1]] = true, true
		if histogram, is := strings.CutSuffix(name[0], "_sum"); is {
			names[histogram], names[histogram+"_bucket"] = true, true
		}
	}
	return names, prefixes
}

// Every metric that the docs mention must exist, and every metric must be documented. A trailing * matches any suffix.
func TestDocumentedMetricsMatchExposedMetrics(t *testing.T) {
	names, prefixes := exposedMetrics(t)
	is := func(word string) bool {
		if begin, many := strings.CutSuffix(word, "*"); many {
			for name := range names {
				if strings.HasPrefix(name, begin) {
					return true
				}
			}
		}
		return names[word]
	}
	found := map[string]bool{}
	for page, text := range sources(t, ".md") {
		for _, tick := range ticked.FindAllStringSubmatch(prose(text), -1) {
			for _, word := range snake.FindAllStringSubmatch(tick[1], -1) {
				if !prefixes[word[1]] {
					continue
				}
				if found[word[0]] = true; !is(word[0]) {
					t.Errorf("%s: there is no metric %s", page, word[0])
				}
			}
		}
	}
	for name := range names {
		family := strings.TrimSuffix(strings.TrimSuffix(strings.TrimSuffix(name, "_bucket"), "_sum"), "_count")
		if !found[name] && !found[family] {
			t.Errorf("the metric %s is not documented", name)
		}
	}
}

// A user who wants a format or a list of values should find it in the manual. Only the pages for programmers link to Go source.
func TestPagesForUsersDoNotLinkToGoSource(t *testing.T) {
	for name, text := range sources(t, ".md") {
		if !strings.HasPrefix(name, "docs/") || strings.HasPrefix(name, "docs/learn/") || strings.HasPrefix(name, "docs/contribute/") {
			continue
		}
		for _, link := range linked.FindAllStringSubmatch(prose(text), -1) {
			if file, _, _ := strings.Cut(link[1], "#"); path.Ext(file) == ".go" {
				t.Errorf("%s links to %s; state the fact in the page", name, file)
			}
		}
	}
}
