//go:build e2e

package operate

import (
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"millrace/test/util/testcluster"
)

// heldRun is a PipelineRun with two tasks, which append their TaskRun names to a file on the node. The first task blocks until the
// test creates the file NAME.go ("go ahead", not Go source).
const heldRun = `
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: NAME}
spec:
  pipelineSpec:
    results: [{name: out, value: $(tasks.b.results.out)}]
    tasks:
    - name: a
      params: [{name: word, value: NAME}]
      taskSpec: &task
        params: [{name: word}]
        results: [{name: out}]
        volumes: [{name: ledger, hostPath: {path: /tmp/hostpath_pv, type: Directory}}]
        steps:
        - image: busybox
          volumeMounts: [{name: ledger, mountPath: /ledger}]
          script: |
            echo $(context.taskRun.name) >>/ledger/NAME
            until [ -e /ledger/NAME.go ]; do sleep 1; done
            printf %s $(params.word)-done >$(results.out.path)
    - name: b
      params: [{name: word, value: $(tasks.a.results.out)}]
      taskSpec: *task
`

// standInTekton is a fake Tekton installation, with the object names that the Helm chart and Millrace use to detect Tekton. Its pod is never scheduled.
const standInTekton = `
apiVersion: apps/v1
kind: Deployment
metadata: {name: tekton-pipelines-controller}
spec:
  selector: {matchLabels: {app: tekton}}
  template:
    metadata: {labels: {app: tekton}}
    spec:
      schedulerName: none
      containers: [{name: controller, image: busybox}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: feature-flags}
data: {enable-param-enum: "true"}
`

type helmTest struct {
	*installTest
	deleteData string // the page's commands
	crds       string // the UIDs of the CRDs, which must not change
}

// The test runs every command in the manual's sections on Helm. A PipelineRun is in flight during each command that changes an installation.
func TestHelmCommandsKeepRunsAndCRDs(t *testing.T) {
	if os.Getenv("TREES") == "" {
		t.Fatal("TREES must name the checkout of this version; run make e2e WHAT=helm")
	}
	left, applies := helmBlocks(t), 0
	h := &helmTest{installTest: &installTest{t: t, c: newCluster(t)}}
	h.new = docRunner{t: t, left: &left, applies: &applies, replace: []string{
		"REGISTRY", h.registry(), "CHART", ".build/manifests/chart", "NAMESPACE", "openshift-pipelines", "TEAM", "team",
	}}.in(filepath.Join(os.Getenv("TREES"), "new", "millrace"), "one")
	h.new.run(h.new.take(installPage, "Helm chart", "make push"))
	h.load(h.new)
	h.new.run("kubectl create namespace team")

	h.installUpgradeAndUninstall()
	h.leaveFullMode()
	h.removeAll(system)
	h.besideTekton()
	h.removeAll("openshift-pipelines")
	h.takeOverKustomize()
	h.removeAll(system)
	h.upgradeEditedWebhooks()
	for _, b := range left {
		if b.heading != templateSection { // the migration tests run these
			t.Errorf("%s, under %q: these commands were not run:\n%s", b.page, b.heading, b.text)
		}
	}
}

func (h *helmTest) installUpgradeAndUninstall() {
	const section, get = "Upgrade, roll back and uninstall", "kubectl -n tekton-pipelines get "
	h.wantFailure("helm install millrace CHART --set mode=trial", "needs Tekton's CRDs")
	must(h.t, os.WriteFile(filepath.Join(h.new.dir, "values.yaml"), []byte(h.new.take(installPage, "Values", "replicas")), 0o644))
	install := h.new.take(installPage, "Install the chart", "helm install")
	h.new.run(install)
	h.crds = h.crdUIDs()
	h.checkReleaseSize()
	wantState := func(tag, shortNames, timeout string) {
		h.t.Helper()
		h.wantOutput(get+"deployment/millrace-controller -o jsonpath='{..image} {.status.readyReplicas}'", h.new.expand("REGISTRY/millrace:")+tag+" 2")
		h.wantOutput("kubectl get crd tasks.tekton.dev -o jsonpath='{.spec.names.shortNames[*]}'", shortNames)
		h.checkWebhooks(timeout)
	}
	wantState("one", "", "1h30m0s")

	// Build a second version of the chart to upgrade to, with a different image tag and a changed CRD. Also change one setting in values.yaml.
	h.new.run(os.Getenv("LOAD_IMAGE") + " .build/image REGISTRY/millrace:two\n" +
		`sed -i 's/^    singular: task$/&\n    shortNames: [tsk]/' crds/tekton.dev_tasks.yaml` + "\n" +
		"make manifests IMAGE=REGISTRY/millrace:two VERSION=2.0.0\n" +
		"sed -i 's/minutes: 90/minutes: 120/' values.yaml")
	h.during("upgrade", h.new.take(installPage, section, "helm upgrade"))
	wantState("two", "tsk", "2h0m0s")
	h.during("rollback", h.new.take(installPage, section, "helm rollback"))
	wantState("one", "", "1h30m0s")

	h.start("uninstall")
	h.new.run(h.new.take(installPage, section, "helm uninstall"))
	h.wantOutput("kubectl get -A deployments,clusterroles,mutatingwebhookconfigurations -l app.kubernetes.io/part-of=millrace -o name", "")
	h.wantOutput(get+"configmap/feature-flags -o jsonpath={.data.enable-api-fields}", "alpha")
	h.wantOutput("kubectl get namespace tekton-pipelines tekton-pipelines-resolvers -o jsonpath={..phase}", "Active Active")
	h.wantOutput("kubectl -n team get pipelineruns -o jsonpath='{.items[*].metadata.name}'", "rollback uninstall upgrade")
	h.new.run(install)
	h.finish("uninstall")
	wantState("two", "tsk", "2h0m0s")
}

