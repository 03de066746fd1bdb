package initrepo

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"millrace/test/util/filetest"
	"millrace/test/util/require"
)

// runTasks runs the step "test" of each task on this machine, in a copy of the files.
func runTasks(t *testing.T, tasks []task, f files, env ...string) (output string, passed bool) {
	t.Helper()
	for _, task := range tasks {
		dir := t.TempDir()
		f.write(t, dir)
		step := exec.CommandContext(t.Context(), "bash", "-c", strings.Join(task.script(), "\n"))
		step.Dir, step.Env = dir, append(append(os.Environ(), "HOME="+t.TempDir(), "CI=true"), env...)
		out, err := step.CombinedOutput()
		if output += string(out); err != nil {
			return output, false
		}
	}
	return output, true
}

const noTestRan = "The log shows no test that ran"

// A sample is a repository whose tests pass. In each of its test files, the word GOOD is a value that the test compares with 1.
type sample struct {
	files files
	added files // a member that joins the workspace after millrace init
	// failing holds changes that must each make a task fail, by a part of the output.
	failing map[string]files
}

// check requires that the tasks pass, and that they fail if any one test is broken, if all tests are deleted, and after each change in failing.
func (s sample) check(t *testing.T, env ...string) {
	t.Helper()
	tasks, _ := s.files.choose(t)
	all, withoutTests := maps.Clone(s.files), files{}
	maps.Copy(all, s.added)
	breaking := func(broken string) files {
		f := files{}
		for name, text := range all {
			f[name] = strings.ReplaceAll(text, "GOOD", map[bool]string{false: "1", true: "2"}[name == broken])
		}
		return f
	}
	if out, passed := runTasks(t, tasks, breaking(""), env...); !passed {
		t.Fatalf("the tasks fail although no test is broken:\n%s", out)
	}
	for name, text := range all {
		if !strings.Contains(text, "GOOD") {
			withoutTests[name] = text
		} else if out, passed := runTasks(t, tasks, breaking(name), env...); passed {
			t.Errorf("the tasks pass although %s is broken:\n%s", name, out)
		}
	}
	if out, passed := runTasks(t, tasks, withoutTests, env...); passed {
		t.Errorf("the tasks pass without any test:\n%s", out)
	}
	for want, change := range s.failing {
		changed := breaking("")
		maps.Copy(changed, change)
		if out, passed := runTasks(t, tasks, changed, env...); passed || !strings.Contains(out, want) {
			t.Errorf("with %q, passed is %t; want a failure with %q:\n%s", change, passed, want, out)
		}
	}
}

func TestGoTasksFailIfAnyModuleIsBroken(t *testing.T) {
	t.Parallel()
	const test = "package p\nimport \"testing\"\nfunc TestA(t *testing.T) { if GOOD != 1 { t.Fail() } }"
	const skips = "package p\nimport \"testing\"\nfunc TestA(t *testing.T) { t.Skip() }"
	cache, err := exec.CommandContext(t.Context(), "go", "env", "GOCACHE").Output()
	require.NoError(t, err)
	module := func(name string) string { return "module example.com/" + name + "\ngo 1.24" }
	sample{
		files: files{
			"go.work": "go 1.24\nuse .", "go.mod": module("app"), "p.go": "package p", "a_test.go": test,
			"it's $(odd)/go.mod": module("odd"), "it's $(odd)/p.go": "package p", "it's $(odd)/a_test.go": test,
		},
		added:   files{"go.work": "go 1.24\nuse (\n.\n./new\n)", "new/go.mod": module("new"), "new/a_test.go": test},
		failing: map[string]files{noTestRan: {"a_test.go": skips, "new/a_test.go": skips}},
	}.check(t, "GOCACHE="+strings.TrimSpace(string(cache)), "GOTELEMETRY=off", "GOPROXY=off")
}

func TestGoTaskUsesTheTestCache(t *testing.T) {
	t.Parallel()
	f := files{"go.mod": "module app\ngo 1.24", "a_test.go": "package p\nimport \"testing\"\nfunc TestA(*testing.T) {}\nfunc TestB(t *testing.T) { t.Skip() }"}
	tasks, _ := f.choose(t)
	tasks[0].commands = append(tasks[0].commands, tasks[0].commands...)
	out, passed := runTasks(t, tasks, f, "GOCACHE="+strings.TrimSpace(filetest.Shell(t, ".", "go env GOCACHE")), "GOTELEMETRY=off", "GOPROXY=off")
	require.Contains(t, out, "--- SKIP: TestB", "(cached)")
	require.Equal(t, []bool{passed, strings.Contains(out, "TestA")}, []bool{true, false})
}

func TestGoTaskCountsOnlySubtestsThatRun(t *testing.T) {
	t.Parallel()
	test := func(middle string) string {
		return `package p; import "testing"; func skip(t *testing.T) { t.Skip() }
			func TestA(t *testing.T) { t.Run("a", skip); t.Run("b", func(t *testing.T) { ` + middle + ` }); t.Run("c", skip) }`
	}
	sample{
		files:   files{"go.mod": "module app\ngo 1.24", "a_test.go": test("if GOOD != 1 { t.Fail() }")},
		failing: map[string]files{noTestRan: {"a_test.go": test(`t.Run("nested", skip)`)}},
	}.check(t, "GOCACHE="+strings.TrimSpace(filetest.Shell(t, ".", "go env GOCACHE")), "GOTELEMETRY=off", "GOPROXY=off")
}

const nodeTest = "require('node:test')('a', () => require('node:assert').equal(GOOD, 1))"

