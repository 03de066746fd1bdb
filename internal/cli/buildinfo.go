package cli

import "runtime/debug"

// versionOf returns the version that the linker set. A plain go build or go install sets
// none, so it falls back to the revision that the go command recorded.
func versionOf(linked string, build *debug.BuildInfo) string {
	if linked != "unknown" || build == nil {
		return linked
	}
	version, dirty := linked, ""
	for _, s := range build.Settings {
		switch {
		case s.Key == "vcs.revision":
			version = s.Value[:min(7, len(s.Value))]
		case s.Key == "vcs.modified" && s.Value == "true":
			dirty = "-dirty"
		}
	}
	return version + dirty
}