// leaveFullMode switches a Helm release from mode=full to another mode and back. In mode=full, the release owns the CRDs.
func (h *helmTest) leaveFullMode() {
	const upgrade = "helm upgrade millrace CHART --namespace tekton-pipelines --wait --set mode="
	h.wantFailure(upgrade+"trial --values values.yaml", "that ConfigMap is Tekton's")
	h.new.run("kubectl annotate crd taskruns.tekton.dev helm.sh/resource-policy-")
	h.protect(upgrade + "trial")
	h.during("leave-full", upgrade+"controller-only")
	h.wantOutput("kubectl -n tekton-pipelines get configmap/feature-flags -o jsonpath={.data.enable-api-fields}", "alpha")
	h.during("back-to-full", upgrade+"full")
	h.checkWebhooks("1h0m0s")
}

func (h *helmTest) besideTekton() {
	const section, kubectl = "With Helm", "kubectl -n openshift-pipelines "
	// Remove spec.conversion from the CRDs, because the fake Tekton has no conversion webhook.
	h.new.run("kubectl apply -f .build/manifests/crds.yaml\nkubectl create namespace NAMESPACE\n" +
		"kubectl label crds --all --overwrite app.kubernetes.io/part-of=tekton-pipelines\n" +
		`kubectl patch crd {task,pipeline}{,run}s.tekton.dev --type=merge -p '{"spec":{"conversion":null}}'`)
	sh(h.t, h.new.dir, kubectl+"apply -f - <<'END'"+standInTekton+"END")
	h.crds = h.crdUIDs()
	const tektonsVersions = kubectl + "get configmap/feature-flags crd/tasks.tekton.dev -o jsonpath={..resourceVersion}"
	h.wantFailure("helm install millrace CHART --namespace NAMESPACE --take-ownership --force-conflicts", "Tekton's controller is running")
	h.wantFailure("helm install millrace CHART --set mode=trial", "pass --namespace openshift-pipelines")
	before := sh(h.t, h.new.dir, tektonsVersions)

	h.new.run(h.new.take(migrationPage, section, "helm install"))
	testcluster.Eventually(h.t, time.Minute, "the webhook to label runs", func() bool {
		return strings.Contains(h.dryRun("v1", "{.metadata.labels}").out, "millrace.dev/engine")
	})
	h.during("controller-only", h.new.take(migrationPage, section, "helm upgrade"))
	h.during("back-to-trial", "helm rollback millrace --namespace NAMESPACE --wait")
	h.wantOutput(tektonsVersions, before)

	full := h.new.take(migrationPage, section, "helm upgrade")
	h.new.run(kubectl + "delete deployment tekton-pipelines-controller")
	h.protect(full)
	// Make Helm fail to take over Tekton's CRDs, by omitting --force-conflicts. The automatic rollback must not delete those CRDs.
	h.wantFailure(strings.Replace(full, "--force-conflicts", "--rollback-on-failure", 1), "rolled back")
	h.checkCRDsKept()
	h.during("full", full)
	h.wantOutput(kubectl+"get configmap/feature-flags -o jsonpath={.data.enable-param-enum}", "true")
	h.checkWebhooks("1h0m0s")
	h.during("there-and-back", strings.Repeat("helm rollback millrace --namespace NAMESPACE --wait\n", 2))
	h.checkWebhooks("1h0m0s")
}

