//go:build e2e

package e2e

import (
	"fmt"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"millrace/test/util/remotes"
	"millrace/test/util/testimage"
)

// imageBuilder returns the path of a program that gate.sh installs from conda-forge, or skips the test.
func imageBuilder(t *testing.T, program string) string {
	t.Helper()
	path, err := filepath.Abs("../../.build/builders/bin/" + program)
	if err == nil {
		_, err = os.Stat(path)
	}
	if err != nil {
		t.Skipf("needs conda-forge's %s, which make e2e WHAT=fresh ONLY=BuildImage installs if micromamba is on the PATH: %v", program, err)
	}
	return path
}

// loadBuildahImage loads a stand-in for Buildah's public image. Its registries.conf redirects Docker Hub to the cluster's
// own registry, and allows plain HTTP for any registry at the node's IP address.
func loadBuildahImage(t *testing.T) {
	t.Helper()
	buildah := imageBuilder(t, "buildah")
	image := testimage.Debian(t, []string{buildah}, map[string]string{
		"usr/libexec/podman/netavark": "#!/bin/sh\nexit 1\n", // Buildah looks for this program, but chroot isolation does not run it
		"etc/containers/policy.json":  `{"default": [{"type": "insecureAcceptAnything"}]}`,
		"etc/containers/registries.conf": `registry = [{prefix = "docker.io", location = "` + nodeIP + `:5000", insecure = true},
{location = "` + nodeIP + `", insecure = true}]`,
	})
	testimage.Load(t, testimage.WithEnv(t, image, "PATH="+filepath.Dir(buildah)+":/bin"), "quay.io/buildah/stable:v1.43")
}

// loadKoImage loads a stand-in for ko's public image. Like that image, it has Go, git and a shell, runs as root and sets no HOME.
// Its standard library is only the runtime, and its default base image is in the cluster's own registry.
func loadKoImage(t *testing.T) {
	t.Helper()
	ko := imageBuilder(t, "ko")
	out, err := exec.CommandContext(t.Context(), "go", "env", "GOROOT").Output()
	if err != nil {
		t.Fatal(err)
	}
	root, tools := strings.TrimSpace(string(out)), "pkg/tool/linux_"+runtime.GOARCH
	paths := []string{ko}
	for _, path := range []string{
		"VERSION", "go.env", "bin/go", tools + "/asm", tools + "/compile", tools + "/link", "pkg/include",
		"src/go.mod", "src/internal", "src/math/bits", "src/runtime", "src/unsafe",
	} {
		paths = append(paths, filepath.Join(root, path))
	}
	image := testimage.WithDirectories(t, testimage.Debian(t, []string{"/usr/bin/git"}, nil), filepath.Dir(ko)+":"+root+"/bin", paths...)
	image = testimage.WithEnv(t, image, "GOTOOLCHAIN=local", "GOPROXY=off", "KO_DEFAULTBASEIMAGE="+nodeIP+":5000/library/busybox")
	testimage.Load(t, image, "ghcr.io/ko-build/ko:v0.18.1")
}

// An imageGuide is a shell for docs/guides/build-image.md, with a git repository and a registry that requires a login.
type imageGuide struct {
	pageShell

	space    space
	host     *remotes.Host
	registry string
}

// newImageGuide commits the files, and makes the shell's namespace enforce a Pod Security level.
func newImageGuide(t *testing.T, level string, files map[string]string) imageGuide {
	t.Helper()
	testimage.LoadGit(t)
	host := remotes.New(t)
	host.Commit(files)
	registry := serveOnNode(t, remotes.RequireLogin("ci", "canary", host))
	shell := newPageShell(t, program(t), "REPO_URL=http://"+serveOnNode(t, host)+"/repo", "IMAGE="+registry+"/team/app",
		"REGISTRY="+registry, "REGISTRY_USER=ci", "REGISTRY_PASSWORD=canary")
	s := space{t, shell.namespace}
	s.kubectl("label", "namespace", s.ns, "pod-security.kubernetes.io/enforce="+level)
	for _, block := range pageBlock.FindAllStringSubmatch(readDoc(t, "guides/credentials.md"), -1) { // the guide links there for the login
		if strings.Contains(block[4], "create serviceaccount") || strings.Contains(block[4], "create secret docker-registry") {
			shell.run(block[4])
		}
	}
	return imageGuide{shell, s, host, registry}
}

// followWithout runs the guide, except for the section with the given heading. Each pair of edits is a string and its replacement.
func (g imageGuide) followWithout(heading string, edits ...string) {
	g.t.Helper()
	const page = "guides/build-image.md"
	section, text := regexp.MustCompile(`(?s)\n## `+heading+`\n.*?\n## `), readDoc(g.t, page)
	if !section.MatchString(text) {
		g.t.Fatalf("%s has no section %q", page, heading)
	}
	g.followText(page, strings.NewReplacer(edits...).Replace(section.ReplaceAllString(text, "\n## ")))
}

