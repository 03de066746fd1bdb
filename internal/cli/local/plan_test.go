package local

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/files/uploads"
	"millrace/test/util/require"
)

var must = require.NoError

// inNewDir changes to a new directory with the given files, as NAME=CONTENT, and hides the user's git configuration.
func inNewDir(t *testing.T, files ...string) {
	t.Helper()
	dir := t.TempDir()
	t.Chdir(dir)
	for _, name := range []string{"HOME", "XDG_CONFIG_HOME", "XDG_CACHE_HOME"} {
		t.Setenv(name, t.TempDir())
	}
	t.Setenv("GIT_CEILING_DIRECTORIES", filepath.Dir(dir))
	for _, file := range files {
		name, content, _ := strings.Cut(file, "=")
		must(t, os.MkdirAll(filepath.Dir(name), 0o755))
		must(t, os.WriteFile(name, []byte(content), 0o644))
	}
}

func filesIn(t *testing.T, dir string) (names []string) {
	t.Helper()
	must(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			names = append(names, name)
		}
		return err
	}))
	return names
}

func uploadedFiles(t *testing.T, dir string) string {
	t.Helper()
	tree, _, err := scan(dir)
	must(t, err)
	var stream bytes.Buffer
	must(t, tree.Write(&stream, nil))
	to := t.TempDir()
	_, err = uploads.Extract(&stream, to, uploads.Trusted)
	must(t, err)
	return strings.Join(filesIn(t, to), " ")
}

func TestUploadHonoursGitignore(t *testing.T) {
	inNewDir(t, ".gitignore=*.log\r\n!keep.log\r\n/dist/\r\n", "a.log", "keep.log", "tracked.log", "new.go", "dist/app", "dist/app.log",
		"src/.gitignore=/gen", "src/gen/x", "src/deep/gen", "src/b.log", "module/.gitignore=*.tmp", "module/c.log", "module/c.tmp")
	expect := func(dir, want string) {
		t.Helper()
		if got := uploadedFiles(t, dir); got != want {
			t.Errorf("%s: got %s, want %s", dir, got, want)
		}
	}
	expect(".", ".gitignore keep.log module/.gitignore new.go src/.gitignore src/deep/gen")

	for _, command := range []string{"init", "add -f tracked.log", "init module"} {
		_, err := git(".", strings.Fields(command)...)
		must(t, err)
	}
	must(t, os.MkdirAll(".git/info", 0o755))
	must(t, os.WriteFile(".git/info/exclude", []byte("new.go"), 0o644))
	expect(".", ".gitignore keep.log module/.gitignore module/c.log src/.gitignore src/deep/gen tracked.log")
	expect("src", ".gitignore deep/gen") // the parent directory's .gitignore applies too
	expect("dist", "app app.log")        // an ignored directory is uploaded if the user names it
	must(t, os.Symlink("src", "link"))
	expect("link", ".gitignore deep/gen")
}

func TestDirectoryWithOnlyIgnoredFilesUploadsNone(t *testing.T) {
	inNewDir(t, ".gitignore=.env", "config/.env")
	_, err := git(".", "init")
	must(t, err)
	if got := uploadedFiles(t, "config"); got != "" {
		t.Errorf("uploaded %s", got)
	}
}

func TestWithoutGitAGitignoreIsAnError(t *testing.T) {
	inNewDir(t, "plain/a", "ignoring/.gitignore")
	t.Setenv("PATH", "")
	if got := uploadedFiles(t, "plain"); got != "a" {
		t.Errorf("uploaded %s", got)
	}
	if _, _, err := scan("ignoring"); err == nil || !strings.Contains(err.Error(), ".gitignore needs git") {
		t.Errorf("got %v", err)
	}
}

func decode[T any](t *testing.T, text string) *T {
	t.Helper()
	object := new(T)
	must(t, yaml.UnmarshalStrict([]byte(text), object))
	return object
}

func TestDirectoryBecomesANewPVC(t *testing.T) {
	inNewDir(t, "a,b/file")
	p, bindings, err := NewPlan([]string{"one=.", "two=./a,b,into=src/,size=5Gi", "cache=emptyDir"}, nil, false)
	must(t, err)
	require.Equal(t, bindings, []string{"one=new-pvc:1Gi", "two=new-pvc:5Gi", "cache=emptyDir"})
	if s := p.sources[1]; s.dir != "./a,b" || s.into != "src" {
		t.Errorf("got %+v", s)
	}

	const workspaces = `spec: {workspaces: [{name: one, volumeClaimTemplate: {spec: {%s}}}, {name: two, volumeClaimTemplate: {spec: {%s}}}]}`
	size := func(size string) string { return "resources: {requests: {storage: " + size + "}}" }
	run := decode[crds.PipelineRun](t, fmt.Sprintf(workspaces, size("1Gi"), size("5Gi")))
	run.Annotations = map[string]string{crds.AnnotationDebug: "true"}
	must(t, p.Apply(run, decode[crds.PipelineRun](t, fmt.Sprintf(workspaces, size("9Gi"), "storageClassName: fast, "+size("2Gi")))))
	want := decode[crds.PipelineRun](t, fmt.Sprintf(workspaces, size("9Gi"), "storageClassName: fast, "+size("5Gi")))
	want.Annotations = map[string]string{"millrace.dev/local-source": "one,two", "chains.tekton.dev/signed": "failed"}
	require.Equal(t, run, want)
}

