//go:build e2e

package operate

import (
	"encoding/json"
	"regexp"
	"strings"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// artifactMarkers matches the fields that mark a build output. Each of Tekton's CRDs stores only one of them.
var artifactMarkers = regexp.MustCompile(`"(buildOutput|subject)":true,|(,"subject":true)`)

// checkStored compares the definitions, the namespaces' settings and the completed runs with what they were when the walk first saw them.
func (w *walk) checkStored(after string) {
	const kinds = "tasks,stepactions.v1beta1.tekton.dev,configmaps,pipelineruns,taskruns"
	seen := map[string]bool{}
	for _, ns := range []string{"team-a", "team-b"} {
		var list unstructured.UnstructuredList
		must(w.t, list.UnmarshalJSON([]byte(sh(w.t, w.dir, "kubectl -n "+ns+" get "+kinds+" -o json"))))
		for _, object := range list.Items {
			name := object.GetKind() + " " + ns + "/" + object.GetName()
			content, final := storedContent(object)
			if !final {
				continue
			}
			raw, err := json.Marshal(content)
			must(w.t, err)
			text := string(raw)
			outputs, _, _ := unstructured.NestedSlice(object.Object, "status", "artifacts", "outputs")
			if len(outputs) > 0 && !artifactMarkers.MatchString(text) {
				w.t.Errorf("after %s, the artifact of %s is no build output: %s", after, name, text)
			}
			text = artifactMarkers.ReplaceAllString(text, "")
			if before, ok := w.stored[name]; ok && before != text {
				w.t.Errorf("%s changed %s (-before +after):\n%s", after, name, cmp.Diff(before, text))
			}
			w.stored[name], seen[name] = text, true
		}
	}
	for name := range w.stored {
		if !seen[name] {
			w.t.Errorf("%s lost %s", after, name)
		}
	}
}

// storedContent returns the fields of an object that must not change any more. It returns false for an unfinished run.
func storedContent(object unstructured.Unstructured) (_ map[string]any, final bool) {
	if !strings.HasSuffix(object.GetKind(), "Run") {
		object.SetResourceVersion("") // rewriting a StepAction in another version changes it
		return object.Object, true
	}
	status, _, _ := unstructured.NestedMap(object.Object, "status")
	if status["sidecars"] != nil { // they stop after the run has completed, and Millrace's write of that adds observedGeneration
		delete(status, "sidecars")
		delete(status, "observedGeneration")
	}
	return map[string]any{"uid": object.GetUID(), "spec": object.Object["spec"], "status": status}, status["completionTime"] != nil
}
