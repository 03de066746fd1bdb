package validation

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// maxNameLength limits object names, because they are used as label values.
const maxNameLength = validation.LabelValueMaxLength

// validateMetadata checks the name's length. The API server truncates generated names to fit.
func (r *validationReport) validateMetadata(meta *metav1.ObjectMeta) {
	if n := len(meta.Name); n > maxNameLength {
		r.addInvalidf(field.NewPath("metadata", "name"), field.OmitValueType{},
			"the name has %d characters but is used as a label value, which allows %d: shorten it", n, maxNameLength)
	}
}
