//go:build e2e

package operate

import (
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	admissionv1 "k8s.io/api/admission/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/engine/placement"
	"millrace/test/util/testcluster"
)

// installStandIn installs a fake Tekton, which reconciles nothing, and returns its release file.
func installStandIn(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	sh(t, "", "cp -r ../../crds testdata/stand-in.yaml "+dir)
	sh(t, dir, `echo '{resources: [crds, stand-in.yaml], labels: [{pairs: {app.kubernetes.io/part-of: tekton-pipelines}}]}' >kustomization.yaml
kubectl kustomize >release.yaml; kubectl apply -f release.yaml; kubectl wait --for=condition=Established crds --all`)
	return filepath.Join(dir, "release.yaml")
}

func (b besideTest) mustCreate(flags, text string) {
	b.t.Helper()
	if created := b.create("team-b", flags, "---\n"+text); created.err != nil {
		b.t.Fatal(created.stderr)
	}
}

// createTektonsObjects creates, for a PipelineRun in team-b, the objects of each coschedule mode, and returns their names.
func (b besideTest) createTektonsObjects(name string) []string {
	b.t.Helper()
	run := &metav1.ObjectMeta{Name: name, UID: types.UID(sh(b.t, b.dir, "kubectl -n team-b get pipelinerun -o jsonpath={.metadata.uid} "+name))}
	binding := crds.WorkspaceBinding{Name: "files", VolumeClaimTemplate: &corev1.PersistentVolumeClaim{}}
	claim, assistant := placement.TektonClaimName(run.UID, binding), placement.AssistantName(name, "")
	b.mustCreate("--as="+tekton, strings.NewReplacer(
		"OWNED", fmt.Sprintf("ownerReferences: [{apiVersion: tekton.dev/v1, kind: PipelineRun, name: %s, uid: %s, controller: true}]", name, run.UID),
		"LABELS", "{tekton.dev/pipelineRun: "+name+", app.kubernetes.io/component: affinity-assistant, app.kubernetes.io/instance: "+assistant+"}",
		"STORAGE", "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}", "CLAIM", claim, "ASSISTANT", assistant,
	).Replace(`{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: CLAIM, OWNED}, STORAGE}
---
{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: ASSISTANT, labels: LABELS, OWNED}, spec: {
  selector: {matchLabels: LABELS}, volumeClaimTemplates: [{metadata: {name: CLAIM}, STORAGE}],
  template: {metadata: {labels: LABELS}, spec: {schedulerName: none, containers: [{name: idle, image: busybox}]}}}}`))
	sh(b.t, b.dir, "kubectl -n team-b wait --for=create --timeout=5m pod/"+assistant+"-0")
	return []string{"pod/" + assistant + "-0", "statefulset/" + assistant, "pvc/" + claim, "pvc/" + placement.TektonAssistantClaimName(run, binding)}
}

// checkTektonCannotCleanUp sends the requests of Tekton's cleanup. The policy must reject them, because it works while Millrace is down.
// The webhook must reject them for an object that lacks the label.
func (b besideTest) checkTektonCannotCleanUp(run string, owned []string) {
	b.t.Helper()
	sh(b.t, b.dir, `kubectl -n team-b wait --timeout=5m --for=jsonpath='{.metadata.labels.millrace\.dev/engine}' pipelinerun/`+run)
	const asTekton = "kubectl -n team-b --dry-run=server --as=" + tekton
	for _, object := range owned {
		for _, verb := range []string{" delete ", ` patch --type=merge -p '{"metadata":{"finalizers":null}}' `} {
			b.wantRejected(shell(b.t, b.dir, asTekton+verb+object), "belongs to a run that Millrace reconciles")
		}
		sh(b.t, b.dir, "kubectl -n team-b label "+object+" millrace.dev/engine-")
		testcluster.Eventually(b.t, patience, "the webhook to protect "+object, func() bool {
			return strings.Contains(shell(b.t, b.dir, asTekton+" delete "+object).stderr, "Millrace runs the PipelineRun "+run)
		})
	}
}

