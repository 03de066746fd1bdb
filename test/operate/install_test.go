//go:build e2e

package operate

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-containerregistry/pkg/registry"

	"millrace/test/util/require"
	"millrace/test/util/testcluster"
)

// An installTest holds the state of a test that follows the documentation from install to uninstall.
type installTest struct {
	t   *testing.T
	c   *cluster
	new docRunner // runs commands in a copy of this checkout
	// old has one runner for the checkout of each earlier release, oldest first.
	old []docRunner
	// before is the list of objects that the cluster had before the first install.
	before []string
}

// The test runs every documented command to install Millrace, upgrade it under load, enable and disable sharding,
// and uninstall it. There must be no kubectl warning, Pod Security violation, lost or repeated run, or leftover object.
func TestDocumentedInstallUpgradeAndUninstallCommandsWork(t *testing.T) {
	p := newInstallTest(t)
	p.runDemo()
	p.installAndUninstall()
	p.upgradeFromEachRelease()
	p.scaleShards()
	p.switchToHA()
	p.validateOverlays()
	p.reinstallController()
	p.uninstall()
	p.nothingViolatesPodSecurity()
	for _, b := range *p.new.left {
		t.Errorf("%s, under %q: these commands were not run:\n%s", b.page, b.heading, b.text)
	}
	logf("ran every command of %d pages; kubectl apply ran %d times without a warning", len(chapters), *p.new.applies)
}

func newInstallTest(t *testing.T) *installTest {
	t.Helper()
	trees := os.Getenv("TREES")
	releases := strings.Fields(os.Getenv("RELEASES"))
	if trees == "" || len(releases) == 0 {
		t.Fatal("TREES and RELEASES must name the checkouts of this version and of older ones; run make e2e-install")
	}
	p := &installTest{t: t, c: newCluster(t)}
	left, applies := commands(t), 0
	r := docRunner{t: t, left: &left, applies: &applies, replace: []string{"REGISTRY", p.registry(), "KUBECONFIG=…", "KUBECONFIG=" + os.Getenv("KUBECONFIG")}}
	p.new = r.in(filepath.Join(trees, "new", "millrace"), "new")
	for _, release := range releases {
		old := r.in(filepath.Join(trees, release, "millrace"), release)
		p.image(old)
		p.old = append(p.old, old)
	}
	p.before = p.allObjects()
	return p
}

// registry starts an image registry for the documented push commands and returns its address. Nothing pulls from this registry,
// because the test cluster redirects all pulls to a separate registry of its own.
func (p *installTest) registry() string {
	server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	p.t.Cleanup(server.Close)
	return strings.TrimPrefix(server.URL, "http://")
}

// image builds a checkout's image and makes it available to the node.
func (p *installTest) image(r docRunner) {
	p.t.Helper()
	logf("building the image of %s", r.dir)
	sh(p.t, r.dir, "make image")
	p.load(r)
}

// load copies a checkout's built image into the registry that the test cluster pulls from.
func (p *installTest) load(r docRunner) {
	p.t.Helper()
	sh(p.t, r.dir, r.expand(os.Getenv("LOAD_IMAGE")+" .build/image REGISTRY/millrace:TAG"))
}

// runDemo runs the demo, in the variant that uses an existing cluster.
func (p *installTest) runDemo() {
	p.t.Helper()
	logf("the README: try it")
	p.new.take(readme, "Try it", "make demo") // skipped, because this variant starts its own cluster
	push, demo, _ := strings.Cut(p.new.take(tutorialPage, "On another cluster", "make push"), "\n")
	p.new.run(push)
	p.checkPushed()
	p.load(p.new)
	p.new.run(demo)
	p.checkNoLeftovers("after make demo")
}

// checkPushed checks that Millrace's image was pushed to the registry that p.registry started.
func (p *installTest) checkPushed() {
	p.t.Helper()
	request, err := http.NewRequestWithContext(p.t.Context(), http.MethodHead, p.new.expand("http://REGISTRY/v2/millrace/manifests/TAG"), nil)
	must(p.t, err)
	answer, err := http.DefaultClient.Do(request)
	must(p.t, err)
	must(p.t, answer.Body.Close())
	if answer.StatusCode != http.StatusOK {
		p.t.Fatalf("the registry returned %s for the pushed image", answer.Status)
	}
}

