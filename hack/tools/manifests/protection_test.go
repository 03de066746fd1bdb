package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// checkKept checks that an object has the annotations that stop Argo CD, Helm and Flux from deleting it.
func checkKept(t *testing.T, manifest string, o metav1.Object) {
	t.Helper()
	for key, want := range map[string]string{
		"argocd.argoproj.io/sync-options":   "Prune=false,Delete=false",
		"helm.sh/resource-policy":           "keep",
		"kustomize.toolkit.fluxcd.io/prune": "disabled",
	} {
		if got := o.GetAnnotations()[key]; got != want {
			t.Errorf("%s: %s has the annotation %s: %q, want %q", manifest, o.GetName(), key, got, want)
		}
	}
}

// checkNeverPruned covers the release files too, which are rendered from the overlays. checkEqualsOverlays covers the chart.
func checkNeverPruned(t *testing.T, in overlays) {
	t.Helper()
	checked := 0
	for manifest, objects := range in {
		for _, each := range objects {
			kind := each.GetObjectKind().GroupVersionKind().Kind
			if o, ok := each.(metav1.Object); ok && (kind == "CustomResourceDefinition" || kind == "Namespace") {
				checkKept(t, manifest, o)
				checked++
			}
		}
	}
	if checked == 0 {
		t.Error("no manifest has a CRD or a Namespace")
	}
}

const dataPolicy = "millrace-data"

// partOf returns the label app.kubernetes.io/part-of that an object must have. The commands that remove the controller delete by that label.
func partOf(o metav1.Object) string {
	if o.GetName() == dataPolicy {
		return dataPolicy
	}
	return "millrace"
}

// checkDataPolicy checks that exactly the overlays with CRDs have the policy, that it names each CRD, and that it outlives their deletion.
func checkDataPolicy(t *testing.T, in overlays) {
	t.Helper()
	for overlay, objects := range in {
		var crds []string
		guards := 0
		for _, each := range objects {
			switch o, _ := each.(metav1.Object); {
			case each.GetObjectKind().GroupVersionKind().Kind == "CustomResourceDefinition":
				crds = append(crds, o.GetName())
			case o.GetName() == dataPolicy && len(o.GetFinalizers()) > 0:
				checkKept(t, overlay, o)
				guards++
			}
		}
		if want := len(crds) > 0 && overlay != "crds"; want != (guards == 2) {
			t.Fatalf("%s has %d CRDs, and %d objects named %s with a finalizer", overlay, len(crds), guards, dataPolicy)
		} else if !want {
			continue
		}
		matches := named(t, of[admissionv1.ValidatingAdmissionPolicy](objects), dataPolicy).Spec.MatchConditions[0].Expression
		for _, crd := range crds {
			if !strings.Contains(matches, "'"+crd+"'") {
				t.Errorf("%s: the policy does not protect %s", overlay, crd)
			}
		}
	}
}

func TestReturnToTektonProtectsTektonsCRDs(t *testing.T) {
	dir := t.TempDir()
	must(t, os.CopyFS(filepath.Join(dir, "back"), os.DirFS(filepath.Join(manifestsDir, "return-to-tekton"))))
	release := `{apiVersion: v1, kind: List, items: [
  {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: taskruns.tekton.dev}},
  {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: {name: validation.webhook.pipeline.tekton.dev}},
  {apiVersion: apps/v1, kind: Deployment, metadata: {name: tekton-pipelines-controller}},
  {apiVersion: apps/v1, kind: Deployment, metadata: {name: tekton-events-controller}},
  {apiVersion: apps/v1, kind: Deployment, metadata: {name: tekton-pipelines-webhook}}]}`
	must(t, os.WriteFile(filepath.Join(dir, "release.yaml"), []byte(release), 0o644))
	checkNeverPruned(t, overlays{"back": decoded(t, "back", kustomized(t, dir, "{resources: [release.yaml], components: [back]}"))})
}

// checkTrialFailsClosed checks that the API server never skips a webhook that gives a run to Millrace. Tekton would take that run.
func checkTrialFailsClosed(t *testing.T, in overlays) {
	t.Helper()
	for _, overlay := range []string{"trial", "controller-only"} {
		for _, w := range named(t, of[admissionv1.MutatingWebhookConfiguration](in[overlay]), "millrace-webhook").Webhooks {
			if choosesMillrace := *w.ClientConfig.Service.Path == "/engine/millrace"; choosesMillrace != (*w.FailurePolicy == admissionv1.Fail) {
				t.Errorf("%s: the webhook %s has the failurePolicy %s", overlay, w.Name, *w.FailurePolicy)
			}
		}
	}
}
