//go:build e2e

package publish

import (
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"golang.org/x/crypto/bcrypt"
)

const user, token = "octocat", "canary"

// standInGH is a script that fakes GitHub's gh CLI. It saves the arguments and release notes of "gh release create" to files.
const standInGH = `#!/bin/sh
case "$1 $2" in
  "release view") [ -z "$GH_DOWN" ] || { echo "HTTP 503" >&2; exit 1; }; [ -e "$0.args" ] || { echo "release not found" >&2; exit 1; } ;;
  "release create") echo "$*" >"$0.args"; cat >"$0.notes" ;;
  *) exit 2 ;;
esac
`

// A checkout is a git repository with this tree's files, and the environment of a workflow.
type checkout struct {
	t        *testing.T
	dir, tmp string
	env      []string
}

func newCheckout(t *testing.T, registry string) checkout {
	t.Helper()
	root, err := filepath.Abs("../..")
	must(t, err)
	c := checkout{t: t, dir: t.TempDir(), tmp: t.TempDir()}
	c.env = append(os.Environ(), "GITHUB_SERVER_URL=https://git.example", "GITHUB_REPOSITORY=Acme/CI-Engine", "GITHUB_REF_NAME=v1.2.3",
		"GITHUB_ACTOR="+user, "GH_TOKEN="+token, "GITHUB_OUTPUT="+c.tmp+"/output", "REGISTRY="+registry, "INSECURE=1",
		"DOCKER_CONFIG="+c.tmp+"/docker", "PATH="+c.tmp+":"+os.Getenv("PATH"), "ROOT="+root, "TMP="+c.tmp)
	must(t, os.WriteFile(filepath.Join(c.tmp, "gh"), []byte(standInGH), 0o755))
	c.sh(`git -C "$ROOT" ls-files -z --cached --others --exclude-standard | tar -C "$ROOT" --null -T - -c | tar -x
		mkdir -p .build/bin && cp "$ROOT/.build/bin/cyclonedx-gomod" .build/bin
		git init -q && git config user.name test && git config user.email test@git.example && git config commit.gpgsign false
		echo 1.2.3-dev >internal/cli/VERSION && git add . && git commit -qm Develop`)
	return c
}

func (c checkout) run(script string) (string, error) {
	cmd := exec.CommandContext(c.t.Context(), "bash", "-euo", "pipefail", "-c", script)
	cmd.Dir, cmd.Env = c.dir, c.env
	out, err := cmd.CombinedOutput()
	return strings.TrimSpace(string(out)), err
}

