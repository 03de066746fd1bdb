package buildtools

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"millrace/test/util/filetest"
	"millrace/test/util/require"
)

// Each case runs the script setUp in a new directory, sets the variables, uses one cache, and then runs the script show. @ stands for the directory.
func TestStepKeepsItsOwnSettings(t *testing.T) {
	const gradle, cargo = "gradle=@/caches/gradle", "cargo=@/caches/cargo"
	const split = "-Daether.enhancedLocalRepository.split=true"
	const showGradle = `cd $GRADLE_USER_HOME; pwd | sed 's/-[0-9]*$//'; readlink caches/modules-2; cat gradle.properties`
	for _, test := range []struct{ name, entry, env, setUp, show, want string }{
		{"GOFLAGS", "go-build=@/caches/go-build", "GOFLAGS=-race GOCACHE=@/own", "", "echo $GOFLAGS $GOCACHE", "-race @/caches/go-build"},
		{"a script that names the directory", "go-mod=@/caches/go-mod", "GOMODCACHE=@/own/mod", "", "readlink own/mod", "@/caches/go-mod"},
		{"modules for a later task", "go-mod=@/caches/go-mod", "GOMODCACHE=@/source/mod", "", "echo $GOMODCACHE", "@/source/mod"},
		{"GOPATH in a workspace", "go-mod=@/caches/go-mod", "GOPATH=@/source/go:@/other", "", "echo $GOMODCACHE", ""},
		{"a relative directory", "pip=@/caches/pip", "PIP_CACHE_DIR=.cache/pip", "", "echo $PIP_CACHE_DIR", ".cache/pip"},
		{"Gradle's home in a workspace", gradle, "GRADLE_USER_HOME=@/source/g", "mkdir source", "echo $GRADLE_USER_HOME; ls -A source", "@/source/g"},
		{"a usable GOPATH", "go-mod=@/caches/go-mod", "HOME=@/new", "", "echo $GOPATH $GOMODCACHE", "@/caches/go-mod"},
		{"no usable GOPATH", "go-mod=@/caches/go-mod", "HOME=@/file", "touch file", "echo ${GOPATH%-*}", "@/caches/homes/go"},
		{"MAVEN_OPTS", "maven=@/caches/maven", "MAVEN_OPTS=-Xmx1g MAVEN_ARGS=-B", "", "echo $MAVEN_OPTS $MAVEN_ARGS",
			"-Dmaven.repo.local=@/caches/maven -Xmx1g -B"},
		{"Maven's split repository", "m=/root/.m2/repository/cached", "MAVEN_ARGS=-B", "", "echo $MAVEN_OPTS $MAVEN_ARGS", "-U " + split + " -B"},
		{"a setting that is there", "maven=/r/cached", "MAVEN_ARGS=-U", "", "echo $MAVEN_ARGS", split + " -U"},
		{
			"npm in upper case", "npm=@/caches/npm", "NPM_CONFIG_CACHE=@/own", "",
			"echo $NPM_CONFIG_CACHE $npm_config_prefer_online; readlink $npm_config_cache/_cacache", "true @/caches/npm",
		},
		{"npm's directory", "deps=/home/node/.npm/_cacache", "", "", "echo $npm_config_cache $npm_config_prefer_online", "true"},
		{"a parent directory", "all=/root/.cache", "", "", "echo $PIP_REFRESH_PACKAGE $CCACHE_NODIRECT $CCACHE_COMPILERCHECK", ":all: 1 content"},
		{"another directory", "pipeline=/data", "", "", "echo $PIP_REFRESH_PACKAGE $CCACHE_NODIRECT", ""},
		{"a safe compiler check", "ccache=/c", "CCACHE_COMPILERCHECK=string:v1 CCACHE_DIRECT=1", "", "echo $CCACHE_COMPILERCHECK $CCACHE_DIRECT", "string:v1"},
		{"an unsafe compiler check", "ccache=/c", "CCACHE_COMPILERCHECK=mtime", "", "echo $CCACHE_COMPILERCHECK", "content"},
		{"Gradle's own home", gradle, "GRADLE_USER_HOME=@/g", "w g/gradle.properties a=1", showGradle, "@/g @/caches/gradle a=1"},
		{"user.home", gradle, "HOME=/other JAVA_OPTS=-Duser.home=@/u", "w u/.gradle/gradle.properties a=1", showGradle, "@/u/.gradle @/caches/gradle a=1"},
		{
			"modules in the image", gradle, "GRADLE_USER_HOME=@/g", "w g/caches/modules-2/old 1",
			"cat $GRADLE_USER_HOME/caches/modules-2/old", "1",
		},
		{
			"modules in the default home", gradle, "JAVA_OPTS=-Duser.home=@/u", "w u/.gradle/gradle.properties a=1; w u/.gradle/caches/modules-2/old 1",
			showGradle, "@/caches/homes/gradle @/caches/gradle a=1",
		},
		{
			"HOME in a workspace", cargo, "HOME=@/source", "mkdir source",
			"ls -A source; w source/.cargo/config.toml a=1; readlink $CARGO_HOME/registry; cat $CARGO_HOME/config.toml", "@/caches/cargo a=1",
		},
	} {
		t.Run(test.name, func(t *testing.T) {
			dir := t.TempDir()
			expand := strings.NewReplacer("@", dir).Replace
			filetest.Shell(t, dir, test.setUp)
			for variable := range strings.FieldsSeq(variablesOfTools + expand(test.env)) {
				name, value, _ := strings.Cut(variable, "=")
				t.Setenv(name, value)
			}
			name, cacheDir, _ := strings.Cut(expand(test.entry), "=")
			for range 2 { // two steps may share a home directory
				_, err := Step{Root: dir + "/caches", Lasting: []string{dir + "/source"}}.Use(name, cacheDir)
				require.NoError(t, err)
			}
			require.Equal(t, strings.Join(strings.Fields(filetest.Shell(t, dir, test.show)), " "), expand(test.want))
		})
	}
}

// variablesOfTools are cleared for each case, and restored after it.
const variablesOfTools = "GOPATH GOCACHE GOMODCACHE MAVEN_OPTS MAVEN_ARGS npm_config_cache npm_config_prefer_online PIP_REFRESH_PACKAGE " +
	"CCACHE_NODIRECT CCACHE_COMPILERCHECK GRADLE_USER_HOME GRADLE_OPTS CARGO_HOME PIP_CACHE_DIR "

func TestShareGivesEveryUserTheOwnersAccess(t *testing.T) {
	dir := t.TempDir()
	filetest.Shell(t, dir, "w outside 1; w c/d/private 1; w c/read-only 1; chmod 600 outside c/d/private; chmod 444 c/read-only; ln -s ../outside c/link")
	Share(filepath.Join(dir, "c"))
	require.Equal(t, filetest.Shell(t, dir, "stat -c %a c/d c/d/private c/read-only outside | xargs"), "777 666 444 600\n")
}

func TestManualListsEachToolWithItsCaches(t *testing.T) {
	page, err := os.ReadFile("../../../docs/use/caches.md")
	require.NoError(t, err)
	for _, tool := range Tools() {
		_, row, found := strings.Cut(string(page), "\n| `"+tool.Name+"` |")
		if row, _, _ = strings.Cut(row, "\n"); !found {
			t.Errorf("the manual has no row for %s", tool.Name)
		}
		for _, c := range tool.Caches {
			require.Contains(t, "`"+tool.Name+"`"+row, "`"+c.Name+"`")
		}
	}
}
