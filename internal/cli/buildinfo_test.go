package cli

import (
	"runtime/debug"
	"testing"
)

func TestVersionFallsBackToTheRevision(t *testing.T) {
	stamped := func(modified string) *debug.BuildInfo {
		return &debug.BuildInfo{Settings: []debug.BuildSetting{{Key: "vcs.revision", Value: "0123456789abcdef"}, {Key: "vcs.modified", Value: modified}}}
	}
	for _, c := range []struct {
		linked string
		build  *debug.BuildInfo
		want   string
	}{
		{"v1.0.0", stamped("true"), "v1.0.0"},
		{"unknown", stamped("false"), "0123456"},
		{"unknown", stamped("true"), "0123456-dirty"},
		{"unknown", &debug.BuildInfo{}, "unknown"},
		{"unknown", nil, "unknown"},
	} {
		if got := resolveVersion(c.linked, c.build); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
