//go:build e2e

package operate

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"millrace/crds"
	"millrace/test/util/testcluster"
)

// besideTest tests Millrace when it is installed alongside Tekton. To send a request as Tekton, the test impersonates Tekton's ServiceAccount.
type besideTest struct {
	*migration

	audited   *auditRecorder
	templates templates
}

func (b besideTest) create(ns, flags, text string) commandResult {
	return shell(b.t, b.dir, fmt.Sprintf("kubectl -n %s create %s -f - <<'END'\n%s\nEND", ns, flags, text))
}

// start creates a PipelineRun, and returns the value of its millrace.dev/engine label.
func (b besideTest) start(ns, name, metadata, spec string) string {
	b.t.Helper()
	text := strings.NewReplacer("{name: NAME}", "{name: "+name+", "+metadata+"}", "NAME", name).Replace(b.templates.pipelineRun) + spec
	created := b.create(ns, `-o jsonpath='{.metadata.labels.millrace\.dev/engine}'`, text)
	if created.err != nil {
		b.t.Fatal(created.stderr)
	}
	return created.out
}

func (b besideTest) succeeds(ns, name string) {
	b.t.Helper()
	const wait = "kubectl -n %s wait pipelinerun/%s --for=condition=Succeeded --timeout=5m -o jsonpath='{.status.results[0].value}'"
	got := sh(b.t, b.dir, fmt.Sprintf(wait, ns, name))
	if got != name+"-done-done" {
		b.t.Errorf("%s/%s has the result %q", ns, name, got)
	}
}

func (b besideTest) wantRejected(r commandResult, message string) {
	b.t.Helper()
	if r.err == nil || !strings.Contains(r.stderr, message) {
		b.t.Errorf("got %q and %q, want a rejection with %q", r.out, r.stderr, message)
	}
}

func (b besideTest) untouched(ns, name string) {
	b.t.Helper()
	if writers := b.audited.writersOf(ns, name); len(writers) > 0 {
		b.t.Errorf("%s/%s is Tekton's, but was written by %v", ns, name, writers)
	}
}

// awaitEngine waits until new runs in the namespace get the given value for the millrace.dev/engine label. That label decides whether Millrace
// or Tekton reconciles a run. The wait is needed because the API server picks up changes to policies, webhooks and namespaces asynchronously.
func (b besideTest) awaitEngine(ns, engine string) {
	b.t.Helper()
	testcluster.Eventually(b.t, patience, "new runs in "+ns+" to get the engine "+engine, func() bool {
		text := strings.ReplaceAll(b.templates.taskRun, "NAME", "probe")
		probe := b.create(ns, `--dry-run=server -o jsonpath='{.metadata.labels.millrace\.dev/engine}'`, text)
		return probe.err == nil && probe.out == engine &&
			shell(b.t, b.dir, "kubectl label --dry-run=server namespace default millrace.dev/engine=typo").err != nil
	})
}

