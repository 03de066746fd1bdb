package cli

import (
	"os"
	"path/filepath"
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
	for markers, want := range map[string][]string{
		"go.mod": {"cache: go", "go test"}, "package.json": {"cache: npm", "npm test"}, "package.json yarn.lock": {"cache: yarn", "yarn test"},
		"package.json pnpm-lock.yaml": {"cache: pnpm", "pnpm test"}, "pom.xml": {"cache: maven", "mvn "}, "build.gradle": {"cache: gradle", "gradle "},
		"setup.py": {"cache: pip", "pytest"}, "pyproject.toml uv.lock": {"cache: pip, uv"}, "pyproject.toml poetry.lock": {"cache: pip, poetry"},
		"Cargo.toml": {"cache: cargo", "cargo test"}, "Gemfile": {"exit 1"}, "test.sh": {"./test.sh"},
	} {
		t.Run(markers, func(t *testing.T) {
			files := map[string]string{"sub/file": ""}
			for marker := range strings.FieldsSeq(markers) {
				files[marker] = map[string]string{"package.json": `{"scripts": {"test": "node --test"}}`}[marker]
			}
			p := newTestProject(t, files)
			t.Chdir("sub")
			require.Contains(t, p.initialize(0), "Wrote ../.tekton/ci.yaml", "millrace run", "docs/use/init.md")
			code, out, errOut := runCLI(t, nil, "lint", "--strict", filepath.Join(p.root, ".tekton/ci.yaml"))
			require.Equal(t, []any{code, out + errOut}, []any{0, ""})
			run := p.dryRun(0)
			require.Contains(t, run, append(want, "which its clones get as commit", "- git://millrace.invalid/0", "- local-base")...)
			require.Equal(t, strings.Contains(run, "warning"), false)
		})
	}
}

func TestStarterWithOddDirectoriesPassesLint(t *testing.T) {
	files := map[string]string{}
	for _, dir := range []string{"a b", "a-b", "A_B", "$(params.x)", "{{ body }}", "it's\n: #", "\u00e9", strings.Repeat("long/", 20) + "name"} {
		files[dir+"/go.mod"], files[dir+"/a_test.go"] = "", "func TestA"
	}
	p := newTestProject(t, files)
	require.Contains(t, p.initialize(0), "Task go-a-b ", "Task go-a-b-2 ", "Task go-a-b-3 ", "Task go ")
	code, out, errOut := runCLI(t, nil, "lint", "--strict", ".tekton")
	require.Equal(t, []any{code, out + errOut}, []any{0, ""})
	require.Equal(t, strings.Count(p.dryRun(0), "go test"), len(files)/2)
}

func TestInitNamesWhatALanguageLeavesOut(t *testing.T) {
	p := newTestProject(t, map[string]string{"go.mod": "", "package.json": `{"scripts": {"test": "jest"}}`})
	require.Contains(t, p.initialize(exitUsage, "rust"), `no starter for "rust"; name go, npm, python, cargo, maven, gradle or script`)
	_, err := os.Stat(".tekton")
	require.Equal(t, os.IsNotExist(err), true)
	require.Contains(t, p.initialize(0, "npm"), "with npm", "other languages: go.mod")
}

func TestInitOverwritesAndHidesNothing(t *testing.T) {
	for _, file := range []string{".tekton/ci.yaml", ".tekton/checks/push.yml", "tekton/pipeline.yaml"} {
		p := newTestProject(t, map[string]string{"go.mod": "", file: "mine"})
		require.Contains(t, p.initialize(1), file+" exists")
		require.Equal(t, require.ReadFile(t, file), "mine")
	}
}

func TestInitSaysWhatToChange(t *testing.T) {
	require.Contains(t, newTestProject(t, nil).initialize(0), "Write your test commands in test.sh")
	require.Contains(t, newTestProject(t, nil).initialize(0, "python"), "with pip", "The task fails until a test runs")
	p := newTestProject(t, map[string]string{".gitattributes": "*.png filter=lfs", ".github/workflows/ci.yml": workflow})
	require.Contains(t, p.initialize(0), "Git LFS", "docs/guides/github-actions.md")
}

func TestStarterChecksTheDefaultBranch(t *testing.T) {
	for setUp, want := range map[string]string{
		"git symbolic-ref HEAD refs/heads/trunk": "[trunk]",
		"git remote add origin https://example.com/me/app; git symbolic-ref refs/remotes/origin/HEAD refs/remotes/origin/develop": "[develop]",
	} {
		p := newTestProject(t, nil)
		filetest.Shell(t, ".", setUp)
		p.initialize(0)
		require.Contains(t, require.ReadFile(t, ".tekton/ci.yaml"), `on-target-branch: "`+want+`"`)
	}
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