func nodeWorkspace(rootFields string) sample {
	member := func(name string) string {
		return `{"name": "` + name + `", "version": "1.0.0", "scripts": {"test": "node --test"}}`
	}
	return sample{
		files: files{
			"package.json":  `{"name": "root", "private": true, "workspaces": ["p/*"], ` + rootFields + `"scripts": {"test": "node --test 'own/*.js'"}}`,
			"own/a.test.js": nodeTest, "p/a/package.json": member("a"), "p/a/a.test.js": "require('fs').statSync('../new/built');" + nodeTest,
			"p/docs/package.json": `{"name": "docs", "version": "1.0.0"}`,
			"p/new/package.json":  `{"name": "new", "version": "1.0.0", "scripts": {"build": "touch built", "test": "echo no test specified && exit 1"}}`,
		},
		added: files{"p/b/package.json": member("b"), "p/b/b.test.js": nodeTest},
		failing: map[string]files{
			"p/b. Add a test": {"p/b/package.json": strings.Replace(member("b"), "--test", "--test 'none/*.js'", 1)},
			"p/a. Add a test": {
				"p/a/package.json": strings.Replace(member("a"), "--test", "--test --test-reporter=tap", 1), "p/a/a.test.js": "require('node:test').skip('a')",
			},
		},
	}
}

func TestNpmTaskFailsIfAnyMemberIsBroken(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("npm"); err != nil {
		t.Skip("install Node.js")
	}
	nodeWorkspace("").check(t, "npm_config_offline=true", "npm_config_audit=false", "npm_config_update_notifier=false")
}

func TestNpmWorkspaceNeedsNoScriptInItsRoot(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("npm"); err != nil {
		t.Skip("install Node.js")
	}
	sample{
		files: files{
			"package.json":     `{"workspaces": ["p/*"], "scripts": {"test": "echo no test specified && exit 1"}}`,
			"p/a/package.json": nodeTestScript, "p/a/a.test.js": nodeTest,
		},
		failing: map[string]files{"No package has a script": {"p/a/package.json": `{"directories": {"test": "test"}}`}},
	}.check(t, "npm_config_offline=true", "npm_config_audit=false", "npm_config_update_notifier=false")
}

func TestNpmTaskFailsUnlessTheRootRunsAMemberWithoutAScript(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("npm"); err != nil {
		t.Skip("install Node.js")
	}
	root := func(pattern string) string {
		return `{"workspaces": ["p/*"], "scripts": {"test": "for file in ` + pattern + `; do echo $file; node --test $file || exit; done"}}`
	}
	sample{
		files:   files{"package.json": root("*.test.js p/*/*.test.js"), "a.test.js": nodeTest, "p/a/package.json": `{"name": "a"}`, "p/a/a.test.js": nodeTest},
		failing: map[string]files{"The log shows no test in p/a.": {"package.json": root("*.test.js")}},
	}.check(t, "npm_config_offline=true", "npm_config_audit=false", "npm_config_update_notifier=false")
}

func TestScriptTaskFollowsTheFirstLine(t *testing.T) {
	t.Parallel()
	for _, script := range []string{
		"#!/usr/bin/awk -f\nBEGIN { exit GOOD - 1 }", "#!/bin/bash\nif [[ GOOD != 1 ]]; then exit 1; fi", "test GOOD = 1\necho done",
		"#!/bin/sh\r\ntest GOOD = 1\r\n",
	} {
		sample{files: files{"test.sh": script}}.check(t)
	}
}

func TestCheckoutCanBeComparedWithTheTargetBranch(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	const git = `export GIT_{AUTHOR,COMMITTER}_{NAME=a,EMAIL=a@example.com} GIT_CONFIG_COUNT=1 GIT_CONFIG_KEY_0=protocol.file.allow GIT_CONFIG_VALUE_0=always
		export HOME=$PWD; unset GIT_CONFIG_GLOBAL
	`
	shell := func(script string) string {
		t.Helper()
		require.WriteFile(t, filepath.Join(dir, "script"), git+script)
		return filetest.Shell(t, dir, "bash -e script")
	}
	shell(`touch .git-credentials; git init -q lib; (cd lib; echo library >file; git add .; git commit -qm lib)
		git init -qb main app; cd app; git submodule -q add ../lib; git commit -qm first; git tag v1
		git checkout -qb topic; touch changed; git add .; git commit -qm change; git tag near
		git checkout -q main; for i in $(seq 60); do git commit -q --allow-empty -m $i; done; git branch near-base v1`)
	all, err := scan(filepath.Join(dir, "app"))
	require.NoError(t, err)
	step := strings.NewReplacer("$(workspaces.git-auth.path)", dir, "/tmp", dir+"/tmp").Replace(strings.Join(checkout(directory{all, "."}), "\n"))
	require.WriteFile(t, filepath.Join(dir, "checkout"), step)
	for target, want := range map[string]string{"main": "origin/main", "near-base": "origin/near-base", "refs/tags/v1": "HEAD~"} {
		got := shell(`rm -rf source tmp; mkdir source tmp; cd source; sh -e ../checkout "file://$HOME/app" "$(git -C ../app rev-parse topic)" ` + target + `
			git diff --name-only ` + want + `...HEAD; cat lib/file`)
		require.Equal(t, got, "changed\nlibrary\n")
	}
}

func FuzzQuote(f *testing.F) {
	for _, seed := range []string{"a b", "it's", "$(params.x)", "{{{ body }}", "a\nb\u2028", "\xff", "$$(("} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if strings.Contains(text, "\x00") {
			return
		}
		quoted := quote(text)
		out, err := exec.CommandContext(t.Context(), "bash", "-c", "printf %s "+quoted).Output()
		require.NoError(t, err)
		require.Equal(t, string(out), text)
		require.Equal(t, strings.Contains(quoted, "$(") || strings.Contains(quoted, "{{") || strings.Contains(quoted, "\n"), false)
	})
}
