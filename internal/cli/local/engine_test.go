package local

import (
	"strings"
	"testing"

	"millrace/crds"
)

func newSessionBesideTekton(t *testing.T, state string) (*Session, *fakeCluster, *crds.PipelineRun) {
	t.Helper()
	s, f, run := newTestSession(t, "source:app=out")
	delete(run.Annotations, crds.AnnotationChainsSigned)
	run.Kind, f.run, f.besideTekton = crds.KindPipelineRun, state, true
	return s, f, run
}

func TestAdoptedRunIsReplacedByOneThatBindsItsPVC(t *testing.T) {
	s, f, run := newSessionBesideTekton(t, `{"kind":"PipelineRun","metadata":{"labels":{"millrace.dev/engine":"millrace"}}}`)
	must(t, s.Start(t.Context(), run))
	const want = "GET r-1; PATCH r-1; DELETE r-1; POST pipelineruns; GET persistentvolumeclaims; POST persistentvolumeclaims; " +
		"POST taskruns; GET helper; blank /workspace/source; unpack /workspace/source/app; DELETE helper; start the run"
	if got := strings.Join(f.requests, "; "); got != want {
		t.Errorf("got the requests %s, want %s", got, want)
	}
	claim := s.plan.claims[0]
	if run.Name != "r-2" || !run.IsPending() || run.Spec.Workspaces[0].PersistentVolumeClaim.ClaimName != claim.Name ||
		claim.OwnerReferences[0].UID != "new-uid" {
		t.Errorf("got the run %+v and the PVC %+v", run, claim)
	}
	if helper := newHelper(run, []string{"source"}, false); helper.Labels[crds.LabelEngine] != crds.EngineMillrace {
		t.Errorf("the helper has the labels %v", helper.Labels)
	}
}

func TestRunThatTektonGetsIsDeletedBeforeItStarts(t *testing.T) {
	for _, upload := range []bool{true, false} {
		s, f, run := newSessionBesideTekton(t, `{"kind":"PipelineRun","status":{"conditions":[{"type":"Succeeded","status":"Unknown"}]}}`)
		want := "GET r-1; DELETE r-1"
		if !upload {
			s.plan.sources, want = nil, "POST taskruns; "+want
		}
		err := s.Start(t.Context(), run)
		if got := strings.Join(f.requests, "; "); err == nil || !strings.Contains(err.Error(), "the label millrace.dev/engine=millrace") || got != want {
			t.Errorf("upload=%t: got %v after %s", upload, err, got)
		}
	}
}
