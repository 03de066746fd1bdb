package initrepo

import (
	"encoding/json"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/pelletier/go-toml/v2"

	"millrace/internal/base/collect"
	"millrace/internal/base/utf8text"
	"millrace/internal/cli/worktree"
)

// A tree holds the files that a commit of the working tree would have. Its paths use slashes, and are relative to the root.
type tree struct {
	root  string
	files []string
	names map[string][]string // the names of the files in each directory
}

func scan(root string) (*tree, error) {
	listed, _, err := worktree.Scan(root, true) // the warnings are about uploads
	if err != nil {
		return nil, err
	}
	t := &tree{root: root, names: map[string][]string{}}
	for _, entry := range listed.Entries {
		if dir := path.Dir(entry.Name); !entry.Mode.IsDir() {
			t.files, t.names[dir] = append(t.files, entry.Name), append(t.names[dir], path.Base(entry.Name))
		}
	}
	return t, nil
}

// A directory is one directory of a tree. Its methods take paths that are relative to it.
type directory struct {
	tree *tree
	path string // "." for the root
}

// matching returns the files that match one of the patterns. Only the last element of a pattern can have wildcards.
func (d directory) matching(patterns ...string) (files []string) {
	for _, pattern := range patterns {
		dir, base := path.Split(pattern)
		for _, name := range d.tree.names[path.Join(d.path, dir)] {
			if matches, _ := path.Match(base, name); matches && !slices.Contains(files, dir+name) {
				files = append(files, dir+name)
			}
		}
	}
	return files
}

func (d directory) has(patterns ...string) bool { return len(d.matching(patterns...)) > 0 }

// read returns the text of the files that match. It skips a file that it cannot read, such as a broken link, as a build tool would.
func (d directory) read(patterns ...string) string {
	return strings.Join(collect.Map(d.matching(patterns...), d.readFile), "\n")
}

func (d directory) readFile(name string) string {
	content, _ := os.ReadFile(filepath.Join(d.tree.root, d.path, name))
	return string(utf8text.WithLF(utf8text.Decode(content)))
}

// decode reads a JSON or TOML file into value. A missing file leaves value as it is.
func (d directory) decode(name string, value any) error {
	if !d.has(name) {
		return nil
	}
	unmarshal := toml.Unmarshal
	if path.Ext(name) == ".json" {
		unmarshal = json.Unmarshal
	}
	if err := unmarshal([]byte(d.read(name)), value); err != nil {
		return fmt.Errorf("%s is not valid: %w", path.Join(d.path, name), err)
	}
	return nil
}

// find returns the first group of the first match of a regular expression in the files, or "".
func (d directory) find(expression string, patterns ...string) string {
	if match := regexp.MustCompile(expression).FindStringSubmatch(d.read(patterns...)); match != nil {
		return match[1]
	}
	return ""
}

// inherit is like find, but goes on to the parent directories, as a version manager does.
func (d directory) inherit(expression string, patterns ...string) string {
	for _, dir := range d.andParents() {
		if found := dir.find(expression, patterns...); found != "" {
			return found
		}
	}
	return ""
}

// pinnedVersion returns the version in a version manager's files: in one of the tool's own, or under its name in those of asdf and mise.
// The first group of the regular expression version is the result.
func (d directory) pinnedVersion(name, version string, ownFiles ...string) string {
	for _, dir := range d.andParents() {
		if found := dir.find(`(?m)^\s*`+version, ownFiles...); found != "" {
			return found
		}
		if found := dir.find(`(?m)^(?:`+name+`)[ \t="']+`+version, ".tool-versions", "mise.toml", ".mise.toml", ".sdkmanrc"); found != "" {
			return found
		}
	}
	return ""
}

// andParents returns d, and then each directory above it.
func (d directory) andParents() []directory {
	all := []directory{d}
	for d.path != "." {
		d.path = path.Dir(d.path)
		all = append(all, d)
	}
	return all
}

// relative returns a path of the tree as seen from d.
func (d directory) relative(name string) string {
	relative, _ := filepath.Rel(d.path, name) // both are relative to the root
	return filepath.ToSlash(relative)
}

func (d directory) String() string {
	if d.path == "." {
		return "the root"
	}
	return d.path
}
