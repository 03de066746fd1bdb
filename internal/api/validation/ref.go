package validation

import (
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/api/validate/content"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/fields/finding"
)

var urlPattern = regexp.MustCompile(`[\w-]+:/`)

func (r *validationReport) validateRef(name string, from crds.ResolverRef, fldPath *field.Path) {
	switch {
	case from.Resolver != "" && name != "":
		r.addForbiddenf(fldPath.Child("name"), "name and resolver are mutually exclusive: remove one of them")
	case from.Resolver == "" && len(from.Params) > 0 && name == "":
		r.addRequiredf(fldPath.Child("resolver"), "a reference's params require a resolver: set resolver, or move params one level up")
	case from.Resolver == "" && len(from.Params) > 0:
		r.addForbiddenf(fldPath.Child("params"), "a reference's params require a resolver: set resolver, or move params one level up")
	case from.Resolver == "" && name == "":
		r.addRequiredf(fldPath.Child("name"), "specify name or resolver")
	case from.Resolver == "":
		r.validateRefName(name, fldPath.Child("name"))
	case from.Resolver != crds.ResolverCluster && r.Resolver != nil && !r.Resolver(from.Resolver):
		r.warnf(fldPath.Child("resolver"), "resolver %q is not built in, so the run needs an external controller for it: "+
			"check the spelling, or add it to --resolvers to silence this warning", from.Resolver)
	case r.CheckResolver != nil:
		if err := r.CheckResolver(from.Resolver); err != nil {
			r.warnAboutf(finding.Facts{Certainty: finding.RunWillFail}, fldPath.Child("resolver"), "%v", err)
		}
	}
	r.rejectBetaFieldIfStable(from.Resolver != "", fldPath, "resolver")
	r.validateParams(from.Params, fldPath.Child("params"))
}

func (r *validationReport) validateRefName(name string, fldPath *field.Path) {
	switch {
	case urlPattern.MatchString(name):
		r.addInvalidf(fldPath, name, "a URL requires a resolver: set resolver and pass the location in its params")
	case len(content.IsLabelKey(name)) > 0:
		r.addInvalidf(fldPath, name, "invalid object name: %s", strings.Join(content.IsLabelKey(name), "; "))
	}
}
