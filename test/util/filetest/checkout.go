package filetest

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// InNewDir changes to a new directory with the given files, as NAME=CONTENT, and hides the user's git configuration.
func InNewDir(t *testing.T, files ...string) {
	t.Helper()
	dir := t.TempDir()
	t.Chdir(dir)
	for _, name := range []string{"HOME", "XDG_CONFIG_HOME", "XDG_CACHE_HOME"} {
		t.Setenv(name, t.TempDir())
	}
	t.Setenv("GIT_CEILING_DIRECTORIES", filepath.Dir(dir))
	for _, file := range files {
		name, content, _ := strings.Cut(file, "=")
		Must(t, os.MkdirAll(filepath.Dir(name), 0o755))
		Must(t, os.WriteFile(name, []byte(content), 0o644))
	}
}

// FilesIn lists the files and symlinks below dir.
func FilesIn(t *testing.T, dir string) (names []string) {
	t.Helper()
	Must(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			names = append(names, name)
		}
		return err
	}))
	return names
}

// Shell runs a bash script in dir, and returns its output. The script can write a file with "w NAME CONTENT".
func Shell(t *testing.T, dir, script string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "bash", "-ec", `umask 022; w() { mkdir -p -- "$(dirname -- "$1")"; printf %s "$2" >"$1"; }; `+script)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return string(out)
}

// WrapGit puts a bash script named git first in PATH. The script can call the real program as $git.
func WrapGit(t *testing.T, script string) {
	t.Helper()
	program, err := exec.LookPath("git")
	Must(t, err)
	bin := t.TempDir()
	Must(t, os.WriteFile(bin+"/git", []byte("#!/usr/bin/env bash\nset -o pipefail; git='"+program+"'\n"+script), 0o755))
	t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
}
