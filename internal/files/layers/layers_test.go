package layers

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"millrace/internal/files/archive"
	"millrace/test/util/filetest"
)

var must = filetest.Must

// A testRegistry is an in-memory OCI registry. A test can set the field tamper to change the responses.
type testRegistry struct {
	*Repository

	t        *testing.T
	handler  http.Handler
	requests []string
	tamper   func(request string, response *http.Response)
	options  Workspace // the options for every task; the directories are set per task
	pulled   *State    // the result of the last task's Pull
	dir      string    // holds the tasks' workspaces and temporary files
	dirs     int       // the number of directories that newDir has created
}

func newTestRegistry(t *testing.T) *testRegistry {
	t.Helper()
	return newTestRegistryIn(t, t.TempDir())
}

func newTestRegistryIn(t *testing.T, dir string) *testRegistry {
	t.Helper()
	r := &testRegistry{t: t, dir: dir, handler: registry.New(registry.Logger(log.New(io.Discard, "", 0))), tamper: func(string, *http.Response) {}}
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

// newDir returns an empty directory with the mode 755.
func (r *testRegistry) newDir() string {
	r.dirs++
	dir := fmt.Sprint(r.dir, "/", r.dirs)
	must(r.t, os.Mkdir(dir, 0o755))
	return dir
}

// task simulates a pipeline task: it pulls the inputs into a new directory, calls change on that directory, and pushes the changes.
// The inputs and the returned outputs are manifest digests.
func (r *testRegistry) task(name string, change func(dir string), inputs ...string) ([]string, error) {
	w := r.options
	w.Dir, w.TempDir = r.newDir(), r.dir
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

// write simulates a task that writes one file, and returns the manifest digests for later tasks to pull.
func (r *testRegistry) write(name, file, content string, inputs ...string) []string {
	outputs, err := r.task(name, func(dir string) { must(r.t, os.WriteFile(filepath.Join(dir, file), []byte(content), 0o644)) }, inputs...)
	must(r.t, err)
	return outputs
}

func TestUnchangedWorkspaceUploadsNothing(t *testing.T) {
	r := newTestRegistry(t)
	inputs := r.write("clone", "file", "text")
	outputs, err := r.task("lint", func(dir string) {
		filetest.Describe(t, dir, true)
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

func TestJoinOfIdenticalPathsFailsOnlyForDifferentChanges(t *testing.T) {
	r := newTestRegistry(t)
	r.options.Identical = Exclusion{"file"}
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
		root, openErr := archive.OpenDir(dir)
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

func FuzzExtractorStaysInsideTheWorkspace(f *testing.F) {
	for _, entries := range filetest.Escapes() {
		f.Add(entries)
	}
	f.Fuzz(func(t *testing.T, entries string) {
		filetest.Confined(t, func(dir string) {
			e, err := newExtractor(Workspace{Dir: dir})
			must(t, err)
			defer e.Close()
			if e.apply(bytes.NewReader(filetest.Stream(t, entries)), map[string]string{}, func(string, change) error { return nil }) == nil {
				_ = e.Finish()
			}
		})
	})
}
