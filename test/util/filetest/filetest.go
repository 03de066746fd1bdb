// Package filetest builds archives and inspects directories for the tests of the packages under internal/files.
package filetest

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/klauspost/compress/zstd"
)

// Must stops the test if err is not nil.
func Must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}

// Stream returns a zstd-compressed tar archive with the given entries, which are separated by semicolons. Unsafe names such as "../file" are allowed.
// Each entry is one of:
//
//	NAME            an empty file with the mode 4777
//	NAME/           a directory with the mode 555
//	NAME -> TARGET  a symlink
//	NAME = TARGET   a hard link
//	-NAME           a record that NAME was deleted, in the format of package layers
func Stream(tb testing.TB, entries string) []byte {
	tb.Helper()
	var raw bytes.Buffer
	archive := tar.NewWriter(&raw)
	for entry := range strings.SplitSeq(entries, ";") {
		header := &tar.Header{Name: entry, Typeflag: tar.TypeReg, Mode: 0o4777, Uid: os.Getuid(), Gid: os.Getgid()}
		if name, target, ok := strings.Cut(entry, " -> "); ok {
			header.Name, header.Linkname, header.Typeflag = name, target, tar.TypeSymlink
		} else if name, target, ok := strings.Cut(entry, " = "); ok {
			header.Name, header.Linkname, header.Typeflag = name, target, tar.TypeLink
		} else if name, ok := strings.CutSuffix(entry, "/"); ok {
			header.Name, header.Typeflag, header.Mode = name, tar.TypeDir, 0o555
		} else if name, ok := strings.CutPrefix(entry, "-"); ok {
			header.Name, header.PAXRecords = name, map[string]string{"MILLRACE.change": "deleted"}
		}
		_ = archive.WriteHeader(header) // skip an entry that tar cannot encode; fuzz tests generate such names
	}
	_ = archive.Close()
	compressor, err := zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1), zstd.WithEncoderLevel(zstd.SpeedFastest))
	Must(tb, err)
	return compressor.EncodeAll(raw.Bytes(), nil)
}

// Escapes returns inputs for [Stream] that try to change files outside the extraction directory. Use them with [Confined].
func Escapes() []string {
	return []string{
		"../outside/file", "-../outside/file", "-..", "-.", ".", "./", "../", "a/;a/../../outside/file", "hard = ../outside/file",
		"up -> ../outside;up/file", "up -> ../outside;-up/file", "up -> ../outside;up/", "up/;up -> ../outside", "up -> ../outside/file;up",
		"d/;d/e/;d -> ../outside", "d/;d/file/;-d;d -> ../outside", "mine/file", "mine/", "-mine/file", "mine",
	}
}

// Confined calls extract with a new directory, and fails the test if anything outside that directory changes.
// The directory starts with only a symlink named "mine". The symlink points to the sibling directory ../outside, which holds a file named "file".
func Confined(t *testing.T, extract func(dir string)) {
	t.Helper()
	base, err := filepath.EvalSymlinks(t.TempDir())
	Must(t, err)
	dir, outside := base+"/parent/inside", base+"/parent/outside"
	Must(t, errors.Join(os.MkdirAll(dir, 0o755), os.Mkdir(outside, 0o755)))
	Must(t, errors.Join(os.WriteFile(outside+"/file", []byte("precious"), 0o644), os.Symlink("../outside", dir+"/mine")))
	t.Cleanup(func() { makeRemovable(dir) })
	before := describe(t, base, true, dir)
	extract(dir)
	if diff := cmp.Diff(before, describe(t, base, true, dir)); diff != "" {
		t.Errorf("the extraction changed files outside its directory (-before +after):\n%s", diff)
	}
}

// makeRemovable makes every directory under dir writable, so that a non-root user can delete the read-only directories that a test extracted.
func makeRemovable(dir string) {
	_ = filepath.WalkDir(dir, func(file string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() {
			_ = os.Chmod(file, 0o700) //nolint:gosec // nothing else writes to a test's directory
		}
		return nil
	})
}

// Describe returns the mode, owner, content and modification time of each file below dir, by name. It includes the times of
// directories only if dirTimes is true.
func Describe(tb testing.TB, dir string, dirTimes bool) map[string]string {
	tb.Helper()
	return describe(tb, dir, dirTimes, "")
}

func describe(tb testing.TB, dir string, dirTimes bool, skip string) map[string]string {
	tb.Helper()
	files := map[string]string{}
	walk(tb, dir, skip, func(name string, info fs.FileInfo, content string) {
		owner, ok := info.Sys().(*syscall.Stat_t)
		if !ok {
			tb.Fatalf("the owner of %s is unknown on this system", name)
		}
		files[name] = fmt.Sprint(info.Mode(), " ", owner.Uid, ":", owner.Gid, " ", content)
		if dirTimes || !info.IsDir() {
			files[name] += " " + info.ModTime().UTC().Format(time.RFC3339Nano)
		}
	})
	return files
}

// List describes each file below dir as "NAME MODE CONTENT" or "NAME -> TARGET", in lexical order.
func List(tb testing.TB, dir string) (files []string) {
	tb.Helper()
	walk(tb, dir, "", func(name string, info fs.FileInfo, content string) {
		if info.Mode().Type() == fs.ModeSymlink {
			files = append(files, name+" -> "+content)
		} else {
			files = append(files, strings.TrimSpace(fmt.Sprint(name, " ", info.Mode(), " ", content)))
		}
	})
	return files
}

// walk calls visit for every file and directory below dir, except the directory named by skip. For a symlink, it passes the link target as the content.
func walk(tb testing.TB, dir, skip string, visit func(name string, info fs.FileInfo, content string)) {
	tb.Helper()
	Must(tb, filepath.WalkDir(dir, func(file string, entry fs.DirEntry, err error) error {
		if err != nil || file == dir {
			return err
		} else if file == skip && entry.IsDir() {
			return fs.SkipDir
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		var content string
		if entry.Type() == fs.ModeSymlink {
			content, err = os.Readlink(file)
		} else if entry.Type().IsRegular() {
			var text []byte
			text, err = os.ReadFile(file) //nolint:gosec // nothing else writes to a test's directory
			content = string(text)
		}
		visit(strings.TrimPrefix(file, dir+"/"), info, content)
		return err
	}))
}
