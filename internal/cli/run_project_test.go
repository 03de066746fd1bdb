package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"millrace/test/util/require"
)

// A testProject is a git repository without commits, which is the current directory.
type testProject struct {
	t    *testing.T
	root string
	env  map[string]string
}

func newTestProject(t *testing.T, files map[string]string) testProject {
	t.Helper()
	root, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	p := testProject{t, root, map[string]string{"HOME": t.TempDir(), "TOKEN": "hunter2"}}
	t.Chdir(root)
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	if err := exec.CommandContext(t.Context(), "git", "init", "-q").Run(); err != nil {
		t.Fatal(err)
	}
	for name, text := range files {
		p.write(name, text)
	}
	return p
}

func (p testProject) write(name, text string) {
	p.t.Helper()
	name = filepath.Join(p.root, name)
	require.NoError(p.t, os.MkdirAll(filepath.Dir(name), 0o755))
	require.WriteFile(p.t, name, text)
}

func (p testProject) saved() string {
	text, _ := os.ReadFile(filepath.Join(p.root, ".millrace.yaml"))
	return string(text)
}

// dryRun checks the exit code of `millrace run --dry-run`, and returns stderr followed by stdout.
func (p testProject) dryRun(wantCode int, args ...string) string {
	p.t.Helper()
	code, out, errOut := runCLI(p.t, p.env, append([]string{"run", "--dry-run"}, args...)...)
	if code != wantCode {
		p.t.Fatalf("%q: exit code %d, want %d:\n%s", args, code, wantCode, errOut)
	}
	return errOut + out
}

func cloningPipeline(name string) string {
	return `{apiVersion: tekton.dev/v1, kind: Pipeline, metadata: {name: ` + name + `}, spec: {
  params: [{name: url}, {name: a, default: x}, {name: b, default: x}, {name: api-token, default: x}], workspaces: [{name: source}], tasks: [
  {name: fetch, taskRef: {name: git-clone}, params: [{name: url, value: $(params.url)}], workspaces: [{name: output, workspace: source}]},
  {name: test, runAfter: [fetch], workspaces: [{name: source}], taskSpec: {steps: [{image: i, args: [$(params.a), $(params.b)]}]}},
  {name: deploy, taskSpec: {steps: [{image: i, envFrom: [{secretRef: {name: api}}]}]}}]}}`
}

func TestRunFindsTheDefinitions(t *testing.T) {
	p := newTestProject(t, map[string]string{
		"ci/p.yaml": cloningPipeline("anywhere"), "sub/dir/file": "", ".gitignore": "build\n", "build/p.yaml": cloningPipeline("ignored"),
		"node_modules/p.yaml": cloningPipeline("dependency"), "chart/Chart.yaml": "", "chart/templates/p.yaml": cloningPipeline("{{ .Name }}"),
		".github/workflows/ci.yaml": "on: [", "deployment.yaml": "{apiVersion: apps/v1, kind: Deployment}",
	})
	t.Chdir("sub/dir")
	for _, file := range []string{"ci/p.yaml", "tekton/p.yaml", ".tekton/p.yaml"} {
		p.write(file, cloningPipeline("p"))
		report, _, _ := strings.Cut(p.dryRun(0, "--clone-task=fetch"), "apiVersion")
		require.Equal(t, report, `Running Pipeline "p" from ../../`+file+` on your files (-w source=../..,git=true), leaving out task "fetch"`+"\n")
	}
	p.write(".tekton/task.yaml", "apiVersion: tekton.dev/v1\nkind: Task\nmetadata: {name: t}\nspec: [")
	require.Contains(t, p.dryRun(0), "task.yaml:4:", "warning: invalid YAML")
	p.write(".tekton/p.yaml", "apiVersion: tekton.dev/v1\nkind: Pipeline\nspec: [")
	require.Contains(t, p.dryRun(exitUsage), "p.yaml:3:", "fix the errors above")
}

func TestRunDoesNotUploadTheHomeDirectory(t *testing.T) {
	p := newTestProject(t, map[string]string{"p.yaml": cloningPipeline("p"), "work/p.yaml": cloningPipeline("p"), "empty/deeper/p.yaml": cloningPipeline("p")})
	p.env["HOME"] = p.root
	require.Contains(t, p.dryRun(exitUsage), "is not a project")
	t.Chdir("work")
	require.Contains(t, p.dryRun(0), "(-w source=.)")
	t.Chdir("../empty")
	require.Contains(t, p.dryRun(exitUsage), "found no Tekton definitions")
}

