package lint

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/cli/runspec"
	"millrace/internal/remote/resolver"
)

// checkResolverParams checks the names of the params in the reference at a path.
func checkResolverParams(o *Object, ref crds.ResolverRef, at *field.Path) {
	required, optional := resolver.Params(ref.Resolver)
	if required == nil {
		return
	}
	known := slices.Concat(required, optional)
	has := func(name string) bool { return runspec.HasParam(ref.Params, name) }
	clonesURL := ref.Resolver == "git" && has("url") && !has("repo")
	for i, param := range ref.Params {
		if clonesURL && param.Name == "token" && !has("gitToken") {
			o.report(ruleResolverParam, Warning, at.Child("params").Index(i).Child("name").String(),
				`the git resolver ignores the param "token" when it clones a url: use gitToken`)
		}
		if param.Name == "pathInRepo" {
			o.pathsInRepo = append(o.pathsInRepo, param.Value.StringVal)
		}
		if !slices.Contains(known, param.Name) {
			o.report(ruleResolverParam, Warning, at.Child("params").Index(i).Child("name").String(),
				fmt.Sprintf("the %s resolver has no param %q, so the value is ignored: %s",
					ref.Resolver, param.Name, suggest(param.Name, known, "use one of "+strings.Join(known, ", "))))
		}
	}
	for _, name := range required {
		if !has(name) {
			o.report(ruleResolverParam, Error, at.Child("params").String(), fmt.Sprintf("the %s resolver requires the param %q: pass it", ref.Resolver, name))
		}
	}
}
