package lint

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
)

// Docs and package docs may name a test as evidence for a statement. That test must exist.

var (
	declared = regexp.MustCompile(`(?m)^func ((?:Test|Example|Fuzz|Benchmark)\w*)\(`)
	// testReference matches TestName or package.TestName, where package is a path relative to the module root.
	testReference = regexp.MustCompile(`(?:\b([a-z][a-z/-]*)\.)?\b((?:Test|Fuzz|Benchmark)[A-Z]\w*|Example[A-Z_]\w*)`)
)

// sources returns the contents of the repository's files with the given suffix, by path. It skips testdata, hidden folders
// and the module that make learn creates.
func sources(t *testing.T, suffix string) map[string]string {
	t.Helper()
	repository := os.DirFS("../..")
	found := map[string]string{}
	err := fs.WalkDir(repository, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (name != "." && strings.HasPrefix(entry.Name(), ".") || entry.Name() == "testdata" || name == "my-informer"):
			return fs.SkipDir
		case entry.IsDir() || !strings.HasSuffix(name, suffix):
			return nil
		}
		text, err := fs.ReadFile(repository, name)
		found[name] = string(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return found
}

// tests returns the test names of each package, by directory.
func tests(t *testing.T) map[string]map[string]bool {
	t.Helper()
	of := map[string]map[string]bool{}
	for name, text := range sources(t, "_test.go") {
		in := path.Dir(name)
		if of[in] == nil {
			of[in] = map[string]bool{}
		}
		for _, f := range declared.FindAllStringSubmatch(text, -1) {
			of[in][f[1]] = true
		}
	}
	return of
}

func TestTestsNamedInPackageDocsExist(t *testing.T) {
	of := tests(t)
	for name, text := range sources(t, "doc.go") {
		for _, reference := range testReference.FindAllStringSubmatch(text, -1) {
			in := path.Dir(name)
			switch reference[1] {
			case "":
			case "main":
				in = "."
			default:
				in = reference[1]
			}
			if !of[in][reference[2]] {
				t.Errorf("%s: there is no %s in %s", name, reference[2], in)
			}
		}
	}
}

func TestTestsNamedInDocsExist(t *testing.T) {
	of := tests(t)
	anywhere := map[string]bool{}
	for _, in := range of {
		for test := range in {
			anywhere[test] = true
		}
	}
	for name, text := range sources(t, ".md") {
		for _, reference := range testReference.FindAllStringSubmatch(text, -1) {
			in, test := reference[1], reference[2]
			isDeclaredHere := strings.Contains(text, "\nfunc "+test+"(")
			if in == "" && !anywhere[test] && !isDeclaredHere || in != "" && !of[in][test] {
				t.Errorf("%s: the test %s does not exist", name, reference[0])
			}
		}
	}
}

// Other tests use a regexp to find the test names that the docs cite. Those tests would pass trivially if the regexp matched nothing.
func TestRegexpForTestNamesInDocsMatchesOnlyTestNames(t *testing.T) {
	of := tests(t)
	n := 0
	for _, text := range sources(t, ".md") {
		n += len(testReference.FindAllString(text, -1))
	}
	if n < 20 || !of["test/lint"][t.Name()] {
		t.Errorf("found %d test names in the docs and %d packages with tests; want at least 20 names, and this test", n, len(of))
	}
	for text, want := range map[string]string{
		"(TestOne, FuzzTwo)": "TestOne FuzzTwo", "`a/b-c.TestThree`": "a/b-c.TestThree",
		"Test… is a test; Testing; testing.T": "", "ExampleQueue_Drain": "ExampleQueue_Drain", "one Example": "",
	} {
		if got := strings.Join(testReference.FindAllString(text, -1), " "); got != want {
			t.Errorf("matches in %q: got %q, want %q", text, got, want)
		}
	}
}
