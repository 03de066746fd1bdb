package worktree

import (
	"strings"
	"testing"

	"millrace/test/util/filetest"
	"millrace/test/util/require"
)

func TestEditsAreTheFilesThatOnlyThisCheckoutHas(t *testing.T) {
	const commit = "git add -A 2>&1; git -c user.name=n -c user.email=e commit -qm m; "
	for _, c := range []struct{ dir, script, want string }{
		{".", "git update-ref -d refs/remotes/origin/main", ""},
		{".", "git update-ref -d refs/remotes/origin/main; w b new; " + commit + "w src/a new; " + commit, "src/a"},
		{".", "w src/a new; w added x; rm b", "added b src/a"},
		{".", "w src/a new; " + commit + "w notes x", "notes src/a"},
		{".", "rm b; " + commit, "b"},
		{".", "git update-index --assume-unchanged b src/a; w b new", "b"},
		{"./src", "git update-index --skip-worktree b src/a; w b new; w src/a new", "a"},
		{".", "git update-index --assume-unchanged b; rm b; w src/a new", "b src/a"},
		{".", "git update-index --skip-worktree b; rm b; w src/a new", "b src/a"},
		{".", "git sparse-checkout set doc; w b new", "b"},
		{".", "w lib/x new", "lib/x"},
		{"./src", "w src/a new; w b new", "a"},
		{"./dist", "w dist/app x", "app"},
	} {
		filetest.InNewDir(t, "src/a=a", "b=b", "lib/x=x", "ci.yaml", ".gitignore=dist")
		shell(t, ".", "cd lib; git init -q; "+commit+"cd ..; git init -q; "+commit+"git update-ref refs/remotes/origin/main HEAD; "+c.script)
		s, err := ParseSource("w", c.dir)
		must(t, err)
		require.Equal(t, strings.Join(s.Changed(t.Context()), " "), c.want)
	}
}

func TestUnpushedChangesThatAreNotCheckedOutAreNamed(t *testing.T) {
	const commit = "git add -A 2>&1; git -c user.name=n -c user.email=e commit -qm m; "
	for script, want := range map[string]string{
		"w src/a new; " + commit + "git sparse-checkout set doc": "src/a",
		"w src/a new; git add src; git sparse-checkout set doc":  "src/a",
		"w b new; " + commit + "git sparse-checkout set doc":     "",
		"rm src/a; " + commit:                                                       "",
		"cd lib; w x new; " + commit + "cd ..; " + commit:                           "",
		"cd lib; w x new; " + commit + "cd ..; " + commit + "rm -rf lib/.git lib/x": "lib",
	} {
		filetest.InNewDir(t, "src/a=a", "b=b", "lib/x=x")
		shell(t, ".", "cd lib; git init -q; "+commit+"cd ..; git init -q; "+commit+"git update-ref refs/remotes/origin/main HEAD; "+script)
		s, err := ParseSource("w", ".")
		must(t, err)
		absent, _ := s.LeftOut(t.Context())
		require.Equal(t, strings.Join(absent, " "), want)
	}
}