// standInAdmission treats the TaskRuns with the label stand-in as Tekton does after a change to config-defaults: a webhook adds the
// default timeout to each update, and validation rejects that. It also forbids the takeover of the run "forbidden".
const standInAdmission = `kubectl apply -f - <<'END'
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata: {name: webhook.pipeline.tekton.dev}
webhooks:
- {name: webhook.pipeline.tekton.dev, clientConfig: {url: %q, caBundle: %q}, reinvocationPolicy: IfNeeded, sideEffects: None,
  admissionReviewVersions: [v1], objectSelector: {matchLabels: {stand-in: "true"}},
  rules: [{apiGroups: [tekton.dev], apiVersions: [v1], resources: [taskruns], operations: [UPDATE]}]}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: stand-in}
spec:
  matchConstraints:
    objectSelector: {matchLabels: {stand-in: "true"}}
    resourceRules: [{apiGroups: [tekton.dev], apiVersions: [v1], resources: [taskruns], operations: [UPDATE]}]
  validations:
  - {expression: "!has(object.spec.timeout)", message: only status updates are allowed}
  - {expression: "request.name != 'forbidden' || !('millrace.dev/engine' in object.metadata.labels)", message: unknown label}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: stand-in}
spec: {policyName: stand-in, validationActions: [Deny]}
END`

func addDefaultTimeout(w http.ResponseWriter, r *http.Request) {
	var review admissionv1.AdmissionReview
	if json.NewDecoder(r.Body).Decode(&review) == nil {
		review.Response = &admissionv1.AdmissionResponse{
			UID: review.Request.UID, Allowed: true,
			PatchType: new(admissionv1.PatchTypeJSONPatch), Patch: []byte(`[{"op":"add","path":"/spec/timeout","value":"47m0s"}]`),
		}
	}
	_ = json.NewEncoder(w).Encode(review) //nolint:errchkjson // the API server reports a missing response
}

func (b besideTest) createRunsThatAdmissionRejects() {
	b.t.Helper()
	listener, err := testcluster.InNodeNetwork(func() (net.Listener, error) { return new(net.ListenConfig).Listen(b.t.Context(), "tcp", "127.0.0.1:0") })
	must(b.t, err)
	server := &httptest.Server{Listener: listener, Config: &http.Server{Handler: http.HandlerFunc(addDefaultTimeout), ReadHeaderTimeout: patience}}
	server.StartTLS()
	b.t.Cleanup(server.Close)
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	sh(b.t, b.dir, fmt.Sprintf(standInAdmission, server.URL, base64.StdEncoding.EncodeToString(ca)))
	for _, name := range []string{"old-defaults", "forbidden"} {
		b.mustCreate("", "{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: "+name+", labels: {stand-in: 'true'}}, "+
			"spec: {taskSpec: {steps: [{image: busybox, command: ['true']}]}}}")
	}
	testcluster.Eventually(b.t, patience, "the stand-in to reject updates", func() bool {
		return strings.Contains(shell(b.t, b.dir, "kubectl -n team-b annotate --dry-run=server taskrun old-defaults a=b").stderr, "only status updates")
	})
}

func (b besideTest) checkRunsThatAdmissionRejects() {
	b.t.Helper()
	const kubectl = "kubectl -n team-b "
	sh(b.t, b.dir, kubectl+"wait --timeout=5m --for=condition=Succeeded taskrun/old-defaults")
	testcluster.Eventually(b.t, patience, "an Event with the cause", func() bool {
		return strings.Contains(sh(b.t, b.dir, kubectl+"get events --field-selector reason=TakeoverFailed,involvedObject.name=forbidden"), "unknown label")
	})
	testcluster.Eventually(b.t, patience, "the cancellation to be admitted", func() bool { // a webhook can time out on a busy machine
		return shell(b.t, b.dir, kubectl+`patch taskrun forbidden --type=merge -p '{"spec":{"status":"TaskRunCancelled"}}'`).err == nil
	})
	sh(b.t, b.dir, kubectl+"wait --timeout=5m --for=jsonpath='{.status.conditions[0].reason}'=TaskRunCancelled taskrun/forbidden")
}
