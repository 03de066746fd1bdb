package rerun

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/cli/cluster"
	"millrace/test/util/reconciletest"
	"millrace/test/util/require"
	"millrace/test/util/testserver"
)

func TestRerunCopyDropsFinalizersAndPerRunMetadata(t *testing.T) {
	source := &crds.PipelineRun{Spec: crds.PipelineRunSpec{Status: crds.PipelineRunSpecStatusCancelled}}
	source.Name, source.Finalizers = "build-r-x7k2p", []string{"chains.tekton.dev/pipelinerun"}
	source.Labels = map[string]string{"team": "a", "millrace.dev/queue": "1", "pipelinesascode.tekton.dev/state": "completed"}
	source.Annotations = map[string]string{
		crds.AnnotationConcurrencyGroup: "prod", crds.AnnotationRerunOf: "build", "millrace.dev/queue-ticket": "{}", "results.tekton.dev/record": "x",
	}
	for failed, want := range map[bool]string{
		false: `build-r- "" [] map[team:a] map[millrace.dev/concurrency-group:prod]`,
		true:  `build-r- "" [] map[team:a] map[millrace.dev/concurrency-group:prod millrace.dev/rerun-of:build-r-x7k2p]`,
	} {
		run := copyForRerun(source, failed)
		if got := fmt.Sprintf("%s %q %v %v %v", run.GenerateName, run.Spec.Status, run.Finalizers, run.Labels, run.Annotations); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
	source.Name = strings.Repeat("a", 54) + ".example"
	if got := copyForRerun(source, false).GenerateName; got != strings.Repeat("a", 54)+"-r-" {
		t.Errorf("generateName of a long name: %s", got)
	}
}

// ownedObjects answers each request with a Secret or PipelineRun that the run "first" owns.
type ownedObjects struct{ reconciletest.Stub }

func (s *ownedObjects) RoundTrip(r *http.Request) (*http.Response, error) {
	kind := crds.KindPipelineRun
	if strings.Contains(r.URL.Path, "/secrets/") {
		kind = "Secret"
	}
	s.Answer = json.RawMessage(`{"kind":"` + kind + `","metadata":{"ownerReferences":[{"uid":"first"}]}}`)
	return s.Stub.RoundTrip(r)
}

func TestRerunOfAPullRequestKeepsItsSecretsAndSaysThatTheCheckStays(t *testing.T) {
	source := &crds.PipelineRun{}
	require.NoError(t, yaml.UnmarshalStrict([]byte(`
metadata: {namespace: ci, name: first, uid: first, annotations: {pipelinesascode.tekton.dev/repository: app, millrace.dev/reuse-key: abc}}
spec:
  params: [{name: auth, value: pac-gitauth-abcdef}]
  workspaces: [{name: w, secret: {secretName: mounted}}]
  pipelineSpec: {tasks: [{name: a, taskSpec: {steps: [{env: [{name: T, valueFrom: {secretKeyRef: {name: token, key: k}}}]}]}}]}`), source))
	server := &ownedObjects{}
	api := &cluster.Client{API: reconciletest.CoreClient(server).RESTClient(), Namespace: "ci"}
	require.Equal(t, len(ShareInputs(t.Context(), api, source, &crds.PipelineRun{})), 0)
	var patched []string
	for _, request := range server.Seen {
		if rest, ok := strings.CutPrefix(request, "PATCH /api/v1/namespaces/ci/secrets/"); ok {
			patched = append(patched, strings.Fields(rest)[0])
		}
	}
	require.Equal(t, patched, []string{"pac-gitauth-abcdef", "token", "mounted"})
	require.Equal(t, NewPreview(t.Context(), api, source, false).Warnings[0],
		"Pipelines-as-Code does not report this rerun, so the commit's check stays as it is; to update the check, comment /retest instead")
	require.Equal(t, copyForRerun(source, false).Annotations, map[string]string{crds.AnnotationCacheBranch: ""})
}

func TestRerunCopyIsMarkedIfItCouldCancelANewerRun(t *testing.T) {
	source := &crds.PipelineRun{Spec: crds.PipelineRunSpec{PipelineRef: &crds.PipelineRef{Name: "ci"}}}
	source.Name, source.Annotations = "old", map[string]string{
		crds.AnnotationConcurrencyGroup: "main", crds.AnnotationConcurrencyPolicy: crds.ConcurrencyCancel,
	}
	require.Equal(t, copyForRerun(source, false).Annotations[crds.AnnotationCopied], "true")
}

func TestRunWithAnUnknownFieldIsNotCopied(t *testing.T) {
	server := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = fmt.Fprint(w, `{"kind":"PipelineRun","metadata":{"name":"first"},"spec":{"pipelineSpec":{"tasks":[{"name":"b","runAftr":["a"]}]}}}`)
	})
	client, err := typedcorev1.NewForConfig(testserver.Serve(t, server).Config())
	require.NoError(t, err)
	_, err = Source(t.Context(), &cluster.Client{API: client.RESTClient(), Namespace: "ci"}, types.NamespacedName{Namespace: "ci", Name: "first"}, false)
	require.Contains(t, fmt.Sprint(err), "runAftr")
}
