package git

import (
	"slices"
	"strings"
	"testing"

	"millrace/test/util/filetest"
	"millrace/test/util/require"
)

func TestRemoteURLLosesItsCredentials(t *testing.T) {
	for address, want := range map[string]string{
		"https://secret@example.com/a/b.git/":           "https://example.com/a/b",
		"http://u:secret@example.com:3000/a/b?t=secret": "http://example.com:3000/a/b",
		"git@example.com:a/group/b.git":                 "https://example.com/a/group/b",
		"ssh://git:secret@example.com:2222/a/b":         "https://example.com/a/b",
		"https://u:sec/ret@example.com/a/b":             "",
		"https://sec/ret@example.com/a/b":               "",
		"https://secret#x@example.com/a/b":              "",
		"u:secret@example.com:a/b":                      "",
		"helper::https://secret@example.com/a":          "",
		"/srv/b.git":                                    "",
		"file:///srv/b.git":                             "",
		`C:\b`:                                          "",
	} {
		var got string
		if web := WebURL(address); web != nil {
			got = web.String()
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", address, got, want)
		}
	}
}

func TestVariablesOfAGitHookDoNotChangeTheCheckout(t *testing.T) {
	filetest.InNewDir(t)
	commit := filetest.Shell(t, ".", `git init -q other; git init -qb topic; git remote add a git@host:a/fork; git remote add origin git@host:o/app.git
		GIT_COMMITTER_DATE='1700000000 +0000' git -c user.name=n -c user.email=e commit -q --allow-empty -m m; git rev-parse HEAD`)
	t.Setenv("GIT_DIR", "other/.git")
	got := In(".").Checkout(t.Context())
	got.Remotes = slices.Compact(got.Remotes)
	require.Equal(t, got, Checkout{
		Commit: strings.TrimSpace(commit), Head: strings.TrimSpace(commit), Time: "1700000000", Branch: "topic",
		ID: In(".").ID(t.Context()), URL: "https://host/o/app", Remotes: []string{"https://host/a/fork", "https://host/o/app"},
	})
}