func TestRunWithFilenamesGuessesOnlyOnRequest(t *testing.T) {
	p := newTestProject(t, map[string]string{"p.yaml": cloningPipeline("p"), ".millrace.yaml": "invalid"})
	if out := p.dryRun(0, "-f", ".", "-p", "url=u", "-w", "source=emptyDir"); strings.Contains(out, "Running") || !strings.Contains(out, "name: fetch") {
		t.Errorf("the run is not as written:\n%s", out)
	}
	require.Contains(t, p.dryRun(0, "-f", ".", "--clone-task=auto"), `which its clones get`)
}

func TestRunListsSeveralRuns(t *testing.T) {
	p := newTestProject(t, map[string]string{
		".tekton/a.yaml": cloningPipeline("same"), ".tekton/b.yaml": cloningPipeline("same") + " ",
		".tekton/sample.yaml": "{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {generateName: sample-}, spec: {taskRef: {name: t}}}",
	})
	require.Equal(t, p.dryRun(exitUsage), `millrace: the project has 3 runs; name one, and add --save to make it the default:
  millrace run sample --dry-run  # TaskRun in .tekton/sample.yaml
  millrace run a.yaml --dry-run  # Pipeline in .tekton/a.yaml
  millrace run b.yaml --dry-run  # Pipeline in .tekton/b.yaml
`)
	require.Contains(t, p.dryRun(0, ".tekton/b.yaml"), "from .tekton/b.yaml")
	require.Contains(t, p.dryRun(exitUsage, "c"), `no run named "c"; name one of these:`, "\n  sample\n")
}

func TestRunSavesFlagsAndKeepsComments(t *testing.T) {
	p := newTestProject(t, map[string]string{
		".tekton/p.yaml": cloningPipeline("p"), "sub/file": "",
		".millrace.yaml": "# ours\n\nparam:\n  - a=1 # why\n  - b=1.20\nnamespace: old # team\n\n# end\n",
	})
	t.Chdir("sub")
	out := p.dryRun(0, "--save", "-p", "a=2", "-n", "ci", "--out", "source:r=reports", "--secret", "api/key=env:TOKEN", "-p", "api-token=hunter2",
		"--kubeconfig=/k", "--allow-clone")
	require.Contains(t, out, "Using ../.millrace.yaml: --param=b=1.20\n", "--param api-token is not saved", "--kubeconfig is not saved", "Saved the flags")
	const want = `# ours

param:
    - b=1.20
    - a=2 # why
namespace: ci # team
allow-clone: true
out:
    - source:r=sub/reports
secret:
    - api/key=env:TOKEN

# end
`
	require.Equal(t, p.saved(), want)
	t.Chdir("..")
	require.Contains(t, p.dryRun(0, "-p", "b=3"), "--out=source:r=sub/reports", "namespace: ci\n",
		"name: a\n    value: \"2\"\n", "name: b\n    value: \"3\"\n", "name: api-")
	p.dryRun(0, "--only", "test") // the saved Secret is only for another task
	p.dryRun(exitUsage, "--save", "-p", "typo=1")
	require.Equal(t, p.saved(), want)
	if code, out, _ := runCLI(t, nil, "lint", "."); code != 0 || strings.Contains(out, ".millrace.yaml") {
		t.Errorf("lint: exit code %d:\n%s", code, out)
	}
}

func TestRunSavesFlagsForEachRun(t *testing.T) {
	p := newTestProject(t, map[string]string{"ci/a.yaml": cloningPipeline("a"), "ci/b.yaml": cloningPipeline("b"), ".tekton/c.yaml": localTask})
	p.dryRun(0, "-f", "ci", "--clone-task=auto", "pipeline/a", "--skip=deploy", "--save")
	p.dryRun(0, "b", "-p", "a=1", "--save")
	require.Contains(t, strings.Join(strings.Fields(p.saved()), " "), "filename: - ci run: b runs: a: clone-task: - auto skip: - deploy b: param: - a=1")
	require.Contains(t, p.dryRun(0), "Using .millrace.yaml: --filename=ci b --param=a=1\n", `Running Pipeline "b"`)
	if out := p.dryRun(0, "a", "--skip=fetch"); strings.Contains(out, "name: deploy") || strings.Contains(out, "a=1") {
		t.Errorf("the run a has the wrong flags:\n%s", out)
	}
	require.Contains(t, p.dryRun(0, "a", "--only=deploy"), "name: deploy")
}

