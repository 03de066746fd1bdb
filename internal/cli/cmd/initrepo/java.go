package initrepo

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/mod/semver"
)

const (
	gradleSettings = "settings.gradle*"
	jvmSources     = ".java .kt .groovy .scala"
	latestJava     = 25 // the newest release with long-term support
)

// isJVMTest leaves out the main code, in which a test library has names such as TestRule.
func isJVMTest(d directory, file string) bool {
	return isNamedLikeTest(d, file) && !strings.Contains("/"+file, "/src/main/")
}

// mavenCovers follows the modules that every build has. A module that only a profile lists is a project of its own.
func mavenCovers(workspace, member directory) bool {
	pom := regexp.MustCompile(`(?s)<!--.*?-->|<profiles>.*</profiles>`).ReplaceAllString(workspace.read("pom.xml"), "")
	for _, match := range regexp.MustCompile(`<(?:module|subproject)>\s*(.*?)(?:/pom\.xml)?\s*</`).FindAllStringSubmatch(pom, -1) {
		module := directory{workspace.tree, path.Join(workspace.path, match[1])}
		isBelow := !strings.HasPrefix(workspace.relative(module.path), ".") // so the search ends
		if module == member || isBelow && mavenCovers(module, member) {
			return true
		}
	}
	return false
}

// gradleCovers accepts a directory that the settings name. If they include it in another way, its tests run twice.
// A directory with settings of its own is another build, whose tests do not run even if the workspace includes it.
func gradleCovers(workspace, member directory) bool {
	name := regexp.QuoteMeta(strings.ToValidUTF8(path.Base(member.path), "?"))
	return !member.has(gradleSettings) && workspace.find(`(?m)^\s*(?:[^/\s].*)?["':/](`+name+`)["']`, gradleSettings) != ""
}

// pinnedJava returns the major version in a version manager's files, or 0.
func pinnedJava(p *project) int {
	major, _ := strconv.Atoi(p.pinnedVersion("java", `(?:[a-z][a-z0-9]*-)*(?:1\.)?(\d+)`, ".java-version"))
	return major
}

// highestLevel returns the highest Java version that a regular expression finds in the build files of the project and its members, or 0.
func highestLevel(p *project, expression string, files ...string) (level int) {
	for _, d := range append(p.andParents(), p.members...) {
		for _, match := range regexp.MustCompile(expression).FindAllStringSubmatch(d.read(files...), -1) {
			major, _ := strconv.Atoi(match[1])
			level = max(level, major)
		}
	}
	return level
}

// jdkFor returns a JDK that compiles for a language level. Most plugins need 17, which compiles for level 7 and later.
func jdkFor(level int) int {
	releases := []int{17, 21, latestJava}
	if i := slices.IndexFunc(releases, func(release int) bool { return release >= level }); level > 6 && i >= 0 {
		return releases[i]
	} else if 0 < level && level <= 6 {
		return 8
	}
	return level
}

func mavenTag(p *project) string {
	const level = `<(?:maven\.compiler\.(?:release|source|target)|(?:java|jdk)\.version|release|source)>\s*(?:1\.)?(\d+)\s*<`
	return "3-eclipse-temurin-" + strconv.Itoa(cmp.Or(pinnedJava(p), jdkFor(highestLevel(p, level, "pom.xml")), latestJava))
}

// gradleTag prefers the version of a toolchain, because Gradle then compiles with no other JDK.
func gradleTag(p *project) string {
	const toolchain = `(?:JavaLanguageVersion\.of\(|jvmToolchain\(|toolchainVersion=)\s*["']?(\d+)`
	wrapper, newest := gradleVersion(p.directory), latestJava
	for _, limit := range []struct {
		before string
		java   int
	}{{"9.1", 21}, {"8.5", 17}, {"7.3", 11}, {"5.0", 8}} { // an older Gradle does not start on a newer JDK
		if wrapper != "" && semver.Compare("v"+wrapper, "v"+limit.before) < 0 {
			newest = limit.java
		}
	}
	wanted := highestLevel(p, toolchain, "build.gradle", "build.gradle.kts", "gradle/gradle-daemon-jvm.properties")
	if wanted < 17 && semver.Compare("v"+wrapper, "v9.0") >= 0 { // Gradle 9 does not start on an older one
		wanted = 0
	}
	return "jdk" + strconv.Itoa(cmp.Or(pinnedJava(p), wanted, newest))
}

func gradleVersion(d directory) string {
	return d.inherit(`gradle-(\d+\.\d+)`, "gradle/wrapper/gradle-wrapper.properties")
}

// wrapper returns the command that starts the nearest wrapper script, which installs the version that the repository names.
// It returns "" unless the script and its file are there.
func wrapper(p *project, name, needs string) string {
	for _, d := range p.andParents() {
		if d.has(name) && d.has(needs) {
			return "bash " + quote(p.relative(path.Join(d.path, name)))
		}
	}
	return ""
}

func mavenCommands(p *project) (script, error) {
	maven := cmp.Or(wrapper(p, "mvnw", ".mvn/wrapper/maven-wrapper.properties"), "mvn")
	return script{
		setup: []string{`export MAVEN_CONFIG= MAVEN_OPTS="-Duser.home=$HOME $MAVEN_OPTS" # the image expects root`},
		test:  maven + " --batch-mode --no-transfer-progress -Dmaven.test.failure.ignore=false verify",
		ran:   `Tests run: [1-9]`, withoutSkipped: withoutLines(`Tests run: ([0-9]+),.* Skipped: \1\b`),
	}, nil
}

// gradleCommands prints the reports' first lines, because Gradle does not say how many tests have run.
func gradleCommands(p *project) (script, error) {
	gradle := cmp.Or(wrapper(p, "gradlew", "gradle/wrapper/gradle-wrapper.jar"), "gradle")
	return script{
		setup: []string{`export GRADLE_USER_HOME=${GRADLE_USER_HOME:-~/.gradle} # Java ignores HOME`, gradle + " --no-daemon check"},
		test:  `find . -path '*/test-results/*.xml' -exec grep -ho '<testsuite .* errors="[0-9]*"' {} +`,
		ran:   ` tests="[1-9]`, withoutSkipped: withoutLines(` tests=("[0-9]+") skipped=\1`),
	}, nil
}
