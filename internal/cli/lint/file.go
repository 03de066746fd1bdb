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

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

const (
	maxFileSize = 64 << 20
	stdinName   = "<stdin>"
)

type file struct {
	name     string
	explicit bool // named by the user, not found in a directory
	objects  []*object
	findings []Finding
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
func (f *file) load(stdin io.Reader, cfg Config) {
	text, err := f.read(stdin)
	if err != nil {
		f.findings = append(f.findings, Finding{File: f.name, Line: 1, Column: 1, Severity: Error, Message: err.Error()})
		return
	}
	for _, d := range f.split(text) {
		d.load(cfg)
	}
}

// read returns UTF-8 with LF line endings.
func (f *file) read(from io.Reader) ([]byte, error) {
	if f.name != stdinName {
		opened, err := os.Open(f.name)
		if err != nil {
			return nil, err
		}
		defer opened.Close()
		from = opened
	}
	text, err := io.ReadAll(io.LimitReader(transform.NewReader(from, unicode.BOMOverride(unicode.UTF8.NewDecoder())), maxFileSize+1))
	switch {
	case err != nil:
		return nil, err
	case !f.explicit && !bytes.Contains(text, []byte("kind")):
		return nil, nil
	case len(text) > maxFileSize:
		return nil, fmt.Errorf("the file is larger than %d MiB: split it", maxFileSize>>20)
	}
	// Concatenated files have byte order marks in the middle.
	text = bytes.ReplaceAll(text, []byte("\n\ufeff"), []byte("\n"))
	return bytes.ReplaceAll(bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")), []byte("\r"), []byte("\n")), nil
}
