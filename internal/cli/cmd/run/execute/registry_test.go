package execute

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/client-go/tools/remotecommand"

	"millrace/crds"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/runspec"
	"millrace/test/util/filetest"
)

const shared, own = "r.example/shared", "r.example/own"

// repositories returns the OCI repositories that appear in the bodies of the execution's API requests.
func (f *fakeCluster) repositories() string {
	return strings.Join(slices.Compact(regexp.MustCompile(`r\.example/\w+`).FindAllString(strings.Join(f.sent, " "), -1)), " ")
}

// completeHelperOnStop makes the helper TaskRun, which copies the files, succeed when the execution sends it the "stop" command.
func completeHelperOnStop(s *execution, f *fakeCluster) {
	s.client.Exec = func(ctx context.Context, c cluster.Container, streams remotecommand.StreamOptions, args ...string) error {
		if args[0] != "stop" {
			return f.exec(ctx, c, streams, args...)
		}
		f.helperStatus = `{"conditions":[{"type":"Succeeded","status":"True"}]}`
		return nil
	}
}

// Guarantee 2 of package upload.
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
			filetest.InNewDir(t, "src/main.go")
			text := "{kind: " + kind + ", spec: {" + ref + ": {name: remote}, workspaces: [{name: source, volumeClaimTemplate: {}}]}}"
			var run runspec.Run
			if kind == crds.KindTaskRun {
				run = decode[crds.TaskRun](t, text)
			} else {
				run = decode[crds.PipelineRun](t, text)
			}
			if test.onRun != "" {
				run.SetAnnotations(map[string]string{crds.AnnotationWorkspaceRepository: test.onRun})
			}
			s, f := createRun(t, run)
			run = s.run
			run.GetAnnotations()[crds.AnnotationDefaultRepository] = test.byDefault // as admission does
			f.run = fmt.Sprintf(`{"kind":%q,"status":{%s}}`, kind, test.status)
			completeHelperOnStop(s, f)
			synctest.Test(t, func(t *testing.T) { must(t, s.start(t.Context())) })

			got, printed := f.repositories(), f.stderr.String()
			if got != test.want || (f.sentClaim() != "") != (got == "") || run.GetAnnotations()[crds.AnnotationWorkspaceRepository] != test.onRun {
				t.Errorf("%s, %s: got the repository %q and the PVC %q, want %q", name, kind, got, f.sentClaim(), test.want)
			}
			if !strings.Contains(printed, test.printed) || test.printed == "" && strings.Contains(printed, "warning") {
				t.Errorf("%s, %s: printed %q", name, kind, printed)
			}
		}
	}
}

func TestNothingIsUploadedIfTheDefinitionCannotBeResolved(t *testing.T) {
	s, f, run := newTestExecution(t)
	run.Spec.PipelineRef, run.Annotations[crds.AnnotationDefaultRepository] = &crds.PipelineRef{Name: "missing"}, shared
	run.Labels[crds.LabelUploading] = crds.UploadingAwaitsRepository
	f.requests, f.run = nil, `{"kind":"PipelineRun","status":{"conditions":[{"type":"Succeeded","status":"False","message":"not found"}]}}`
	err := s.start(t.Context())
	if got := fmt.Sprint(err, f.requests); got != "the run failed before it started: not found [GET r-1 DELETE r-1]" {
		t.Errorf("got %s", got)
	}
}

func TestDownloadTakesTheRunsLastFilesEvenIfTheyAreIncomplete(t *testing.T) {
	stored := crds.RegistryWorkspaces{Repository: own, Workspaces: []crds.RegistryWorkspace{{Name: "source", Bindings: []string{"source"}}}}
	s, f, _ := newTestExecution(t, "source:.=out")
	s.client.Exec = func(_ context.Context, _ cluster.Container, streams remotecommand.StreamOptions, _ ...string) error {
		return s.plan.Uploads[0].Tree.Write(streams.Stdout, nil)
	}
	f.run = fmt.Sprintf(`{"kind":"PipelineRun","metadata":{"annotations":{%q:%q}},"status":{"annotations":{%q:%q,%q:%q}}}`,
		crds.AnnotationDefaultRepository, shared, crds.AnnotationWorkspaceInputs, stored, crds.StatusWorkspaceOutputs, `{"source":["sha256:a","any marker"]}`)
	f.helperStatus = fmt.Sprintf(`{"annotations":{%q:"some files are lost"},%s`, crds.StatusWorkspaceWarning, f.helperStatus[1:])
	f.sent = nil
	must(t, s.download(t.Context()))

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
	s, f, _ := newTestExecution(t, "source:.=out")
	f.run = fmt.Sprintf(`{"kind":"PipelineRun","metadata":{"annotations":{%q:%q,%q:"none"}}}`,
		crds.AnnotationDefaultRepository, shared, crds.AnnotationWorkspaceRepository)
	if err := s.download(t.Context()); !strings.Contains(fmt.Sprint(err), `workspace "source" did not pass through a registry`) || len(f.requests) != 1 {
		t.Errorf("got %v after %v", err, f.requests)
	}
}

func TestUploadReportsARetriedPushOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, f, run := newTestExecution(t)
		run.Annotations[crds.AnnotationWorkspaceRepository] = own
		s.client.Exec = func(ctx context.Context, c cluster.Container, streams remotecommand.StreamOptions, args ...string) error {
			f.helperStatus = `{"conditions":[{"type":"Succeeded","status":"Unknown","message":"\"workspace-push\" is retrying after an error: HTTP 503"}]}`
			return f.exec(ctx, c, streams, append(args, "missing")...)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		err := s.start(ctx)
		const want = "-- The upload is waiting: \"workspace-push\" is retrying after an error: HTTP 503\n"
		if got := f.stderr.String(); err == nil || strings.Count(got, want) != 1 {
			t.Errorf("got %v, and printed %q", err, got)
		}
	})
}
