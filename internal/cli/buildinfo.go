package cli

import (
	_ "embed"
	"runtime/debug"
	"strings"
)

// versionFile is the only source of the version number. It ends in -dev between releases.
//
//go:embed VERSION
var versionFile string

// resolveVersion returns the version that the linker set, which comes from hack/version.sh. A plain
// go build or go install sets none and is never a release: its version is number, -dev and the VCS
// revision from the build info.
func resolveVersion(linked, number string, build *debug.BuildInfo) string {
	if linked != "unknown" {
		return linked
	}
	version := strings.TrimSuffix(strings.TrimSpace(number), "-dev") + "-dev"
	if build == nil {
		return version
	}
	commit, dirty := "", ""
	for _, s := range build.Settings {
		switch {
		case s.Key == "vcs.revision":
			commit = ".g" + s.Value[:min(7, len(s.Value))]
		case s.Key == "vcs.modified" && s.Value == "true":
			dirty = "-dirty"
		}
	}
	return version + commit + dirty
}
