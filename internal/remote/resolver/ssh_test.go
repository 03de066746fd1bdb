package resolver

import (
	"bytes"
	"context"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/fips140"
	"crypto/rand"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/knownhosts"
	corev1 "k8s.io/api/core/v1"

	"millrace/internal/network/egress"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

type sshKey struct {
	ssh.Signer

	pem string
}

func newSSHKey(seed byte) sshKey {
	key := ed25519.NewKeyFromSeed(bytes.Repeat([]byte{seed}, ed25519.SeedSize))
	return sshKey{must(ssh.NewSignerFromKey(key)), string(pem.EncodeToMemory(must(ssh.MarshalPrivateKey(key, ""))))}
}

var hostKey, userKey, otherKey, authorityKey = newSSHKey(1), newSSHKey(2), newSSHKey(3), newSSHKey(4)

// An sshServer runs git-upload-pack on loopback for the user git with userKey.
type sshServer struct {
	*catalog

	address, ref string
	logins       atomic.Int32 // the number of public keys that clients have offered
	rejectEnv    atomic.Bool
}

func newSSHServer(t *testing.T) *sshServer {
	t.Helper()
	listener := must(new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0"))
	s := &sshServer{catalog: newCatalog(t), address: listener.Addr().String()}
	s.ref = "git pathInRepo=t0 gitToken=login url=ssh://git@" + s.address + s.Dir
	config := &ssh.ServerConfig{PublicKeyCallback: func(conn ssh.ConnMetadata, key ssh.PublicKey) (*ssh.Permissions, error) {
		if s.logins.Add(1); conn.User() != "git" || !bytes.Equal(key.Marshal(), userKey.PublicKey().Marshal()) {
			return nil, errors.New("unknown key")
		}
		return &ssh.Permissions{}, nil
	}}
	certificate := &ssh.Certificate{Key: hostKey.PublicKey(), CertType: ssh.HostCert, ValidPrincipals: []string{"127.0.0.1"}, ValidBefore: ssh.CertTimeInfinity}
	equal(t, "sign", certificate.SignCert(rand.Reader, authorityKey), nil)
	config.AddHostKey(must(ssh.NewCertSigner(certificate, hostKey)))
	config.AddHostKey(must(ssh.NewSignerFromKey(must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))))) // an extra host key that is not in known_hosts
	config.AddHostKey(hostKey)
	var running sync.WaitGroup
	running.Go(func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			running.Go(func() { s.serveSSH(t, conn, config) })
		}
	})
	t.Cleanup(func() { _ = listener.Close(); running.Wait() })
	return s
}

func (s *sshServer) serveSSH(t *testing.T, conn net.Conn, config *ssh.ServerConfig) {
	t.Helper()
	defer conn.Close()
	_, channels, global, err := ssh.NewServerConn(conn, config)
	if err != nil {
		return
	}
	go ssh.DiscardRequests(global)
	for session := range channels {
		channel, requests, err := session.Accept()
		if err != nil {
			return
		}
		env := []string{"PATH=" + os.Getenv("PATH"), "GIT_CONFIG_NOSYSTEM=1"}
		for request := range requests {
			var variable struct{ Name, Value string }
			var command struct{ Line string }
			accepted := request.Type == "exec" || !s.rejectEnv.Load()
			_ = request.Reply(accepted, nil)
			if request.Type == "env" && accepted && ssh.Unmarshal(request.Payload, &variable) == nil {
				env = append(env, variable.Name+"="+variable.Value)
			} else if request.Type == "exec" && ssh.Unmarshal(request.Payload, &command) == nil {
				cmd := exec.CommandContext(t.Context(), "sh", "-c", command.Line)
				cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = filepath.Dir(s.Dir), env, channel, channel.Stderr()
				stdin := must(cmd.StdinPipe())
				go func() { _, _ = io.Copy(stdin, channel); _ = stdin.Close() }()
				_ = cmd.Run()
				_ = channel.Close()
			}
		}
	}
}

func (s *sshServer) entry(key sshKey) string {
	return knownhosts.Line([]string{s.address}, key.PublicKey())
}

// sshFixture returns a fixture whose egress policy permits the given hosts.
func sshFixture(t *testing.T, allowed ...string) *fixture {
	t.Helper()
	f := newFixture(t, nil)
	f.config.Dial = egress.NewTransport(must(egress.ParsePolicy(allowed)), egress.System()).Dial
	return f
}

func (f *fixture) sshSecret(key, knownHosts string) {
	f.objects["team/secrets/login"] = corev1.Secret{Data: map[string][]byte{corev1.SSHAuthPrivateKey: []byte(key), "known_hosts": []byte(knownHosts)}}
}