// expectImage checks that a run of the given kind reports the digest that the registry has for a tag. It then runs that digest
// in a pod, and compares the pod's log. Nodes pull only from the cluster's own registry, so it first copies the image there.
func (g imageGuide) expectImage(kind, tag, want string) {
	g.t.Helper()
	local := httptest.NewServer(g.host)
	defer local.Close()
	ref, err := name.ParseReference(local.Listener.Addr().String() + "/team/app:" + tag)
	if err != nil {
		g.t.Fatal(err)
	}
	manifest, err := remote.Get(ref)
	if err != nil {
		g.t.Fatal(err)
	}
	url := g.registry + "/team/app:" + tag
	pushed := url + "@" + manifest.Digest.String()
	results := g.space.field(kind, `{range .items[*]}{.status.results[?(@.name=="IMAGE_URL")].value}@{.status.results[?(@.name=="IMAGE_DIGEST")].value} {end}`)
	if !strings.Contains(results, pushed) {
		g.t.Errorf("the registry holds %s, but the runs report %s", pushed, results)
	}
	image, err := manifest.Image()
	if err != nil {
		g.t.Fatal(err)
	}
	testimage.Load(g.t, image, url)
	g.space.create(fmt.Sprintf(`{apiVersion: v1, kind: Pod, metadata: {name: %s}, spec: {restartPolicy: Never,
  securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}},
  containers: [{name: app, image: %q, securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}}]}}`, tag, pushed))
	g.space.untilField("pod/"+tag, "{.status.containerStatuses[0].state.terminated.reason}", "")
	if got := g.space.must("logs", tag); got != want {
		g.t.Errorf("the image %s printed %q, want %q", tag, got, want)
	}
}

func TestBuildImageGuideRunsKoUnderRestricted(t *testing.T) {
	t.Parallel()
	loadKoImage(t)
	g := newImageGuide(t, "restricted", map[string]string{
		"go.mod":  "module example.com/app\n\ngo 1.24\n",
		"main.go": "package main\n\nfunc main() { println(\"Hello from ko\") }\n",
	})
	g.followWithout("Build a Dockerfile with Buildah")
	g.expectImage("taskruns", "v1", "Hello from ko")
}

// allowUserNamespaces gives the namespace's pods with hostUsers: false the runtime handler that devcluster has for them.
// It returns false if the node lacks that handler.
func (s space) allowUserNamespaces() bool {
	s.t.Helper()
	if s.field("nodes", `{.items[0].status.runtimeHandlers[?(@.name=="userns")].name}`) == "" {
		return false
	}
	s.create(fmt.Sprintf(`
{apiVersion: node.k8s.io/v1, kind: RuntimeClass, metadata: {name: %[1]s}, handler: userns}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: %[1]s}
spec:
  reinvocationPolicy: Never
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %[1]s}}
    resourceRules: [{apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [CREATE]}]
  matchConditions: [{name: userns, expression: "has(object.spec.hostUsers) && !object.spec.hostUsers"}]
  mutations:
  - patchType: JSONPatch
    jsonPatch: {expression: "[JSONPatch{op: 'add', path: '/spec/runtimeClassName', value: '%[1]s'}]"}
---
{apiVersion: admissionregistration.k8s.io/v1, kind: MutatingAdmissionPolicyBinding, metadata: {name: %[1]s}, spec: {policyName: %[1]s}}`, s.ns))
	s.t.Cleanup(func() {
		s.kubectl("delete", "mutatingadmissionpolicy,mutatingadmissionpolicybinding,runtimeclass", s.ns)
	})
	eventually(s.t, "the policy to apply", func() bool {
		out, _ := kubectl("", "-n", s.ns, "run", "probe", "--image=busybox", `--overrides={"spec": {"hostUsers": false}}`,
			"--dry-run=server", "-o", "jsonpath={.spec.runtimeClassName}")
		return out == s.ns
	})
	return true
}

// On a node without user namespaces, the test sets hostUsers to true, as the guide says.
func TestBuildImageGuideRunsBuildahUnderBaseline(t *testing.T) {
	t.Parallel()
	loadBuildahImage(t)
	g := newImageGuide(t, "baseline", map[string]string{"greeting": "Hello from git\n", "Dockerfile": `FROM docker.io/library/busybox
COPY greeting /
RUN awk '{print "Mapped", $3, "user IDs"}' /proc/self/uid_map && mkdir /app && chown 1234:5678 /app
USER 1234:5678
RUN tr a-z A-Z </greeting >/app/message
CMD stat -c %u:%g /app/message && cat /app/message
`})
	userns := g.space.allowUserNamespaces()
	g.followWithout("Build a Go program with ko", "hostUsers: false", fmt.Sprint("hostUsers: ", !userns))
	g.expectImage("pipelineruns", "v1", "1234:5678\nHELLO FROM GIT")
	g.expectImage("pipelineruns", "dev", "Hello from my working tree")
	g.expectImage("pipelineruns", "cached", "Hello from my working tree")

	t.Run("in a user namespace", func(t *testing.T) {
		if !userns {
			t.Skip("needs the runtime handler userns, which devcluster's compiled containerd has with OCI_RUNTIME=crun")
		}
		log := space{t, g.namespace}.must("logs", "--selector=tekton.dev/pipelineTask=build", "--container=step-buildah", "--tail=-1")
		if want := "Mapped 65536 user IDs"; !strings.Contains(log, want) { // the node has 2^32 - 1
			t.Errorf("no build printed %q:\n%s", want, log)
		}
	})
}
