package cli

import "runtime/debug"

// resolveVersion returns the version that the linker set. A plain go build or go install sets none,
// and then resolveVersion returns the VCS revision from the build info.
func resolveVersion(linked string, build *debug.BuildInfo) string {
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