func TestGitResolverClonesOverSSH(t *testing.T) {
	s := newSSHServer(t)
	first := s.Git("rev-parse", "HEAD")
	second := s.publish("two")
	f := sshFixture(t, "127.0.0.1")
	f.sshSecret(userKey.pem, s.entry(hostKey))
	equal(t, "files", f.newRun().resolve(catalogRefs("gitToken=login url=ssh://"+s.address+s.Dir)...), twenty("two"))
	equal(t, "connections", s.logins.Load(), 1)
	equal(t, "source", f.resolves(strings.Replace(s.ref, "git@", "git:canary@", 1), "two"),
		fmt.Sprintf("git+ssh://git@%s%s sha1:%s t0", s.address, s.Dir, second))
	ref := s.ref + " cache=never"
	for _, setting := range []string{"uploadpack.allowFilter=false", "uploadpack.allowFilter=true", "uploadpackfilter.blob:limit.allow=false"} {
		s.Git(append([]string{"config"}, strings.Split(setting, "=")...)...)
		f.resolves(ref, "two")
		f.resolves(ref+" revision="+first, "one")
	}
	f.fails(ref+" revision=typo", `revision "typo" not found`)
	f.fails(ref+" revision="+strings.Repeat("1", 40), "commit not found")
	f.fails(s.ref+"';echo'", `repo';echo'' does not appear to be a git repository`)
	s.rejectEnv.Store(true)
	f.resolves(ref+" revision="+second, "two")
}

func TestGitResolverAcceptsSCPStyleURL(t *testing.T) {
	s, f := newSSHServer(t), newFixture(t, nil)
	f.config.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		equal(t, "address", address, "git.test:22")
		return new(net.Dialer).DialContext(ctx, network, s.address)
	}
	f.sshSecret(userKey.pem, knownhosts.Line([]string{"git.test"}, hostKey.PublicKey()))
	equal(t, "source", f.resolves(s.ref+" url=git@git.test:repo", "one"), "git+git@git.test:repo sha1:"+s.Git("rev-parse", "HEAD")+" t0")
}

func TestSSHCloneFailsUnlessKnownHostsTrustsTheHostKey(t *testing.T) {
	s, f := newSSHServer(t), sshFixture(t, "127.0.0.1")
	key := string(ssh.MarshalAuthorizedKey(hostKey.PublicKey()))
	p384 := must(ssh.NewPublicKey(&must(ecdsa.GenerateKey(elliptic.P384(), rand.Reader)).PublicKey))
	for knownHosts, want := range map[string]string{
		"":                                     "known_hosts has no key for [127.0.0.1]:",
		"other.test " + key:                    "known_hosts has no key",
		"canary":                               "known_hosts has an invalid line",
		s.entry(otherKey):                      "host key " + ssh.FingerprintSHA256(hostKey.PublicKey()) + " does not match",
		"@revoked * " + key + s.entry(hostKey): "is revoked",
		"@cert-authority " + s.entry(otherKey): "does not match",
		knownhosts.Line([]string{s.address}, p384): "no host key of a type",
	} {
		f.sshSecret(userKey.pem, knownHosts)
		f.fails(s.ref, want)
	}
	equal(t, "keys offered to an unverified server", s.logins.Load(), 0)
	for _, knownHosts := range []string{
		"# comment\n\n" + s.entry(otherKey) + "\n" + s.entry(hostKey),
		hashHostname(knownhosts.Normalize(s.address)) + " " + key,
		"\n@cert-authority " + s.entry(authorityKey),
	} {
		f.sshSecret(userKey.pem, knownHosts)
		f.resolves(s.ref, "one")
	}
}

func hashHostname(name string) (hashed string) {
	fips140.WithoutEnforcement(func() { hashed = knownhosts.HashHostname(name) })
	return hashed
}

func TestSSHKeyComesFromSecretOrControllerHome(t *testing.T) {
	s, f := newSSHServer(t), sshFixture(t, "127.0.0.1")
	f.fails(s.ref+" gitToken=", "an SSH URL needs a private key")
	for key, want := range map[string]string{
		otherKey.pem:         `rejected the SSH key of user "git"`,
		"PRIVATE KEY canary": "private key is invalid",
		"":                   `cannot read an SSH private key from "ssh-privatekey" of the Secret team/login`,
	} {
		f.sshSecret(key, s.entry(hostKey))
		f.fails(s.ref, want)
	}

	t.Setenv("HOME", t.TempDir())
	f.config.SSH = DefaultSSHFiles()
	f.config.SSH.KnownHosts = f.config.SSH.KnownHosts[:1] // Ignore the system-wide known_hosts of the test machine.
	install := func(name, content string) {
		dir := filepath.Join(os.Getenv("HOME"), ".ssh")
		equal(t, "write", errors.Join(os.MkdirAll(dir, 0o700), os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600)), nil)
	}
	install("id_ed25519", userKey.pem)
	f.sshSecret("", s.entry(hostKey))
	f.fails(s.ref, "known_hosts has no key") // The Secret's known_hosts is ignored when the controller's own key is used.
	install("known_hosts", s.entry(hostKey))
	f.resolves(s.ref+" gitToken=", "one")
	f.sshSecret(userKey.pem, "")
	f.resolves(s.ref, "one")
}

func TestSSHFollowsTheEgressPolicy(t *testing.T) {
	s := newSSHServer(t)
	for _, allowed := range [][]string{nil, {"git.test"}} {
		f := sshFixture(t, allowed...)
		f.sshSecret(userKey.pem, s.entry(hostKey))
		f.fails(s.ref, "--resolver-allowed-hosts")
	}
	equal(t, "logins", s.logins.Load(), 0)
}

func TestSilentSSHServerTimesOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, nil)
		f.config.Dial = func(context.Context, string, string) (net.Conn, error) {
			client, _ := net.Pipe()
			return client, nil
		}
		f.sshSecret(userKey.pem, knownhosts.Line([]string{"git.test"}, hostKey.PublicKey()))
		f.fails(cloneRef+" gitToken=login url=git@git.test:repo", "timed out after 1m0s")
	})
}
