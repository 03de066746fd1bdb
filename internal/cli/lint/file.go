package lint

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"millrace/crds"
	"millrace/internal/base/utf8text"
	"millrace/internal/base/yamlread"
	"millrace/internal/cli/worktree"
)

const (
	maxFileSize              = 16 << 20
	maxYAMLIndicatorsPerFile = 500_000
	maxDocuments             = 20_000
	stdinName                = "<stdin>"
)

type file struct {
	name         string
	namedByUser  bool     // named by the user, not found in a directory
	directories  []string // the absolute path of the file's directory, split into its elements
	overrideRank int      // the file's position in Config.Overrides, from 1; 0 for other files
	resolved     bool     // a resolver or Pipelines-as-Code reads the file, so kubectl need not accept it
	isWorkflow   bool     // of GitHub Actions
	disabled     map[Rule]bool
	documents    []*document // only those that have objects
	objects      []*Object
	findings     []Finding
	unidentified []Unidentified
	configData   []unstructured.Unstructured
}

// findFiles expands directories and lists each file once.
func findFiles(paths, overrides []string) ([]*file, error) {
	var files []*file
	seen := map[string]*file{}
	add := func(name string, explicit bool) *file {
		absolute, err := filepath.Abs(name)
		if err != nil || seen[absolute] == nil {
			seen[absolute] = &file{name: name, namedByUser: explicit, directories: directoriesOf(cmp.Or(absolute, name))}
			files = append(files, seen[absolute])
		}
		return seen[absolute]
	}
	for _, path := range paths {
		switch info, err := os.Stat(path); {
		case path == "-":
			add(stdinName, true)
		case err != nil:
			return nil, err
		case !info.IsDir():
			add(path, true)
		default:
			if err := walkManifests(path, func(name string) { add(name, false) }); err != nil {
				return nil, err
			}
		}
	}
	for i, path := range overrides {
		add(path, true).overrideRank = i + 1
	}
	return files, nil
}

// walkManifests calls found for each YAML or JSON file under root. It includes hidden directories, because Pipelines-as-Code keeps its files in .tekton.
//
// Each directory is read once, and symlinks to directories are followed last, so a file is reported under its path without
// symlinks where possible. A symlink to a parent of root is ignored, because following it could scan the whole disk.
func walkManifests(root string, found func(name string)) error {
	const separator = string(filepath.Separator)
	visited := map[string]bool{}
	realRoot, _ := worktree.Resolve(root) // WalkDir reports a path that cannot be resolved
	for pending := []string{root}; len(pending) > 0; pending = pending[1:] {
		// The trailing separator makes WalkDir enter pending[0] even if it is a symlink.
		err := filepath.WalkDir(pending[0]+separator, func(name string, entry fs.DirEntry, err error) error {
			switch {
			case err != nil && pending[0] != root:
				return fs.SkipDir // a link can lead to directories that the user cannot read
			case err != nil:
				return err
			case entry.IsDir():
				resolved, _ := worktree.Resolve(name)
				if visited[resolved] || slices.Contains([]string{".git", "node_modules", worktree.BackupName}, entry.Name()) {
					return fs.SkipDir
				}
				visited[resolved] = true
			case entry.Type()&fs.ModeSymlink != 0 && worktree.Exists(name+"/."): // a link to a directory
				if target, _ := worktree.Resolve(name); !strings.HasPrefix(realRoot, strings.TrimSuffix(target, separator)+separator) {
					pending = append(pending, name)
				}
			case worktree.IsManifest(name):
				found(name)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// load reads the file and validates each object. References between objects are checked later.
func (f *file) load(stdin io.Reader, batch *yamlread.Batch, cfg Config) {
	f.disabled = cfg.Disabled
	documents, err := f.readDocuments(stdin)
	if err != nil {
		f.addFinding(nil, Finding{Line: 1, Column: 1, Severity: Error, Message: err.Error(), Rule: ruleSyntax})
		f.unidentified = []Unidentified{{File: f.name, Problem: f.name + ": " + err.Error()}}
	}
	for _, d := range documents {
		before := len(f.objects)
		if d.load(batch, cfg); cfg.KeepUnparsed {
			d.noteUnidentified(f.objects[before:])
		}
	}
}

func (f *file) readDocuments(stdin io.Reader) (documents []*document, err error) {
	text, err := f.readText(stdin)
	if err != nil || len(text) == 0 {
		return nil, err
	}
	if yamlread.Indicators(text) > maxYAMLIndicatorsPerFile {
		err = fmt.Errorf("the file has more than %d YAML syntax characters (, : ? [ { # -): split it", maxYAMLIndicatorsPerFile)
	} else {
		documents, err = f.splitDocuments(text)
	}
	if err != nil && f.shouldReportParseError(text) {
		return nil, err
	}
	return documents, nil
}

// shouldReportParseError reports whether the user named the file or text mentions Tekton's API
// group. Other files in a directory, such as Helm templates, need not be valid YAML.
func (f *file) shouldReportParseError(text []byte) bool {
	return f.namedByUser || bytes.Contains(text, []byte(crds.Group+"/v"))
}

// readText returns the file's content with LF line endings, converted to UTF-8 if it is UTF-16. It
// returns nil for a file in a directory that cannot have a Tekton object.
func (f *file) readText(from io.Reader) ([]byte, error) {
	var buffer bytes.Buffer
	if f.name != stdinName {
		opened, err := os.Open(f.name)
		if err != nil {
			return nil, err
		}
		defer opened.Close()
		if info, err := opened.Stat(); err == nil {
			buffer.Grow(int(min(info.Size(), maxFileSize+1)) + bytes.MinRead) // preallocate, to avoid copying a large file
		}
		from = opened
	}
	from = utf8text.NewReader(from)
	_, err := buffer.ReadFrom(io.LimitReader(from, maxFileSize+1))
	text := buffer.Bytes()
	f.isWorkflow = isWorkflow(text)
	switch {
	case err != nil:
		return nil, err
	case len(text) > maxFileSize && (f.namedByUser || streamMayBeTekton(io.MultiReader(&buffer, from))):
		return nil, fmt.Errorf("the file is larger than %d MiB: split it", maxFileSize>>20)
	case len(text) > maxFileSize, !f.namedByUser && !mayBeTekton(text):
		return nil, nil
	}
	return utf8text.WithLF(text), nil
}
