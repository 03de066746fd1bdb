//go:build e2e

package operate

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"millrace/test/util/require"
	"millrace/test/util/testcluster"
)

// The test runs the commands in the release's README from a directory outside the repository. It installs a release built without
// the IMAGE make variable, upgrades to one built with it, and tries both documented ways to uninstall.
func TestReleaseFilesInstallUpgradeAndUninstall(t *testing.T) {
	if os.Getenv("TREES") == "" {
		t.Fatal("TREES must name the checkout of this version; run make e2e-release")
	}
	left, applies := blocks(releasePage, require.ReadFile(t, "../../"+releasePage)), 0
	p := &installTest{t: t, c: newCluster(t)}
	// The test registry speaks plain HTTP.
	r := docRunner{t: t, left: &left, applies: &applies, replace: []string{"REGISTRY", p.registry(), "skopeo copy", "skopeo copy --dest-tls-verify=false"}}

	p.new = r.in(p.buildRelease("VERSION=1.0.0+abcdef1"), "1.0.0")
	p.before = p.allObjects()
	if s := shell(t, p.new.dir, "kubectl apply -k ."); s.err == nil || !strings.Contains(s.stderr, "image.env") {
		t.Fatalf("without image.env, kubectl apply must fail and name that file: %v\n%s", s.err, s.stderr)
	}
	install := r.take(releasePage, "Install", "sha256sum")
	p.installRelease(install, "1.0.0+abcdef1")
	p.new.run(r.take(releasePage, "Install", "kubectl create"))
	const succeeded = "kubectl wait --for=condition=Succeeded pipelinerun --all --timeout=300s"
	sh(t, p.new.dir, succeeded)
	p.wantOutput(`kubectl get taskruns -o jsonpath='{.items[0].metadata.annotations.pipeline\.tekton\.dev/release}'`, "abcdef1")

	const published = "published.example/ci/controller:1.1.0"
	p.new = r.in(p.buildRelease("VERSION=1.1.0+abcdef2 IMAGE="+published), "1.1.0")
	p.wantOutput("grep -c 'image: "+published+"$' release.yaml", "1")
	p.installRelease(install, "1.1.0+abcdef2")

	p.new.run(r.take(releasePage, "Uninstall", "kubectl -n tekton-pipelines delete deployment"))
	p.wantOutput("kubectl -n tekton-pipelines get deployments,pods,secrets,leases -o name", "")
	sh(t, p.new.dir, succeeded) // the PipelineRun must still exist after the controller is uninstalled
	p.new.run(r.take(releasePage, "Uninstall", "kubectl annotate"))
	p.checkNoLeftovers("the release is removed")
	for _, b := range left {
		t.Errorf("%s, under %q: these commands were not run:\n%s", b.page, b.heading, b.text)
	}
}

// buildRelease runs make release with variables, and returns a copy of dist/ outside the checkout.
func (p *installTest) buildRelease(variables string) string {
	p.t.Helper()
	logf("make release %s", variables)
	dir := p.t.TempDir()
	sh(p.t, filepath.Join(os.Getenv("TREES"), "new", "millrace"), "make release "+variables+" && cp dist/* "+dir)
	return dir
}

// installRelease runs the install commands, and checks that the image, the CLI and the pipelines-info ConfigMap report the given version.
func (p *installTest) installRelease(commands, version string) {
	p.t.Helper()
	layout := p.t.TempDir()
	sh(p.t, p.new.dir, "tar -xf image.tar -C "+layout+" && "+os.Getenv("LOAD_IMAGE")+" "+layout+p.new.expand(" REGISTRY/millrace:TAG"))
	p.new.run(commands)
	p.checkPushed()
	const get = "kubectl -n tekton-pipelines get "
	p.wantOutput(get+`deployment/millrace-controller -o jsonpath='{..image} {.metadata.labels.app\.kubernetes\.io/version}'`,
		p.new.expand("REGISTRY/millrace:TAG TAG"))
	p.wantOutput(`skopeo inspect --format '{{index .Labels "org.opencontainers.image.version"}}' oci-archive:image.tar:`+p.new.tag, version)
	p.wantOutput("tar -xzf millrace_"+p.new.tag+"_linux_*.tar.gz && ./millrace --version | cut -d' ' -f2", version)
	testcluster.Eventually(p.t, time.Minute, "pipelines-info to show "+version, func() bool {
		return strings.HasSuffix(sh(p.t, p.new.dir, get+"configmap/pipelines-info -o jsonpath={.data.version}"), "-millrace."+version)
	})
}

func (p *installTest) wantOutput(line, want string) {
	p.t.Helper()
	if got := sh(p.t, p.new.dir, line); got != want {
		p.t.Errorf("%s: got %q, want %q", line, got, want)
	}
}
