package execute

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/labels"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/remotecommand"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/cmd/run/download"
	"millrace/internal/cli/cmd/run/plan"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/worktree"
	"millrace/internal/files/uploads"
	"millrace/test/util/filetest"
	"millrace/test/util/require"
)

var must, shell = require.NoError, filetest.Shell

func decode[T any](t *testing.T, text string) *T {
	t.Helper()
	object := new(T)
	must(t, yaml.UnmarshalStrict([]byte(text), object))
	return object
}

// A fakeCluster records an execution's API requests, and responds with the statuses that a controller would have set. It also fakes exec calls
// to the helper pod, which copies the files. A local directory stands in for that pod's volumes.
type fakeCluster struct {
	requests     []string
	sent         []string // the requests' bodies
	run          string   // the run "r-1", as JSON
	denied       bool
	besideTekton bool                     // simulate Tekton's admission webhook instead of Millrace's
	mutateRun    func(sent string) string // a mutating webhook; may be nil
	helperStatus string
	volumes      string
	stderr       strings.Builder
}

// newFakeExecution returns an execution for p, and a fake cluster in which the helper pod is already running.
func newFakeExecution(t *testing.T, p *plan.Plan) (*execution, *fakeCluster) {
	t.Helper()
	f := &fakeCluster{run: "{}", volumes: t.TempDir(), helperStatus: `{"podName":"p","steps":[{"container":"step-copy","running":{}}]}`}
	client := typedcorev1.NewForConfigOrDie(&rest.Config{Host: "http://apiserver", Transport: f, QPS: -1})
	return newExecution(&cluster.Client{API: client.RESTClient(), Namespace: "ci", Exec: f.exec}, p, Options{Err: &f.stderr}), f
}

// newPlan returns a plan that uploads dir, if it is a directory, to the workspace "source".
func newPlan(t *testing.T, run runspec.Run, dir string, outputs ...string) *plan.Plan {
	t.Helper()
	p := &plan.Plan{Run: run, ReadAt: time.Now()}
	run.SetAnnotations(labels.Merge(run.GetAnnotations(), labels.Set{crds.AnnotationChainsSigned: "failed"}))
	var err error
	p.Outputs, err = download.ParseOutputs(outputs)
	must(t, err)
	if worktree.IsSource("=" + dir) {
		source, err := worktree.ParseSource("source", dir)
		must(t, err)
		p.Uploads = append(p.Uploads, source)
	}
	return p
}

func (f *fakeCluster) RoundTrip(r *http.Request) (*http.Response, error) {
	if err := r.Context().Err(); err != nil {
		return nil, err
	}
	request, sent := r.Method+" "+path.Base(r.URL.Path), ""
	if r.Body != nil {
		raw, _ := io.ReadAll(r.Body)
		sent = string(raw)
		f.sent = append(f.sent, sent)
	}
	if strings.Contains(sent, "run-uid") {
		request += " owned by the run"
	} else if strings.Contains(sent, `"/spec/status"`) {
		request = "start the run"
	}
	f.requests = append(f.requests, request)
	code, body := http.StatusOK, "{}"
	switch {
	case f.besideTekton && strings.Contains(sent, "/spec/workspaces"): // Tekton rejects a change of a run's workspaces
		code = http.StatusBadRequest
	case f.besideTekton && r.URL.Query().Has("dryRun"): // Tekton's webhook removes chains.tekton.dev/signed from a new run
		body = `{"kind":"TaskRun"}`
	case strings.Contains(sent, `"generateName":"r-"`):
		if f.mutateRun != nil {
			sent = f.mutateRun(sent)
		}
		body = strings.Replace(sent, `"metadata":{`, `"metadata":{"name":"r-2","uid":"new-uid",`, 1)
	case strings.HasSuffix(request, "accessreviews"):
		body = fmt.Sprintf(`{"kind":"SelfSubjectAccessReview","status":{"allowed":%t}}`, !f.denied)
	case strings.HasSuffix(request, "r-1"):
		body = f.run
	case strings.Contains(r.URL.Path, "taskruns"):
		body = `{"kind":"TaskRun","metadata":{"name":"helper"},"status":` + f.helperStatus + `}`
	}
	return &http.Response{StatusCode: code, Header: http.Header{"Content-Type": {"application/json"}}, Body: io.NopCloser(strings.NewReader(body))}, nil
}

// sentClaim returns the body of the request that created a PVC, or "".
func (f *fakeCluster) sentClaim() string {
	return strings.Join(slices.DeleteFunc(slices.Clone(f.sent), func(body string) bool { return !strings.Contains(body, "PersistentVolumeClaim") }), "")
}

func (f *fakeCluster) exec(_ context.Context, _ cluster.Container, streams remotecommand.StreamOptions, args ...string) error {
	f.requests = append(f.requests, strings.Join(args, " "))
	switch args[0] {
	case "blank":
		return errors.New("an older helper lacks this command")
	case "unpack":
		extracted, err := uploads.Extract(streams.Stdin, filepath.Join(f.volumes, args[1]), uploads.Trusted)
		_, _ = fmt.Fprint(streams.Stdout, extracted.Files)
		return err
	}
	tree, err := uploads.Scan(filepath.Join(f.volumes, args[1]), nil)
	if err != nil {
		_, _ = fmt.Fprint(streams.Stderr, "not found\x1b[2J")
		return errors.New("exit code 1")
	}
	return tree.Write(streams.Stdout, nil)
}

