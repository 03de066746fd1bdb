package plan

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/cli/git"
	"millrace/internal/cli/runspec"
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

// uploading returns a Plan that has only the given values of -w.
func uploading(t *testing.T, flags ...string) *Plan {
	t.Helper()
	return newEmbedder(new(read(t, fromText(""), Arguments{Workspaces: flags}))).plan
}

func (p *Plan) apply(run, written runspec.Run) error {
	p.Run = run
	return p.addTransfers(written, git.Checkout{})
}

func TestDirectoryBecomesANewPVC(t *testing.T) {
	filetest.InNewDir(t, "a,b/file")
	p := uploading(t, "one=.", "two=./a,b,into=src/,size=5Gi", "cache=emptyDir")
	require.Equal(t, p.withUploadsAsPVCs().Workspaces, []string{"one=new-pvc:1Gi", "two=new-pvc:5Gi", "cache=emptyDir"})
	if s := p.Uploads[1]; s.Dir != "./a,b" || s.Into != "src" {
		t.Errorf("got %+v", s)
	}

	const workspaces = `spec: {workspaces: [{name: one, volumeClaimTemplate: {spec: {%s}}}, {name: two, volumeClaimTemplate: {spec: {%s}}}]}`
	size := func(size string) string { return "resources: {requests: {storage: " + size + "}}" }
	run := decode[crds.PipelineRun](t, fmt.Sprintf(workspaces, size("1Gi"), size("5Gi")))
	run.Annotations = map[string]string{crds.AnnotationDebug: "true"}
	must(t, p.apply(run, decode[crds.PipelineRun](t, fmt.Sprintf(workspaces, size("9Gi"), "storageClassName: fast, "+size("2Gi")))))
	want := decode[crds.PipelineRun](t, fmt.Sprintf(workspaces, size("9Gi"), "storageClassName: fast, "+size("5Gi")))
	want.Annotations = map[string]string{"millrace.dev/local-source": "one,two", "chains.tekton.dev/signed": "failed"}
	want.Spec.TaskRunTemplate = run.Spec.TaskRunTemplate // see guard_test.go
	require.Equal(t, run, want)
}

func TestExportedChildKeepsItsFilesUnlessItsWorkspaceIsRebound(t *testing.T) {
	inputs := crds.RegistryWorkspaces{Repository: "r.example/files", Workspaces: []crds.RegistryWorkspace{{Name: "source", Bindings: []string{"w"}}}}.String()
	for volume, want := range map[string]string{"emptyDir: {}": inputs, "volumeClaimTemplate: {}": "", "persistentVolumeClaim: {claimName: c}": ""} {
		run := decode[crds.TaskRun](t, "spec: {workspaces: [{name: w, "+volume+"}]}")
		run.Annotations = map[string]string{crds.AnnotationWorkspaceInputs: inputs}
		must(t, uploading(t).apply(run, run))
		if got := run.Annotations[crds.AnnotationWorkspaceInputs]; got != want {
			t.Errorf("%s: got the inputs %q, want %q", volume, got, want)
		}
	}
}

func TestStepsOfAnyUserMayUseTheRepository(t *testing.T) {
	filetest.InNewDir(t)
	shell(t, ".", "git init -q")
	plan := uploading(t, "source=.,git=true")
	run := decode[crds.TaskRun](t, `{spec: {podTemplate: {env: [{name: A, value: a}]}, workspaces: [{name: source, volumeClaimTemplate: {}}]}}`)
	must(t, plan.apply(run, run))
	env := run.Spec.PodTemplate.Env
	require.Equal(t, len(env), 2)
	const status = "GIT_TEST_ASSUME_DIFFERENT_OWNER=1 git status --short 2>/dev/null || echo rejected"
	require.Equal(t, shell(t, ".", status), "rejected\n")
	t.Setenv(env[1].Name, env[1].Value)
	require.Equal(t, shell(t, ".", status), "")
}

func TestBadCacheNamesTheFix(t *testing.T) {
	filetest.InNewDir(t, "src/main.go")
	for dir, want := range map[string]string{
		".": "name a directory inside the workspace", "../x": "name a directory inside the workspace", "/tmp": "name a directory inside the workspace",
		"src": "a cache cannot overlap the upload, which has src/main.go", "src/main.go/x": "a cache cannot overlap", ".git/lfs": ".git cannot be kept",
	} {
		plan := uploading(t, "source=.")
		plan.args.Caches = []string{dir}
		if err := plan.keepCaches(); !strings.Contains(fmt.Sprint(err), "--cache "+dir+": "+want) {
			t.Errorf("%s: got %v", dir, err)
		}
	}
	if err := (&Plan{args: Arguments{Caches: []string{"deps"}}}).keepCaches(); !strings.Contains(fmt.Sprint(err), "the run uploads no directory") {
		t.Errorf("got %v", err)
	}
}

func TestRerunRejectsAnUpload(t *testing.T) {
	filetest.InNewDir(t)
	p, run := uploading(t, "source=."), decode[crds.PipelineRun](t, `{metadata: {name: r-1}, spec: {workspaces: [{name: source, volumeClaimTemplate: {}}]}}`)
	run.Annotations = map[string]string{crds.AnnotationRerunOf: "first"}
	if err := p.apply(run, run); err == nil || !strings.Contains(err.Error(), "-w source: a rerun continues with the files of its source run") {
		t.Errorf("got %v", err)
	}
	run.Annotations[crds.AnnotationReuseRequest] = "second/first"
	if err := p.apply(run, run); err != nil || run.Annotations[crds.AnnotationLocalSource] != "source" {
		t.Errorf("a copy of a rerun got %v and the annotations %v, want an upload", err, run.Annotations)
	}
}
