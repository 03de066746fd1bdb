package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// withHome adds a step that has git credentials. The argument home is the step's HOME, relative to the fake pod's directory.
// That directory has two volumes that outlive the pod: "source", which is a workspace, and "disk".
func (p *pod) withHome(home, line string, flags ...string) *container {
	p.t.Helper()
	p.secret("login", map[string]string{"username": "me", "password": "secret"})
	p.must(os.MkdirAll(p.path("source"), 0o755))
	p.must(os.MkdirAll(p.path("disk"), 0o755))
	c := p.withCredentials(line, append(flags, "-basic-git", "login=https://git.test", "-workspace", p.path("source"), "-lasting_dir", p.path("disk"))...)
	c.Env = append(c.Env, "HOME="+p.path(home), "GIT_CONFIG_NOSYSTEM=1", "GIT_TERMINAL_PROMPT=0", "XDG_CONFIG_HOME=")
	return c
}

func TestMissingHomeGetsNoGitPasswordInALastingVolumeButGitLogsIn(t *testing.T) {
	const login = `printf 'url=https://git.test\n' | git credential fill | tee /dev/stderr | git credential approve`
	for home, want := range map[string]string{
		"source/.home": "", "source/a/b": "", "disk/home": "",
		"source": ".git-credentials\n.gitconfig\n", "sourced/home": ".git-credentials\n.gitconfig\n",
	} {
		p := newPod(t)
		c := p.withHome(home, `cd /; mkdir -p "$HOME"; `+login+`; LC_ALL=C ls -A "$HOME"`).wantExit(0).wantStderr("username=me\npassword=secret\n")
		equal(t, "files in "+home, c.stdout.String(), want)
	}
}

func TestMissingHomeGetsAllCredentialsWithADockerConfig(t *testing.T) {
	c := newPod(t).withHome("source/.home", `LC_ALL=C ls -A "$HOME"; echo "[$GIT_CONFIG_PARAMETERS]"`, "-basic-docker", "login=registry.test").wantExit(0)
	equal(t, "files", c.stdout.String(), ".docker\n.git-credentials\n.gitconfig\n[]\n")
}

func TestExistingCredentialFileKeepsItsModeAndSymlinkIsReplaced(t *testing.T) {
	p := newPod(t)
	c := p.withHome("source", `cd; stat -c '%a %F' .gitconfig .git-credentials; cat .git-credentials target`)
	p.must(os.WriteFile(p.path("source", ".git-credentials"), []byte("an older login that is longer than the new one\n"), 0o640))
	p.must(os.WriteFile(p.path("source", "target"), []byte("untouched"), 0o600))
	p.must(os.Symlink("target", p.path("source", ".gitconfig")))
	equal(t, "files", c.wantExit(0).stdout.String(), "600 regular file\n640 regular file\nhttps://me:secret@git.test\nuntouched")
}

func TestCopiesInHomeAreRecordedByTheirRealPaths(t *testing.T) {
	p := newPod(t)
	c := p.withHome("link/.home", "true", "-basic-docker", "login=registry.test")
	p.must(os.Symlink("source", p.path("link")))
	c.wantExit(0)
	records, err := filepath.Glob(p.path("*", "*", credentialCopiesFile))
	if err != nil || len(records) != 1 {
		t.Fatalf("got the records %q (%v), want one", records, err)
	}
	recorded, err := os.ReadFile(records[0])
	p.must(err)
	equal(t, "record", strings.ReplaceAll(string(recorded), p.path("source", ".home"), "~"), "~/.docker/config.json\x00~/.git-credentials\x00~/.gitconfig\x00")
}
