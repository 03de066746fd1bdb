package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"millrace/test/util/require"
)

func TestUsersAndHostsStayVisibleOnlyUnderSuchAName(t *testing.T) {
	for variable, visible := range map[string]bool{
		"GIT_USER=ci-builder": true, "U..username=first.last@example.com": true, "USERNAME=myorg+robot": true, "DB_HOST=10.0.0.12:5432": true,
		"REGISTRY=123456789012.dkr.ecr.eu-west-1.amazonaws.com/team": true, "API_URL=https://git.example.com/": true, "AWS_REGION=eu-west-1": true,
		`USER=corp\me@example.test`: true, "DB_USER=svc0042x": true, "known_hosts=any key": true, "database=orders": true, "pullPolicy=IfNotPresent": true,
		"PASSWORD=ci-builder": false, "U..password=ci-builder": false, "LOGIN=ci-builder": false, "USERNAME=ghp_0123456789abcdef": false,
		"USER=builder:banana": false, "SERVER=0123456789abcdef0123": false, "HOST=https://ci:banana@example.com": false,
		"WEBHOOK_URL=https://hooks.example.com/team/alerts": false, "WEBHOOK_URL=https://eo3x9k2m.example.com": false,
	} {
		known := newSecrets("")
		known.addVariables([]string{variablePrefix + "1_" + variable})
		if _, value, _ := strings.Cut(variable, "="); (maskWhole(known.matcher(), value) == value) != visible {
			t.Errorf("%s: visible should be %t", variable, visible)
		}
	}
}

func TestWithAllNothingInASecretIsPublic(t *testing.T) {
	known := newSecrets("")
	known.public.disabled = true
	known.add("/config", "server: https://k8s.example.com:6443\n"+certificate)
	known.addFile("/ssh/known_hosts", knownHosts)
	known.addFile("/git/username", "release-bot")
	for line := range strings.Lines("server: https://k8s.example.com:6443\nrelease-bot\n" + certificate + knownHosts) {
		require.Equal(t, maskWhole(known.matcher(), line), "***\n")
	}
}

const (
	certificate = "-----BEGIN CERTIFICATE-----\nMIIBszCCAVmgAwIBAgIUQ2VydGlmaWNhdGVCb2R5MTIzNDU2\n-----END CERTIFICATE-----\n"
	knownHosts  = "# git.example.com:22 SSH-2.0-OpenSSH_9.2\ngit.example.com ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIE1hZGVVcEhvc3RLZXk\n"
	keyHeader   = "-----BEGIN OPENSSH PRIVATE KEY-----\nb3BlbnNzaC1rZXktdjEAAAAABG5vbmUAAAAEbm9uZQAAAAAAAAABAAAAMwAAAAtzc2gtZW\n"
	keyFooter   = "ECAwQF\n-----END OPENSSH PRIVATE KEY-----\n"
)

func TestPublicLinesOfASecretFileStayVisible(t *testing.T) {
	const public = "apiVersion: v1\nkind: Config\ncontexts:\n- name: production-eu\n  server: https://k8s.example.com:6443\n[profile]\n" + certificate
	secret := []string{"pin: banana", "correct horse battery", "name: Zq7t0kenZq7", "MIIBcHJpdmF0ZUtleUJvZHkxMjM0NTY3OA"}
	m := matcherFor(public + strings.Join(secret, "\n"))
	for line := range strings.Lines(public) {
		require.Equal(t, maskWhole(m, line), line)
	}
	for _, line := range secret {
		require.Equal(t, maskWhole(m, line), "***")
	}
	require.Equal(t, matcherFor(certificate, knownHosts).patterns, nil)
	require.Equal(t, maskWhole(matcherFor("[password]"), "[password]"), "***")
}

// Libraries have keys and configuration files in their test data.
func TestCacheIsRefusedOnlyForTheTasksOwnKey(t *testing.T) {
	own, other := keyHeader+strings.Repeat("T3duS2V5Qm9keTEyMzQ1Njc4OQ\n", 20)+keyFooter, keyHeader+strings.Repeat("QW5vdGhlcktleUJvZHkxMjM0NQ\n", 20)+keyFooter
	const login = `{"auths":{"https://index.docker.io/v1/":{"auth":"`
	known := newSecrets("")
	known.patternsOf = patternsInFiles
	known.add("/ssh/key", own)
	known.add("$CONFIG", login+inBase64("ci:Zq7t0ken")+`"}}}`)
	dir := t.TempDir()
	for content, want := range map[string]string{
		other + inBase64(other) + inBase64(login+"YTpi"): "", own: "If key holds no secret", inBase64("x" + own): "is in file",
		"T3duS2V5Qm9keTEyMzQ1Njc4OQ": "is in file", "password=Zq7t0ken": "is in file", inBase64("me:Zq7t0ken"): "is in file",
	} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, "file"), []byte(content), 0o600))
		for _, onlyNamed := range []bool{false, true} {
			err := scanFiles(known, dir, filesOf([]string{dir, `"file"`}, onlyNamed))
			if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
				t.Errorf("a file with %q: got %v, want %q", content, err, want)
			}
		}
	}
}

func TestCommonWordStaysVisibleUnlessItIsAPassword(t *testing.T) {
	for variable, visible := range map[string]bool{
		"ACCOUNT=service": true, "MODE=Service": true, "TIER=STANDARD": true, "SSLMODE=require": true, "PARTITION_KEY=service": true,
		"PASSWORD=service": false, "DB_PW=service": false, "A..token=service": false, "API_KEY=service": false, "MODE=sErViCe": false, "VALUE=qzkxwvbn": false,
	} {
		known := newSecrets("")
		known.addVariables([]string{variablePrefix + "1_" + variable})
		if _, value, _ := strings.Cut(variable, "="); (maskWhole(known.matcher(), value) == value) != visible {
			t.Errorf("%s: visible should be %t", variable, visible)
		}
	}
	const line = "starting the service"
	for content, want := range map[string]string{
		"service\n": line, "Zq7t0ken\nservice\n": line, "roles:\n- service\n": line, `{"key": "service"}`: line, "auth: service\nport: 1": line,
		"user: me\npassword: service\n": "starting the ***", "https://me:service@host": "starting the ***",
	} {
		known := newSecrets("")
		known.addFile("/var/run/secrets/config", content)
		if got := maskWhole(known.matcher(), line); got != want {
			t.Errorf("with the file %q, the log has %q", content, got)
		}
	}
	all := newSecrets("")
	all.public.disabled = true
	all.addFile("/account", "service")
	require.Equal(t, maskWhole(all.matcher(), line), "starting the ***")
	require.Equal(t, slices.IsSorted(all.public.commonWords()), true)
}
