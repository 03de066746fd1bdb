package expand

import (
	"strconv"
	"strings"
	"testing"

	"millrace/crds"
	"millrace/internal/api/reference"
	"millrace/internal/engine/variables"
)

// FuzzReferences checks that each parsed reference occurs in the input, and that SetResult defines each parsed result reference.
func FuzzReferences(f *testing.F) {
	for _, seed := range []string{"$(tasks.a.results.r)", `$(tasks.a.results["r"][0])$(tasks.b.results['c'].k)`, "$(tasks.$(tasks.a.status))",
		"$(tasks.a.matrix..length)", "$(tasks.a.results[\"\"])", "$(tasks.a.results.r[*]))", `$(tasks.a.results["x.y"])`} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, in string) {
		reference.EachTask(in, func(r reference.Task) {
			if !strings.Contains(in, "$("+r.Name+")") {
				t.Errorf("%q does not have %q", in, r.Name)
			}
			if r.Kind != reference.Result {
				return
			}
			if r.Task == "" || r.Result == "" {
				t.Errorf("%q: %+v", in, r)
			}
			v := variables.New()
			SetResult(v, r.Task, r.Result, crds.NewString("value"))
			after := r.Name[strings.Index(r.Name, r.Result)+len(r.Result):]
			// Between double quotes, a name must be escaped as in Go, as on Tekton. No Task can declare a result that needs escapes.
			quoted := after == `"]` && strconv.Quote(r.Result) == `"`+r.Result+`"`
			if plain := after == "" || quoted || after == "']"; plain && !v.Known(r.Name) {
				t.Errorf("SetResult does not define %q", r.Name)
			}
		})
	})
}
