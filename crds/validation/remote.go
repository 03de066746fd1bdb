package validation

import "millrace/crds/reference"

// isRemoteParam reports whether a variable that admission rejects has a value when a run uses the
// definition through a resolver: its param is supplied but undeclared, or has dots in its name.
func (r *validationReport) isRemoteParam(s *variableScope, name string) bool {
	v, ok := reference.Of("params", name)
	if !ok || !r.Remote {
		return false
	}
	return r.Supplied["params."+v.Name] && !s.declaresParam(v.Name) || v.Rest != "" && (r.Supplied[name] || s.declaresParam(v.Name+v.Rest))
}
