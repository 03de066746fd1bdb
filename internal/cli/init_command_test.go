package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"millrace/test/util/filetest"
	"millrace/test/util/require"
)

const workflow = "on: push\njobs:\n  test:\n    runs-on: ubuntu-latest\n"

// initialize checks the exit code of `millrace init`, and returns its messages.
func (p testProject) initialize(wantCode int, args ...string) string {
	p.t.Helper()
	code, out, errOut := runCLI(p.t, p.env, append([]string{"init"}, args...)...)
	if code != wantCode || out != "" {
		p.t.Fatalf("%q: exit code %d, want %d:\n%s%s", args, code, wantCode, out, errOut)
	}
	return errOut
}

func TestEachStarterPassesLintAndRunsWithoutARemote(t *testing.T) {
	testTask := regexp.MustCompile(`(?s)    - name: test\n.*?\n\n`)
	rest := map[string]bool{}
	for marker, want := range map[string][]string{
		"go.mod": {"cache: go", "go test"}, "package.json": {"cache: npm", "npm test"}, "pom.xml": {"cache: maven", "mvn "},
		"pyproject.toml": {"cache: pip", "pytest"}, "setup.py": {"pytest"}, "requirements.txt": {"pytest"},
		"Cargo.toml": {"cache: cargo", "cargo test"}, "test.sh": {"sh -e test.sh"},
	} {
		t.Run(marker, func(t *testing.T) {
			p := newTestProject(t, map[string]string{marker: "", "sub/file": ""})
			t.Chdir("sub")
			require.Contains(t, p.initialize(0), "Wrote ../.tekton/ci.yaml", "millrace run", "docs/guides/pull-requests.md")
			file := filepath.Join(p.root, ".tekton/ci.yaml")
			rest[testTask.ReplaceAllString(require.ReadFile(t, file), "")] = true
			code, out, errOut := runCLI(t, nil, "lint", "--strict", file)
			require.Equal(t, []any{code, out + errOut}, []any{0, ""})
			run := p.dryRun(0)
			require.Contains(t, run, append(want, "which its clones get as commit", "value: git://millrace.invalid/0", "readOnly: true")...)
			require.Equal(t, strings.Contains(run, "warning"), false)
			require.Contains(t, p.dryRun(0, "--clone-task=fetch-source"), "(-w source=..,into=repo,git=true)")
		})
	}
	require.Equal(t, len(rest), 1)
}

func TestInitSaysWhichLanguageToName(t *testing.T) {
	p := newTestProject(t, map[string]string{"go.mod": "", "package.json": ""})
	require.Contains(t, p.initialize(exitUsage), "go.mod and package.json", "millrace init go, or millrace init npm")
	require.Contains(t, p.initialize(exitUsage, "rust"), `no starter for "rust"; name go, npm, maven, python, cargo or script`)
	_, err := os.Stat(".tekton")
	require.Equal(t, os.IsNotExist(err), true)
	require.Contains(t, p.initialize(0, "npm"), "npm test")
}

func TestInitOverwritesAndHidesNothing(t *testing.T) {
	for _, file := range []string{".tekton/ci.yaml", ".tekton/checks/push.yml", "tekton/pipeline.yaml"} {
		p := newTestProject(t, map[string]string{"go.mod": "", file: "mine"})
		require.Contains(t, p.initialize(1), file+" exists")
		require.Equal(t, require.ReadFile(t, file), "mine")
	}
}

func TestInitSaysWhatToChange(t *testing.T) {
	require.Contains(t, newTestProject(t, nil).initialize(0), "no file of a known language", "Write your test commands in test.sh")
	p := newTestProject(t, map[string]string{"service/go.mod": ""})
	filetest.Shell(t, ".", "git symbolic-ref HEAD refs/heads/trunk")
	require.Contains(t, p.initialize(0, "go"), "root has no go.mod", `"trunk" to the annotation on-target-branch`)
	p = newTestProject(t, map[string]string{"package.json": "", "yarn.lock": "", ".github/workflows/ci.yml": workflow})
	filetest.Shell(t, ".", "git remote add origin https://example.com/me/app; git symbolic-ref refs/remotes/origin/HEAD refs/remotes/origin/develop")
	require.Contains(t, p.initialize(0), "does not read yarn.lock", `"develop" to the annotation on-target-branch`, "docs/guides/github-actions.md")
}

func TestLintPointsToTheGuideForAWorkflow(t *testing.T) {
	p := newTestProject(t, map[string]string{".github/workflows/ci.yml": workflow})
	points := func(path string) bool {
		_, _, errOut := runCLI(t, nil, "lint", path)
		return strings.Contains(errOut, "docs/guides/github-actions.md")
	}
	require.Equal(t, points("."), true)
	p.initialize(0)
	require.Equal(t, []bool{points("."), points(".github/workflows/ci.yml")}, []bool{false, true})
	p.write(".tekton/copied.yaml", workflow)
	require.Equal(t, points("."), true)
}

func TestRunAsksForThePlaceholdersOfAGroupThatOtherRunsMayJoin(t *testing.T) {
	p := newTestProject(t, nil)
	p.initialize(0)
	p.write(".tekton/ci.yaml", strings.Replace(require.ReadFile(t, ".tekton/ci.yaml"), "{{ source_url }} {{ source_branch }} ", "", 1))
	require.Contains(t, p.dryRun(exitUsage), "pass --placeholder target_branch=VALUE")
}
