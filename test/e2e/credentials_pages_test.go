//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/types"
	"golang.org/x/crypto/bcrypt"
	"golang.org/x/crypto/ssh"

	"millrace/test/util/remotes"
	"millrace/test/util/testcluster"
	"millrace/test/util/testimage"
)

// Two docs pages need a git server and a registry. The test starts those servers and runs the pages' commands. The servers use plain
// HTTP, because the installed controller would not trust their certificates.
func TestResolverAndCredentialPagesWork(t *testing.T) {
	cli, env := program(t), startPrivateServers(t)
	newSpace(t).allowPlainHTTP()
	t.Run("resolvers", func(t *testing.T) {
		t.Parallel()
		t.Cleanup(func() { deleteNamespaceAndWait(t, "shared-tasks") })
		newPageShell(t, cli, env...).follow("use/resolvers.md")
		newPageShell(t, cli, env...).follow("../test/e2e/walkthroughs/servers/resolvers.md")
	})
	t.Run("credentials", func(t *testing.T) {
		t.Parallel()
		loadClientImages(t)
		shell := newPageShell(t, cli, env...)
		shell.follow("guides/credentials.md")
		// Check the pod's imagePullSecrets directly. The run would succeed without them, because the node pulls all images from a mirror that needs no login.
		s := space{t, shell.namespace}
		s.expectOutput(s.must("get", "pods", "-l", "tekton.dev/task=private-image", "-o", "jsonpath={.items[*].spec.imagePullSecrets[*].name}"),
			"registry-login")
	})
}

// startPrivateServers serves an example Task from git, HTTP and registry servers. It returns the environment variables that the docs' commands need.
func startPrivateServers(t *testing.T) []string {
	t.Helper()
	task, err := os.ReadFile("../../examples/shared-task.yaml")
	noError(t, err)
	host := remotes.New(t)
	host.Commit(map[string]string{"tasks/shared-task.yaml": string(task)})
	host.Push("tasks", remotes.Layer{Kind: "task", Name: "greet", Content: string(task)})
	private, registry := serveOnNode(t, remotes.RequireLogin("git", "canary", host)), startRegistryWithBundle(t, host)
	sshHost, sshDir := serveGitOverSSH(t, host.Dir)
	web := serveOnNode(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(task) }))
	return []string{
		"REPO_URL=http://" + serveOnNode(t, host) + "/repo", "TASK_URL=http://" + web + "/shared-task.yaml", "HUB_URL=http://" + serveOnNode(t, fakeHub()),
		"GIT_SERVER=http://" + private, "PRIVATE_REPO_URL=http://" + private + "/repo", "GIT_USER=git", "GIT_TOKEN=canary",
		"SSH_HOST=" + sshHost, "SSH_REPO_URL=ssh://git@" + sshHost + "/repo", "SSH_KEY=" + sshDir + "/key", "KNOWN_HOSTS=" + sshDir + "/known_hosts",
		"REGISTRY=" + registry, "REGISTRY_USER=ci", "REGISTRY_PASSWORD=canary",
		"PRIVATE_REPOSITORY=" + registry + "/ci/tasks", "PRIVATE_IMAGE=" + registry + "/ci/tools:1",
	}
}

func noError(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// fakeHub imitates the Artifact Hub API. It serves a stub git-clone Task with the same required param and workspace as the real one.
func fakeHub() http.Handler {
	const task = `{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: git-clone},
  spec: {params: [{name: url}], workspaces: [{name: output}], steps: [{name: clone, image: busybox, command: [echo, $(params.url)]}]}}`
	const path = "/api/v1/packages/tekton-task/tekton-catalog-tasks/git-clone"
	mux := http.NewServeMux()
	mux.HandleFunc(path, func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `{"available_versions": [{"version": "0.9.0"}, {"version": "0.10.0"}]}`)
	})
	mux.HandleFunc(path+"/0.10.0", func(w http.ResponseWriter, _ *http.Request) {
		if err := json.NewEncoder(w).Encode(map[string]map[string]string{"data": {"manifestRaw": task}}); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	return mux
}

// startRegistryWithBundle starts a password-protected registry and returns its address. It copies the Tekton bundle "tasks" from the
// fake server host into the new registry, as ci/tasks:1.
func startRegistryWithBundle(t *testing.T, host *remotes.Host) string {
	t.Helper()
	unpack := exec.CommandContext(t.Context(), "bash", "-ec",
		`cd ../..; mkdir -p .build; . test/e2e/lib.sh; unpack_registry >&2; printf %s "$DOCKER_REGISTRY"`)
	unpack.Stderr = os.Stderr
	path, err := unpack.Output()
	noError(t, err)
	t.Setenv("DOCKER_REGISTRY", string(path))
	password, err := bcrypt.GenerateFromPassword([]byte("canary"), bcrypt.MinCost)
	noError(t, err)
	registry := startRegistry(t, 5012, "", "htpasswd: {realm: test, path: users}", map[string][]byte{"users": fmt.Appendf(nil, "ci:%s\n", password)})

	source := httptest.NewServer(host)
	defer source.Close()
	from, fromErr := name.NewTag(source.Listener.Addr().String() + "/tasks")
	to, toErr := name.NewTag(registry.host + "/ci/tasks:1")
	noError(t, fromErr, toErr)
	bundle, err := remote.Image(from)
	noError(t, err)
	transport := &http.Transport{DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
		return testcluster.InNodeNetwork(func() (net.Conn, error) { return new(net.Dialer).DialContext(ctx, network, address) })
	}}
	defer transport.CloseIdleConnections()
	eventually(t, "the registry to listen", func() bool {
		conn, err := transport.DialContext(t.Context(), "tcp", registry.host)
		return err == nil && conn.Close() == nil
	})
	noError(t, remote.Write(to, bundle, remote.WithTransport(transport), remote.WithAuth(&authn.Basic{Username: "ci", Password: "canary"})))
	return registry.host
}

