package validation

import (
	"slices"
	"testing"

	"millrace/crds"
	"millrace/internal/api/fields/finding"
)

func TestOtherWarningsDoNotHideAFailure(t *testing.T) {
	run := &crds.TaskRun{Spec: crds.TaskRunSpec{TaskSpec: &crds.TaskSpec{
		Params: crds.ParamSpecs{{Name: "p"}},
		Steps:  slices.Repeat([]crds.Step{{Image: "i", Script: "$(params.p)"}}, 2*maxWarnings),
	}}}
	if _, warnings := TaskRun(run, Options{}); len(warnings) != maxWarnings || warnings[maxWarnings-1].Certainty != finding.RunWillFail {
		t.Errorf("got %q", warnings)
	}
}
