package parity

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"
)

// repositoryInputs returns the repository's YAML files that start a run and that need only an empty namespace. It skips the
// directories bench/, crds/ and internal/api/, whose files are serialization fixtures that cannot run.
func repositoryInputs(t *testing.T) (files []string) {
	t.Helper()
	// Each input in regressions has Tekton's values, which say more than a release's outcome.
	skipped := []string{"bench", "crds", "devcluster", "dist", "internal/api", "test/parity/regressions"}
	check(t, fs.WalkDir(os.DirFS(fromRoot(".")), ".", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && path != "." && (path[0] == '.' || slices.Contains(skipped, path)):
			return fs.SkipDir
		case strings.HasSuffix(path, ".yaml") && slices.ContainsFunc(kindsIn(t, path), isRunKind):
			files = append(files, path)
		}
		return nil
	}))
	return files
}

// kindsIn returns the kinds of the objects in a YAML file. It returns nil if a document is not a Kubernetes object or names a non-default namespace.
// It also returns nil for an example with a "# page:" comment, because such an example needs the commands on that documentation page.
func kindsIn(t *testing.T, file string) (kinds []string) {
	t.Helper()
	text, err := os.ReadFile(fromRoot(file))
	check(t, err)
	if strings.HasPrefix(file, "examples/") && strings.Contains(string(text), "\n# page: ") {
		return nil
	}
	for _, document := range documentSeparator.Split(string(text), -1) {
		var object *metav1.PartialObjectMetadata
		switch err := yaml.Unmarshal([]byte(document), &object); {
		case err == nil && object == nil:
		case err != nil, object.APIVersion == "", object.Namespace != "" && object.Namespace != metav1.NamespaceDefault:
			return nil
		default:
			kinds = append(kinds, object.Kind)
		}
	}
	return kinds
}

// listedFiles reads a file that lists one path per line, and returns the paths. A "#" starts a comment.
func listedFiles(t *testing.T, list string) (files []string) {
	t.Helper()
	text, err := os.ReadFile(list)
	check(t, err)
	for line := range strings.Lines(string(text)) {
		if file, _, _ := strings.Cut(line, "#"); strings.TrimSpace(file) != "" {
			files = append(files, strings.TrimSpace(file))
		}
	}
	return files
}

var pageComment = regexp.MustCompile(`(?m)^# page: \S+\.md$`)

// runnableFiles returns the YAML files below a folder. It skips subfolders with Go source, and files that have a "# page:" comment.
func runnableFiles(t *testing.T, dir fs.FS) (files []string) {
	t.Helper()
	check(t, fs.WalkDir(dir, ".", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && path != ".":
			if source, _ := fs.Glob(dir, path+"/*.go"); len(source) > 0 {
				return fs.SkipDir
			}
		case filepath.Ext(path) == ".yaml" || filepath.Ext(path) == ".yml":
			text, err := fs.ReadFile(dir, path)
			if !pageComment.Match(text) {
				files = append(files, path)
			}
			return err
		}
		return nil
	}))
	return files
}

func TestYAMLOfProgramsAndPagesIsNotRun(t *testing.T) {
	dir := fstest.MapFS{
		"a.yaml": {}, "b.txt": {}, "runs/c.yml": {}, "program/main.go": {}, "program/d.yaml": {}, "program/config/e.yaml": {},
		"f.yaml": {Data: []byte("# page: docs/use/scheduling.md\n")},
	}
	if got, want := runnableFiles(t, dir), []string{"a.yaml", "runs/c.yml"}; !slices.Equal(got, want) {
		t.Errorf("got the files %v, want %v", got, want)
	}
}