// installAndUninstall runs the README's install commands, checks the installation, and deletes it.
func (p *installTest) installAndUninstall() {
	p.t.Helper()
	logf("the README: install it")
	p.new.run(p.new.take(readme, "Install it", "make push"))
	sh(p.t, p.new.dir, "kubectl wait --for=condition=Succeeded pipelinerun --all --timeout=300s && kubectl delete pipelinerun --all")
	p.checkInstalled("-k ../mine", 1)
	p.checkUserRoles()
	p.deleteManifestsAndReinstall()
	p.new.run(firstBlock(p.t, installPage, deleteSection))
	p.checkNoLeftovers("after deleting the README's installation")
}

// deleteManifestsAndReinstall checks that deleting the manifests keeps the data, even twice, and that a run completes after a reinstall.
func (p *installTest) deleteManifestsAndReinstall() {
	p.t.Helper()
	const uids = "kubectl get taskrun/kept crd/tasks.tekton.dev namespace/tekton-pipelines -o jsonpath={..metadata.uid}{..deletionTimestamp}"
	sh(p.t, p.new.dir, `kubectl create -f - <<<'{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: kept}, `+
		`spec: {taskSpec: {steps: [{name: s, image: busybox, script: sleep 10}]}}}'`)
	before := sh(p.t, p.new.dir, uids)
	for range 2 {
		if s := shell(p.t, p.new.dir, "kubectl delete -k ../mine --ignore-not-found --timeout=60s"); !strings.Contains(s.stderr, "millrace-data") {
			p.t.Errorf("the policy did not reject the deletion: %v\n%s", s.err, s.stderr)
		}
		time.Sleep(2 * time.Second) // the API server reloads its policies once a second
	}
	p.wantOutput(uids, before)
	sh(p.t, p.new.dir, "kubectl apply -k ../mine && kubectl wait --for=condition=Succeeded taskrun/kept --timeout=300s && kubectl delete taskrun kept")
}

// checkInstalled checks that the installation is ready, and that applying it again changes nothing.
// The string "what" holds the kubectl flags that select the manifests, such as "-k ../mine".
func (p *installTest) checkInstalled(what string, replicas int) {
	p.t.Helper()
	sh(p.t, p.new.dir, "kubectl -n tekton-pipelines rollout status deployment/millrace-controller --timeout=180s")
	// A controller that has just started may not have written the caBundles yet.
	testcluster.Eventually(p.t, time.Minute, "ready replicas and all caBundles", func() bool {
		ready := shell(p.t, p.new.dir, "kubectl -n tekton-pipelines get deployment/millrace-controller -o jsonpath='{.status.readyReplicas}'").out
		bundles := shell(p.t, p.new.dir,
			`kubectl get mutatingwebhookconfigurations,validatingwebhookconfigurations,crds -o json | grep -c '"caBundle": "[^"]'`).out
		return ready == strconv.Itoa(replicas) && bundles == "6" // two admission webhooks, and four CRDs with conversion
	})
	if s := shell(p.t, p.new.dir, "kubectl diff "+what); s.err != nil || s.out != "" {
		p.t.Errorf("kubectl diff %s shows changes after the install: %v\n%s\n%s", what, s.err, s.out, s.stderr)
	}
	before := p.versions(what)
	s := shell(p.t, p.new.dir, "kubectl apply "+what)
	if s.err != nil || len(s.warnings()) > 0 {
		p.t.Errorf("apply %s once more: %v\n%s\n%s", what, s.err, s.out, s.stderr)
	}
	changed, n := 0, 0
	for line := range strings.Lines(s.out) {
		n++
		// kubectl always patches a PodDisruptionBudget's selector, so it prints "configured" even if nothing changed.
		if line = strings.TrimSpace(line); !strings.HasSuffix(line, " unchanged") && line != "poddisruptionbudget.policy/millrace-controller configured" {
			changed++
			p.t.Errorf("apply %s once more: %s", what, line)
		}
	}
	if after := p.versions(what); !slices.Equal(before, after) {
		p.t.Errorf("applying %s again changed object generations:\n%v\n%v", what, before, after)
	}
	logf("installed: %d replicas ready, kubectl diff shows nothing, a second apply changes %d of %d objects", replicas, changed, n)
}

// versions lists the installed objects with their metadata.generation.
func (p *installTest) versions(what string) []string {
	p.t.Helper()
	out := sh(p.t, p.new.dir, "kubectl get "+what+` -o jsonpath='{range .items[*]}{.kind}/{.metadata.name} {.metadata.generation}{"\n"}{end}'`)
	return strings.Split(out, "\n")
}

