package initrepo

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"
)

// rustTest matches a test's attribute, or the start of an example in a comment.
var rustTest = regexp.MustCompile("#\\[[^\\]\n]*test|//[/!] *```")

func isRustTest(d directory, file string) bool {
	return strings.Contains("/"+file, "/tests/") || rustTest.MatchString(d.readFile(file))
}

type cargoManifest struct {
	Workspace *struct{ Members, Exclude []string }
}

// cargoCovers accepts the listed members, and the crates that Cargo adds because another one depends on their path.
func cargoCovers(workspace, member directory) bool {
	var outer, inner cargoManifest
	if workspace.decode("Cargo.toml", &outer) != nil || member.decode("Cargo.toml", &inner) != nil { // cargo test reports the error
		return false
	}
	if outer.Workspace == nil || inner.Workspace != nil {
		return false
	}
	dir := workspace.relative(member.path)
	if slices.ContainsFunc(outer.Workspace.Exclude, func(excluded string) bool { return strings.HasPrefix(dir+"/", path.Clean(excluded)+"/") }) {
		return false
	}
	return matchesGlobs(outer.Workspace.Members, dir) || isPathDependency(workspace, outer.Workspace.Members, member)
}

// isPathDependency reports whether the workspace's root or one of the members that it lists depends on a crate.
func isPathDependency(workspace directory, members []string, crate directory) bool {
	dependency := regexp.MustCompile(`\bpath\s*=\s*["']([^"']*)`)
	for dir := range workspace.tree.names {
		user := directory{workspace.tree, dir}
		if !user.has("Cargo.toml") || user != workspace && !matchesGlobs(members, workspace.relative(dir)) {
			continue
		}
		for _, match := range dependency.FindAllStringSubmatch(user.read("Cargo.toml"), -1) {
			if path.Join(dir, match[1]) == crate.path {
				return true
			}
		}
	}
	return false
}

// rustTag returns the version in the toolchain file. If that names a channel, the image's rustup installs it.
func rustTag(p *project) string {
	const release = `(1\.\d+(?:\.\d+)?)`
	return cmp.Or(p.inherit(`(?m)^\s*(?:channel\s*=\s*["'])?`+release, "rust-toolchain", "rust-toolchain.toml"), p.pinnedVersion("rust", release), "1")
}

func cargoCommands(p *project) (script, error) {
	s := script{test: "cargo test --workspace", ran: `^test result: .* [1-9][0-9]* passed`}
	if p.has("Cargo.lock") {
		s.test += " --locked"
	}
	return s, nil
}