func TestBadFlagsNameTheFix(t *testing.T) {
	inNewDir(t, "file")
	const run = `spec: {workspaces: [{name: temp, emptyDir: {}}, {name: own, persistentVolumeClaim: {claimName: c}, subPath: $(params.x)}]}`
	for flag, want := range map[string]string{
		"-w a=./missing":       "-w a=./missing: stat ./missing: no such file or directory; name an existing directory",
		"-w a=./file":          "-w a=./file: ./file is not a directory; name the directory that holds it",
		"-w a=.,subPath=x":     `-w a=.,subPath=x: unknown option "subPath"; use ./DIR[,into=SUBDIR][,size=SIZE][,git=true]`,
		"-w a=.,size=big":      "-w a=.,size=big: specify a size such as size=5Gi",
		"-w a=.,into=../x":     "-w a=.,into=../x: into must be a relative path inside the workspace",
		"-w a=.":               "-w a: no task that runs uses this workspace; remove the flag",
		"--out a=b":            "--out a=b: use WORKSPACE:PATH=DIR, such as source:build/reports=./reports",
		"--out a:/etc=b":       "--out a:/etc=b: PATH must be relative to the workspace, and inside it",
		"--out a:x/../..=b":    "--out a:x/../..=b: PATH must be relative to the workspace, and inside it",
		"--out a:x=file":       "--out a:x=file: file is a file; name the directory to copy into",
		"--out a:x=b":          `--out a:x: the run binds no workspace "a"; check the name, or pass -w a=new-pvc:1Gi`,
		"--out temp:x=reports": "--out temp:x: only a PVC keeps its files after the run; pass -w temp=new-pvc:1Gi",
		"--out own:x=reports":  "--out own:x: the workspace's binding contains a variable; bind it with -w instead",
	} {
		values := map[string][]string{}
		name, value, _ := strings.Cut(flag, " ")
		values[name] = []string{value}
		p, _, err := NewPlan(values["-w"], values["--out"], false)
		if err == nil {
			err = p.Apply(decode[crds.TaskRun](t, run), &crds.Task{})
		}
		if err == nil || err.Error() != want {
			t.Errorf("%s: got %v, want %s", flag, err, want)
		}
	}
}

func TestHelperImitatesAStepThatUsesTheWorkspace(t *testing.T) {
	run := decode[crds.PipelineRun](t, `
metadata: {name: r, uid: u}
spec:
  params: [{name: registry, value: mirror}]
  workspaces: [{name: source}, {name: remote}]
  taskRunTemplate: {serviceAccountName: builder, podTemplate: {nodeSelector: {pool: ci}}}
  taskRunSpecs: [{pipelineTaskName: report, serviceAccountName: reporter}]
  pipelineSpec:
    tasks:
    - {name: unrelated, taskSpec: {steps: [{image: other}]}}
    - {name: remote, taskRef: {name: r}, workspaces: [{name: source}, {name: remote}]}
    - name: build
      workspaces: [{name: code, workspace: source}]
      params: [{name: image, value: $(params.registry)/go}]
      taskSpec:
        stepTemplate: {securityContext: {runAsUser: 1000, runAsNonRoot: true}}
        steps:
        - {image: $(tasks.unrelated.results.image)}
        - {image: $(params.image), securityContext: {runAsUser: 2000}}
    finally:
    - {name: report, taskSpec: {steps: [{image: alpine, script: ls $(workspaces.source.path)}]}}
`)
	describe := func(workspace string, last bool) string {
		helper := newHelper(run, []string{workspace}, last)
		step := helper.Spec.TaskSpec.Steps[0]
		text := fmt.Sprint(step.Image, " ", helper.Spec.ServiceAccountName, " ", helper.Spec.PodTemplate.NodeSelector, " ", step.Command)
		if s := step.SecurityContext; s != nil && s.RunAsUser != nil {
			text += fmt.Sprint(" user ", *s.RunAsUser, " non-root ", *s.RunAsNonRoot)
		}
		return text
	}
	got := []string{describe("source", false), describe("source", true), describe("remote", false)}
	want := []string{
		"mirror/go builder map[pool:ci] [/tekton/bin/local] user 2000 non-root true",
		"alpine reporter map[pool:ci] [/tekton/bin/local]",
		crds.ImageEntrypoint + " builder map[pool:ci] [/tekton/bin/local]",
	}
	require.Equal(t, got, want)
}

func TestExportedChildKeepsItsFilesUnlessItsWorkspaceIsRebound(t *testing.T) {
	inputs := crds.RegistryWorkspaces{Repository: "r.example/files", Workspaces: []crds.RegistryWorkspace{{Name: "source", Bindings: []string{"w"}}}}.String()
	for volume, want := range map[string]string{"emptyDir: {}": inputs, "volumeClaimTemplate: {}": "", "persistentVolumeClaim: {claimName: c}": ""} {
		run := decode[crds.TaskRun](t, "spec: {workspaces: [{name: w, "+volume+"}]}")
		run.Annotations = map[string]string{crds.AnnotationWorkspaceInputs: inputs}
		must(t, new(Plan).Apply(run, run))
		if got := run.Annotations[crds.AnnotationWorkspaceInputs]; got != want {
			t.Errorf("%s: got the inputs %q, want %q", volume, got, want)
		}
	}
}
