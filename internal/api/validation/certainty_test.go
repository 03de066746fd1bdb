package validation

import (
	"slices"
	"strings"
	"testing"

	"millrace/crds"
)

func TestOtherWarningsDoNotHideAFailure(t *testing.T) {
	run := &crds.TaskRun{Spec: crds.TaskRunSpec{TaskSpec: &crds.TaskSpec{
		Params: crds.ParamSpecs{{Name: "p"}},
		Steps:  slices.Repeat([]crds.Step{{Image: "i", Script: "$(params.p)"}}, 2*maxWarnings),
	}}}
	if _, warnings := TaskRun(run, Options{}); len(warnings) != maxWarnings || !strings.Contains(warnings[maxWarnings-1], RunWillFail) {
		t.Errorf("got %q", warnings)
	}
}