func TestOverlaysKeepAStandInForTektonOffMillracesRuns(t *testing.T) {
	b := besideTest{migration: newMigration(t, installStandIn(t)), templates: templatesWithPVC()}
	b.audited = newAuditRecorder(t, b.c, "team-a", "team-b")
	for _, ns := range b.audited.namespaces {
		newWorkloadOf(t, b.c, ns, 0, b.templates) // creates the namespace and its Task
	}
	sh(t, b.dir, operatorsChanges)
	settings := b.settings()
	const copied, pending = "labels: {millrace.dev/engine: millrace}", "  status: PipelineRunPending\n"
	b.follow(trialSection, "apply")
	b.start("team-a", "before", "", "")
	b.follow(trialSection, "engine=millrace")
	b.awaitEngine("team-a", crds.EngineMillrace)
	engines := []string{b.start("team-a", "labelled", "", ""), b.start("team-a", "waiting", "", pending), b.start("team-b", "other", "", ""),
		b.start("team-b", "copy", copied, pending), b.start("team-a", "third", "", "  managedBy: example.com/other\n")}
	if got := strings.Join(engines, ","); got != "millrace,millrace,,," {
		t.Errorf("got the engines %s", got)
	}
	b.start("team-b", "named", "", "  managedBy: millrace.dev/controller\n")
	b.succeeds("team-a", "labelled")
	b.succeeds("team-b", "named")
	b.checkTektonsWrites()
	b.checkUsersMistakes()
	b.checkOutage()

	b.follow(trialSection, "get pipelineruns")
	b.follow(trialSection, "engine-")
	b.awaitEngine("team-a", "")
	sh(t, b.dir, `kubectl -n team-a patch pipelinerun waiting --type=merge -p '{"spec":{"status":null}}'`)
	b.succeeds("team-a", "waiting")

	b.follow(controllerSection, "apply")
	b.start("team-b", "barrier", "", "  managedBy: millrace.dev/controller\n")
	b.succeeds("team-b", "barrier") // proves that the new controller pod is the leader and has seen the older runs
	b.untouched("team-a", "before")
	b.untouched("team-b", "other")
	owned := b.createTektonsObjects("copy")
	b.createRunsThatAdmissionRejects()
	b.follow(controllerSection, "--replicas=0")
	b.start("team-b", "new", "", "")
	for _, run := range [][2]string{{"team-a", "before"}, {"team-b", "other"}, {"team-b", "new"}} {
		b.succeeds(run[0], run[1])
	}
	b.untouched("team-a", "third")
	b.checkRunsThatAdmissionRejects()
	b.checkTektonCannotCleanUp("copy", owned)

	b.follow(controllerSection, "--replicas=1")
	sh(t, b.dir, "kubectl -n tekton-pipelines rollout status deployment/tekton-pipelines-controller")
	b.start("team-b", "after", "", "")
	sh(t, b.dir, `kubectl -n team-b patch pipelinerun copy --type=merge -p '{"spec":{"status":null}}'`)
	b.succeeds("team-b", "copy") // Millrace took over the run "copy" while Tekton was stopped
	b.untouched("team-b", "after")

	b.applyFullTooEarly()
	b.untouched("team-b", "after")
	b.follow("With Flux or Argo CD", "annotate")
	b.follow(replaceSection, "kubectl")
	b.succeeds("team-b", "after")
	b.wantConversionBy("millrace-webhook/convert")
	b.wantSettings(settings, "step 3")
	b.follow(returnSection, "kubectl apply")
	b.start("team-b", "invalid", "labels: {invalid-for-tekton: 'true'}", "")
	b.succeeds("team-b", "invalid")
	b.follow(removeSection, "--replicas=1")
	b.remove()
	b.wantSettings(settings, "the round trip")
	// The gate installs Millrace on this cluster next.
	sh(t, b.dir, "kubectl delete -A deployments,configmaps,validatingwebhookconfigurations -l app.kubernetes.io/part-of=tekton-pipelines")
}