// writeKustomization saves text as ../mine/kustomization.yaml, relative to the runner's checkout.
func (p *installTest) writeKustomization(r docRunner, text string) {
	p.t.Helper()
	require.WriteFile(p.t, filepath.Join(r.dir, "..", "mine", "kustomization.yaml"), r.expand(text)+"\n")
}

// upgradeFromEachRelease installs each older release in turn, and upgrades it to this checkout's version while runs are in flight.
func (p *installTest) upgradeFromEachRelease() {
	p.t.Helper()
	kustomization := p.new.take(installPage, "Install", "apiVersion:")
	install := p.new.take(installPage, "Install", "kubectl apply")
	upgrade := p.new.take(upgradePage, "Upgrade", "kubectl diff")
	preflight := p.new.take(upgradePage, "Roll back", "millrace preflight")
	p.writeKustomization(p.new, kustomization)
	for i, old := range p.old {
		if i > 0 {
			p.new.run(firstBlock(p.t, installPage, deleteSection))
			p.checkNoLeftovers("the upgraded install is removed")
		}
		p.writeKustomization(old, kustomization)
		old.run(install)
		p.upgradedFrom(old, upgrade, preflight)
	}
	p.checkInstalled("-k ../mine", 1)

	logf("checking the rendered manifest")
	p.new.run(p.new.take(installPage, "Install", "make manifests"))
	sh(p.t, p.new.dir, "kubectl apply -f .build/manifests/single.yaml --dry-run=server --warnings-as-errors")
}

// switchToHA applies the two-replica overlay with the Prometheus monitoring component.
func (p *installTest) switchToHA() {
	p.t.Helper()
	logf("applying overlays/ha and components/monitoring")
	sh(p.t, p.new.dir, "kubectl apply --server-side -f "+os.Getenv("OPERATOR_CRDS"))
	p.t.Cleanup(func() { shell(p.t, p.new.dir, "kubectl delete -f "+os.Getenv("OPERATOR_CRDS")) })
	p.writeKustomization(p.new, strings.ReplaceAll(p.kustomization(), "overlays/single]",
		"overlays/ha]\ncomponents: [../millrace/manifests/components/monitoring]"))
	p.new.run("kubectl apply -k ../mine")
	p.checkInstalled("-k ../mine", 2)
}

// kustomization returns the current content of ../mine/kustomization.yaml.
func (p *installTest) kustomization() string {
	p.t.Helper()
	return strings.TrimSpace(require.ReadFile(p.t, filepath.Join(p.new.dir, "..", "mine", "kustomization.yaml")))
}

// validateOverlays checks that every overlay passes a strict server-side dry run without warnings.
func (p *installTest) validateOverlays() {
	p.t.Helper()
	overlays, err := os.ReadDir(filepath.Join(p.new.dir, "manifests", "overlays"))
	must(p.t, err)
	for _, each := range overlays {
		out := sh(p.t, p.new.dir, "kubectl apply -k manifests/overlays/"+each.Name()+" --dry-run=server --validate=strict --warnings-as-errors")
		logf("overlays/%s: %d objects, strictly valid, no warning", each.Name(), strings.Count(out, "\n")+1)
	}
}

// reinstallController removes only the controller while runs are in flight. The runs must survive, and complete
// exactly once after the controller is reinstalled.
func (p *installTest) reinstallController() {
	p.t.Helper()
	logf("the controller is removed, with 4 runs in flight")
	audited := newAuditRecorder(p.t, p.c, "remove")
	w := newWorkload(p.t, p.c, "remove", 4)
	drain := begin(p.t, w)
	testcluster.Eventually(p.t, patience, "the first runs to end", func() bool { must(p.t, w.failed()); return w.ended() >= 2 })
	p.new.run(p.new.take(upgradePage, "Uninstall", "kubectl -n tekton-pipelines delete deployment"))
	p.new.run(p.new.take(upgradePage, "Uninstall", "kubectl -n tekton-pipelines delete podmonitor"))
	for _, left := range p.labelledObjects() {
		if !strings.HasPrefix(left, "v1 Namespace ") && !strings.HasPrefix(left, "apiextensions.k8s.io/v1 CustomResourceDefinition ") {
			p.t.Errorf("left over after removing the controller: %s", left)
		}
	}
	pods := sh(p.t, p.new.dir, "kubectl -n tekton-pipelines get pods,secrets,leases -o name")
	if pods != "" {
		p.t.Errorf("the controller is removed, and its namespace has %s", pods)
	}
	// Runs can still be created and read while there is no webhook.
	sh(p.t, p.new.dir, "kubectl create namespace try && kubectl -n try create -f examples/hello.yaml && kubectl -n try get tasks,taskruns")
	logf("reinstalling the controller with %d runs in flight", w.inFlight())
	p.new.run("kubectl apply -k ../mine")
	sh(p.t, p.new.dir, "kubectl -n try wait --for=condition=Succeeded taskrun --all --timeout=300s")
	sh(p.t, p.new.dir, "kubectl delete namespace try")
	drain()
	w.checkExactlyOnce(p.t, audited)
}