func (h *helmTest) takeOverKustomize() {
	h.new.run("kubectl delete namespace tekton-pipelines tekton-pipelines-resolvers --ignore-not-found\nkubectl apply -f .build/manifests/single.yaml\n" +
		"kubectl -n tekton-pipelines rollout status deployment/millrace-controller")
	h.crds = h.crdUIDs()
	install := h.new.take(installPage, "Take over a kustomize installation", "helm install")
	h.protect(install)
	h.wantFailure("helm install millrace CHART --namespace tekton-pipelines", "invalid ownership metadata")
	h.during("take-over", install)
	h.checkWebhooks("1h0m0s")
}

// upgradeEditedWebhooks upgrades from a released chart whose webhooks another field manager has edited, as on AKS.
func (h *helmTest) upgradeEditedWebhooks() {
	const (
		upgrade  = "helm upgrade millrace --namespace tekton-pipelines --reuse-values --wait "
		mutating = "mutatingwebhookconfiguration/millrace-webhook"
		both     = mutating + " validatingwebhookconfiguration/millrace-webhook"
		values   = "kubectl get " + both + " -o jsonpath='{.items[*].webhooks[*].namespaceSelector.matchExpressions[*].values[*]}'"
		aks      = `{"key": "kubernetes.azure.com/managedby", "operator": "NotIn", "values": ["aks"]}`
		conflict = `conflict with "admissionsenforcer"`
	)
	edit := func(objects, operation, path, value string) {
		h.new.run(fmt.Sprintf(`kubectl patch %s --field-manager=admissionsenforcer --type=json -p '[{"op": %q, "path": %q, "value": %s}]'`,
			objects, operation, "/webhooks/0/namespaceSelector/"+path, value))
	}
	tree := filepath.Join(os.Getenv("TREES"), strings.TrimSpace(os.Getenv("RELEASES")), "millrace")
	releasedChart := filepath.Join(tree, ".build/manifests/chart")
	h.new.run("make -C " + tree + " manifests IMAGE=REGISTRY/millrace:one VERSION=0.5.0\n" +
		"kubectl delete namespace tekton-pipelines tekton-pipelines-resolvers --ignore-not-found\n" +
		"helm install millrace " + releasedChart + " --namespace tekton-pipelines --create-namespace --values values.yaml --set replicas=1 --wait")
	h.crds = h.crdUIDs()
	edit(both, "add", "matchExpressions/-", aks)
	h.wantFailure(upgrade+releasedChart, conflict)
	h.during("edited", upgrade+"CHART")
	h.wantOutput(values, "tekton-pipelines kube-system aks tekton-pipelines kube-system aks")
	h.wantOutput("kubectl get "+both+` -o jsonpath='{..annotations.admissions\.enforcer/disabled}'`, "true true")
	h.checkWebhooks("2h0m0s")

	edit(mutating, "add", "matchExpressions/0/values/0", `"other"`)
	h.new.run(upgrade + "CHART")
	h.wantOutput(values, "other tekton-pipelines kube-system aks tekton-pipelines kube-system aks")
	h.wantFailure("helm rollback millrace --namespace tekton-pipelines", conflict)

	edit(both, "replace", "matchExpressions/0/values", `["kube-system"]`)
	h.wantFailure(upgrade+"CHART", conflict)
	h.new.run(upgrade + "CHART --force-conflicts")
	h.wantOutput(values, "tekton-pipelines kube-system tekton-pipelines kube-system")

	edit(both, "add", "matchExpressions/-", aks)
	// In the mode trial, the first mutating webhook has only matchLabels, and the first validating webhook has no selector.
	h.new.run("helm upgrade millrace CHART --namespace tekton-pipelines --wait --set mode=trial")
	edit(both, "add", "matchExpressions", "["+aks+"]")
	h.new.run(upgrade + "CHART")
	h.wantOutput(values, "aks millrace millrace aks")
	edit(mutating, "replace", "matchLabels", "{}")
	h.wantFailure(upgrade+"CHART", conflict)
}

// removeAll uninstalls the release, checks that the CRDs stay, and then deletes them.
func (h *helmTest) removeAll(namespace string) {
	h.new.run("kubectl -n team delete pipelineruns,taskruns --all\nhelm uninstall millrace --wait --namespace " + namespace)
	h.checkCRDsKept()
	if h.deleteData == "" {
		h.deleteData = h.new.take(installPage, "Upgrade, roll back and uninstall", "kubectl annotate")
	}
	h.wantFailure("kubectl delete -f .build/manifests/crds.yaml", "millrace-data")
	h.new.run(h.deleteData)
}

