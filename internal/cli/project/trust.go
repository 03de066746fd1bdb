package project

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"millrace/internal/cli/worktree"
)

// The file of saved flags may have come with a cloned repository, whose author also controls the steps. So a saved flag needs the user's approval
// if it reads or uploads a secret, selects a cluster, or names a path outside the working tree. Approvals are stored outside the project.

// localPath maps each flag that names a local path to a pattern with three groups: the text before the path, the path, and the text after it.
var localPath = map[string]*regexp.Regexp{ //nolint:gochecknoglobals // a constant table
	flagFilename: regexp.MustCompile(`(?s)^()(.+)()$`),
	"workspace":  regexp.MustCompile(`(?s)^([^=]*=)([./].*?)((?:,\w+=[^,]*)*)$`),
	"out":        regexp.MustCompile(`(?s)^([^=]*=)(.+)()$`),
	"secret":     regexp.MustCompile(`(?s)^([^=]*=file:)([^~].*)()$`),
}

// splitPath splits the value of a flag around its local path. The path is empty if the value has none.
func splitPath(flag, value string) (before, path, after string) {
	if pattern := localPath[flag]; pattern != nil {
		if m := pattern.FindStringSubmatch(value); m != nil {
			return m[1], m[2], m[3]
		}
	}
	return value, "", ""
}

// mapPath returns the value of a flag with its local path converted.
func mapPath(flag, value string, convert func(string) string) string {
	before, path, after := splitPath(flag, value)
	if path == "" {
		return value
	}
	path = convert(path)
	mayBeMisread := flag == "workspace" || strings.HasPrefix(path, "~") || path == "-"
	isClearlyPath := strings.HasPrefix(path, ".") || filepath.IsAbs(path)
	if mayBeMisread && !isClearlyPath {
		path = "./" + path
	}
	return before + path + after
}

// fromRoot converts a path that is relative to the root into one that is relative to the current directory.
func (p *Project) fromRoot(path string) string {
	if filepath.IsAbs(path) {
		return filepath.Clean(path)
	}
	return p.relative(filepath.Join(p.root, path))
}

// fromCurrent is the opposite of fromRoot. An absolute path stays absolute if it is outside the project.
func (p *Project) fromCurrent(path string) string {
	relative, err := filepath.Rel(p.root, p.absolute(path))
	if err != nil || filepath.IsAbs(path) && !filepath.IsLocal(relative) {
		return path
	}
	return relative
}

func (p *Project) absolute(path string) string {
	if filepath.IsAbs(path) {
		return filepath.Clean(path)
	}
	return filepath.Join(p.current, path)
}

// realPath resolves the symlinks in an absolute path whose last elements need not exist. It returns "" for a broken symlink.
func realPath(path string) string {
	if !worktree.Exists(path) && path != filepath.Dir(path) {
		if parent := realPath(filepath.Dir(path)); parent != "" {
			return filepath.Join(parent, filepath.Base(path))
		}
		return ""
	}
	resolved, _ := filepath.EvalSymlinks(path)
	return resolved
}

// needsApproval reports whether e reaches outside the working tree. target is the file that its path leads to, if any.
func (p *Project) needsApproval(e entry) (needs bool, target string) {
	needs = e.flag == "secret" || e.flag == flagContext || e.flag == "allow-push"
	_, path, options := splitPath(e.flag, mapPath(e.flag, e.value, p.fromRoot))
	if path == "" {
		return needs, ""
	}
	target = realPath(p.absolute(path))
	needs = needs || strings.Contains(options, ",credentials=true")
	for ; options != ""; options = options[:strings.LastIndex(options, ",")] { // -w prefers a directory whose name ends in the options
		if worktree.Exists(path + options) {
			resolved, _ := filepath.EvalSymlinks(path + options)
			return true, p.absolute(resolved)
		}
	}
	relative, err := filepath.Rel(p.root, target)
	inGitDir := slices.Contains(strings.Split(strings.ToLower(relative), string(filepath.Separator)), ".git") // it can hold the tokens of remotes
	isOutside := err != nil || !filepath.IsLocal(relative)
	return needs || isOutside || inGitDir, target
}

// checkTrust returns an error that lists the entries that lack the approval that they need. With approve, it records their approval instead.
func (f *File) checkTrust(entries []entry, approve bool) error {
	dir := filepath.Join(cmp.Or(f.project.getenv("XDG_CONFIG_HOME"), filepath.Join(f.project.getenv("HOME"), ".config")), "millrace", "trusted")
	var lacking []string
	for _, e := range entries {
		needs, target := f.project.needsApproval(e)
		record := fmt.Appendf(nil, "%q %q %q\n", f.project.root, e, target)
		marker := filepath.Join(dir, fmt.Sprintf("%x", sha256.Sum256(record)))
		switch {
		case !needs, filepath.IsAbs(dir) && worktree.Exists(marker): // a relative directory could be inside the project
		case !approve && target != "":
			lacking = append(lacking, fmt.Sprintf("%s (%s)", e, target))
		case !approve:
			lacking = append(lacking, e.String())
		case filepath.IsAbs(dir):
			if err := errors.Join(os.MkdirAll(dir, 0o700), os.WriteFile(marker, record, 0o600)); err != nil {
				return fmt.Errorf("record your approval of %s: %w; set XDG_CONFIG_HOME to a directory that you can write to", e, err)
			}
		}
	}
	if len(lacking) > 0 {
		return fmt.Errorf("%s has flags that use your secrets, clusters or files outside the project; if you accept them, add --trust once:\n  %s",
			f.Path(), strings.Join(lacking, "\n  "))
	}
	return nil
}
