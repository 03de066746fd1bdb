package resolver

import (
	"cmp"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/rsa"
	"encoding/pem"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"golang.org/x/crypto/ssh"
)

// startSSHD listens on a loopback port, and runs OpenSSH's sshd in inetd mode for each connection. It returns sshd's config directory and the port.
func startSSHD(t *testing.T, files map[string]string) (dir, port string) {
	t.Helper()
	sshd, err := exec.LookPath(cmp.Or(os.Getenv("SSHD"), "sshd"))
	if err != nil && os.Getenv("SSHD") == "" {
		t.Skip("needs OpenSSH's sshd on the PATH or in SSHD; make test sets SSHD")
	}
	equal(t, "sshd", err, nil)
	dir = t.TempDir()
	files["config"] = strings.ReplaceAll("HostKey @/ed25519\nHostKey @/rsa\nHostCertificate @/cert\nAuthorizedKeysFile @/authorized\n", "@", dir) +
		"StrictModes no\nUsePAM no\nAcceptEnv GIT_PROTOCOL\nPermitUserRC no\nDisableForwarding yes\n"
	for name, content := range files {
		equal(t, "write", os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600), nil)
	}
	listener := must(new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0"))
	var running sync.WaitGroup
	running.Go(func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			running.Go(func() {
				socket := must(conn.(*net.TCPConn).File())
				defer func() { _, _ = socket.Close(), conn.Close() }()
				cmd := exec.CommandContext(t.Context(), sshd, "-i", "-e", "-f", filepath.Join(dir, "config"))
				cmd.Stdin, cmd.Stdout = socket, socket
				_ = cmd.Run()
			})
		}
	})
	t.Cleanup(func() { _ = listener.Close(); running.Wait() })
	_, port, _ = net.SplitHostPort(listener.Addr().String())
	return dir, port
}

// The test connects to a real sshd with each known_hosts file, and compares the resolver's verdict with that of `ssh`.
func TestResolverInterpretsKnownHostsFilesAsOpenSSHDoes(t *testing.T) {
	line := func(key ssh.PublicKey) string { return string(ssh.MarshalAuthorizedKey(key)) }
	rsaKey, staleKey := must(rsa.GenerateKey(rand.Reader, 2048)), must(rsa.GenerateKey(rand.Reader, 2048))
	certificate := &ssh.Certificate{Key: hostKey.PublicKey(), CertType: ssh.HostCert, ValidPrincipals: []string{"localhost"}, ValidBefore: ssh.CertTimeInfinity}
	equal(t, "sign", certificate.SignCert(rand.Reader, authorityKey), nil)
	_, private, _ := ed25519.GenerateKey(rand.Reader) // The key is random because it grants a real login.
	identity := string(pem.EncodeToMemory(must(ssh.MarshalPrivateKey(private, ""))))
	dir, port := startSSHD(t, map[string]string{
		"ed25519": hostKey.pem, "rsa": string(pem.EncodeToMemory(must(ssh.MarshalPrivateKey(rsaKey, "")))), "cert": line(certificate),
		"authorized": line(must(ssh.NewPublicKey(private.Public()))), "identity": identity,
	})
	login, repository := must(user.Current()).Username+"@localhost", newCatalog(t)
	expand := strings.NewReplacer("HOST", "[localhost]:"+port, "PORT", port, "HASHED", hashHostname("[localhost]:"+port),
		"KEY", line(hostKey.PublicKey()), "OTHER", line(otherKey.PublicKey()), "AUTHORITY", line(authorityKey.PublicKey()),
		"STALE", line(must(ssh.NewPublicKey(&staleKey.PublicKey))), "RSA", line(must(ssh.NewPublicKey(&rsaKey.PublicKey))))
	const both, neither, onlyMillrace = "true true", "false false", "false true"
	for file, want := range map[string]string{
		"HOST KEY": both, "HOST RSA": both, "HASHED KEY": both, "[LocalHost]:PORT KEY": both, "other,[local*]:PORT KEY": both,
		"HOST STALE HOST KEY": both, "HOST RSA @revoked * RSA HOST KEY": both, "other ssh-rsa malformed\nHOST KEY": both,
		"localhost KEY": both, "* KEY": both, "@cert-authority * AUTHORITY": both, "@cert-authority * OTHER HOST KEY": both,
		"@revoked other KEY HOST KEY": both,

		"": neither, "other KEY": neither, "HOST OTHER": neither, "HOST OTHER localhost RSA": neither, "[localhost]:1 KEY": neither,
		"*,!*localhost* KEY": neither, "@revoked * KEY HOST KEY": neither, "@cert-authority other AUTHORITY": neither,
		"@revoked * AUTHORITY @cert-authority * AUTHORITY": neither, "HOST AUTHORITY": neither,

		"HOST OTHER HOST RSA": onlyMillrace, // Unlike ssh, Millrace accepts a valid RSA key even if the ed25519 key is stale, as release 0.3.0 did.
	} {
		knownHosts := expand.Replace(file)
		equal(t, "write", os.WriteFile(filepath.Join(dir, "known_hosts"), []byte(knownHosts), 0o600), nil)
		sshErr := exec.CommandContext(t.Context(), "ssh", "-F", "none", "-4", "-p", port, "-i", filepath.Join(dir, "identity"), "-oBatchMode=yes",
			"-oStrictHostKeyChecking=yes", "-oUpdateHostKeys=no", "-oIdentityAgent=none", "-oGlobalKnownHostsFile=none",
			"-oUserKnownHostsFile="+filepath.Join(dir, "known_hosts"), login, "true").Run()
		f := sshFixture(t, "localhost", "127.0.0.1")
		f.sshSecret(identity, knownHosts)
		data, outcome := f.start(fmt.Sprintf("git pathInRepo=t0 gitToken=login url=ssh://%s:%s%s", login, port, repository.Dir))()
		if got := fmt.Sprint(sshErr == nil, data == "one"); got != want {
			t.Errorf("%q: OpenSSH and Millrace accept it: %s, want %s (%v, %v)", file, got, want, sshErr, outcome.Err)
		}
	}
}