// uninstall removes Millrace and its CRDs while a run is in flight, and checks that nothing is left.
func (p *installTest) uninstall() {
	p.t.Helper()
	logf("uninstalling everything with a run in flight")
	sh(p.t, p.new.dir, `kubectl create namespace try && kubectl -n try create -f - <<'Y'
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: long}
spec: {taskSpec: {steps: [{name: s, image: busybox, script: sleep 600}]}}
Y`)
	testcluster.Eventually(p.t, 3*time.Minute, "the run's pod to start", func() bool {
		return shell(p.t, p.new.dir, "kubectl -n try get pod long-pod -o jsonpath={.status.phase}").out == "Running"
	})
	p.new.run(p.new.take(installPage, deleteSection, "kubectl annotate"))
	testcluster.Eventually(p.t, 2*time.Minute, "the deleted run's pod to be garbage collected", func() bool {
		return shell(p.t, p.new.dir, "kubectl -n try get pods -o name").out == ""
	})
	sh(p.t, p.new.dir, "kubectl delete namespace try remove && kubectl delete -f "+os.Getenv("OPERATOR_CRDS"))
	p.checkNoLeftovers("after the uninstall")
}

// labelledObjects lists the objects that are labelled as part of Millrace.
func (p *installTest) labelledObjects() []string {
	p.t.Helper()
	return p.list("-l app.kubernetes.io/part-of=millrace")
}

// allObjects lists the cluster's objects, except transient kinds such as Events and Leases.
func (p *installTest) allObjects() []string {
	p.t.Helper()
	return p.list("")
}

func (p *installTest) list(which string) (found []string) {
	p.t.Helper()
	kinds := sh(p.t, p.new.dir, `kubectl api-resources --verbs=list,get -o name | `+
		`grep -v -E '^(events|events.events.k8s.io|componentstatuses|endpoints|metrics.*|leases.*)$' | paste -sd,`)
	out := sh(p.t, p.new.dir, `kubectl get `+kinds+` -A --ignore-not-found `+which+
		` -o jsonpath='{range .items[*]}{.apiVersion} {.kind} {.metadata.namespace} {.metadata.name}{"\n"}{end}'`)
	for line := range strings.Lines(out) {
		found = append(found, strings.TrimSpace(line))
	}
	slices.Sort(found)
	return found
}

// checkNoLeftovers waits until the cluster has no object that it did not have before the install.
func (p *installTest) checkNoLeftovers(when string) {
	p.t.Helper()
	var more []string
	testcluster.Eventually(p.t, 3*time.Minute, "leftover objects to be deleted: "+when, func() bool {
		more = nil
		for _, each := range p.allObjects() {
			if _, known := slices.BinarySearch(p.before, each); !known {
				more = append(more, each)
			}
		}
		return len(more) == 0
	})
	logf("no leftover objects: %s", when)
}

// nothingViolatesPodSecurity checks the API server's metrics and audit log for Pod Security violations by pods or
// pod templates, in the enforce, audit and warn modes.
func (p *installTest) nothingViolatesPodSecurity() {
	p.t.Helper()
	text := sh(p.t, p.new.dir, `kubectl get --raw /metrics | grep '^pod_security_evaluations_total'`)
	restricted := 0
	for line := range strings.Lines(text) {
		if strings.Contains(line, `decision="deny"`) {
			p.t.Errorf("Pod Security violation: %s", line)
		}
		if strings.Contains(line, `policy_level="restricted"`) {
			n, err := strconv.Atoi(strings.TrimSpace(line[strings.LastIndex(line, " "):]))
			must(p.t, err)
			restricted += n
		}
	}
	if restricted == 0 {
		p.t.Errorf("no pod was evaluated at the restricted level:\n%s", text)
	}
	if n := strings.Count(require.ReadFile(p.t, p.c.audit), "pod-security.kubernetes.io/audit-violations"); n > 0 {
		p.t.Errorf("the audit log has %d violations", n)
	}
	fmt.Printf("\n%d evaluations at the level restricted (enforce, audit and warn), none denied; no violation in the audit log\n", restricted)
}
