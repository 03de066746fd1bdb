package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// secret writes the files of a mounted Secret into the fake pod.
func (p *pod) secret(name string, keys map[string]string) {
	p.t.Helper()
	writeSecret(p.t, p.path("secrets"), name, keys)
}

// withCredentials adds a step that has the credential flags and a HOME directory inside the fake pod.
func (p *pod) withCredentials(line string, flags ...string) *container {
	p.t.Helper()
	p.must(os.MkdirAll(p.path("home"), 0o755))
	c := p.sh(line, append([]string{"-creds_dir", p.path("creds"), "-creds_secrets_dir", p.path("secrets")}, flags...)...)
	c.Env = append(os.Environ(), "HOME="+p.path("home"))
	return c
}

// The entrypoint writes credentials in the same file formats as Tekton (rule 16 in doc.go).
func TestCredentialFilesMatchTekton(t *testing.T) {
	p := newPod(t)
	p.secret("login", map[string]string{"username": "me\n", "password": "p@ss/word\n"})
	p.secret("key", map[string]string{"ssh-privatekey": "PRIVATE\n", "known_hosts": "github.com ssh-rsa AAAA"})
	p.secret("other-key", map[string]string{"ssh-privatekey": "OTHER\n"})
	p.secret("config", map[string]string{".dockerconfigjson": `{"auths":{"a.example":{"auth":"QQ=="},"b.example":{"auth":"old"}},"credsStore":"x"}`})
	p.secret("cfg", map[string]string{".dockercfg": `{"c.example":{"auth":"Qw=="},"a.example":{"auth":"older"}}`})
	p.withCredentials("stat -c %a "+p.path("home", ".ssh", "id_key"),
		"-basic-git", "login=https://github.com", "-ssh-git", "key=github.com", "-ssh-git", "other-key=git.example:2222",
		"-docker-config", "config", "-docker-cfg", "cfg", "-basic-docker", "login=b.example").wantExit(0)
	equal(t, "mode of a key", p.steps[0].stdout.String(), "600\n")
	for _, home := range []string{"home", "creds"} {
		for file, want := range map[string]string{
			".gitconfig":       "[credential]\n\thelper = store\n[credential \"https://github.com\"]\n\tusername = me\n",
			".git-credentials": "https://me:p%40ss%2Fword@github.com\n",
			".ssh/id_key":      "PRIVATE\n",
			".ssh/config": "Host github.com\n    HostName github.com\n    Port 22\n    IdentityFile " + p.path("creds", ".ssh", "id_key") + "\n" +
				"Host git.example\n    HostName git.example\n    Port 2222\n    IdentityFile " + p.path("creds", ".ssh", "id_other-key") + "\n",
			".ssh/known_hosts": "github.com ssh-rsa AAAA",
			".docker/config.json": `{"auths":{"a.example":{"auth":"QQ=="},"b.example":{"username":"me","password":"p@ss/word",` +
				`"auth":"bWU6cEBzcy93b3Jk","email":"not@val.id"},"c.example":{"auth":"Qw=="}}}`,
		} {
			equal(t, home+"/"+file, p.read(home, file), want)
		}
	}
}

func TestGitCredentialsCanBeScopedToARepository(t *testing.T) {
	p := newPod(t)
	p.secret("repo", map[string]string{"username": `corp\me`, "password": "one"})
	p.secret("host", map[string]string{"username": "a#b", "password": "two"})
	p.secret("key", map[string]string{"ssh-privatekey": "PRIVATE"})
	p.withCredentials("true", "-basic-git", "repo=https://git.test/org/one", "-basic-git", "host=https://git.test",
		"-basic-git", "host=https://git.test/org/one", "-basic-git", "host=::", "-ssh-git", "key=https://git.test",
		"-ssh-git", "key=git.test:2222/org/two").wantExit(0).wantStderr("an earlier secret").wantStderr("not a URL").wantStderr("not an SSH host")
	equal(t, "logins", p.read("home", ".git-credentials"), "https://a%23b:two@git.test\nhttps://corp%5Cme:one@git.test/org/one\n")
	equal(t, "git config", p.read("home", ".gitconfig"), `[credential]
	helper = store
[credential "https://git.test/org/one"]
	username = corp\\me
	useHttpPath = true
[credential "https://git.test"]
	username = "a#b"
[url "git@git.test--org--two:org/two.git"]
	insteadOf = git@git.test:org/two.git
[url "ssh://git.test--org--two/org/two.git"]
	insteadOf = ssh://git.test:2222/org/two.git
`)
	equal(t, "ssh config", p.read("home", ".ssh", "config"),
		"Host git.test--org--two\n    HostName git.test\n    Port 2222\n    IdentityFile "+p.path("creds", ".ssh", "id_key")+"\n")
}

