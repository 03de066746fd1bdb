//go:build e2e

package operate

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"millrace/test/util/require"
	"millrace/test/util/testcluster"
)

const (
	tekton = "system:serviceaccount:" + system + ":tekton-pipelines-controller"

	trialSection, controllerSection, replaceSection = "Run alongside Tekton", "Replace the controller", "Replace Tekton"
	returnSection, removeSection                    = "Return to Tekton", "Remove Millrace"
	templateSection                                 = "With helm template"
)

// templatesWithPVC returns templates for runs whose tasks pass a value through a PVC. Tekton and Millrace name PVCs differently, so the
// migration tests must check that a run keeps its files when it moves from one controller to the other.
func templatesWithPVC() templates {
	const claim = "  workspaces: [{name: files, volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}}]\n"
	task := strings.NewReplacer(
		"  results:", "  workspaces: [{name: files}]\n  results:",
		`printf %s "$WORD" >/workspace/half`, `cat files/word >half || printf %s "$WORD" >half`,
		">$(results.out.path)", "| tee /workspace/files/word >$(results.out.path)",
		"    image: busybox\n", "    image: busybox\n    workingDir: /workspace\n",
	).Replace(taskYAML)
	pipelineRun := strings.NewReplacer(
		"    tasks:\n", "    workspaces: [{name: files}]\n    tasks:\n",
		"      taskRef:", "      workspaces: [{name: files}]\n      taskRef:",
		"$(tasks.a.results.out)}]", "the-file-is-missing}]\n      runAfter: [a]",
	).Replace(pipelineRunYAML)
	return templates{task: task, taskRun: taskRunYAML + claim, pipelineRun: pipelineRun + claim, pipelineEvery: 2}
}

// A migration runs the commands in docs/operate/migration.md.
type migration struct {
	t      *testing.T
	c      *cluster
	dir    string  // the checkout in which the commands run
	blocks []block // of the migration and installation pages
	tool   string
}

// The ways to install Millrace.
const (
	withKustomize, withHelm           = "kustomize", "helm"
	withTemplate, withServerSideApply = "template", "template-server-side"
)

// newMigration writes the page's kustomizations. release is the file that Tekton was installed from.
func newMigration(t *testing.T, release string) *migration {
	t.Helper()
	m := &migration{t: t, c: newCluster(t), dir: filepath.Join(t.TempDir(), "millrace"), tool: withKustomize}
	for _, dir := range []string{"manifests", "crds"} {
		must(t, os.CopyFS(filepath.Join(m.dir, dir), os.DirFS("../../"+dir)))
	}
	placeholders := strings.NewReplacer("REGISTRY", "localhost", "TAG", os.Getenv("IMAGE_TAG"), "CHART", os.Getenv("CHART"), " NAMESPACE", " "+system)
	for _, page := range []string{migrationPage, installPage} {
		m.blocks = append(m.blocks, blocks(page, placeholders.Replace(require.ReadFile(t, "../../"+page)))...)
	}
	for dir, section := range map[string]string{"trial": trialSection, "controller-only": controllerSection, "mine": replaceSection, "back": returnSection} {
		must(t, os.Mkdir(filepath.Join(m.dir, "..", dir), 0o755))
		must(t, os.WriteFile(filepath.Join(m.dir, "..", dir, "kustomization.yaml"), []byte(m.block(section, "resources:")), 0o644))
	}
	sh(t, m.dir, "cp "+release+" ../back/tekton-release.yaml")
	return m
}

// block returns a section's first code block that contains text.
func (m *migration) block(section, text string) string {
	m.t.Helper()
	i := slices.IndexFunc(m.blocks, func(b block) bool { return b.heading == section && strings.Contains(b.text, text) })
	if i < 0 {
		m.t.Fatalf("the section %q has no code block with %q", section, text)
	}
	return m.blocks[i].text
}

// follow runs a section's first code block that contains text.
func (m *migration) follow(section, text string) {
	m.t.Helper()
	for line := range strings.SplitSeq(m.block(section, text), "\n") {
		m.run(line)
	}
}

// run runs one command of the migration page, or the Helm command that replaces it.
func (m *migration) run(line string) {
	m.t.Helper()
	line = m.withTool(line)
	logf("$ %.150s", line)
	result := shell(m.t, m.dir, line)
	if fix := regexp.MustCompile(`kubectl .*=keep`).FindString(result.stderr); fix != "" { // Helm's first attempt fails on purpose
		result = shell(m.t, m.dir, fix+" && "+line)
	}
	if result.err != nil {
		m.t.Fatalf("%s: %v\n%s\n%s", line, result.err, result.out, result.stderr)
	}
	if warnings := result.warnings(); len(warnings) > 0 && strings.HasPrefix(line, "kubectl apply -k") && m.tool == withKustomize {
		m.t.Errorf("%s: %s", line, strings.Join(warnings, "\n"))
	}
}

func (m *migration) withTool(line string) string {
	mode := map[string]string{"trial": "trial", "controller-only": "controller-only", "mine": "full"}[strings.TrimPrefix(line, "kubectl apply -k ../")]
	switch deletes := strings.HasPrefix(line, "kubectl delete -k"); {
	case m.tool == withKustomize, mode == "" && !deletes:
	case m.tool == withHelm && deletes:
		line = m.block("Upgrade, roll back and uninstall", "helm uninstall")
	case m.tool == withHelm:
		line, _, _ = strings.Cut(m.block("With Helm", "mode="+mode), "\n")
	case deletes:
		line = m.block(templateSection, "kubectl delete")
	case mode == "full": // with a setting, the ConfigMap is applied too
		line = m.block(templateSection, "kubectl -n") + " && " +
			strings.Replace(m.block(templateSection, "MODE"), "MODE", "full,settings.feature-flags.enable-param-enum=true", 1)
	default:
		line = strings.Replace(m.block(templateSection, "MODE"), "MODE", mode, 1)
	}
	if m.tool == withServerSideApply {
		return strings.Replace(line, "kubectl apply", "kubectl apply --server-side --force-conflicts", 1)
	}
	return line
}

