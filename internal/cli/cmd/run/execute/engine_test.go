package execute

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/cli/cmd/run/helperpod"
)

func newExecutionBesideTekton(t *testing.T, state string) (*execution, *fakeCluster) {
	t.Helper()
	s, f, run := newTestExecution(t, "source:app=out")
	delete(run.Annotations, crds.AnnotationChainsSigned)
	run.Kind, f.run, f.besideTekton = crds.KindPipelineRun, state, true
	return s, f
}

func TestAdoptedRunIsReplacedByOneThatBindsItsPVC(t *testing.T) {
	s, f := newExecutionBesideTekton(t, `{"kind":"PipelineRun","metadata":{"labels":{"millrace.dev/engine":"millrace"}}}`)
	must(t, s.start(t.Context()))
	const want = "GET r-1; PATCH r-1; DELETE r-1; POST pipelineruns; GET persistentvolumeclaims; POST persistentvolumeclaims; " +
		"POST taskruns; GET helper; blank /workspace/source; unpack /workspace/source/app; DELETE helper; start the run"
	if got := strings.Join(f.requests, "; "); got != want {
		t.Errorf("got the requests %s, want %s", got, want)
	}
	run, claim := s.run.(*crds.PipelineRun), decode[corev1.PersistentVolumeClaim](t, f.sentClaim())
	if run.Name != "r-2" || !run.IsPending() || run.Spec.Workspaces[0].PersistentVolumeClaim.ClaimName != claim.Name ||
		claim.OwnerReferences[0].UID != "new-uid" {
		t.Errorf("got the run %+v and the PVC %+v", run, claim)
	}
	if helper := helperpod.New(run, []string{"source"}, false); helper.Labels[crds.LabelEngine] != crds.EngineMillrace {
		t.Errorf("the helper has the labels %v", helper.Labels)
	}
}

// Guarantee 3.
func TestRunThatTektonGetsIsDeletedBeforeItStarts(t *testing.T) {
	for _, upload := range []bool{true, false} {
		s, f := newExecutionBesideTekton(t, `{"kind":"PipelineRun","status":{"conditions":[{"type":"Succeeded","status":"Unknown"}]}}`)
		want := "GET r-1; DELETE r-1"
		if !upload {
			s.plan.Uploads, want = nil, "POST taskruns; "+want
		}
		err := s.start(t.Context())
		if got := strings.Join(f.requests, "; "); err == nil || !strings.Contains(err.Error(), "the label millrace.dev/engine=millrace") || got != want {
			t.Errorf("upload=%t: got %v after %s", upload, err, got)
		}
	}
}
