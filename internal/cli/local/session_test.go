package local

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"

	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/remotecommand"

	"millrace/crds"
	"millrace/internal/files/uploads"
	"millrace/test/util/require"
)

// A fakeCluster records a Session's API requests, and responds with the statuses that a controller would have set. It also fakes exec calls
// to the helper pod, which copies the files. A local directory stands in for that pod's volumes.
type fakeCluster struct {
	requests     []string
	sent         []string // the requests' bodies
	run          string   // the run "r-1", as JSON
	denied       bool
	besideTekton bool // simulate Tekton's admission webhook instead of Millrace's
	helperStatus string
	volumes      string
	stderr       strings.Builder
}

// newFakeSession returns a Session for plan, and a fake cluster in which the helper pod is already running.
func newFakeSession(t *testing.T, plan *Plan) (*Session, *fakeCluster) {
	t.Helper()
	f := &fakeCluster{run: "{}", volumes: t.TempDir(), helperStatus: `{"podName":"p","steps":[{"container":"step-copy","running":{}}]}`}
	client := typedcorev1.NewForConfigOrDie(&rest.Config{Host: "http://apiserver", Transport: f, QPS: -1})
	s := NewSession(plan, Config{API: client.RESTClient(), Namespace: "ci", Stderr: &f.stderr})
	s.exec = f.exec
	return s, f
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
	case request == "POST pipelineruns":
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

func (f *fakeCluster) exec(_ context.Context, _ container, streams remotecommand.StreamOptions, args ...string) error {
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

// newTestSession returns a Session that will upload one file, its fake cluster, and the PipelineRun as the API server would return it.
func newTestSession(t *testing.T, outputs ...string) (*Session, *fakeCluster, *crds.PipelineRun) {
	t.Helper()
	inNewDir(t, "src/main.go=package main")
	plan, _, err := NewPlan([]string{"source=./src,into=app"}, outputs, false)
	must(t, err)
	run := decode[crds.PipelineRun](t, `{metadata: {generateName: r-, name: r-1, uid: run-uid}, spec: {workspaces: [{name: source, volumeClaimTemplate: {}}]}}`)
	must(t, plan.Apply(run, run))
	s, f := newFakeSession(t, plan)
	must(t, s.Prepare(t.Context(), run))
	f.requests = nil
	return s, f, run
}

func TestRunStartsOnlyAfterTheUploadAndOwnsEverything(t *testing.T) {
	s, f, run := newTestSession(t, "source:missing=none", "source:app=out")
	must(t, s.Start(t.Context(), run))
	if b := run.Spec.Workspaces[0]; !run.IsPending() || b.VolumeClaimTemplate != nil || b.PersistentVolumeClaim.ClaimName != s.plan.claims[0].Name {
		t.Errorf("the run is not pending with its own PVC: %+v", run.Spec)
	}
	if err := s.Download(t.Context(), run); err == nil || err.Error() != "download source:missing: not found\x1b[2J" {
		t.Errorf("Download returned %q", err)
	}
	want := []string{
		"PATCH r-1", "GET persistentvolumeclaims", "POST persistentvolumeclaims owned by the run",
		"POST taskruns owned by the run", "GET helper", "blank /workspace/source", "unpack /workspace/source/app",
		"DELETE helper", "start the run",
		"GET " + s.plan.claims[0].Name, "POST taskruns owned by the run", "GET helper", "GET " + s.plan.claims[0].Name,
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
	for want, arrange := range map[string]func(*Session, *fakeCluster, *crds.PipelineRun, context.CancelFunc){
		"upload ./src: the connection closed before the pod confirmed the files": func(s *Session, _ *fakeCluster, _ *crds.PipelineRun, _ context.CancelFunc) {
			s.exec = func(context.Context, container, remotecommand.StreamOptions, ...string) error { return nil }
		},
		"upload ./src: context canceled": func(s *Session, _ *fakeCluster, _ *crds.PipelineRun, interrupt context.CancelFunc) {
			s.exec = func(ctx context.Context, _ container, _ remotecommand.StreamOptions, _ ...string) error {
				interrupt()
				return ctx.Err()
			}
		},
		"src: no such file or directory": func(*Session, *fakeCluster, *crds.PipelineRun, context.CancelFunc) {
			must(t, os.RemoveAll("src"))
		},
		"did not start: no such image": func(_ *Session, f *fakeCluster, _ *crds.PipelineRun, _ context.CancelFunc) {
			f.helperStatus = `{"conditions":[{"type":"Succeeded","status":"False","message":"no such image"}]}`
		},
		"the cluster's controller does not support": func(_ *Session, f *fakeCluster, run *crds.PipelineRun, _ context.CancelFunc) {
			delete(run.Annotations, crds.AnnotationChainsSigned) // the webhook of an older Millrace release removes this annotation
			f.run = `{"kind":"PipelineRun","status":{"conditions":[{"type":"Succeeded","status":"Unknown"}]}}`
		},
	} {
		s, f, run := newTestSession(t)
		ctx, interrupt := context.WithCancel(t.Context())
		arrange(s, f, run, interrupt)
		err := s.Start(ctx, run)
		interrupt()
		requests := strings.Join(f.requests, "; ")
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(requests, "start the run") || !strings.HasSuffix(requests, "DELETE r-1") {
			t.Errorf("got %v after %s, want %q and a deleted run", err, requests, want)
		}
	}
}

func TestDownloadThatEndsEarlyIsAnError(t *testing.T) {
	s, _, run := newTestSession(t, "source:.=out")
	must(t, s.Start(t.Context(), run))
	s.exec = func(context.Context, container, remotecommand.StreamOptions, ...string) error { return nil }
	if err := s.Download(t.Context(), run); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("Download of an empty stream returned %v, want an unexpected EOF", err)
	}
}

func TestMissingExecPermissionIsReportedBeforeTheRunExists(t *testing.T) {
	s, f, run := newTestSession(t)
	f.denied = true
	if err := s.Prepare(t.Context(), run); err == nil || !strings.Contains(err.Error(), "permission to create pods/exec in namespace ci") {
		t.Errorf("Prepare returned %v, want an error that names the permission", err)
	}
}

func TestOnlyYesContinuesAFailedStep(t *testing.T) {
	for typed, want := range map[string]string{"y\n": "continue", "Yes\r": "continue", "\n": "fail", "n\n": "fail", "yy\n": "fail", "": "fail"} {
		s := &Session{Config: Config{Stderr: io.Discard}, keys: &keyboard{in: io.MultiReader(strings.NewReader(typed), iotest.ErrReader(io.ErrClosedPipe))}}
		if got := s.askToContinue(t.Context()); got != want {
			t.Errorf("%q: got %s, want %s", typed, got, want)
		}
	}
}

func TestProgressBar(t *testing.T) {
	var out strings.Builder
	bar := (&Session{Config: Config{Stderr: &out, ProgressBar: true}}).newProgressBar("Uploading source", 4e6)
	bar.update(1e6)
	bar.clear()
	if want := "\rUploading source █████░░░░░░░░░░░░░░░ 1.0 MB of 4.0 MB\x1b[K\r\x1b[K"; out.String() != want {
		t.Errorf("got %q, want %q", &out, want)
	}
}
