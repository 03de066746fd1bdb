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

// cargoCovers does not look for member in the list of members, because Cargo adds the dependencies that have a path, and rejects any other crate.
func cargoCovers(workspace, member directory) bool {
	var outer, inner cargoManifest
	if workspace.decode("Cargo.toml", &outer) != nil || member.decode("Cargo.toml", &inner) != nil { // cargo test reports the error
		return false
	}
	if outer.Workspace == nil || inner.Workspace != nil {
		return false
	}
	dir := workspace.relative(member.path)
	return !slices.ContainsFunc(outer.Workspace.Exclude, func(excluded string) bool { return strings.HasPrefix(dir+"/", path.Clean(excluded)+"/") })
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
