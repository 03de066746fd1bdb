package initrepo

import (
	"path/filepath"
	"strings"
	"testing"

	"millrace/test/util/require"
)

// files maps each path in a repository to its content.
type files map[string]string

const (
	goTestFile     = "func TestA"
	pythonTestFile = "def test_a(): pass"
	rustTestFile   = "#[test]"
	nodeTestScript = `{"scripts": {"test": "node --test"}}`
)

func (f files) write(t *testing.T, dir string) {
	t.Helper()
	for name, content := range f {
		require.WriteFile(t, filepath.Join(dir, name), content)
	}
}

func chooseIn(t *testing.T, dir string) ([]task, []string) {
	t.Helper()
	all, err := scan(dir)
	require.NoError(t, err)
	return all.survey().choose(directory{all, "."}, "")
}

func (f files) choose(t *testing.T) ([]task, []string) {
	t.Helper()
	dir := t.TempDir()
	f.write(t, dir)
	return chooseIn(t, dir)
}

func TestEachProjectGetsATaskOrANote(t *testing.T) {
	for name, test := range map[string]struct {
		files files
		tasks string   // their names
		parts []string // of the commands, summaries and notes
	}{
		"Go modules": {
			files{"go.mod": "", "a_test.go": goTestFile, "b/go.mod": "", "b/c/b_test.go": goTestFile, "bench/go.mod": "", "bench/b_test.go": "func BenchmarkA"},
			"go go-b", []string{"cd ./b", "no tests: bench/go.mod"},
		},
		"a module outside go.work": {
			files{"go.work": "go 1.25\nuse ./a", "a/go.mod": "", "a/a_test.go": goTestFile, "b/go.mod": "", "b/b_test.go": goTestFile},
			"go go-b", []string{"go test -failfast -v work", "export GOWORK=off"},
		},
		"test data and a submodule": {
			files{
				"go.mod": "", "a_test.go": goTestFile, "x/testdata/m/go.mod": "", "x/testdata/m/a_test.go": goTestFile,
				".gitmodules": "[submodule \"l\"]\n\tpath = lib\n", "lib/package.json": nodeTestScript,
			},
			"test", []string{"other people's code: lib, x/testdata"},
		},
		"a second language":      {files{"go.mod": "", "a_test.go": goTestFile, "web/package.json": nodeTestScript}, "go npm-web", nil},
		"a test in no project":   {files{"go.mod": "", "a_test.go": goTestFile, "ci/test_a.py": ""}, "test", []string{"in no project: ci/test_a.py"}},
		"an unknown tool":        {files{"package.json": nodeTestScript, "Gemfile": "", "spec/a_spec.rb": ""}, "npm ruby", []string{"FAILS", "Gemfile"}},
		"an unknown lock file":   {files{"package.json": nodeTestScript, "bun.lock": ""}, "test", []string{"no commands for bun"}},
		"tests without a script": {files{"package.json": "{}", "test/a.js": ""}, "test", []string{`no script "test", for package.json`, "exit 1"}},
		"a broken manifest":      {files{"package.json": "{,"}, "test", []string{"package.json is not valid", "exit 1"}},
		"npm workspaces": {
			files{
				"package.json": `{"workspaces": ["p/*", "!p/own"]}`, "package-lock.json": "", "p/a/package.json": nodeTestScript,
				"p/own/package.json": nodeTestScript,
			},
			"npm npm-p-own", []string{"npm ci", "npm exec --workspaces", "npm test"},
		},
		"a member without a script": {
			files{"package.json": `{"workspaces": {"packages": ["a", "b"]}}`, "a/package.json": nodeTestScript, "b/package.json": "{}", "b/test/index.js": ""},
			"test", []string{"for b/package.json", "exit 1"},
		},
		"a member that the root may test": {
			files{"package.json": `{"workspaces": ["b"], "scripts": {"test": "jest"}}`, "b/package.json": "{}", "b/b.test.js": ""},
			"test", []string{"for b/package.json. The task fails unless the script in the root prints their paths."},
		},
		"pnpm": {
			files{"pnpm-workspace.yaml": "packages: ['p/**']", "pnpm-lock.yaml": "lockfileVersion: '6.0'", "p/a/b/package.json": nodeTestScript},
			"test", []string{"pnpm@8", "--frozen-lockfile", "pnpm --recursive"},
		},
		"Yarn, in a file from Windows": {
			files{"package.json": "\ufeff{\r\n\"packageManager\": \"yarn@4.1.0+sha1.a\", \"scripts\": {\"test\": \"jest\"}}", "package-lock.json": ""},
			"test", []string{"@yarnpkg/cli-dist@4.1.0;", "yarn test"},
		},
		"Cargo": {
			files{
				"Cargo.toml": "[workspace]\nmembers = ['a']\nexclude = ['x']", "Cargo.lock": "", "a/Cargo.toml": "b = {path = '../b'}",
				"b/Cargo.toml": "", "b/src/lib.rs": rustTestFile, "unlisted/Cargo.toml": "", "unlisted/src/lib.rs": rustTestFile,
				"x/Cargo.toml": "", "x/src/lib.rs": rustTestFile, "fuzz/Cargo.toml": "[workspace]", "fuzz/main.rs": "",
			},
			"cargo cargo-unlisted cargo-x", []string{"cargo test --workspace --locked", "no tests: fuzz/Cargo.toml"},
		},
		"Maven": {
			files{
				"pom.xml":   "<module>a</module><!-- <module>c</module> --><profiles><module>b</module></profiles>",
				"a/pom.xml": "<module>inner</module><module>..</module>", "a/inner/pom.xml": "", "a/inner/src/test/java/ATest.java": "",
				"b/pom.xml": "", "b/src/test/java/BTest.java": "", "c/pom.xml": "", "c/src/test/java/CTest.java": "",
				"mvnw": "", ".mvn/wrapper/maven-wrapper.properties": "",
			},
			"maven maven-b maven-c", []string{"bash mvnw ", "bash ../mvnw "},
		},
		"Gradle": {
			files{
				"settings.gradle.kts": "include(\":a\")\n// include(\"b\")", "b/build.gradle": "", "b/src/test/java/B.java": "",
				"a/build.gradle.kts": "", "a/src/test/kotlin/A.kt": "",
				"logic/settings.gradle": "", "logic/src/test/java/A.java": "",
			},
			"gradle gradle-b gradle-logic", []string{"gradle --no-daemon check"},
		},
		"a Python library": {
			files{
				"pyproject.toml":         "[build-system]\nrequires = []\n[project.optional-dependencies]\ntest = ['pytest']\ndocs = []",
				"tests/test_a.py":        pythonTestFile,
				"tests/requirements.txt": "", "docs/requirements.txt": "", "docs/latest.py": pythonTestFile,
			},
			"test", []string{"-e '.[test]'", "-r tests/requirements.txt", "no tests: docs/requirements.txt"},
		},
		"a Django site": {
			files{
				"requirements/base.txt": "", "requirements/local.txt": "", "site/manage.py": "django", "site/polls/tests.py": pythonTestFile,
				"site/site/settings.py": "ManifestStaticFilesStorage",
			},
			"test", []string{"-r requirements/base.txt", "-r requirements/local.txt", "cd site\npython manage.py collectstatic", "python manage.py test"},
		},
		"tests beside a Django site, and other people's tests": {
			files{"requirements.txt": "", "site/manage.py": "django", "site/a/tests.py": " def test_a", "site/vendor/a.py": "", "e2e/test_a.py": " def test_a"},
			"test", []string{"--verbosity 2 . ../e2e ", "node_modules,vendor}"},
		},
		"tests that pytest would skip": {
			files{"requirements.txt": "pytest", "pytest.ini": "testpaths = app", "app/tests.py": pythonTestFile, "x/test_a.py": pythonTestFile},
			"test", []string{"python_files=test*.py", "leaves out x/test_a.py\n"},
		},
		"Python services": {
			files{
				"pyproject.toml": "[tool.ruff]", "a/requirements.txt": "", "a/test_a.py": pythonTestFile,
				"b/poetry.lock": "", "b/pyproject.toml": "", "b/tests.py": pythonTestFile,
			},
			"pip-a poetry-b", []string{"poetry install --no-interaction --no-root"},
		},
		"a uv workspace": {
			files{
				"pyproject.toml": "[tool.uv.workspace]\nmembers = ['p/*']", "uv.lock": "", "test_a.py": pythonTestFile,
				"p/a/pyproject.toml": "[project]", "p/a/test_a.py": pythonTestFile,
			},
			"uv uv-p-a", []string{"--locked --all-packages", "--ignore p/a"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			tasks, text := test.files.choose(t)
			var names []string
			for _, task := range tasks {
				names, text = append(names, task.name), append(append(text, task.summary), task.commands...)
			}
			require.Equal(t, strings.Join(names, " "), test.tasks)
			require.Contains(t, strings.Join(text, "\n"), test.parts...)
		})
	}
}

