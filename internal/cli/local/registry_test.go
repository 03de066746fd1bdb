package local

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/remotecommand"

	"millrace/crds"
)

const shared, own = "r.example/shared", "r.example/own"

// repositories returns the OCI repositories that appear in the bodies of the session's API requests.
func (f *fakeCluster) repositories() string {
	return strings.Join(slices.Compact(regexp.MustCompile(`r\.example/\w+`).FindAllString(strings.Join(f.sent, " "), -1)), " ")
}

// completeHelperOnStop makes the helper TaskRun, which copies the files, succeed when the session sends it the "stop" command.
func completeHelperOnStop(s *Session, f *fakeCluster) {
	s.exec = func(ctx context.Context, c container, streams remotecommand.StreamOptions, args ...string) error {
		if args[0] != "stop" {
			return f.exec(ctx, c, streams, args...)
		}
		f.helperStatus = `{"conditions":[{"type":"Succeeded","status":"True"}]}`
		return nil
	}
}

func TestUploadGoesWhereTheRunWouldKeepItsFiles(t *testing.T) {
	const pending = `"conditions":[{"type":"Succeeded","status":"Unknown","reason":"PipelineRunPending"}]`
	answer := func(repository string) string {
		return fmt.Sprintf(`%s,"annotations":{%q:%q}`, pending, crds.StatusDefinitionRepository, repository)
	}
	for name, test := range map[string]struct {
		onRun, byDefault, status string
		want                     string // the repository, or "" for a PVC
		printed                  string
	}{
		"the definition says none":    {byDefault: shared, status: answer("none")},
		"the definition has its own":  {byDefault: shared, status: answer(own), want: own},
		"its own, without a default":  {status: answer(own), want: own},
		"only a default":              {byDefault: shared, status: answer(""), want: shared},
		"no repository":               {status: answer("")},
		"the run says none":           {onRun: "none", byDefault: shared},
		"the run has its own":         {onRun: own, byDefault: shared, want: own},
		"an older controller":         {byDefault: shared, status: pending, printed: "so the files use a PVC"},
		"a run of another controller": {byDefault: shared, printed: "so the files use a PVC"},
	} {
		for kind, ref := range map[string]string{crds.KindPipelineRun: "pipelineRef", crds.KindTaskRun: "taskRef"} {
			s, f, embedded := newTestSession(t)
			text := "{metadata: {name: r-1}, spec: {" + ref + ": {name: remote}, workspaces: [{name: source, volumeClaimTemplate: {}}]}}"
			var run metav1.Object
			if kind == crds.KindTaskRun {
				run = decode[crds.TaskRun](t, text)
			} else {
				run = decode[crds.PipelineRun](t, text)
			}
			run.SetAnnotations(embedded.Annotations)
			if test.onRun != "" {
				embedded.Annotations[crds.AnnotationWorkspaceRepository] = test.onRun
			}
			must(t, s.Prepare(t.Context(), run))
			embedded.Annotations[crds.AnnotationDefaultRepository] = test.byDefault // as admission does
			f.run = fmt.Sprintf(`{"kind":%q,"status":{%s}}`, kind, test.status)
			completeHelperOnStop(s, f)
			synctest.Test(t, func(t *testing.T) { must(t, s.Start(t.Context(), run)) })

			got, printed := f.repositories(), f.stderr.String()
			if got != test.want || (len(s.plan.claims) == 1) != (got == "") || run.GetAnnotations()[crds.AnnotationWorkspaceRepository] != test.onRun {
				t.Errorf("%s, %s: got the repository %q and %d PVCs, want %q", name, kind, got, len(s.plan.claims), test.want)
			}
			if !strings.Contains(printed, test.printed) || test.printed == "" && strings.Contains(printed, "warning") {
				t.Errorf("%s, %s: printed %q", name, kind, printed)
			}
		}
	}
}

func TestNothingIsUploadedIfTheDefinitionCannotBeResolved(t *testing.T) {
	s, f, run := newTestSession(t)
	run.Spec.PipelineRef, run.Annotations[crds.AnnotationDefaultRepository] = &crds.PipelineRef{Name: "missing"}, shared
	must(t, s.Prepare(t.Context(), run))
	f.requests, f.run = nil, `{"kind":"PipelineRun","status":{"conditions":[{"type":"Succeeded","status":"False","message":"not found"}]}}`
	err := s.Start(t.Context(), run)
	if got := fmt.Sprint(err, f.requests); got != "the run failed before it started: not found [GET r-1 DELETE r-1]" {
		t.Errorf("got %s", got)
	}
}

