package validation

import (
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/fields/finding"
)

// ResolutionRequest validates that a request has the label that selects its resolver.
func ResolutionRequest(request *crds.ResolutionRequest, o Options) (errs, warnings finding.List) {
	r := &validationReport{Options: o}
	r.validateLabels(request.Labels, nil)
	r.validateAnnotations(crds.KindResolutionRequest, request.Annotations, nil)
	if request.Labels[crds.LabelResolver] == "" {
		r.addRequiredf(field.NewPath("metadata", "labels").Key(crds.LabelResolver), "specify the name of the resolver, such as git")
	}
	return r.errorsAndWarnings()
}
