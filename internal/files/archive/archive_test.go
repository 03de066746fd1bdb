package archive

import (
	"archive/tar"
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/klauspost/compress/zstd"
)

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}

// list describes each file below dir as "NAME MODE CONTENT", or "NAME -> TARGET".
func list(tb testing.TB, dir string) (files []string) {
	tb.Helper()
	must(tb, filepath.WalkDir(dir, func(file string, entry fs.DirEntry, err error) error {
		if err != nil || file == dir {
			return err
		}
		name := strings.TrimPrefix(file, dir+"/")
		if target, err := os.Readlink(file); err == nil {
			files = append(files, name+" -> "+target)
			return nil
		}
		info, err := entry.Info()
		content, _ := os.ReadFile(file)
		files = append(files, strings.TrimSpace(fmt.Sprint(name, " ", info.Mode(), " ", string(content))))
		return err
	}))
	return files
}

func writeFile(tb testing.TB, name, content string, mode fs.FileMode) {
	tb.Helper()
	must(tb, os.MkdirAll(filepath.Dir(name), 0o755))
	must(tb, os.WriteFile(name, []byte(content), 0o600))
	must(tb, os.Chmod(name, mode))
}

func pack(t *testing.T, path string) []byte {
	t.Helper()
	tree, err := Scan(path, nil)
	must(t, err)
	var stream bytes.Buffer
	must(t, tree.Write(&stream, nil))
	return stream.Bytes()
}

func TestRoundTripKeepsModesLinksAndTimes(t *testing.T) {
	from, to, modified := t.TempDir(), t.TempDir(), time.Date(2020, 1, 2, 3, 4, 5, 900e6, time.UTC)
	long := strings.Repeat("ü", 100)
	writeFile(t, from+"/bin/run", "#!/bin/sh", 0o755|fs.ModeSetuid)
	writeFile(t, from+"/private/"+long, "key", 0o600)
	writeFile(t, from+"/skipped/file", "", 0o644)
	must(t, os.Mkdir(from+"/empty", 0o700))
	must(t, os.Chmod(from+"/empty", 0o777))
	must(t, os.Chmod(from+"/private", 0o750))
	must(t, os.Symlink("bin", from+"/link"))
	must(t, os.Symlink("/nowhere", from+"/absolute"))
	must(t, syscall.Mkfifo(from+"/pipe", 0o644))
	must(t, os.Chtimes(from+"/bin/run", modified, modified))
	must(t, os.Chtimes(from+"/bin", modified, modified))

	tree, err := Scan(from, func(name string, _ fs.DirEntry) (bool, error) { return name == "skipped", nil })
	must(t, err)
	var stream bytes.Buffer
	var progress int64
	must(t, tree.Write(&stream, func(n int64) { progress = n }))
	extracted, err := Extract(&stream, to, Trusted)
	must(t, err)

	want := []string{"absolute -> /nowhere", "bin drwxr-xr-x", "bin/run -rwxr-xr-x #!/bin/sh", "empty drwxrwxrwx", "link -> bin",
		"private drwxr-x---", "private/" + long + " -rw------- key"}
	if diff := cmp.Diff(want, list(t, to)); diff != "" {
		t.Error(diff)
	}
	if got := fmt.Sprint(tree.Files, tree.Bytes, tree.Omitted, progress, extracted); got != "4 12 [pipe] 12 {4 12 []}" {
		t.Errorf("got the counts %s", got)
	}
	for _, name := range []string{"bin", "bin/run"} {
		if info, err := os.Stat(filepath.Join(to, name)); err != nil || !info.ModTime().Equal(modified.Truncate(time.Second)) {
			t.Errorf("%s has the wrong time: %v, %v", name, info, err)
		}
	}
}

func TestSingleFileReplacesAHardLinkWithoutWritingThroughIt(t *testing.T) {
	from, to, other := t.TempDir(), t.TempDir(), t.TempDir()
	writeFile(t, from+"/report", "new", 0o666)
	writeFile(t, from+"/sibling", "", 0o644)
	writeFile(t, other+"/precious", "old", 0o644)
	writeFile(t, to+"/kept", "mine", 0o644)
	must(t, os.Link(other+"/precious", to+"/report"))
	_, err := Extract(bytes.NewReader(pack(t, from+"/report")), to, Untrusted)
	must(t, err)
	want := []string{"kept -rw-r--r-- mine", "report -rw-r--r-- new", "precious -rw-r--r-- old"}
	if diff := cmp.Diff(want, append(list(t, to), list(t, other)...)); diff != "" {
		t.Error(diff)
	}
}

func TestEveryTruncationIsAnError(t *testing.T) {
	from := t.TempDir()
	writeFile(t, from+"/a", "content", 0o644)
	stream, to := pack(t, from), t.TempDir()
	for n := range stream {
		if _, err := Extract(bytes.NewReader(stream[:n]), to, Trusted); err == nil {
			t.Errorf("the first %d of %d bytes were accepted", n, len(stream))
		}
	}
}

