package download

import (
	"path/filepath"
	"testing"
	"time"

	"millrace/internal/cli/worktree"
	"millrace/internal/files/uploads"
	"millrace/test/util/filetest"
	"millrace/test/util/require"
)

func TestCombineKeepsWhatEachTaskWrote(t *testing.T) {
	for name, tc := range map[string]struct{ tasks, want string }{
		"different paths":       {tasks: "w a/r/one 1; w b/r/two 2", want: "./r/one:1\n./r/two:2\n"},
		"the same content":      {tasks: "w a/r.xml 1; w b/r.xml 1", want: "./r.xml:1\n"},
		"different content":     {tasks: "w a/r.xml 1; w b/r.xml 2; w a/.log 1; w b/.log 2", want: "./.log.a:1\n./.log.b:2\n./r.a.xml:1\n./r.b.xml:2\n"},
		"the new name is taken": {tasks: "w a/r.xml 1; w b/r.xml 2; w b/r.a.xml 3", want: "./r.a.a.xml:1\n./r.a.xml:3\n./r.b.xml:2\n"},
		"file and directory":    {tasks: "w a/r 1; w b/r/f 2", want: "./r.a:1\n./r/f:2\n"},
		"one task formats":      {tasks: "w a/main.go old; w b/main.go new", want: "./main.go:new\n"},
		"credentials":           {tasks: "w a/.git-credentials 1; w b/.git-credentials 2; w a/r 1", want: "./r:1\n"},
	} {
		t.Run(name, func(t *testing.T) {
			filetest.InNewDir(t, "main.go=old")
			root, err := worktree.Resolve(".")
			require.NoError(t, err)
			listing, err := uploads.Scan(".", nil)
			require.NoError(t, err)
			m, err := newMerge(".", newHistory(time.Now(), worktree.Manifest{root: listing}))
			require.NoError(t, err)
			defer m.close()
			staged := filepath.Join(m.backup.dir, "tasks")
			filetest.Shell(t, ".", "mkdir "+staged+"; cd "+staged+"; "+tc.tasks)
			require.NoError(t, m.combine(staged))
			require.Equal(t, filetest.Shell(t, m.backup.incoming, "grep -r . . | LC_ALL=C sort"), tc.want)
		})
	}
}
