package lint

import (
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"millrace/crds"
	"millrace/internal/yamlread"
)

const (
	maxFileSize       = 16 << 20
	maxFileIndicators = 500_000
	maxDocuments      = 20_000
	stdinName         = "<stdin>"
)

type file struct {
	name     string
	explicit bool // named by the user, not found in a directory
	objects  []*object
	findings []Finding

	// Syntax trees are large, so only that of the last located document is kept.
	parsed *document
	root   *yaml.Node
}

// findFiles expands directories and lists each file once.
func findFiles(paths []string) ([]*file, error) {
	var files []*file
	seen := map[string]bool{}
	add := func(name string, explicit bool) {
		if absolute, err := filepath.Abs(name); err != nil || !seen[absolute] {
			seen[absolute], files = true, append(files, &file{name: name, explicit: explicit})
		}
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
			if err := walk(path, func(name string) { add(name, false) }); err != nil {
				return nil, err
			}
		}
	}
	return files, nil
}

// walk includes hidden directories, because Pipelines-as-Code keeps its files in .tekton.
func walk(dir string, found func(name string)) error {
	// The separator makes WalkDir follow dir if it is a symbolic link.
	return filepath.WalkDir(dir+string(filepath.Separator), func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (entry.Name() == ".git" || entry.Name() == "node_modules"):
			return fs.SkipDir
		case !entry.IsDir() && slices.Contains([]string{".yaml", ".yml", ".json"}, strings.ToLower(filepath.Ext(name))):
			found(name)
		}
		return nil
	})
}

// load reads the file and checks each object on its own.
func (f *file) load(stdin io.Reader, batch *yamlread.Batch, cfg Config) {
	documents, err := f.documents(stdin)
	if err != nil {
		f.findings = append(f.findings, Finding{File: f.name, Line: 1, Column: 1, Severity: Error, Message: err.Error()})
	}
	for _, d := range documents {
		d.load(batch, cfg)
		f.dropTree()
	}
}

func (f *file) documents(stdin io.Reader) (documents []*document, err error) {
	text, err := f.read(stdin)
	if err != nil {
		return nil, err
	}
	if yamlread.Indicators(text) > maxFileIndicators {
		err = fmt.Errorf("the file has more than %d YAML indicators (, : ? [ { # -): split it", maxFileIndicators)
	} else {
		documents, err = f.split(text)
	}
	if err != nil && f.isRelevant(text) {
		return nil, err
	}
	return documents, nil
}

// isRelevant reports whether unreadable text is an error. A directory may hold unrelated
// files, such as Helm templates.
func (f *file) isRelevant(text []byte) bool {
	return f.explicit || bytes.Contains(text, []byte(crds.Group+"/v"))
}

// read returns UTF-8 with LF line endings.
func (f *file) read(from io.Reader) ([]byte, error) {
	var buffer bytes.Buffer
	if f.name != stdinName {
		opened, err := os.Open(f.name)
		if err != nil {
			return nil, err
		}
		defer opened.Close()
		if info, err := opened.Stat(); err == nil {
			buffer.Grow(int(min(info.Size(), maxFileSize+1)) + bytes.MinRead) // avoids copies of a large file
		}
		from = opened
	}
	_, err := buffer.ReadFrom(io.LimitReader(transform.NewReader(from, unicode.BOMOverride(unicode.UTF8.NewDecoder())), maxFileSize+1))
	text := buffer.Bytes()
	switch {
	case err != nil:
		return nil, err
	case !f.explicit && !bytes.Contains(text, []byte("kind")):
		return nil, nil
	case len(text) > maxFileSize:
		return nil, fmt.Errorf("the file is larger than %d MiB: split it", maxFileSize>>20)
	}
	// Concatenated files have byte order marks in the middle.
	for _, lineBreak := range []string{"\n\ufeff", "\r\n", "\r"} {
		if bytes.Contains(text, []byte(lineBreak)) {
			text = bytes.ReplaceAll(text, []byte(lineBreak), []byte("\n"))
		}
	}
	return text, nil
}