// newTestExecution returns an execution that will upload one file, its fake cluster, and the PipelineRun as the API server would return it.
func newTestExecution(t *testing.T, outputs ...string) (*execution, *fakeCluster, *crds.PipelineRun) {
	t.Helper()
	filetest.InNewDir(t, "src/main.go=package main")
	s, f := createRun(t, decode[crds.PipelineRun](t, `{kind: PipelineRun, spec: {workspaces: [{name: source, volumeClaimTemplate: {}}]}}`), outputs...)
	return s, f, s.run.(*crds.PipelineRun)
}

// createRun creates run as "r-1", with an upload of ./src.
func createRun(t *testing.T, run runspec.Run, outputs ...string) (*execution, *fakeCluster) {
	t.Helper()
	run.SetGenerateName("r-")
	s, f := newFakeExecution(t, newPlan(t, run, "./src,into=app", outputs...))
	must(t, s.create(t.Context()))
	s.run.SetName("r-1")
	s.run.SetUID("run-uid")
	f.requests, f.sent = nil, nil
	f.stderr.Reset()
	return s, f
}

// Guarantees 1 and 2.
func TestRunStartsOnlyAfterTheUploadAndOwnsEverything(t *testing.T) {
	s, f, run := newTestExecution(t, "source:missing=none", "source:app=out")
	must(t, s.start(t.Context()))
	b := run.Spec.Workspaces[0]
	if !run.IsPending() || b.VolumeClaimTemplate != nil || !strings.Contains(f.sentClaim(), b.PersistentVolumeClaim.ClaimName) {
		t.Errorf("the run is not pending with its own PVC: %+v", run.Spec)
	}
	if err := s.download(t.Context()); err == nil || err.Error() != "download source:missing: not found\x1b[2J" {
		t.Errorf("Download returned %q", err)
	}
	want := []string{
		"PATCH r-1", "GET persistentvolumeclaims", "POST persistentvolumeclaims owned by the run",
		"POST taskruns owned by the run", "GET helper", "blank /workspace/source", "unpack /workspace/source/app",
		"DELETE helper", "start the run",
		"GET " + b.PersistentVolumeClaim.ClaimName, "POST taskruns owned by the run", "GET helper", "GET " + b.PersistentVolumeClaim.ClaimName,
		"pack /workspace/source/missing", "pack /workspace/source/app", "DELETE helper",
	}
	require.Equal(t, f.requests, want)
	if got, _ := os.ReadFile("out/main.go"); string(got) != "package main" {
		t.Errorf("out/main.go has %q", got)
	}
	if want := "Uploaded 1 file (12 B) from ./src to workspace source\nDownloaded 1 file (12 B) from source:app to out\n"; f.stderr.String() != want {
		t.Errorf("printed %q, want %q", &f.stderr, want)
	}
}

func TestFailedUploadDeletesTheRunWithoutStartingIt(t *testing.T) {
	for want, arrange := range map[string]func(*execution, *fakeCluster, *crds.PipelineRun, context.CancelFunc){
		"upload ./src: the connection closed before the pod confirmed the files": func(
			s *execution, _ *fakeCluster, _ *crds.PipelineRun, _ context.CancelFunc,
		) {
			s.client.Exec = func(context.Context, cluster.Container, remotecommand.StreamOptions, ...string) error { return nil }
		},
		"upload ./src: context canceled": func(s *execution, _ *fakeCluster, _ *crds.PipelineRun, interrupt context.CancelFunc) {
			s.client.Exec = func(ctx context.Context, _ cluster.Container, _ remotecommand.StreamOptions, _ ...string) error {
				interrupt()
				return ctx.Err()
			}
		},
		"src: no such file or directory": func(*execution, *fakeCluster, *crds.PipelineRun, context.CancelFunc) {
			must(t, os.RemoveAll("src"))
		},
		"did not start: no such image": func(_ *execution, f *fakeCluster, _ *crds.PipelineRun, _ context.CancelFunc) {
			f.helperStatus = `{"conditions":[{"type":"Succeeded","status":"False","message":"no such image"}]}`
		},
		"the cluster's controller does not support": func(_ *execution, f *fakeCluster, run *crds.PipelineRun, _ context.CancelFunc) {
			delete(run.Annotations, crds.AnnotationChainsSigned) // the webhook of an older Millrace release removes this annotation
			f.run = `{"kind":"PipelineRun","status":{"conditions":[{"type":"Succeeded","status":"Unknown"}]}}`
		},
	} {
		s, f, run := newTestExecution(t)
		ctx, interrupt := context.WithCancel(t.Context())
		arrange(s, f, run, interrupt)
		err := s.start(ctx)
		interrupt()
		requests := strings.Join(f.requests, "; ")
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(requests, "start the run") || !strings.HasSuffix(requests, "DELETE r-1") {
			t.Errorf("got %v after %s, want %q and a deleted run", err, requests, want)
		}
	}
}

func TestDownloadThatEndsEarlyIsAnError(t *testing.T) {
	s, _, _ := newTestExecution(t, "source:.=out")
	must(t, s.start(t.Context()))
	s.client.Exec = func(context.Context, cluster.Container, remotecommand.StreamOptions, ...string) error { return nil }
	if err := s.download(t.Context()); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("Download of an empty stream returned %v, want an unexpected EOF", err)
	}
}

func TestMissingExecPermissionIsReportedBeforeTheRunExists(t *testing.T) {
	s, f, _ := newTestExecution(t)
	f.denied = true
	if err := s.create(t.Context()); err == nil || !strings.Contains(err.Error(), "permission to create pods/exec in namespace ci") {
		t.Errorf("create returned %v, want an error that names the permission", err)
	}
}