func TestTypedFlagsOverrideTheSavedOnesThatTheyExclude(t *testing.T) {
	p := newTestProject(t, map[string]string{".tekton/p.yaml": cloningPipeline("p")})
	p.write(".millrace.yaml", "watch: true\nonly: deploy\nresult: test.r=1\nplain: true")
	require.Contains(t, p.dryRun(0, "--skip=deploy"), "Using .millrace.yaml: --plain=true\n", "name: test")
}

func TestRunRejectsAnInvalidProjectFile(t *testing.T) {
	p := newTestProject(t, map[string]string{".tekton/p.yaml": cloningPipeline("p")})
	for text, want := range map[string]string{
		"\nparams: [a=1]":             `.millrace.yaml:2:1: unknown key "params"; did you mean "param"?`,
		"param: {a: 1}":               ":1:8: param takes a list of strings; write param: [NAME=VALUE, ...]",
		"namespace: [a]":              ":1:12: namespace takes one value; write namespace: NAME",
		"param: [a: 1]":               ":1:9: param takes a list of strings",
		"run: [a]":                    ":1:6: run takes one value; write run: NAME",
		"plain:":                      "plain takes one value; write plain: true",
		"skip: a\nskip: b":            ":2:1: ",
		"debug: maybe":                `:1:8: invalid argument "maybe"`,
		"kubeconfig: k":               ":1:1: --kubeconfig cannot be saved",
		"trust: true":                 ":1:1: --trust cannot be saved",
		"runs: {p: {dry-run: true}}":  ":1:12: --dry-run cannot be saved",
		"runs: {q: {skip: deploy}}":   `:1:8: the project has no run named "q"`,
		"runs: {p: {filename: file}}": ":1:12: filename applies to all runs",
		"skip: a\n---\nonly: b":       "a second YAML document",
		"- a":                         ":1:1: expected keys and values",
	} {
		p.write(".millrace.yaml", text)
		require.Contains(t, p.dryRun(exitUsage), want)
	}
}

func TestSavedFlagsNeedApprovalToReachOutsideTheProject(t *testing.T) {
	p := newTestProject(t, map[string]string{".tekton/p.yaml": cloningPipeline("p"), "dir/file": ""})
	outside := t.TempDir()
	link := func(target, name string) {
		t.Helper()
		require.NoError(t, os.RemoveAll(name))
		if err := os.Symlink(target, name); err != nil {
			t.Fatal(err)
		}
	}
	link(outside, "link")
	link(outside, "dir,into=a")
	link(filepath.Join(outside, "missing"), "broken")
	for _, text := range []string{
		"secret: api/key=env:TOKEN", "secret: api/key=file:dir/file", "context: production", "filename: ..",
		"workspace: source=..", "workspace: source=" + outside,
		"workspace: source=./link,size=1Gi", "workspace: source=./dir,into=a", "workspace: source=./.git", "runs: {p: {out: source:a=link/new/dir}}",
		"out: source:a=broken", "out: source:a=dir/../../a", "workspace: source=./dir,credentials=true",
	} {
		p.write(".millrace.yaml", text)
		require.Contains(t, p.dryRun(exitUsage, "--save"), "if you accept them, add --trust once:\n  --")
	}
	p.write(".millrace.yaml", "workspace: source=./dir\nout: source:a=new/dir")
	p.dryRun(0)

	p.write(".millrace.yaml", "workspace: source=./link")
	p.dryRun(0, "-w", "source=.") // an overridden flag has no effect
	p.dryRun(0, "--trust")
	require.Contains(t, p.dryRun(0), "(-w source=./link)")
	link(t.TempDir(), "link")
	p.dryRun(exitUsage)

	link(filepath.Join(outside, "file"), ".millrace.yaml")
	require.Contains(t, p.dryRun(exitUsage, "--save"), "is a symlink")
}

func TestProjectFileIsReadAsEditorsSaveIt(t *testing.T) {
	const clean = "# Ask first\nnamespace: ci # shared\n# The end\n"
	p := newTestProject(t, map[string]string{".tekton/ci.yaml": loopPipeline})
	for _, text := range []string{
		clean, "\ufeff" + clean, strings.ReplaceAll(clean, "\n", "\r"), "\ufeff" + strings.ReplaceAll(clean, "\n", "\r\n"),
		"\xff\xfe" + strings.Join(strings.Split(clean, ""), "\x00") + "\x00", // UTF-16
	} {
		p.write(".millrace.yaml", text)
		require.Contains(t, p.dryRun(0, "--save", "--plain"), "  namespace: ci\n")
		require.Equal(t, p.saved(), "# Ask first\nnamespace: ci # shared\nplain: true\n# The end\n")
	}
}