// operatorsChanges edits keys, labels and rules that Tekton's release file sets, so that applying any manifest over them shows.
const operatorsChanges = `
kubectl -n tekton-pipelines patch configmap feature-flags -p '{"data":{"enable-param-enum":"true","enable-cel-in-whenexpression":"true"}}'
kubectl -n tekton-pipelines patch configmap config-defaults -p '{"data":{"default-timeout-minutes":"47"}}'
kubectl -n tekton-pipelines-resolvers patch configmap cluster-resolver-config -p '{"data":{"allowed-namespaces":"team-a"}}'
kubectl label --overwrite namespace tekton-pipelines pod-security.kubernetes.io/enforce=baseline
kubectl patch clusterrole tekton-aggregate-edit --type=json -p '[{"op":"replace","path":"/rules/0/verbs","value":["create","get"]}]'`

// settings returns the settings, namespace labels and permissions that no step may change. It reads the roles that are aggregated,
// because their sum is updated asynchronously.
func (m *migration) settings() []string {
	m.t.Helper()
	const each = ` -o jsonpath='{range .items[*]}{.metadata.name} {.metadata.namespace} %s{"\n"}{end}'`
	lines := strings.Split(sh(m.t, m.dir, fmt.Sprintf(
		"kubectl get configmaps -A"+each+" | grep '^[^ ]* tekton-pipelines' | grep -v ^pipelines-info\n"+
			"kubectl get namespaces tekton-pipelines tekton-pipelines-resolvers"+each+"\n"+
			"kubectl get -A clusterroles,clusterrolebindings,roles,rolebindings"+each+" | grep -E '^tekton|^millrace.*(aggregate-to|system:authenticated)'",
		"{.data}", "{.metadata.labels}", "{.metadata.labels} {.rules} {.subjects}")), "\n")
	return slices.DeleteFunc(lines, isCacheRole)
}

// isCacheRole reports whether a line of settings is one of the two roles that Millrace adds, with exactly the permission that the page names.
func isCacheRole(line string) bool {
	const rule = `} [{"apiGroups":["resolution.tekton.dev"],"resourceNames":["millrace-caches"],"resources":["resolutionrequests"],"verbs":`
	if strings.HasPrefix(line, "millrace-caches-view ") {
		return strings.HasSuffix(line, rule+`["get"]}] `)
	}
	return strings.HasPrefix(line, "millrace-caches-edit ") && strings.HasSuffix(line, rule+`["patch"]}] `) && !strings.Contains(line, "aggregate-to-view")
}

func (m *migration) wantSettings(want []string, after string) {
	m.t.Helper()
	if diff := cmp.Diff(want, m.settings()); diff != "" {
		m.t.Errorf("%s changed settings, labels or permissions (-before +after):\n%s", after, diff)
	}
}

// applyFullTooEarly installs the mode full while Tekton is running, and waits for the new pod to report that it holds back.
func (m *migration) applyFullTooEarly() {
	m.t.Helper()
	const events = "kubectl -n tekton-pipelines %s events --field-selector reason=TektonIsRunning"
	sh(m.t, m.dir, fmt.Sprintf(events, "delete"))
	// The API server can reject the CRDs whose conversion step 3 would have removed.
	logf("applied the mode full too early: %s", shell(m.t, m.dir, m.withTool("kubectl apply -k ../mine")).stderr)
	testcluster.Eventually(m.t, patience, "the Event TektonIsRunning", func() bool {
		return strings.Contains(sh(m.t, m.dir, fmt.Sprintf(events, "get")), "deployments/tekton-pipelines-webhook")
	})
	m.wantConversionBy("tekton-pipelines-webhook/resource-conversion")
}

func (m *migration) wantConversionBy(want string) {
	m.t.Helper()
	const service = "{.spec.conversion.webhook.clientConfig.service."
	if got := sh(m.t, m.dir, "kubectl get crd taskruns.tekton.dev -o jsonpath="+service+"name}"+service+"path}"); got != want {
		m.t.Errorf("the conversion webhook is %s, want %s", got, want)
	}
}

// remove removes Millrace, although it has a pending run in team-a. Only objects of Tekton may be left.
func (m *migration) remove() {
	m.t.Helper()
	sh(m.t, m.dir, `kubectl -n team-a create --as=`+controller+` -f - <<<'---
{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: pending, labels: {millrace.dev/engine: millrace}},
  spec: {status: PipelineRunPending, pipelineRef: {name: any}}}'`)
	m.follow(removeSection, "kubectl label")
	sh(m.t, m.dir, "kubectl -n team-a delete pipelinerun pending")
	left := sh(m.t, m.dir, m.block("List what is left", "kubectl")+"\nkubectl get validatingwebhookconfigurations -o jsonpath={..matchConditions}")
	if strings.Contains(left, "millrace") || !strings.Contains(left, "pipelineruns.tekton.dev") {
		m.t.Errorf("after the removal, got the objects:\n%s", left)
	}
}