func TestImageHasTheRepositorysVersion(t *testing.T) {
	engines := func(allowed string) files { return files{"package.json": `{"engines": {"node": "` + allowed + `"}}`} }
	python := func(allowed string) files {
		return files{"pyproject.toml": "[project]\nrequires-python = '" + allowed + "'"}
	}
	const wrapper = "gradle/wrapper/gradle-wrapper.properties"
	for _, test := range []struct {
		files files
		want  string
	}{
		{files{"go.mod": "go 1.24.3\r\n"}, "golang:1.24"},
		{files{"go.mod": "go 1.24\ntoolchain go1.26.1"}, "golang:1.26"},
		{files{"go.mod": "go 1.13"}, "golang:1"},
		{files{"a/go.mod": "go 1.22", ".tool-versions": "nodejs 20\ngolang 1.25.1"}, "golang:1.25"},
		{files{"package.json": "{}"}, "node:lts"},
		{files{"a/package.json": "{}", ".nvmrc": "\ufeffv22.3.0\r\n"}, "node:22.3.0"},
		{files{"package.json": "{}", ".nvmrc": "lts/jod"}, "node:jod"},
		{files{"package.json": "{}", "mise.toml": "[tools]\nnode = \"24\""}, "node:24"},
		{engines(">=18"), "node:lts"},
		{engines("^20.19.0 || ^22.12.0"), "node:22"},
		{engines("^20.19.0 || >=22.12.0"), "node:lts"},
		{engines(">=18 <23"), "node:22"},
		{engines(">=18 <22"), "node:20"},
		{engines("24.x"), "node:24"},
		{files{"requirements.txt": ""}, "python:3"},
		{files{"requirements.txt": "", ".python-version": "3.12.4"}, "python:3.12"},
		{python(">=3.8"), "python:3.11"},
		{python(">=3.13,<4"), "python:3.13"},
		{python(">=3.8, <3.11"), "python:3.10"},
		{python("==3.9.*"), "python:3.9"},
		{files{"Cargo.toml": "", "rust-toolchain.toml": "[toolchain]\nchannel = \"1.90.0\""}, "rust:1.90.0"},
		{files{"Cargo.toml": "", "rust-toolchain": "nightly-2026-01-01"}, "rust:1"},
		{files{"pom.xml": ""}, "maven:3-eclipse-temurin-25"},
		{files{"pom.xml": "<maven.compiler.source>1.8</maven.compiler.source>"}, "maven:3-eclipse-temurin-17"},
		{files{"pom.xml": "<java.version>21</java.version>"}, "maven:3-eclipse-temurin-21"},
		{files{"pom.xml": "", ".sdkmanrc": "java=11.0.2-tem"}, "maven:3-eclipse-temurin-11"},
		{files{"build.gradle": "JavaLanguageVersion.of(17)"}, "gradle:jdk17"},
		{files{"build.gradle": "", wrapper: "gradle-8.14-bin.zip"}, "gradle:jdk21"},
		{files{"build.gradle": "", wrapper: "gradle-6.9-all.zip"}, "gradle:jdk11"},
	} {
		if tasks, _ := test.files.choose(t); tasks[0].image != test.want {
			t.Errorf("%q gives the image %s, want %s", test.files, tasks[0].image, test.want)
		}
	}
}
