package library_test

import (
	"errors"
	"fmt"
	"testing"

	"millrace/crds"
	"millrace/wire"
)

func TestTektonTypeMatchesOnlyItsOwnGroupAndKind(t *testing.T) {
	for _, c := range []struct {
		check            func(*wire.Object) error
		apiVersion, kind string
		want             error
	}{
		{wire.CheckKind[crds.TaskRun], "tekton.dev/v1", "TaskRun", nil},
		{wire.CheckKind[crds.StepAction], "tekton.dev/v1alpha1", "StepAction", nil},
		{wire.CheckKind[crds.ResolutionRequest], "resolution.tekton.dev/v1beta1", "ResolutionRequest", nil},
		{wire.CheckKind[crds.TaskRun], "tekton.dev/v1", "PipelineRun", wire.ErrWrongKind},
		{wire.CheckKind[*crds.TaskRun], "v1", "Pod", wire.ErrWrongKind},
		{wire.CheckKind[crds.Pipeline], "example.com/v1", "Pipeline", wire.ErrWrongKind},
	} {
		o, err := wire.Scan(wire.JSON, fmt.Appendf(nil, `{"apiVersion":%q,"kind":%q,"metadata":{"name":"a"}}`, c.apiVersion, c.kind))
		if err != nil {
			t.Fatal(err)
		}
		if err := c.check(o); !errors.Is(err, c.want) {
			t.Errorf("%s %s: got %v, want %v", c.apiVersion, c.kind, err, c.want)
		}
	}
}