func TestRerunRejectsAnUpload(t *testing.T) {
	s, _, run := newTestSession(t)
	run.Annotations[crds.AnnotationRerunOf] = "first"
	if err := s.plan.Apply(run, run); err == nil || !strings.Contains(err.Error(), "-w source: a rerun continues with the files of its source run") {
		t.Errorf("got %v", err)
	}
	run.Annotations[crds.AnnotationReuseRequest] = "second/first"
	if err := s.plan.Apply(run, run); err != nil || run.Annotations[crds.AnnotationLocalSource] != "source" {
		t.Errorf("a copy of a rerun got %v and the annotations %v, want an upload", err, run.Annotations)
	}
}

func TestDownloadTakesTheRunsLastFilesEvenIfTheyAreIncomplete(t *testing.T) {
	stored := crds.RegistryWorkspaces{Repository: own, Workspaces: []crds.RegistryWorkspace{{Name: "source", Bindings: []string{"source"}}}}
	s, f, run := newTestSession(t, "source:.=out")
	s.exec = func(_ context.Context, _ container, streams remotecommand.StreamOptions, _ ...string) error {
		return s.plan.sources[0].tree.Write(streams.Stdout, nil)
	}
	f.run = fmt.Sprintf(`{"kind":"PipelineRun","metadata":{"annotations":{%q:%q}},"status":{"annotations":{%q:%q,%q:%q}}}`,
		crds.AnnotationDefaultRepository, shared, crds.AnnotationWorkspaceInputs, stored, crds.StatusWorkspaceOutputs, `{"source":["sha256:a","any marker"]}`)
	f.helperStatus = fmt.Sprintf(`{"annotations":{%q:"some files are lost"},%s`, crds.StatusWorkspaceWarning, f.helperStatus[1:])
	f.sent = nil
	must(t, s.Download(t.Context(), run))

	want := stored
	want.AllowIncomplete, want.IgnoreOwners, want.Workspaces[0].Inputs = true, true, []string{"sha256:a", "any marker"}
	if got := decode[crds.TaskRun](t, f.sent[0]).Annotations; len(got) != 1 || got[crds.AnnotationWorkspaceInputs] != want.String() {
		t.Errorf("the helper has the annotations %v, want only the inputs %s", got, want)
	}
	if got := f.stderr.String(); got != "millrace: warning: some files are lost\nDownloaded 1 file (12 B) from source:. to out\n" {
		t.Errorf("printed %q", got)
	}
}

// The run kept its workspace on a PVC from a volumeClaimTemplate, not in a registry. The download must fail, because a helper TaskRun
// with the same template would get a new, empty PVC and succeed with no files.
func TestDownloadFailsIfTheRunChoseAPVCAfterAll(t *testing.T) {
	s, f, run := newTestSession(t, "source:.=out")
	f.run = fmt.Sprintf(`{"kind":"PipelineRun","metadata":{"annotations":{%q:%q,%q:"none"}}}`,
		crds.AnnotationDefaultRepository, shared, crds.AnnotationWorkspaceRepository)
	if err := s.Download(t.Context(), run); !strings.Contains(fmt.Sprint(err), `workspace "source" did not pass through a registry`) || len(f.requests) != 1 {
		t.Errorf("got %v after %v", err, f.requests)
	}
}

func TestUploadReportsARetriedPushOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, f, _ := newTestSession(t)
		s.exec = func(context.Context, container, remotecommand.StreamOptions, ...string) error { return nil }
		f.helperStatus = `{"conditions":[{"type":"Succeeded","status":"Unknown","message":"the push is retrying: HTTP 503"}]}`
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		_, err := s.push(ctx, container{taskRun: "helper"}, crds.RegistryWorkspaces{})
		if got := f.stderr.String(); err == nil || got != "-- The upload is waiting: the push is retrying: HTTP 503\n" {
			t.Errorf("got %v, and printed %q", err, got)
		}
	})
}
