package layers

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/klauspost/compress/zstd"
)

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}

// A testRegistry serves a registry in memory. tamper may change each response.
type testRegistry struct {
	*Repository

	t        *testing.T
	handler  http.Handler
	requests []string
	tamper   func(request string, response *http.Response)
	options  Workspace // of each task, apart from the directories
	pulled   *State    // by the last task
}

func newTestRegistry(t *testing.T) *testRegistry {
	t.Helper()
	r := &testRegistry{t: t, handler: registry.New(registry.Logger(log.New(io.Discard, "", 0))), tamper: func(string, *http.Response) {}}
	repository, err := name.NewRepository("registry.example/ci")
	must(t, err)
	r.Repository = NewRepository(repository, func(string, ...any) {}, remote.WithTransport(r))
	return r
}

func (r *testRegistry) RoundTrip(request *http.Request) (*http.Response, error) {
	recorder, received := httptest.NewRecorder(), request.Clone(request.Context())
	if received.Body == nil {
		received.Body = http.NoBody
	}
	r.handler.ServeHTTP(recorder, received)
	response, line := recorder.Result(), request.Method+" "+request.URL.Path
	response.Request, r.requests = request, append(r.requests, line)
	r.tamper(line, response)
	return response, nil
}

// task pulls the inputs, lets change modify the files, and returns the task's outputs.
func (r *testRegistry) task(name string, change func(dir string), inputs ...string) ([]string, error) {
	w := r.options
	w.Dir, w.TempDir = r.t.TempDir(), r.t.TempDir()
	state, err := r.Pull(r.t.Context(), inputs, w)
	if r.pulled = state; err != nil {
		return nil, err
	}
	change(w.Dir)
	digest, err := r.Push(r.t.Context(), state, w, name)
	if digest == "" {
		return inputs, err
	}
	return []string{digest}, err
}

// write returns the outputs of a task that writes one file.
func (r *testRegistry) write(name, file, content string, inputs ...string) []string {
	outputs, err := r.task(name, func(dir string) { must(r.t, os.WriteFile(filepath.Join(dir, file), []byte(content), 0o644)) }, inputs...)
	must(r.t, err)
	return outputs
}