func TestMountedCredentialsAreCopiedToHome(t *testing.T) {
	p := newPod(t)
	p.must(os.MkdirAll(p.path("creds", ".ssh", "..data"), 0o755))
	p.must(os.WriteFile(p.path("creds", ".ssh", "..data", "key"), []byte("PRIVATE"), 0o644))
	p.must(os.Symlink("..data/key", p.path("creds", ".ssh", "key")))
	c := p.withCredentials("cd ~/.ssh; ls -A; cat key").wantExit(0)
	equal(t, "files in HOME", c.stdout.String(), "key\nPRIVATE")
}

func TestSSHCredentialCreatesOnlyTheSSHDirectoryInHome(t *testing.T) {
	p := newPod(t)
	p.secret("key", map[string]string{"ssh-privatekey": "PRIVATE"})
	p.withCredentials("true", "-ssh-git", "key=github.com").wantExit(0)
	p.withCredentials("true").wantExit(0)
	found, err := filepath.Glob(p.path("home", ".*"))
	p.must(err)
	equal(t, "files", strings.Join(found, " "), p.path("home", ".ssh"))
}

func TestUnwritableHomeDoesNotFailStep(t *testing.T) {
	p := newPod(t)
	p.secret("login", map[string]string{"username": "me", "password": "x"})
	c := p.withCredentials("cat "+p.path("creds", ".git-credentials"), "-basic-git", "login=https://github.com")
	p.must(os.RemoveAll(p.path("home")))
	p.must(os.WriteFile(p.path("home"), nil, 0o644))
	c.wantExit(0).wantStderr("credentials are in ")
	equal(t, "credentials", c.stdout.String(), "https://me:x@github.com\n")
}

func TestErrorsDoNotLeakSecrets(t *testing.T) {
	const canary = "canary-5b1c"
	for flag, keys := range map[string]map[string]string{
		"-basic-git":     {"username": canary},
		"-basic-docker":  {"username": "a\n" + canary, "password": canary},
		"-ssh-git":       {"known_hosts": canary},
		"-docker-config": {".dockerconfigjson": `{"auths":"` + canary + `"}`},
		"-docker-cfg":    {".dockercfg": canary},
	} {
		p := newPod(t)
		p.secret("s", keys)
		value := "s"
		if !strings.HasPrefix(flag, "-docker-") {
			value = "s=https://example.com"
		}
		c := p.withCredentials("true", flag, value).wantExit(0).wantStderr("skipping secret s")
		message, err := os.ReadFile(c.message)
		p.must(err)
		if strings.Contains(c.stderr.String()+string(message), canary) {
			t.Errorf("%s leaked the secret: %s%s", flag, c.stderr, message)
		}
	}
}

func TestSecretNamesRejectPathTraversal(t *testing.T) {
	for _, value := range []string{"../x=https://a.example", "..=https://a.example", "=https://a.example", "x", "x="} {
		newPod(t).withCredentials("true", "-basic-git", value).wantExit(exitUsage)
	}
	newPod(t).withCredentials("true", "-docker-cfg", "a/b").wantExit(exitUsage)
}

func TestParseHostPortDefaultsTo22AndRejectsInvalidHosts(t *testing.T) {
	for text, want := range map[string]string{
		"github.com": "github.com 22", "host:2222": "host 2222", "*.example.com": "*.example.com 22",
		"[::1]:2222": "::1 2222", "[::1]": "::1 22", "2001:db8::1": "2001:db8::1 22",
		":": "", "": "", "host:": "", "host:ssh": "", "host:99999": "", "[::1": "", "[::1]x": "", "a b": "", "a#b": "", "a\nb": "", `"a"`: "",
	} {
		host, port, ok := parseHostPort(text)
		if got := host + " " + port; ok != (want != "") || ok && got != want {
			t.Errorf("%q is %s, %t; want %q", text, got, ok, want)
		}
	}
}
