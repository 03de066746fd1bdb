//go:build e2e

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

// These tests need the tools that test/cachetools/run.sh installs, and the npm registry.

func TestEachToolFailsIfAnyTestIsBroken(t *testing.T) {
	for name, check := range map[string]func(*testing.T){
		"pnpm": checkPnpm, "yarn": checkYarn, "cargo": checkCargo, "maven": checkMaven, "gradle": checkGradle,
		"pip": checkPip, "uv": checkUV, "poetry": checkPoetry,
	} {
		t.Run(name, check)
	}
}

// withLock adds the file that a command writes. The sample then gets no new member, which would outdate that file.
func (s sample) withLock(t *testing.T, lock, command string, env ...string) sample {
	t.Helper()
	dir := t.TempDir()
	maps.Copy(s.files, s.added)
	s.files.write(t, dir)
	cmd := exec.CommandContext(t.Context(), "bash", "-ec", command)
	cmd.Dir, cmd.Env = dir, append(append(os.Environ(), "HOME="+t.TempDir()), env...)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", command, err, out)
	}
	s.files[lock] = require.ReadFile(t, filepath.Join(dir, lock))
	return s
}

func checkPnpm(t *testing.T) {
	t.Helper()
	for _, version := range []string{"9.15.9", "12.32.0"} {
		s := nodeWorkspace(`"packageManager": "pnpm@` + version + `", `)
		s.files["pnpm-workspace.yaml"] = "packages: ['p/*']"
		s.check(t)
	}
}

func checkYarn(t *testing.T) {
	t.Helper()
	for version, name := range map[string]string{"1.22.22": "yarn", "3.8.7": "@yarnpkg/cli-dist", "4.19.0": "@yarnpkg/cli-dist"} {
		nodeWorkspace(`"packageManager": "yarn@`+version+`", `).withLock(t, "yarn.lock", installManager(name+"@"+version)+"; yarn install", "CI=").check(t)
	}
}

func checkCargo(t *testing.T) {
	t.Helper()
	const test = "#[test] fn a() { assert_eq!(GOOD, 1) }"
	crate := func(name string) string { return "[package]\nname = '" + name + "'\nedition = '2021'\n" }
	sample{
		files: files{"Cargo.toml": crate("app") + "[workspace]\nmembers = ['c/*']", "src/lib.rs": "", "tests/a.rs": test},
		added: files{"c/a/Cargo.toml": crate("a"), "c/a/src/lib.rs": "", "c/a/tests/a.rs": test},
	}.check(t, "CARGO_NET_OFFLINE=true")
}

const javaTest = "public class ATest { @org.junit.Test public void a() { org.junit.Assert.assertEquals(GOOD, 1); } }"

const skippedJavaTest = "public class ATest { @org.junit.Test public void a() { org.junit.Assume.assumeTrue(false); } }"

func checkMaven(t *testing.T) {
	t.Helper()
	pom := func(name, rest string) string {
		return "<project><modelVersion>4.0.0</modelVersion><groupId>t</groupId><artifactId>" + name + "</artifactId><version>1</version>" + rest + "</project>"
	}
	plugin := func(name, version string) string {
		return "<plugin><artifactId>maven-" + name + "-plugin</artifactId><version>" + version + "</version></plugin>"
	}
	module := `<properties><maven.compiler.source>17</maven.compiler.source><maven.compiler.target>17</maven.compiler.target></properties>
		<dependencies><dependency><groupId>junit</groupId><artifactId>junit</artifactId><version>4.x</version></dependency></dependencies>
		<build><plugins>` + plugin("resources", "3.3.0") + plugin("compiler", "3.10.1") + plugin("surefire", "2.22.3") +
		plugin("jar", "3.3.0") + "</plugins></build>"
	sample{files: files{
		"pom.xml": pom("app", "<packaging>pom</packaging><modules><module>a</module><module>b</module></modules>"), ".mvn/maven.config": "-ssettings.xml",
		"settings.xml": "<settings><mirrors><mirror><id>debian</id><mirrorOf>*</mirrorOf><url>file:///usr/share/maven-repo</url></mirror></mirrors></settings>",
		"a/pom.xml":    pom("a", module), "a/src/test/java/ATest.java": javaTest, "b/pom.xml": pom("b", module), "b/src/test/java/ATest.java": javaTest,
	}, failing: map[string]files{
		noTestRan: {"a/src/test/java/ATest.java": skippedJavaTest, "b/src/test/java/ATest.java": skippedJavaTest},
	}}.check(t, "MAVEN_OPTS=-XX:TieredStopAtLevel=1")
}