func (c checkout) sh(script string) string {
	c.t.Helper()
	out, err := c.run(script)
	if err != nil {
		c.t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return out
}

func (c checkout) want(script, want string) {
	c.t.Helper()
	if got := c.sh(script); got != want {
		c.t.Errorf("%s:\ngot  %q\nwant %q", script, got, want)
	}
}

func (c checkout) wantFailure(script, message string) {
	c.t.Helper()
	if out, err := c.run(script); err == nil || !strings.Contains(out, message) {
		c.t.Errorf("%s: got %v and %q, want a failure with %q", script, err, out, message)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// startRegistry starts an OCI registry that requires the test's user and token, and returns its address.
func startRegistry(t *testing.T) string {
	t.Helper()
	if os.Getenv("DOCKER_REGISTRY") == "" {
		t.Fatal("DOCKER_REGISTRY is not set; run make e2e WHAT=publish")
	}
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	must(t, err)
	address, dir := listener.Addr().String(), t.TempDir()
	must(t, listener.Close())
	hash, err := bcrypt.GenerateFromPassword([]byte(token), bcrypt.MinCost)
	must(t, err)
	must(t, os.WriteFile(dir+"/htpasswd", fmt.Appendf(nil, "%s:%s\n", user, hash), 0o600))
	config := "{version: 0.1, storage: {inmemory: {}}, http: {addr: %q}, auth: {htpasswd: {realm: test, path: %q}}}"
	must(t, os.WriteFile(dir+"/config.yml", fmt.Appendf(nil, config, address, dir+"/htpasswd"), 0o600))
	cmd := exec.CommandContext(t.Context(), os.Getenv("DOCKER_REGISTRY"), "serve", dir+"/config.yml")
	must(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() }) // the end of the test's context kills it
	poll := time.NewTicker(time.Second / 10)
	defer poll.Stop()
	for range 600 {
		if conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", address); err == nil {
			must(t, conn.Close())
			return address
		}
		<-poll.C
	}
	t.Fatal("the registry did not start")
	return ""
}

func TestWorkflowScriptsPublishATaggedRelease(t *testing.T) {
	registry := startRegistry(t)
	c, image := newCheckout(t, registry), registry+"/acme/ci-engine"
	c.checkTagsAndAddresses()

	c.wantFailure("hack/publish.sh push", "run publish.sh build")
	c.sh("hack/publish.sh build")
	c.checkSBOM()
	c.wantFailure("GITHUB_REPOSITORY=acme/fork hack/publish.sh push", "was not built for")
	c.wantFailure("GH_TOKEN=wrong hack/publish.sh push", "401")
	c.wantFailure("GH_DOWN=1 hack/publish.sh push", "cannot check whether v1.2.3 is already published")
	c.sh("hack/publish.sh push && rm $GITHUB_OUTPUT && hack/publish.sh push") // push twice, because a failed workflow must be safe to rerun

	fetch := func(repository string) *remote.Descriptor {
		ref, err := name.ParseReference(repository + ":1.2.3")
		must(t, err)
		found, err := remote.Get(ref, remote.WithContext(t.Context()), remote.WithAuth(&authn.Basic{Username: user, Password: token}))
		must(t, err)
		return found
	}
	pushed, chart := fetch(image), image+"/charts/millrace"
	c.want("cat $GITHUB_OUTPUT", fmt.Sprintf("image=%s\nimage-digest=%s\nchart=%s\nchart-digest=%s", image, pushed.Digest, chart, fetch(chart).Digest))
	c.want("tar -xOf dist/image.tar index.json | grep -c "+pushed.Digest.String(), "1")
	c.checkImageLabels(pushed)

	c.sh(`"$HELM" pull --registry-config $DOCKER_CONFIG/config.json --plain-http oci://` + chart + ` --version 1.2.3 --destination $TMP
		cmp $TMP/millrace-1.2.3.tgz dist/millrace-1.2.3.tgz
		"$HELM" template $TMP/millrace-1.2.3.tgz --kube-version 1.33.0 --set monitoring.enabled=true >$TMP/rendered`)
	c.want("grep -ho 'image: .*:1.2.3$' $TMP/rendered dist/release.yaml", "image: "+image+":1.2.3\nimage: "+image+":1.2.3")
	c.want("grep -o 'runbook_url: [^#]*' $TMP/rendered | sort -u", "runbook_url: https://git.example/Acme/CI-Engine/blob/v1.2.3/docs/operate/monitoring.md")

	c.sh("hack/publish.sh release")
	archive := "dist/millrace_1.2.3_linux_" + runtime.GOARCH
	c.want("tr ' ' '\\n' <$TMP/gh.args | grep ^dist/ | LC_ALL=C sort | paste -sd' '",
		"dist/CHANGELOG-old.md dist/CHANGELOG.md dist/README.md dist/SHA256SUMS dist/example.yaml "+
			"dist/image.tar dist/kustomization.yaml dist/millrace-1.2.3.tgz dist/millrace.schema.json "+archive+".cdx.json "+archive+".tar.gz "+
			"dist/release.yaml dist/schemas.tar.gz")
	c.want("sed 's, dist/.*,,' $TMP/gh.args", "release create v1.2.3 --repo git.example/Acme/CI-Engine --verify-tag --title Millrace 1.2.3 --notes-file -")
	c.want("grep -c 'helm install millrace oci://"+chart+" --version 1.2.3 ' $TMP/gh.notes", "1")
	c.wantFailure("hack/publish.sh push", "already published")
	c.checkSite()
	c.wantFailure("echo >>dist/release.yaml; hack/publish.sh release", "was changed")
}

// checkTagsAndAddresses tests how "publish.sh check" validates the git tag and derives the registry addresses. That command makes no network requests.
// This function also commits version 1.2.3, and leaves that commit checked out for the rest of the test.
func (c checkout) checkTagsAndAddresses() {
	const check = "hack/publish.sh check"
	c.wantFailure(check, "is not a release")
	c.sh("echo 1.2.3 >internal/cli/VERSION && git commit -qam Release && git commit -q --allow-empty -m Later")
	c.wantFailure(check, "is not a release")
	c.wantFailure("git clone -q --depth 1 file://$PWD $TMP/shallow && $TMP/shallow/"+check, "git fetch --unshallow")
	c.sh("git checkout -q HEAD~")
	c.wantFailure("GITHUB_REF_NAME=v1.2.4 "+check, "use the tag v1.2.3")
	c.wantFailure("GITHUB_REPOSITORY= "+check, "GITHUB_REPOSITORY is not set")
	c.want("REGISTRY= "+check, "containers.git.example/acme/ci-engine:1.2.3\noci://containers.git.example/acme/ci-engine/charts/millrace")
	c.want("REGISTRY= GITHUB_SERVER_URL=https://github.com "+check, "ghcr.io/acme/ci-engine:1.2.3\noci://ghcr.io/acme/ci-engine/charts/millrace")
}

// checkSite checks that the docs website links to source files at the release's tag, and has the same JSON Schemas as the release.
func (c checkout) checkSite() {
	c.sh(`hack/publish.sh site
		grep -q 'href="https://git.example/Acme/CI-Engine/blob/v1.2.3/' .build/site/docs/contribute/architecture.html
		cmp dist/millrace.schema.json .build/site/schemas/millrace.schema.json
		tar -xzf dist/schemas.tar.gz -C $TMP && diff -r $TMP/schemas .build/site/schemas`)
}

// checkSBOM checks that the SBOM lists Go's standard library as "stdlib", the name that the Trivy and OSV scanners expect.
func (c checkout) checkSBOM() {
	type component struct {
		Ref                 string `json:"bom-ref"`
		Name, Version, PURL string
	}
	type dependency struct{ Ref string }
	var sbom struct {
		Components   []component
		Dependencies []dependency
	}
	must(c.t, json.Unmarshal([]byte(c.sh("cat dist/*.cdx.json")), &sbom))
	version := strings.TrimPrefix(c.sh("go env GOVERSION"), "go")
	purl := "pkg:golang/stdlib@" + version
	want := component{purl, "stdlib", version, purl}
	if !slices.Contains(sbom.Components, want) || !slices.Contains(sbom.Dependencies, dependency{purl}) {
		c.t.Errorf("the SBOM lacks %v:\n%s", want, c.sh("grep -w -e std -e stdlib dist/*.cdx.json"))
	}
	c.want("grep -c pkg:golang/std@ dist/*.cdx.json || true", "0")
}

func (c checkout) checkImageLabels(pushed *remote.Descriptor) {
	index, err := pushed.ImageIndex()
	must(c.t, err)
	manifest, err := index.IndexManifest()
	must(c.t, err)
	image, err := index.Image(manifest.Manifests[0].Digest)
	must(c.t, err)
	config, err := image.ConfigFile()
	must(c.t, err)
	commit := c.sh("git rev-parse HEAD")
	for label, want := range map[string]string{"source": "https://git.example/Acme/CI-Engine", "revision": commit, "version": "1.2.3+" + commit[:7]} {
		if got := config.Config.Labels["org.opencontainers.image."+label]; got != want {
			c.t.Errorf("the image's label %s is %q, want %q", label, got, want)
		}
	}
}
