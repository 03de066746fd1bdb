//go:build e2e

package e2e

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"io"
	"log"
	"net"
	"os"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/registry"

	"millrace/test/util/fixture"
	"millrace/test/util/testimage"
)

// The test runs the example that docs/guides/github-actions.md quotes, as a pull request, as a tag, and as a tag with a failing test.
// The runs share a cache and an uploaded directory, so they run in order.
func TestGitHubActionsGuideRunsEveryForm(t *testing.T) {
	t.Parallel()
	repository, cli := serveCacheRegistry(t)+"/caches", program(t)
	shell := newPageShell(t, cli, "RELEASE_TOKEN=7fQx2mVd9kLp4sR")
	s := space{t, shell.namespace}
	s.must("label", "namespace", s.ns, "pod-security.kubernetes.io/enforce=restricted")
	if err := os.CopyFS(shell.dir, os.DirFS("../../examples/github-actions")); err != nil {
		t.Fatal(err)
	}
	testimage.LoadGit(t)
	shell.run(`mkdir .tekton; mv ci.yaml .tekton
git init --quiet --initial-branch=main; git remote add origin https://git.example.com/team/app.git
git add --all; git -c user.name=test -c user.email=test@example.com commit --quiet --message=test
git update-ref refs/remotes/origin/main HEAD; git symbolic-ref refs/remotes/origin/HEAD refs/remotes/origin/main`)
	s.expectOutput(shell.run("millrace lint .tekton"), "")
	shell.run(`sed -i 's|^  annotations:$|&\n    millrace.dev/cache-repository: ` + repository + `|' .tekton/ci.yaml`)
	shell.follow("guides/github-actions.md")
	shell.run("git clean --quiet --force") // follow has saved the page's snippets as files

	const tag = "millrace run --plain --placeholder event_type=push --placeholder git_tag=v1.2"
	expectRun := func(command string, code int, parts ...string) {
		t.Helper()
		out := s.expectExit(shell.command(command), code)
		s.expectParts(strings.Join(strings.Fields(out), " "), parts...)
	}
	expectRun("millrace run --plain", 0,
		"[test[version=1.36] : test] Tested with 1.36", "[test[version=1.37] : test] Tested with 1.37", "[changelog : check] Unreleased",
		`[integration : test] <testsuite tests="1" failures="0">`, "[build : build] Downloading the library", "release - skipped")
	s.expectOutput(s.must("get", "taskruns", "-l", "tekton.dev/pipelineTask=integration", "-o", "jsonpath={.items[*].spec.timeout}"), "10m0s")
	expectRun(tag, 0, "changelog - skipped", "[build : build] Found the library",
		"[release : publish] Publishing app.txt as v1.2 with the token ***", "[release : publish] An app with library 1.0")

	shell.run("sed -i s/hosts/missing/ integration.sh")
	expectRun(tag, 1, "integration ✗ failed", "build - skipped", "release - skipped",
		`[integration : test] <testsuite tests="1" failures="1">`)
	expectRun("millrace rerun --last --failed --dry-run", 0, "test reuse", "integration run")

	// Tests that do not compile write no report.
	shell.run("echo 'echo price.go:7: undefined: total; exit 2' >integration.sh")
	expectRun(tag, 1, "integration ✗ failed")
	expectRun("millrace describe --last", 0, "exit code 2", "undefined: total")
}

// serveCacheRegistry starts a registry without a login on a free port, so that the test can run beside those that use startSecureRegistry.
// The registry uses HTTPS if the cluster trusts the CA in the file $REGISTRY_CA, as the gate's cluster does.
func serveCacheRegistry(t *testing.T) string {
	t.Helper()
	handler, caFile := registry.New(registry.Logger(log.New(io.Discard, "", 0))), os.Getenv("REGISTRY_CA")
	if caFile == "" {
		hosts, _ := kubectl("", "-n", "tekton-pipelines", "get", "configmap", "config-defaults", "-o", "jsonpath={.data.workspace-plain-http}")
		if !strings.Contains(hosts, nodeIP) {
			t.Skipf("needs $REGISTRY_CA, or %s in the setting workspace-plain-http", nodeIP)
		}
		return serveOnNode(t, handler)
	}
	ca := fixture.Must(tls.LoadX509KeyPair(caFile, caFile))
	key := fixture.Must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	template := &x509.Certificate{IPAddresses: []net.IP{net.ParseIP(nodeIP)}, NotBefore: ca.Leaf.NotBefore, NotAfter: ca.Leaf.NotAfter}
	certificate := fixture.Must(x509.CreateCertificate(rand.Reader, template, ca.Leaf, key.Public(), ca.PrivateKey))
	return serveOnNode(t, handler, tls.Certificate{Certificate: [][]byte{certificate}, PrivateKey: key})
}
