package main

import (
	"os"
	"path/filepath"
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