func checkGradle(t *testing.T) {
	t.Helper()
	const build = "plugins { id 'java' }\ndependencies { testImplementation files('/usr/share/java/junit4.jar', '/usr/share/java/hamcrest.jar') }"
	sample{
		files:   files{"settings.gradle": "", "build.gradle": build, "src/test/java/ATest.java": javaTest},
		added:   files{"settings.gradle": "include 'a'", "a/build.gradle": build, "a/src/test/java/ATest.java": javaTest},
		failing: map[string]files{noTestRan: {"src/test/java/ATest.java": skippedJavaTest, "a/src/test/java/ATest.java": skippedJavaTest}},
	}.check(t, "JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1")
}

// packInstalled stands in for an index. It packs installed packages into wheels. The wheel of uv is empty, because that program is on the PATH.
const packInstalled = `
import importlib.metadata, zipfile
def pack(name, version, metadata, files):
    with zipfile.ZipFile(f"{name}-{version}-py3-none-any.whl", "w") as wheel:
        for file, text in {"METADATA": metadata, "WHEEL": "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any", "RECORD": ""}.items():
            wheel.writestr(f"{name}-{version}.dist-info/{file}", text)
        for file in files:
            wheel.write(file, file.relative_to(site))
pack("uv", "1", "Metadata-Version: 2.1\nName: uv\nVersion: 1", [])
for name in "pytest pluggy iniconfig packaging pygments colorama django asgiref sqlparse tzdata flit_core".split():
    for found in importlib.metadata.distributions(name=name):
        site = found.locate_file("")
        own = [file.locate() for file in found.files if file.parts[0] != ".." and not file.parts[0].endswith("-info")]
        pack(name, found.version, found.read_text("METADATA"), [file for file in own if file.exists()])
`

func pythonIndex(t *testing.T) (env []string) {
	t.Helper()
	dir := t.TempDir()
	require.WriteFile(t, filepath.Join(dir, "pack"), packInstalled)
	filetest.Shell(t, dir, "python pack")
	return []string{"PIP_NO_INDEX=1", "PIP_FIND_LINKS=" + dir, "UV_NO_INDEX=1", "UV_OFFLINE=1", "UV_FIND_LINKS=" + dir, "POETRY_KEYRING_ENABLED=false"}
}

const (
	pytestTest  = "def test_a(): assert GOOD == 1"
	application = "[project]\nname = 'app'\nversion = '1'\ndescription = ''\nrequires-python = '>=3.12'\n"
)

func checkPip(t *testing.T) {
	t.Helper()
	const djangoTest = "import django.test\nclass A(django.test.SimpleTestCase):\n  def test_a(self): assert GOOD == 1"
	skips := strings.Replace(djangoTest, "assert GOOD == 1", "self.skipTest('ok')", 1)
	env := pythonIndex(t)
	sample{files: files{
		"pyproject.toml": application + "dependencies = ['django']", "mysite/__init__.py": "", "mysite/settings.py": "", "polls/__init__.py": "",
		"polls/tests.py": djangoTest, "manage.py": "import django.core.management as m\nm.execute_from_command_line()",
		"vendor/test_theirs.py": pythonTestFile,
	}, added: files{"shop/tests/test_a.py": djangoTest, "polls/a_test.py": djangoTest}, failing: map[string]files{
		noTestRan:                   {"polls/tests.py": skips, "shop/tests/test_a.py": skips, "polls/a_test.py": skips},
		"Move each into a TestCase": {"polls/test_plain.py": pythonTestFile},
	}}.check(t, append(env, "DJANGO_SETTINGS_MODULE=mysite.settings")...)
	sample{files: files{
		"pyproject.toml": application + "optional-dependencies.test = ['sqlparse']\n" +
			"[build-system]\nrequires = ['flit_core']\nbuild-backend = 'flit_core.buildapi'",
		"src/app/__init__.py": "", "tests.py": "import app, sqlparse\n" + pytestTest,
	}}.check(t, env...)
}

func checkUV(t *testing.T) {
	t.Helper()
	env := pythonIndex(t)
	sample{files: files{
		"pyproject.toml": application + "[tool.uv.workspace]\nmembers = ['p/*']", "test_a.py": pytestTest,
		"p/a/pyproject.toml": "[project]\nname = 'a'\nversion = '1'\ndependencies = ['sqlparse']", "p/a/test_a.py": "import sqlparse\n" + pytestTest,
	}}.withLock(t, "uv.lock", "uv lock", env...).check(t, env...)
}

func checkPoetry(t *testing.T) {
	t.Helper()
	env := pythonIndex(t)
	sample{files: files{"pyproject.toml": application, "test_a.py": pytestTest}}.withLock(t, "poetry.lock", "poetry lock", env...).check(t, env...)
}
