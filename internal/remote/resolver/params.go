package resolver

import (
	"cmp"
	"fmt"
	"slices"

	"millrace/crds"
)

const maxParamBytes = 4096

// Params returns the params of a built-in resolver, which ignores all others. It returns nil
// for any other resolver.
func Params(resolver string) (required, optional []string) {
	switch resolver {
	case crds.ResolverCluster:
		return []string{"name"}, []string{"kind", "namespace", "cache"}
	case "bundles":
		return []string{"bundle", "name"}, []string{"kind", "secret", "serviceAccount", "cache"}
	case "http":
		return []string{"url"}, []string{"digest", "http-username", "http-password-secret", "http-password-secret-key", "kind", "cache"}
	case "hub":
		return []string{"name", "version"}, []string{"kind", "catalog", "type", "url", "cache"}
	case "git":
		return []string{"pathInRepo"}, []string{
			"url", "revision", "org", "repo", "scmType", "serverURL", "token", "tokenKey", "gitToken", "gitTokenKey", "configKey", "kind", "cache",
		}
	default:
		return nil, nil
	}
}

// paramValues returns a reference's params by name. Tekton takes an array or object for an empty string.
// That is an error here if it could select another definition, as it would for revision.
func paramValues(ref crds.ResolverRef) (map[string]string, error) {
	known, params := slices.Concat(Params(ref.Resolver)), map[string]string{}
	for _, p := range ref.Params {
		isString := cmp.Or(p.Value.Type, crds.ParamTypeString) == crds.ParamTypeString
		switch {
		case !slices.Contains(known, p.Name):
			params[p.Name] = fmt.Sprint(p.Value) // only the cache key uses it, as in Tekton
		case !isString && (p.Name == "kind" || p.Name == "cache"):
		case !isString, len(p.Value.StringVal) > maxParamBytes:
			return nil, fmt.Errorf("param %q must be a string of at most %d bytes", p.Name, maxParamBytes)
		default:
			params[p.Name] = p.Value.StringVal
		}
	}
	return params, nil
}
