package fields_test

import (
	"reflect"
	"testing"

	"millrace/crds"
	"millrace/internal/api/fields"
)

func TestOnlyANewRunNeedsAValueForEachParam(t *testing.T) {
	for _, isNew := range []bool{true, false} {
		params := func() []any {
			return []any{map[string]any{"name": "absent"}, map[string]any{"name": "blank", "value": nil}, map[string]any{"name": "empty", "value": ""}}
		}
		embedded := map[string]any{"tasks": []any{map[string]any{"name": "a", "params": params()}}}
		run := map[string]any{"spec": map[string]any{"params": params(), "pipelineSpec": embedded}}
		rejected := fields.Check(run, reflect.TypeFor[crds.PipelineRun](), fields.Options{New: isNew}).Rejected
		if want := map[bool]int{true: 2}[isNew]; len(rejected) != want {
			t.Errorf("new=%t: got %v, want %d errors", isNew, rejected, want)
		}
	}
}