// serveGitOverSSH serves one repository to the SSH user "git". It returns host:port, and a directory with the client's files "key" and "known_hosts".
func serveGitOverSSH(t *testing.T, repository string) (address, dir string) {
	t.Helper()
	newKey := func() (ssh.Signer, []byte) {
		_, key, keyErr := ed25519.GenerateKey(rand.Reader)
		noError(t, keyErr)
		signer, signerErr := ssh.NewSignerFromKey(key)
		block, err := ssh.MarshalPrivateKey(key, "")
		noError(t, signerErr, err)
		return signer, pem.EncodeToMemory(block)
	}
	hostKey, _ := newKey()
	userKey, userPEM := newKey()
	config := &ssh.ServerConfig{PublicKeyCallback: func(conn ssh.ConnMetadata, key ssh.PublicKey) (*ssh.Permissions, error) {
		if conn.User() != "git" || !bytes.Equal(key.Marshal(), userKey.PublicKey().Marshal()) {
			return nil, errors.New("unknown key")
		}
		return &ssh.Permissions{}, nil
	}}
	config.AddHostKey(hostKey)
	listener, err := testcluster.InNodeNetwork(func() (net.Listener, error) { return new(net.ListenConfig).Listen(t.Context(), "tcp", nodeIP+":0") })
	noError(t, err)
	var running sync.WaitGroup
	running.Go(func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			running.Go(func() { uploadPack(t.Context(), conn, config, repository) })
		}
	})
	t.Cleanup(func() { _ = listener.Close(); running.Wait() })

	address, dir = listener.Addr().String(), t.TempDir()
	knownHosts := fmt.Appendf(nil, "[%s]%s %s", nodeIP, strings.TrimPrefix(address, nodeIP), ssh.MarshalAuthorizedKey(hostKey.PublicKey()))
	noError(t, os.WriteFile(filepath.Join(dir, "key"), userPEM, 0o600), os.WriteFile(filepath.Join(dir, "known_hosts"), knownHosts, 0o600))
	return address, dir
}

// uploadPack serves an SSH connection. It runs "git upload-pack", whichever command the client asks for.
func uploadPack(ctx context.Context, conn net.Conn, config *ssh.ServerConfig, repository string) {
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	_, sessions, global, err := ssh.NewServerConn(conn, config)
	if err != nil {
		return
	}
	go ssh.DiscardRequests(global)
	for session := range sessions {
		channel, requests, err := session.Accept()
		if err != nil {
			return
		}
		for request := range requests {
			if _ = request.Reply(request.Type == "exec", nil); request.Type != "exec" {
				continue
			}
			cmd := exec.CommandContext(ctx, "git", "upload-pack", repository)
			cmd.Stdout, cmd.Stderr = channel, channel.Stderr()
			stdin, err := cmd.StdinPipe() // with cmd.Stdin, Run would wait until the client closes its side
			if err != nil {
				return
			}
			go func() { _, _ = io.Copy(stdin, channel); _ = stdin.Close() }()
			var exit struct{ Status uint32 }
			if cmd.Run() != nil {
				exit.Status = 1
			}
			_, _ = channel.SendRequest("exit-status", false, ssh.Marshal(exit))
			_ = channel.Close()
		}
	}
}

// loadClientImages loads stand-ins for the images that docs/guides/credentials.md uses. They contain crane and this machine's git and ssh.
func loadClientImages(t *testing.T) {
	t.Helper()
	build := exec.CommandContext(t.Context(), "sh", "-ec",
		`install -D "$1" "$0/bin/crane"; tar -C "$0" -c bin/crane`, t.TempDir(), goProgram(t, "github.com/google/go-containerregistry/cmd/crane"))
	build.Stderr = os.Stderr
	crane, err := build.Output()
	noError(t, err)
	programs := []string{"/usr/bin/git", "/usr/lib/git-core/git-remote-http", "/usr/bin/ssh"}
	image, err := mutate.AppendLayers(testimage.Debian(t, programs, map[string]string{"usr/share/git-core/templates/description": ""}),
		static.NewLayer(crane, types.DockerUncompressedLayer))
	noError(t, err)
	testimage.Load(t, image, "docker.io/alpine/git:latest")
	testimage.Load(t, image, "gcr.io/go-containerregistry/crane:debug")
}