// describe returns the state of each file below dir.
func describe(tb testing.TB, dir string, dirTimes bool) map[string]string {
	tb.Helper()
	files := map[string]string{}
	must(tb, filepath.WalkDir(dir, func(file string, entry fs.DirEntry, err error) error {
		if err != nil || file == dir {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		content, err := os.Readlink(file)
		if err != nil {
			text, _ := os.ReadFile(file)
			content = string(text)
		}
		owner := info.Sys().(*syscall.Stat_t)
		state := fmt.Sprint(info.Mode(), " ", owner.Uid, ":", owner.Gid, " ", content)
		if dirTimes || !info.IsDir() {
			state += " " + info.ModTime().UTC().Format(time.RFC3339Nano)
		}
		files[strings.TrimPrefix(file, dir+"/")] = state
		return nil
	}))
	return files
}

func TestUnchangedWorkspaceUploadsNothing(t *testing.T) {
	r := newTestRegistry(t)
	inputs := r.write("clone", "file", "text")
	outputs, err := r.task("lint", func(dir string) {
		describe(t, dir, true)
		r.requests = nil
	}, inputs...)
	must(t, err)
	if !cmp.Equal(outputs, inputs) || len(r.requests) > 0 {
		t.Errorf("got %v after the requests %q, want %v and none", outputs, r.requests, inputs)
	}
}

func TestChangeThatKeepsSizeAndTimeIsFound(t *testing.T) {
	r := newTestRegistry(t)
	edited, err := r.task("edit", func(dir string) {
		info, err := os.Stat(dir + "/file")
		must(t, errors.Join(err, os.WriteFile(dir+"/file", []byte("new"), 0o644)))
		must(t, os.Chtimes(dir+"/file", info.ModTime(), info.ModTime()))
	}, r.write("clone", "file", "old")...)
	must(t, err)
	_, err = r.task("read", func(dir string) {
		if got, _ := os.ReadFile(dir + "/file"); string(got) != "new" {
			t.Errorf("the file has %q", got)
		}
	}, edited...)
	must(t, err)
}

func TestJoinFailsOnlyForDifferentChanges(t *testing.T) {
	r := newTestRegistry(t)
	base := r.write("clone", "file", "0")
	left, same, right := r.write("left", "file", "1", base...), r.write("same", "file", "1", base...), r.write("right", "file", "2", base...)
	if _, err := r.task("join", func(string) {}, left[0], same[0], base[0]); err != nil {
		t.Errorf("equal changes: %v", err)
	}
	const want = `the parallel tasks "left" and "right" changed "file" differently; order them with runAfter, give each its own path, ` +
		"or, if no later task reads it, list it in the annotation millrace.dev/workspace-exclude"
	if _, err := r.task("join", func(string) {}, left[0], right[0]); err == nil || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
}

func TestFileThatASidecarDeletesOrTruncatesIsWorthARetry(t *testing.T) {
	for _, change := range []func(string) error{os.Remove, func(file string) error { return os.Truncate(file, 1) }} {
		dir := t.TempDir()
		must(t, os.WriteFile(dir+"/lock", []byte("text"), 0o644))
		files, err := takeSnapshot(dir, nil)
		root, openErr := openTree(dir)
		must(t, errors.Join(err, openErr, change(dir+"/lock")))
		t.Cleanup(func() { _ = root.Close() })
		if _, err := writeLayer(io.Discard, root, diff(nil, files)); !errors.Is(err, errStillChanging) || !strings.HasPrefix(err.Error(), "lock: ") {
			t.Errorf("got %v, want lock: %v", err, errStillChanging)
		}
	}
}

func TestLayerOverTheSizeLimitIsRejectedBeforeItIsRead(t *testing.T) {
	_, err := newTestRegistry(t).task("big", func(dir string) {
		const size = 8 << 20
		must(t, os.WriteFile(dir+"/file", bytes.Repeat([]byte{1}, size), 0o644))
		for i := range maxLayerBytes / size {
			must(t, os.Link(dir+"/file", fmt.Sprint(dir, "/", i)))
		}
	})
	if err == nil || !strings.Contains(err.Error(), "changed more than 20 GiB") {
		t.Errorf("got %v", err)
	}
}

// forge returns a layer with the given entries: "NAME", "NAME/", "NAME -> TARGET", the hard link "NAME = TARGET", or the deletion "-NAME".
func forge(tb testing.TB, entries []string) []byte {
	tb.Helper()
	var raw bytes.Buffer
	archive := tar.NewWriter(&raw)
	for _, entry := range entries {
		header := &tar.Header{Name: entry, Typeflag: tar.TypeReg, Mode: 0o777, Uid: os.Getuid(), Gid: os.Getgid()}
		if name, target, ok := strings.Cut(entry, " -> "); ok {
			header.Name, header.Linkname, header.Typeflag = name, target, tar.TypeSymlink
		} else if name, target, ok := strings.Cut(entry, " = "); ok {
			header.Name, header.Linkname, header.Typeflag = name, target, tar.TypeLink
		} else if name, ok := strings.CutSuffix(entry, "/"); ok {
			header.Name, header.Typeflag = name, tar.TypeDir
		} else if name, ok := strings.CutPrefix(entry, "-"); ok {
			header.Name, header.PAXRecords = name, map[string]string{changeRecord: deleted}
		}
		_ = archive.WriteHeader(header) // the fuzzer also finds names that tar cannot encode
	}
	_ = archive.Close()
	compressor, err := zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1), zstd.WithEncoderLevel(zstd.SpeedFastest))
	must(tb, err)
	return compressor.EncodeAll(raw.Bytes(), nil)
}

func FuzzExtractorStaysInsideTheWorkspace(f *testing.F) {
	for _, entries := range []string{
		"../outside/file", "-../outside/file", "-..", "-.", ".", "../", "a/;a/../../outside/file", "hard = ../outside/file",
		"up -> ../outside;up/file", "up -> ../outside;-up/file", "up -> ../outside;up/", "up/;up -> ../outside", "up -> ../outside/file;up",
		"d/;d/e/;d -> ../outside", "d/;d/file/;-d;d -> ../outside",
	} {
		f.Add(entries)
	}
	f.Fuzz(func(t *testing.T, entries string) {
		base := t.TempDir()
		must(t, errors.Join(os.Mkdir(base+"/workspace", 0o755), os.Mkdir(base+"/outside", 0o755)))
		must(t, os.WriteFile(base+"/outside/file", []byte("precious"), 0o644))
		outside := func() map[string]string {
			files := describe(t, base, true)
			for name := range files {
				if name == "workspace" || strings.HasPrefix(name, "workspace/") {
					delete(files, name)
				}
			}
			return files
		}
		before := outside()
		e, err := newExtractor(Workspace{Dir: base + "/workspace"})
		must(t, err)
		defer e.Close()
		if e.apply(bytes.NewReader(forge(t, strings.Split(entries, ";"))), map[string]string{}, func(string, change) error { return nil }) == nil {
			_ = e.finish()
		}
		if diff := cmp.Diff(before, outside()); diff != "" {
			t.Errorf("%q changed files outside the workspace:\n%s", entries, diff)
		}
	})
}