// during starts a PipelineRun, and runs shell commands while the first task is running. It then checks that the PipelineRun succeeds.
func (h *helmTest) during(run, commands string) {
	h.t.Helper()
	h.start(run)
	h.new.run(commands)
	h.finish(run)
}

func (h *helmTest) start(run string) {
	h.t.Helper()
	sh(h.t, h.new.dir, "kubectl -n team create -f - <<'END'"+strings.ReplaceAll(heldRun, "NAME", run)+"END")
	testcluster.Eventually(h.t, 3*time.Minute, "the first task of "+run, func() bool {
		_, err := os.Stat(filepath.Join(h.c.disk, run))
		return err == nil
	})
}

func (h *helmTest) finish(run string) {
	h.t.Helper()
	// Wait for the old controller pods to exit before unblocking the run, so that the new pods have to complete it.
	testcluster.Eventually(h.t, 2*time.Minute, "the old replicas to exit", func() bool {
		return sh(h.t, h.new.dir, "kubectl get pods -A -l app.kubernetes.io/name=millrace -o jsonpath={..deletionTimestamp}") == ""
	})
	must(h.t, os.WriteFile(filepath.Join(h.c.disk, run+".go"), nil, 0o644))
	sh(h.t, h.new.dir, "kubectl -n team wait --for=condition=Succeeded --timeout=180s pipelinerun/"+run)
	h.wantOutput("kubectl -n team get pipelinerun/"+run+" -o jsonpath='{.status.results[0].value}'", run+"-done-done")
	h.wantOutput("cat "+filepath.Join(h.c.disk, run), fmt.Sprintf("%s-a\n%[1]s-b", run))
	h.checkCRDsKept()
}

// checkWebhooks waits until a new v1beta1 TaskRun gets the given default timeout. This needs both the conversion webhook and the
// defaulting webhook to work.
func (h *helmTest) checkWebhooks(timeout string) {
	h.t.Helper()
	testcluster.Eventually(h.t, time.Minute, "a v1beta1 run to get the timeout "+timeout, func() bool {
		return h.dryRun("v1beta1", "{.spec.timeout}").out == timeout
	})
}

// dryRun sends a TaskRun through admission, and returns the fields that jsonPath selects.
func (h *helmTest) dryRun(version, jsonPath string) commandResult {
	run := "apiVersion: tekton.dev/" + version + "\nkind: TaskRun\nmetadata: {name: dry}\nspec: {taskRef: {name: any}}"
	return shell(h.t, h.new.dir, "kubectl -n team create --dry-run=server -o jsonpath='"+jsonPath+"' -f - <<<'"+run+"'")
}

// checkReleaseSize checks that the Helm release is well below the size limit of a Secret, because Helm stores each release in a Secret.
func (h *helmTest) checkReleaseSize() {
	data, err := base64.StdEncoding.DecodeString(sh(h.t, h.new.dir, "kubectl -n tekton-pipelines get secret -l owner=helm -o jsonpath={..data.release}"))
	must(h.t, err)
	logf("Helm's release Secret holds %d KiB", len(data)>>10)
	if len(data) == 0 || len(data) > 850<<10 {
		h.t.Errorf("Helm's release Secret holds %d KiB; want at most 850 of the 1024 that a Secret allows", len(data)>>10)
	}
}

func (h *helmTest) crdUIDs() string {
	return sh(h.t, h.new.dir, "kubectl get crds -o jsonpath='{..metadata.uid}{..metadata.deletionTimestamp}'")
}

func (h *helmTest) checkCRDsKept() {
	h.t.Helper()
	if got := h.crdUIDs(); got != h.crds {
		h.t.Fatalf("a CRD was deleted: got %s, want %s", got, h.crds)
	}
}

// protect checks that a Helm command fails because objects lack the annotation helm.sh/resource-policy=keep. It then runs the kubectl
// command from the error message, which adds the annotation.
func (h *helmTest) protect(line string) {
	h.t.Helper()
	h.new.run(regexp.MustCompile(`kubectl .*=keep`).FindString(h.wantFailure(line, "Protect them")))
}

func (h *helmTest) wantFailure(line, message string) (stderr string) {
	h.t.Helper()
	s := shell(h.t, h.new.dir, h.new.expand(line))
	if s.err == nil || !strings.Contains(s.stderr, message) {
		h.t.Fatalf("%s: got %v and %q, want a failure with %q", line, s.err, s.stderr, message)
	}
	return s.stderr
}
