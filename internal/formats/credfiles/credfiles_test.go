package credfiles

import (
	"regexp"
	"testing"
)

// Expression quotes only dots, and package worktree compares paths in lower case.
func TestPathsHaveOnlyCharactersThatExpressionHandles(t *testing.T) {
	handled := regexp.MustCompile(`^[a-z0-9._/*-]+$`)
	for _, file := range table() {
		if !handled.MatchString(file.Path) {
			t.Errorf("%q has an upper-case or a special character", file.Path)
		}
	}
}

func TestExpressionMatchesOnlyTheFilesOfItsUse(t *testing.T) {
	for _, c := range []struct {
		use  Use
		path string
		want bool
	}{
		{use: NotDownloaded, path: ".ssh/id_rsa", want: true},
		{use: NotDownloaded, path: ".ssh/id_rsa/notes"},
		{use: NotDownloaded, path: ".ssh/deploy_key", want: true},
		{use: BlocksCache, path: ".ssh/deploy_key", want: true},
		{use: NotUploaded, path: ".ssh/known_hosts", want: true},
		{use: NotUploaded, path: ".ssh"},
		{use: NotUploaded, path: ".npmrc", want: true},
		{use: NotUploaded, path: "xnpmrc"},
	} {
		if got := regexp.MustCompile("^(" + Expression(c.use) + ")$").MatchString(c.path); got != c.want {
			t.Errorf("use %d, path %s: got %t, want %t", c.use, c.path, got, c.want)
		}
	}
}
