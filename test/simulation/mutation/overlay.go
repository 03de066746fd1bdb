package mutation

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// EnvVar is the environment variable that names the active mutation.
const EnvVar = "PLANTED_FAULT"

// Overlay applies the mutations to copies of the source files of the module at root, and writes the
// copies to dir. It returns the path of the file to pass to `go build -overlay`. It fails if a
// mutation's old text does not occur exactly once, or if two mutations overlap.
func Overlay(root, dir string, mutations []Mutation) (string, error) {
	files, err := readSources(root)
	if err != nil {
		return "", err
	}
	byFile, err := groupByFile(files, mutations)
	if err != nil {
		return "", err
	}
	replace := map[string]string{}
	addFile := func(name, text string) error {
		copied := filepath.Join(dir, fmt.Sprintf("%d_%s", len(replace), filepath.Base(name)))
		replace[filepath.Join(root, name)] = copied
		return os.WriteFile(copied, []byte(text), 0o600)
	}
	for name, fileMutations := range byFile {
		text, err := applyMutations(files[name], fileMutations)
		if err != nil {
			return "", fmt.Errorf("%s: %w", name, err)
		}
		err = errors.Join(addFile(name, text), addFile(filepath.Join(filepath.Dir(name), "mutation_overlay.go"), helperSource(text)))
		if err != nil {
			return "", err
		}
	}
	overlay, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	file := filepath.Join(dir, "overlay.json")
	return file, os.WriteFile(file, overlay, 0o600)
}

// readSources returns the controller's non-test Go files, keyed by path relative to root.
func readSources(root string) (map[string]string, error) {
	files := map[string]string{}
	err := fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (name != "." && strings.HasPrefix(entry.Name(), ".") || name == "test" || entry.Name() == "testdata"):
			return fs.SkipDir
		case entry.IsDir() || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go"):
			return nil
		}
		text, err := os.ReadFile(filepath.Join(root, name))
		files[name] = string(text)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("read sources: %w", err)
	}
	return files, nil
}

// groupByFile groups mutations by the source file that they modify.
func groupByFile(files map[string]string, mutations []Mutation) (map[string][]Mutation, error) {
	byFile := map[string][]Mutation{}
	for _, m := range mutations {
		n := 0
		for name, text := range files {
			inDir := strings.HasPrefix(name, m.Dir+"/") || m.Dir == "." && !strings.Contains(name, "/")
			if count := strings.Count(text, m.Old); inDir && count > 0 {
				n += count
				byFile[name] = append(byFile[name], m)
			}
		}
		if n != 1 {
			return nil, fmt.Errorf("%s: the old text occurs %d times in %s, but must occur once:\n%s", m.Name, n, m.Dir, m.Old)
		}
	}
	return byFile, nil
}

// applyMutations matches every mutation against the original source, so that one replacement cannot
// affect another.
func applyMutations(source string, mutations []Mutation) (string, error) {
	offset := func(m Mutation) int { return strings.Index(source, m.Old) }
	slices.SortFunc(mutations, func(a, b Mutation) int { return offset(a) - offset(b) })
	var out strings.Builder
	copied := 0
	for _, m := range mutations {
		if offset(m) < copied {
			return "", fmt.Errorf("%s overlaps another mutation", m.Name)
		}
		out.WriteString(source[copied:offset(m)] + m.New)
		copied = offset(m) + len(m.Old)
	}
	return out.String() + source[copied:], nil
}

var packageClause = regexp.MustCompile(`(?m)^package \w+$`)

// helperSource generates a Go file with the helper functions that mutated code calls, in the package of the given source file.
func helperSource(source string) string {
	return packageClause.FindString(source) + `

import (
	"os"
	"sync"
	"sync/atomic"
	"time"
)

var activeMutation = os.Getenv("` + EnvVar + `")

// mutated reports whether the named mutation is active.
func mutated(name string) bool { return activeMutation == name }

var mutationCounter atomic.Int64

// mutationCount returns a higher number on each call.
func mutationCount() int64 { return mutationCounter.Add(1) }

var mutationFirstValues sync.Map

// mutationFirstValue returns the first value that it received for key.
func mutationFirstValue[T any](key any, value T) T {
	first, _ := mutationFirstValues.LoadOrStore(key, value)
	return first.(T)
}

// mutatedAfter is like time.After, but never fires unless the named mutation is active.
func mutatedAfter(name string, d time.Duration) <-chan time.Time {
	if !mutated(name) {
		return nil
	}
	return time.After(d)
}
`
}
