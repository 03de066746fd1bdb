package uploads

import (
	"bytes"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"millrace/test/util/filetest"
	"millrace/test/util/require"
)

var must = filetest.Must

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
	require.Equal(t, filetest.List(t, to), want)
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
	require.Equal(t, append(filetest.List(t, to), filetest.List(t, other)...), want)
}

func TestDestinationMayBeASymlink(t *testing.T) {
	from, to, link := t.TempDir(), t.TempDir(), t.TempDir()+"/link"
	writeFile(t, from+"/a", "content", 0o644)
	must(t, os.Symlink(to, link))
	_, err := Extract(bytes.NewReader(pack(t, from)), link, Trusted)
	if got, want := filetest.List(t, to), []string{"a -rw-r--r-- content"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("extracting to a symlink: its target has %q and the error is %v, want %q", got, err, want)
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

// extractUntrusted calls Extract with the trust level Untrusted. It fails the test if anything outside the target directory changes or a symlink leads out.
func extractUntrusted(t *testing.T, entries string) (files []string, extracted Extracted, err error) {
	t.Helper()
	filetest.Confined(t, func(dir string) {
		extracted, err = Extract(bytes.NewReader(filetest.Stream(t, entries)), dir, Untrusted)
		_ = os.Remove(dir + "/mine")
		files = filetest.List(t, dir)
		for _, file := range files {
			if name, _, isLink := strings.Cut(file, " -> "); isLink {
				if target, err := filepath.EvalSymlinks(filepath.Join(dir, name)); err == nil && !strings.HasPrefix(target+"/", dir+"/") {
					t.Errorf("%q created %s, which leads to %s", entries, file, target)
				}
			}
		}
	})
	return files, extracted, err
}

var hostileStreams = map[string]string{
	"../outside/file":                     "error",
	"./":                                  "error",
	"/tmp/file":                           "error",
	"a/;a/../../outside/file":             "error",
	"mine/file":                           "error",
	"mine/":                               "error",
	"hard = ../outside/file":              "error",
	"up -> ../outside;up/file":            "error",
	"abs -> /etc;up -> ..":                "[] omitted [abs up]",
	"here -> .;here/up -> ..":             "error",
	"here -> .;up -> here/..":             "[here -> .] omitted [up]",
	"mine":                                "[] omitted []",
	"d/;d/f;d/up -> ../d/f;same -> ./d/f": "[d drwxr-xr-x d/f -rwxr-xr-x d/up -> ../d/f same -> ./d/f] omitted []",
}

func TestUntrustedStreamStaysInsideItsDirectory(t *testing.T) {
	for entries, want := range hostileStreams {
		files, extracted, err := extractUntrusted(t, entries)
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
	for _, entries := range slices.AppendSeq(filetest.Escapes(), maps.Keys(hostileStreams)) {
		f.Add(entries)
	}
	f.Fuzz(func(t *testing.T, entries string) {
		_, _, _ = extractUntrusted(t, entries)
	})
}
