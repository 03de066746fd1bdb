package variables

import (
	"fmt"
	"strings"
	"testing"

	"millrace/crds"
)

func TestResolveExpandsParamDefaultsAndDetectsCycles(t *testing.T) {
	specs := crds.ParamSpecs{
		{Name: "list", Default: new(crds.NewArray("$(params.object.a)", "$(params['a.b'])", "$(params.none)"))},
		{Name: "object", Default: new(crds.NewObject(map[string]string{"a": "$(params.a.b)!", "b": "$(params.list[0])"}))},
		{Name: "a.b", Default: new(crds.NewString("default"))},
	}
	given := crds.Params{{Name: "a.b", Value: crds.NewString("given")}, {Name: "object", Value: crds.NewObject(map[string]string{"b": "$(params.a.b)"})}}
	values, err := Resolve(specs, given, NewBudget())
	if got, want := fmt.Sprint(values["list"].ArrayVal, values["object"].ObjectVal),
		"[given! given $(params.none)] map[a:given! b:$(params.a.b)]"; err != nil || got != want {
		t.Errorf("got %s, %v; want %s", got, err, want)
	}
	if _, err := Resolve(specs, nil, NewBudget()); err == nil || !strings.Contains(err.Error(), "list -> object -> list") {
		t.Errorf("got %v, want the cycle", err)
	}
}

func TestResolveLimitsExpansionSizeAndDepth(t *testing.T) {
	for want, c := range map[string]struct{ length, uses int }{"too large": {64, 2}, "chain of more than": {MaxDepth + 2, 1}} {
		var specs crds.ParamSpecs
		for i := range c.length {
			specs = append(specs,
				crds.ParamSpec{Name: fmt.Sprint("p", i), Default: new(crds.NewString(strings.Repeat(fmt.Sprintf("$(params.p%d)", i+1), c.uses)))})
		}
		if _, err := Resolve(specs, nil, NewBudget()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