// checkTektonsWrites sends dry-run writes as Tekton's ServiceAccount. Admission must reject the writes for Millrace's runs,
// and allow the writes for Tekton's runs.
func (b besideTest) checkTektonsWrites() {
	b.t.Helper()
	const as = "--dry-run=server --as=" + tekton
	const status = ` --subresource=status --type=merge -p '{"status":{"observedGeneration":9}}'`
	for _, command := range []string{
		"patch pipelinerun labelled" + status, "patch taskrun labelled-a" + status, "annotate taskrun labelled-a a=b", "annotate pod labelled-a-pod a=b",
		"delete pod labelled-a-pod", "label pipelinerun labelled millrace.dev/engine-",
	} {
		b.wantRejected(shell(b.t, b.dir, "kubectl -n team-a "+as+" "+command), "belongs to a run that Millrace reconciles")
	}
	child := strings.ReplaceAll(b.templates.taskRun, "NAME", "child")
	b.wantRejected(b.create("team-a", as, strings.Replace(child, "{name: child}", "{name: child, labels: {millrace.dev/engine: millrace}}", 1)), "Millrace")
	if own := b.create("team-a", as+" -o jsonpath={.metadata.labels}", child); own.err != nil || own.out != "" {
		b.t.Errorf("a child of Tekton's run got %q and the labels %q", own.stderr, own.out)
	}
	sh(b.t, b.dir, "kubectl -n team-a "+as+" patch pipelinerun before"+status)

	for run, rejected := range map[string]bool{"labelled": true, "before": false} {
		uid := sh(b.t, b.dir, "kubectl -n team-a get pipelinerun -o jsonpath={.metadata.uid} "+run)
		owner := "{apiVersion: tekton.dev/v1, kind: PipelineRun, name: " + run + ", uid: " + uid
		owned := "metadata: {name: x, ownerReferences: [" + owner + "}]}"
		for _, text := range []string{
			"{apiVersion: v1, kind: PersistentVolumeClaim, " + owned + ", spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}",
			"{apiVersion: resolution.tekton.dev/v1beta1, kind: ResolutionRequest, " + owned + ", spec: {}}",
			"{apiVersion: v1, kind: Event, metadata: {name: x}, involvedObject: " + owner + ", namespace: team-a}}",
		} {
			// Retry, because the API server admits a request if the webhook times out, which can happen on a busy machine.
			testcluster.Eventually(b.t, time.Minute, fmt.Sprintf("rejected to be %t for %s", rejected, text), func() bool {
				r := b.create("team-a", as, text)
				return rejected && strings.Contains(r.stderr, "Millrace runs the PipelineRun labelled") || !rejected && r.err == nil
			})
		}
	}
}

func (b besideTest) checkUsersMistakes() {
	b.t.Helper()
	for command, message := range map[string]string{
		"pipelinerun labelled millrace.dev/engine-":       "a run cannot change its engine",
		"pipelinerun before millrace.dev/engine=millrace": "a run cannot change its engine",
		"task task millrace.dev/engine=millrace":          "on the namespace, not on a Task or Pipeline",
		"namespace team-b millrace.dev/engine=true":       "must be millrace or tekton",
	} {
		b.wantRejected(shell(b.t, b.dir, "kubectl -n team-a label "+command), message)
	}
	sh(b.t, b.dir, "kubectl -n team-a label pipelinerun labelled other=label")
}

// checkOutage stops Millrace. A run that is meant for Millrace must then be rejected, because Tekton would execute it.
func (b besideTest) checkOutage() {
	b.t.Helper()
	const kubectl, dryRun = "kubectl -n tekton-pipelines ", "--dry-run=server"
	sh(b.t, b.dir, kubectl+"scale deployment/millrace-controller --replicas=0; "+kubectl+"delete pods -l app.kubernetes.io/name=millrace")
	withMetadata := func(template, metadata string) string {
		return strings.NewReplacer("{name: NAME}", "{name: outage, "+metadata+"}", "NAME", "outage").Replace(template)
	}
	for _, template := range []string{b.templates.taskRun, b.templates.pipelineRun} {
		b.wantRejected(b.create("team-a", dryRun, withMetadata(template, "")), "retry-when-millrace-is-ready")
		copied := "annotations: {results.tekton.dev/record: a}"
		b.wantRejected(b.create("team-b", dryRun, withMetadata(template, copied+", labels: {millrace.dev/engine: millrace}")), "would overwrite the record")
		b.mustCreate(dryRun, withMetadata(template, copied))
		if child := b.create("team-a", dryRun+" --as="+tekton, withMetadata(template, "")); child.err != nil {
			b.t.Errorf("a child of Tekton's run was rejected: %s", child.stderr)
		}
	}
	b.wantRejected(b.create("team-b", dryRun, withMetadata(b.templates.pipelineRun, "annotations: {millrace.dev/rerun-of: a}")), "rerun-when-millrace-is-ready")
	sh(b.t, b.dir, kubectl+"scale deployment/millrace-controller --replicas=1; "+kubectl+"rollout status deployment/millrace-controller")
	b.awaitEngine("team-a", crds.EngineMillrace)
}
