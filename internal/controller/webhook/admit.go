package webhook

import (
	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/internal/api/fields/finding"
	"millrace/internal/api/validation"
)

// Admit defaults and validates the JSON of a new object as the two webhooks do, without a
// server. The caller must first convert a v1beta1 Task, Pipeline, TaskRun or PipelineRun to v1.
func Admit(kind schema.GroupVersionKind, object []byte, o validation.Options) (errs, warnings finding.List) {
	k, err := newKindTable().find(kind)
	if err != nil {
		return finding.Rejections(field.Invalid(field.NewPath("kind"), kind.Kind,
			"no such kind in "+kind.GroupVersion().String()+": check kind and apiVersion")), nil
	}
	// Validate first, and skip the slow defaulting if that passes. Defaults never invalidate an
	// object.
	if d := k.validate(admissionRequest{kind: kind, object: object}, o); len(d.errs) == 0 {
		return nil, d.warnings
	}
	d := k.applyDefaults(admissionRequest{kind: kind, object: object}, o)
	if len(d.errs) > 0 {
		return d.errs, nil
	}
	warnings = d.warnings
	if len(d.patch) > 0 {
		defaults, err := jsonpatch.DecodePatch(mustMarshal(d.patch))
		if err == nil {
			object, err = defaults.Apply(object)
		}
		if err != nil {
			return finding.Rejections(field.InternalError(field.NewPath("spec"), err)), nil
		}
	}
	d = k.validate(admissionRequest{kind: kind, object: object}, o)
	return d.errs, append(warnings, d.warnings...)
}
