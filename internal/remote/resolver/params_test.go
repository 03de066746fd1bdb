package resolver

import (
	"strings"
	"testing"

	"millrace/crds"
)

func TestOnlyParamsThatSelectTheDefinitionMustBeShortStrings(t *testing.T) {
	values := []crds.ParamValue{crds.NewArray("a"), crds.NewObject(map[string]string{"a": "b"}), crds.NewString(strings.Repeat("a", maxParamBytes+1))}
	for resolver, used := range map[string]string{"git": "revision", "http": "digest", "hub": "catalog", "bundles": "secret"} {
		for _, value := range values {
			ref := crds.ResolverRef{Resolver: resolver, Params: crds.Params{
				{Name: used, Value: crds.NewString("x")}, {Name: "tags", Value: value}, {Name: "cache", Value: values[0]},
			}}
			if got, err := paramValues(ref); err != nil || got[used] != "x" || got["cache"] != "" {
				t.Errorf("%s with an unused %s: got %.20v and the error %v", resolver, value.Type, got, err)
			}
			ref.Params[0].Value = value
			if _, err := paramValues(ref); err == nil || !strings.Contains(err.Error(), used+`" must be a string`) {
				t.Errorf("%s with a %s as %s: got the error %v", resolver, value.Type, used, err)
			}
		}
	}
}
