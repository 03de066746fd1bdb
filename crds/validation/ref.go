package validation

import (
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
)

var address = regexp.MustCompile(`[\w-]+:/`)

// ref looks at what names a Task, a Pipeline or a StepAction: an object of the namespace
// by its name, or what a resolver is to fetch.
func (r *report) ref(name string, from crds.ResolverRef, at *field.Path) {
	switch {
	case from.Resolver != "" && name != "":
		r.forbidden(at.Child("name"), "name and resolver are mutually exclusive: remove one of them")
	case from.Resolver == "" && len(from.Params) > 0 && name == "":
		r.required(at.Child("resolver"), "a reference's params require a resolver: set resolver, or move params one level up")
	case from.Resolver == "" && len(from.Params) > 0:
		r.forbidden(at.Child("params"), "a reference's params require a resolver: set resolver, or move params one level up")
	case from.Resolver == "" && name == "":
		r.required(at.Child("name"), "specify name or resolver")
	case from.Resolver == "":
		r.refName(name, at.Child("name"))
	case from.Resolver != crds.ResolverCluster && r.Resolver != nil && !r.Resolver(from.Resolver):
		r.warn(at.Child("resolver"), "resolver %q is not built in, so the run needs an external controller for it: check the spelling, or add it to --resolvers to silence this warning", from.Resolver)
	case r.CheckResolver != nil:
		if err := r.CheckResolver(from.Resolver); err != nil {
			r.warn(at.Child("resolver"), "the run will fail: %v", err)
		}
	}
	r.betaField(from.Resolver != "", at, "resolver")
	r.params(from.Params, at.Child("params"))
}

func (r *report) refName(name string, at *field.Path) {
	switch {
	case address.MatchString(name):
		r.invalid(at, name, "a URL requires a resolver: set resolver and pass the location in its params")
	case len(validation.IsQualifiedName(name)) > 0:
		r.invalid(at, name, "invalid object name: %s", strings.Join(validation.IsQualifiedName(name), "; "))
	}
}