func TestFileThatChangesDuringTheCopyFailsBothEnds(t *testing.T) {
	for _, content := range []string{"", "much longer"} {
		from := t.TempDir()
		writeFile(t, from+"/a", "short", 0o644)
		tree, err := Scan(from, nil)
		must(t, err)
		writeFile(t, from+"/a", content, 0o644)
		var stream bytes.Buffer
		if err := tree.Write(&stream, nil); err == nil || !strings.Contains(err.Error(), "/a changed while it was being copied") {
			t.Errorf("Write returned %v", err)
		}
		if _, err := Extract(&stream, t.TempDir(), Trusted); err == nil {
			t.Error("Extract accepted the stream")
		}
	}
}

// forge returns a stream with the given entries: "NAME", "NAME/", "NAME -> TARGET" or the hard link "NAME = TARGET".
func forge(tb testing.TB, entries []string) []byte {
	tb.Helper()
	var raw bytes.Buffer
	archive := tar.NewWriter(&raw)
	for _, entry := range entries {
		header := &tar.Header{Name: entry, Typeflag: tar.TypeReg, Mode: 0o4777}
		if name, target, ok := strings.Cut(entry, " -> "); ok {
			header.Name, header.Linkname, header.Typeflag = name, target, tar.TypeSymlink
		} else if name, target, ok := strings.Cut(entry, " = "); ok {
			header.Name, header.Linkname, header.Typeflag = name, target, tar.TypeLink
		} else if name, ok := strings.CutSuffix(entry, "/"); ok {
			header.Name, header.Typeflag, header.Mode = name, tar.TypeDir, 0o555
		}
		_ = archive.WriteHeader(header) // the fuzzer also finds names that tar cannot encode
	}
	_ = archive.Close()
	compressor, err := zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1), zstd.WithEncoderLevel(zstd.SpeedFastest))
	must(tb, err)
	return compressor.EncodeAll(raw.Bytes(), nil)
}

// extractBesideOtherFiles requires that nothing outside the directory changes, and that no new symlink leads there.
// The directory already holds the user's own symlink "mine", which points outside.
func extractBesideOtherFiles(t *testing.T, entries []string) (files []string, extracted Extracted, err error) {
	t.Helper()
	base, _ := filepath.EvalSymlinks(t.TempDir())
	dir := base + "/parent/out"
	writeFile(t, base+"/parent/outside/file", "precious", 0o644)
	must(t, os.Mkdir(dir, 0o755))
	must(t, os.Symlink("../outside", dir+"/mine"))
	outside := func() []string {
		return slices.DeleteFunc(list(t, base), func(file string) bool { return strings.HasPrefix(file, "parent/out/") })
	}
	before := outside()
	extracted, err = Extract(bytes.NewReader(forge(t, entries)), dir, Untrusted)
	if diff := cmp.Diff(before, outside()); diff != "" {
		t.Errorf("%q wrote outside the directory:\n%s", entries, diff)
	}
	_ = os.Remove(dir + "/mine")
	files = list(t, dir)
	for _, file := range files {
		if name, _, isLink := strings.Cut(file, " -> "); isLink {
			if target, err := filepath.EvalSymlinks(filepath.Join(dir, name)); err == nil && !strings.HasPrefix(target+"/", dir+"/") {
				t.Errorf("%q created %s, which leads to %s", entries, file, target)
			}
		}
	}
	return files, extracted, err
}

var hostileStreams = map[string]string{
	"../outside/file":                     "error",
	"/tmp/file":                           "error",
	"a/;a/../../outside/file":             "error",
	"mine/file":                           "error",
	"mine/":                               "error",
	"hard = ../outside/file":              "error",
	"up -> ../outside;up/file":            "error",
	"abs -> /etc;up -> ..":                "[] omitted [abs up]",
	"here -> .;here/up -> ..":             "[here -> .] omitted [here/up]",
	"here -> .;up -> here/..":             "[here -> .] omitted [up]",
	"mine":                                "[] omitted []",
	"d/;d/f;d/up -> ../d/f;same -> ./d/f": "[d drwxr-xr-x d/f -rwxr-xr-x d/up -> ../d/f same -> ./d/f] omitted []",
}

func TestUntrustedStreamStaysInsideItsDirectory(t *testing.T) {
	for entries, want := range hostileStreams {
		files, extracted, err := extractBesideOtherFiles(t, strings.Split(entries, ";"))
		got := fmt.Sprint(files, " omitted ", extracted.Omitted)
		if err != nil {
			got = "error"
		}
		if got != want {
			t.Errorf("%s: got %s (%v), want %s", entries, got, err, want)
		}
	}
}

func FuzzExtractStaysInsideItsDirectory(f *testing.F) {
	for entries := range hostileStreams {
		f.Add(entries)
	}
	f.Fuzz(func(t *testing.T, entries string) {
		_, _, _ = extractBesideOtherFiles(t, strings.Split(entries, ";"))
	})
}
