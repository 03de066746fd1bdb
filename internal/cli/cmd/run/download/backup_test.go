package download

import (
	"io/fs"
	"os"
	"strings"
	"syscall"
	"testing"

	"millrace/internal/cli/worktree"
	"millrace/test/util/filetest"
	"millrace/test/util/require"
)

var must, shell = require.NoError, filetest.Shell

func TestDownloadLeavesTheFilesOfAConcurrentOne(t *testing.T) {
	filetest.InNewDir(t)
	first, err := openBackup(".")
	must(t, err)
	second, err := openBackup(".")
	must(t, err)
	if first.close(); !worktree.Exists(second.incoming) || worktree.Exists(first.incoming) {
		t.Errorf("after the first download: %s", filetest.FilesIn(t, "."))
	}
	if second.close(); worktree.Exists(worktree.BackupName) {
		t.Errorf("after both downloads: %s", filetest.FilesIn(t, "."))
	}
}

func TestMoveCrossesAMountPoint(t *testing.T) {
	filetest.InNewDir(t)
	shell(t, ".", "w from/f 1; chmod 700 from/f; ln -s f from/l; w from/taken 1; w to/taken mine")
	rename := func(from, to string) error {
		if strings.HasPrefix(from, "from/") {
			return &fs.PathError{Op: "rename", Path: from, Err: syscall.EXDEV}
		}
		return renameIfAbsent(from, to)
	}
	must(t, move("from/f", "to/f", rename))
	must(t, move("from/l", "to/l", rename))
	err := move("from/taken", "to/taken", rename)
	got := shell(t, ".", `{ grep -r . from to | sort; find . -type f -perm 700; find . -type l; readlink to/l; } | xargs`)
	if !os.IsExist(err) || got != "from/taken:1 to/f:1 to/taken:mine ./to/f ./to/l f\n" {
		t.Errorf("got %s, %v", got, err)
	}
}
