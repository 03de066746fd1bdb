package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/internal/files/layers"
	"millrace/test/simulation/kubelet"
)

// realFiles backs the workspace of each simulated pod with a real directory. The pods in the namespace "volume" share one
// directory. Every other pod has its own directory, and passes files to later pods through an in-memory OCI registry.
type realFiles struct {
	t        *testing.T
	pipeline *filePipeline
	dir      string
	registry http.Handler

	faults map[types.UID]string
	pulled map[types.UID]*layers.State
	seen   map[string]map[string]string // seen[namespace][task] holds the files that the task's last attempt read
}

func newRealFiles(t *testing.T, p *filePipeline) *realFiles {
	t.Helper()
	return &realFiles{
		t: t, pipeline: p, dir: t.TempDir(), registry: registry.New(registry.Logger(log.New(io.Discard, "", 0))),
		faults: map[types.UID]string{}, pulled: map[types.UID]*layers.State{}, seen: map[string]map[string]string{"volume": {}, "registry": {}},
	}
}

func (f *realFiles) task(name string) *fileTask {
	return f.pipeline.leaves[slices.IndexFunc(f.pipeline.leaves, func(t *fileTask) bool { return t.name == name })]
}

// podFault returns the fault to inject into a pod. The namespaces "volume" and "registry" get the same pod faults,
// but only "registry" gets registry faults. A fault that kills a running pod happens halfway through the pod's step.
func (f *realFiles) podFault(pod *corev1.Pod) kubelet.PodFault {
	t, attempt := f.task(pod.Labels["tekton.dev/pipelineTask"]), strings.Count(pod.Name, "-retry")
	switch {
	case attempt < t.failures && t.failure == neverStarts:
		return kubelet.PodFault{Kind: t.failure}
	case attempt < t.failures && slices.Contains(podFaults, t.failure):
		return kubelet.PodFault{Kind: t.failure, After: 30 * time.Second}
	case attempt == min(t.failures, t.retries) && pod.Namespace == "registry":
		f.faults[pod.UID] = t.registryFault
		return kubelet.PodFault{Kind: t.registryFault} // the simulated kubelet ignores faults that are HTTP statuses; realFiles.serve injects those
	}
	return kubelet.PodFault{}
}

type roundTripper func(*http.Request) *http.Response

func (r roundTripper) RoundTrip(request *http.Request) (*http.Response, error) {
	return r(request), nil
}

func (f *realFiles) serve(pod types.UID) roundTripper {
	return func(request *http.Request) *http.Response {
		recorder, received := httptest.NewRecorder(), request.Clone(request.Context())
		received.Body = cmp.Or(received.Body, io.ReadCloser(http.NoBody))
		switch fault := f.faults[pod]; {
		case fault == briefOutage && strings.Contains(request.URL.Path, "/manifests/"):
			delete(f.faults, pod)
			recorder.WriteHeader(http.StatusServiceUnavailable)
		case fault == expiredLayers && request.Method == http.MethodGet && strings.Contains(request.URL.Path, "/blobs/"):
			recorder.WriteHeader(http.StatusNotFound)
		case fault == deniedPush && request.Method == http.MethodPost:
			recorder.WriteHeader(http.StatusForbidden)
		default:
			f.registry.ServeHTTP(recorder, received)
		}
		response := recorder.Result()
		response.Request = request
		return response
	}
}

// Transfer pulls or pushes a pod's workspace files. It simulates a container that runs the program entrypoint/transfer.
func (f *realFiles) Transfer(pod types.UID, c corev1.Container) (message string, ok bool) {
	flag := func(name string) string { return c.Args[slices.Index(c.Args, name)+1] }
	repository, err := name.NewRepository(flag("-repository"))
	w := layers.Workspace{Dir: filepath.Join(f.dir, string(pod)), TempDir: f.dir, AllowConflicts: slices.Contains(c.Args, "-allow_conflicts")}
	f.check(errors.Join(err, os.MkdirAll(w.Dir, 0o755)))
	r := layers.NewRepository(repository, func(string, ...any) {}, remote.WithTransport(f.serve(pod)))
	var report any
	if slices.Contains(c.Args, "pull") {
		digests := strings.FieldsFunc(strings.TrimPrefix(flag("-workspace"), "w="), func(r rune) bool { return r == ',' })
		if f.pulled[pod], err = r.Pull(f.t.Context(), digests, w); err == nil {
			report = map[string]string{"conflict": f.pulled[pod].Conflict, "warning": f.pulled[pod].Warning}
		}
	} else {
		var digest string
		outputs := map[string]string{}
		if digest, err = r.Push(f.t.Context(), f.pulled[pod], w, flag("-author")); digest != "" {
			outputs["w"] = digest
		}
		report = map[string]any{"outputs": outputs}
	}
	if err != nil {
		return `workspace "w": ` + err.Error(), false
	}
	raw, err := json.Marshal(report)
	f.check(err)
	return string(raw), true
}

func (f *realFiles) check(err error) {
	if err != nil {
		f.t.Error(err)
	}
}

func (f *realFiles) Step(s kubelet.StepStart) (ok bool) {
	word := s.Words[slices.IndexFunc(s.Words, func(word string) bool { return strings.HasPrefix(word, "task=") })]
	t, dir := f.task(strings.TrimPrefix(word, "task=")), filepath.Join(f.dir, "volume")
	if s.Pod.Namespace != "volume" {
		dir = filepath.Join(f.dir, string(s.UID))
	}
	ok, seen := true, ""
	for _, name := range t.reads {
		content, err := os.ReadFile(filepath.Join(dir, name))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		info, statErr := os.Stat(filepath.Join(dir, name))
		f.check(errors.Join(err, statErr))
		owner := int(info.Sys().(*syscall.Stat_t).Uid)
		ok = ok && (t.user == 0 || t.user == owner || info.Mode()&0o004 != 0)
		seen += fmt.Sprintln(name, info.Mode(), owner, slices.Sorted(strings.FieldsSeq(string(content))))
	}
	f.seen[s.Pod.Namespace][t.name] = seen
	for _, w := range t.writes {
		f.check(w.apply(filepath.Join(dir, w.name), t.user))
	}
	return ok && strings.Count(seen, "FAIL") <= t.tolerated
}

func (w fileWrite) addsLine() bool { return w.op == "append" || w.op == "rewrite" }

func (w fileWrite) apply(name string, user int) error {
	flags, mode, text := os.O_TRUNC, fs.FileMode(0o666), w.line+"\n"
	switch w.op {
	case "remove":
		return os.RemoveAll(name)
	case "append":
		flags = os.O_APPEND
	case "rewrite": // adds the line without appending
		old, _ := os.ReadFile(name) // a missing file is empty
		text = string(old) + text
	case "empty":
		text = ""
	case "private":
		mode = 0o600
	}
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return err
	}
	_, missing := os.Stat(name)
	file, err := os.OpenFile(name, flags|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	if _, err = file.WriteString(text); !w.addsLine() || missing != nil {
		err = errors.Join(err, file.Chown(user, -1), file.Chmod(mode))
	}
	// Push detects a write by a changed ctime or mtime. Normally Pull waits for the kernel's clock to tick, so that the ctime
	// changes. Under synctest that wait takes no real time, so set the mtime from the simulated clock.
	return errors.Join(err, file.Close(), os.Chtimes(name, time.Now(), time.Now()))
}

// ChangedFile implements kubelet.Files. These pipelines are never rerun, so the answer does not matter.
func (*realFiles) ChangedFile(types.UID, corev1.Container, string) string { return "" }
