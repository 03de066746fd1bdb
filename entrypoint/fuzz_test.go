package main

import (
	"encoding/json"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// FuzzReference checks that a valid result reference resolves to a file inside a step's results directory.
func FuzzReference(f *testing.F) {
	for _, seed := range []string{"step-a/r", "step-a/r[0]", "../x", "a/..", "a/b/c", "a/[0]", "/r", "a/", "./r", "a/r[../../x]", "a\x00/r"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, ref string) {
		if validateResultRef(ref) != nil {
			return
		}
		whole, _, _ := strings.Cut(ref, "[")
		container, result, _ := strings.Cut(whole, "/")
		if container == ".." || strings.Contains(container, "/") {
			t.Fatalf("%q is of the step %q", ref, container)
		}
		const base = "/tekton/steps"
		at := filepath.Join(base, container, "results", result)
		if rel, err := filepath.Rel(base, at); err != nil || strings.Count(rel, "/") != 2 || !filepath.IsLocal(rel) {
			t.Errorf("%q is read at %s", ref, at)
		}
	})
}

// FuzzConditions compares the evaluation of literal when expressions with a simple reference implementation.
func FuzzConditions(f *testing.F) {
	for _, seed := range []string{
		`[{"input":"a","operator":"in","values":["a"]}]`,
		`[{"input":"ab","operator":"notin","values":["ab",""]}]`,
		`[{"operator":"in"}]`, `[{"input":"$(m=s/r)","operator":"in"}]`, `{}`, `null`, `[null]`,
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, raw string) {
		conditions, err := parseWhen(raw, "m")
		if err != nil {
			return
		}
		want := true
		for _, c := range conditions {
			words := func(t resultTemplate) (text string, pure bool) {
				for _, p := range t {
					if p.Ref != "" {
						return "", false
					}
					text += p.Text
				}
				return text, true
			}
			input, pure := words(c.Input)
			var values []string
			for _, v := range c.Values {
				value, alone := words(v)
				values, pure = append(values, value), pure && alone
			}
			if !pure {
				return
			}
			want = want && slices.Contains(values, input) == (c.Operator == "in")
		}
		if holds, err := (&resultSubstituter{whenExpressions: conditions, results: &newStepRunner().results}).evaluateAllWhen(); err != nil || holds != want {
			t.Errorf("%s: %t, %v; want %t", raw, holds, err, want)
		}
	})
}

// FuzzPart checks that extracting an array element or object field from a JSON step result gives the same value as encoding/json.
func FuzzPart(f *testing.F) {
	for raw, key := range map[string]string{`["a"]`: "0", `{"0":"a"}`: "0", `{"k":"v"}`: "k", `[`: "0", `["a",1]`: "0", `null`: "0"} {
		f.Add(raw, key)
		f.Add(" "+raw, key)
	}
	s := stepLayout{runDir: f.TempDir(), stepContainers: []string{"step-a"}}
	dir, _ := s.stepResultsDir("step-a")
	must(f, os.MkdirAll(dir, 0o755))
	f.Fuzz(func(t *testing.T, raw, key string) {
		if strings.ContainsAny(key, "[]*") || key == "" || raw == "" || len(raw) > maxCommandMessageBytes {
			return
		}
		must(t, os.WriteFile(filepath.Join(dir, "r"), []byte(raw), 0o644))
		got, err := (&resultSubstituter{results: &resultStore{layout: &s}}).resolveRef("step-a/r[" + key + "]")
		var array []string
		var object map[string]string
		isArray, isObject := json.Unmarshal([]byte(raw), &array) == nil, json.Unmarshal([]byte(raw), &object) == nil
		switch {
		case err == nil && !isArray && !isObject:
			t.Errorf("%q of %q is %q", key, raw, got)
		case err == nil && isObject && object != nil && object[key] != got:
			t.Errorf("%q of %q is %q", key, raw, got)
		case err == nil && isArray && array != nil && !slices.Contains(array, got):
			t.Errorf("%q of %q is %q", key, raw, got)
		case err != nil && isObject && object != nil:
			if _, there := object[key]; there {
				t.Errorf("%q of %q: %v", key, raw, err)
			}
		}
	})
}

