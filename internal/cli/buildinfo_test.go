package cli

import (
	"os"
	"os/exec"
	"regexp"
	"runtime/debug"
	"strings"
	"testing"

	"millrace/test/util/require"
)

func TestVersionWithoutLinkerFlagUsesReleaseNumberAndGitRevision(t *testing.T) {
	stamped := func(modified string) *debug.BuildInfo {
		return &debug.BuildInfo{Settings: []debug.BuildSetting{{Key: "vcs.revision", Value: "0123456789abcdef"}, {Key: "vcs.modified", Value: modified}}}
	}
	for _, c := range []struct {
		linked, number string
		build          *debug.BuildInfo
		want           string
	}{
		{"1.2.3+abcdef1", "1.2.3\n", stamped("true"), "1.2.3+abcdef1"},
		{"unknown", "1.2.3\n", stamped("false"), "1.2.3-dev.g0123456"},
		{"unknown", "1.2.3-dev\n", stamped("true"), "1.2.3-dev.g0123456-dirty"},
		{"unknown", "1.2.3-dev\n", &debug.BuildInfo{}, "1.2.3-dev"},
		{"unknown", "1.2.3\n", nil, "1.2.3-dev"},
	} {
		if got := resolveVersion(c.linked, c.number, c.build); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func TestChangelogStartsWithThisVersion(t *testing.T) {
	if !regexp.MustCompile(`^\d+\.\d+\.\d+(-dev)?\n$`).MatchString(versionFile) {
		t.Fatalf("VERSION contains %q, want a line such as 1.2.3 or 1.2.3-dev", versionFile)
	}
	changelog, err := os.ReadFile("../../CHANGELOG.md")
	must(t, err)
	want := "## " + strings.Replace(strings.TrimSpace(versionFile), "-dev", " (unreleased)", 1)
	if got := regexp.MustCompile(`(?m)^## .*`).Find(changelog); string(got) != want {
		t.Errorf("CHANGELOG.md starts with %q, but internal/cli/VERSION requires %q", got, want)
	}
}

func TestVersionHasDevSuffixExceptOnACleanReleaseCommit(t *testing.T) {
	script := require.ReadFile(t, "../../hack/version.sh")
	dir := t.TempDir()
	run := func(line string) string {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), "bash", "-ec", line)
		cmd.Dir = dir
		cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "GIT_CEILING_DIRECTORIES=" + dir + "/..", "SCRIPT=" + script}
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", line, err, out)
		}
		return strings.TrimSpace(string(out))
	}
	const commit = "git add .; git -c user.name=test -c user.email=test@example.com commit -qm change"
	for _, step := range []struct{ change, want string }{
		{`mkdir -p hack internal/cli; echo "$SCRIPT" >hack/version.sh; echo 1.2.3-dev >internal/cli/VERSION`, "1.2.3-dev"},
		{"git init -q; " + commit, "1.2.3-dev.gCOMMIT"},
		{"echo 1.2.3 >internal/cli/VERSION", "1.2.3-dev.gCOMMIT-dirty"},
		{commit, "1.2.3+COMMIT"},
		{"touch new.go", "1.2.3-dev.gCOMMIT-dirty"},
		{commit, "1.2.3-dev.gCOMMIT"},
	} {
		run(step.change)
		want := strings.Replace(step.want, "COMMIT", run("git rev-parse HEAD 2>/dev/null | cut -c1-7"), 1)
		if got := run("bash hack/version.sh"); got != want {
			t.Errorf("after %s: got %q, want %q", step.change, got, want)
		}
	}
}
