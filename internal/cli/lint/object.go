package lint

import (
	"cmp"
	"encoding/json"
	"reflect"
	"slices"
	"strings"

	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	kjson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/crds/conversion"
	crdfields "millrace/crds/fields"
	"millrace/webhook"
)

// An object is a Tekton object in a document.
type object struct {
	document              *document
	prefix                string // the object's path within a List
	kind, namespace, name string
	value                 metav1.Object // nil if it cannot be decoded
}

// newValue returns nil for an unknown kind.
func newValue(kind string) metav1.Object {
	switch kind {
	case crds.KindTask:
		return new(crds.Task)
	case crds.KindTaskRun:
		return new(crds.TaskRun)
	case crds.KindPipeline:
		return new(crds.Pipeline)
	case crds.KindPipelineRun:
		return new(crds.PipelineRun)
	case crds.KindStepAction:
		return new(crds.StepAction)
	case crds.KindCustomRun:
		return new(crds.CustomRun)
	case crds.KindResolutionRequest:
		return new(crds.ResolutionRequest)
	case crds.KindVerificationPolicy:
		return new(crds.VerificationPolicy)
	default:
		return nil
	}
}

// admit does what the API server does with a new object: schema, conversion, admission.
func (o *object) admit(apiVersion string, fields map[string]any, cfg Config) {
	value := newValue(o.kind)
	if !strings.Contains(apiVersion, "/") {
		o.report(Error, "apiVersion", "specify the group and version, such as "+crds.APIVersion)
		return
	} else if value == nil {
		o.reject(field.Invalid(field.NewPath("kind"), o.kind, "not a supported Tekton kind: check its spelling"))
		return
	}
	delete(fields, "status") // ignored on creation
	metadata, _ := fields["metadata"].(map[string]any)
	o.namespace, _ = metadata["namespace"].(string)
	o.name, _ = metadata["name"].(string)
	beta := apiVersion == conversion.V1Beta1 && slices.Contains([]string{crds.KindTask, crds.KindTaskRun, crds.KindPipeline, crds.KindPipelineRun}, o.kind)
	shape := crdfields.Check(fields, reflect.TypeOf(value).Elem(), crdfields.Options{V1Beta1: beta, Strict: cfg.Strict, Limit: maxFindings + 1})
	for _, warning := range shape.Warnings {
		o.reportText(Warning, warning)
	}
	o.reject(shape.Rejected...)
	if len(shape.Mistyped) > 0 {
		o.reject(slices.Concat(shape.Mistyped, shape.Missing)...)
		return
	}
	if beta {
		converted, err := conversion.Convert(fields, conversion.V1)
		if err != nil {
			o.reportText(Error, err.Error())
			return
		}
		apiVersion, fields = conversion.V1, converted
	}
	raw, err := json.Marshal(fields)
	if err != nil {
		o.report(Error, "", err.Error())
		return
	}
	errs, warnings := webhook.Admit(schema.FromAPIVersionAndKind(apiVersion, o.kind), raw, cfg.Admission)
	o.reject(errs...)
	o.reject(slices.DeleteFunc(shape.Missing, func(e *field.Error) bool { // admission has the more specific message
		return slices.ContainsFunc(errs, func(other *field.Error) bool { return other.Field == e.Field })
	})...)
	for _, warning := range warnings {
		o.reportText(Warning, warning)
	}
	if kjson.Unmarshal(raw, value) == nil { // admission has reported any error
		o.value = value
		o.reject(validateMetadata(value)...)
	}
}

// validateMetadata first fills in what kubectl and the API server would.
func validateMetadata(meta metav1.Object) field.ErrorList {
	if prefix := meta.GetGenerateName(); meta.GetName() == "" && prefix != "" {
		meta.SetName("generated")
	}
	meta.SetNamespace(cmp.Or(meta.GetNamespace(), metav1.NamespaceDefault))
	errs := apivalidation.ValidateObjectMetaAccessor(meta, true, apivalidation.NameIsDNSSubdomain, field.NewPath("metadata"))
	slices.SortFunc(errs, func(a, b *field.Error) int { return strings.Compare(a.Error(), b.Error()) }) // labels come in map order
	return errs
}

func (o *object) reject(errs ...*field.Error) {
	for _, err := range errs {
		o.report(Error, err.Field, err.ErrorBody())
	}
}

// reportText reports a message of the form "FIELD: TEXT".
func (o *object) reportText(severity Severity, text string) {
	path, message, ok := strings.Cut(text, ": ")
	if !ok {
		path, message = "", text
	}
	o.report(severity, path, message)
}

func (o *object) report(severity Severity, path, message string) {
	o.document.reportField(o.prefix+path, severity, path, message)
}