// FuzzGitCredentials checks that an untrusted URL, username or password cannot inject lines into Git's configuration files.
func FuzzGitCredentials(f *testing.F) {
	f.Add("https://github.com", "me", "p@ss:w/rd#")
	f.Add("https://x\"]\n[core]\n\tsshCommand = evil", "me", "pw")
	f.Add("ssh://host", "a\nb", "c")
	f.Add("https://user@host/path?q#f", "ü", "\\\"")
	f.Add("host:8443", "me", "pw")
	f.Add("a b", "me", "pw")
	f.Add("//host", "", "")
	f.Fuzz(func(t *testing.T, at, user, password string) {
		if strings.ContainsRune(at, 0) {
			return // A command-line argument cannot contain NUL.
		}
		secrets := t.TempDir()
		writeSecret(t, secrets, "s", map[string]string{"username": user, "password": password})
		var c credentialConfig
		c.secretsDir, c.outputDir = secrets, t.TempDir()
		if secretURLFlag(&c.basicGitSecrets)("s="+at) != nil {
			return
		}
		files := credentialFiles{}
		if c.addGitFiles(files); len(files) == 0 {
			return
		}
		config, logins := files[".gitconfig"], files[".git-credentials"]
		if lines := strings.Split(strings.TrimSuffix(logins, "\n"), "\n"); len(lines) != 1 {
			t.Fatalf("%d lines of logins: %q", len(lines), logins)
		}
		read, err := url.Parse(strings.TrimSuffix(logins, "\n"))
		if err != nil {
			t.Fatalf("git cannot read %q: %v", logins, err)
		}
		pass, _ := read.User.Password()
		if want := strings.TrimRight(user, "\r\n"); read.User.Username() != want || pass != password && pass != strings.TrimRight(password, "\r\n") {
			t.Errorf("%q, %q became %q", user, password, logins)
		}
		if n := strings.Count(strings.TrimSuffix(config, "\tuseHttpPath = true\n"), "\n"); n != 4 {
			t.Errorf("%d lines of configuration: %q", n, config)
		}
	})
}

// FuzzSSHConfig checks that the host in a Secret's annotation cannot inject directives into the SSH configuration.
func FuzzSSHConfig(f *testing.F) {
	for _, seed := range []string{"github.com", "host:2222", "host/org/repo", "host/a\nb c", "a\n    ProxyCommand evil",
		"a b", "*", "host\tProxyCommand", "[::1]:22", ":", "!x", "h#x", "\"x\""} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, host string) {
		secrets := t.TempDir()
		writeSecret(t, secrets, "s", map[string]string{"ssh-privatekey": "key", "known_hosts": "known"})
		c := credentialConfig{secretsDir: secrets, outputDir: "/tekton/creds"}
		if strings.ContainsRune(host, 0) || secretURLFlag(&c.sshGitSecrets)("s="+host) != nil {
			return
		}
		files := credentialFiles{}
		c.addSSHFiles(files)
		for path, content := range files {
			if !filepath.IsLocal(path) {
				t.Errorf("written to %s", path)
			}
			if path != filepath.Join(".ssh", "config") {
				continue
			}
			var words []string
			for line := range strings.Lines(content) {
				fields := strings.Fields(line)
				if len(fields) != 2 {
					t.Fatalf("%q has the line %q", host, line)
				}
				words = append(words, fields[0])
			}
			if got := strings.Join(words, " "); got != "Host HostName Port IdentityFile" {
				t.Errorf("%q sets %s", host, got)
			}
		}
	})
}

func writeSecret(tb testing.TB, dir, secret string, keys map[string]string) {
	tb.Helper()
	must(tb, os.MkdirAll(filepath.Join(dir, secret), 0o755))
	for key, value := range keys {
		must(tb, os.WriteFile(filepath.Join(dir, secret, key), []byte(value), 0o644))
	}
}
