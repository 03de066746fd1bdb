package lint

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	kjson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apimachinery/pkg/util/version"

	"millrace/crds"
	"millrace/internal/api/conversion"
	crdfields "millrace/internal/api/fields"
	"millrace/internal/api/fields/finding"
	"millrace/internal/controller/webhook"
)

// An Object is a Tekton object in the inputs.
type Object struct {
	Kind, Namespace, Name string // as written; Namespace and Name can be empty

	// Typed is the object as written, such as a *crds.Task, converted to v1 and without defaults. It
	// is nil if the object cannot be decoded, which is an error in the report.
	Typed metav1.Object
	// StatusAnnotations holds status.annotations of an exported run. Typed has no status.
	StatusAnnotations map[string]string
	// Findings holds the lint errors and warnings about this object.
	Findings []Finding

	document   *document
	pathPrefix string // the object's field path within a List, such as "items[0]."
	unparsed   bool   // the document is not valid YAML, so Kind and Name are guesses

	digest            [sha256.Size]byte // equal for identical copies
	version           *version.Version  // from labelVersion, or nil
	requestedVersions map[string]string // taskRef.version, by the path of the pipeline task
	signature         *signature        // nil unless the object is a definition
	usedParams        map[string]bool   // the params that any of its strings refers to
	passedParams      map[string]bool   // the params that any reference to it passes
	pathsInRepo       []string          // the files that its git references name
	inlinedWith       *propagation      // not nil if Pipelines-as-Code inlines the object or its references
	templated         map[string]bool   // not nil in a resource template: the dotted paths that have its variables
}

// Position returns the object's file and first line, as FILE:LINE.
func (o *Object) Position() string {
	at := locate(o.document.syntaxTree(), o.pathPrefix)
	return fmt.Sprintf("%s:%d", o.document.file.name, o.document.lineOffset+max(at.Line, 1))
}

// File returns the path of the object's file, or "" for stdin.
func (o *Object) File() string {
	if name := o.document.file.name; name != stdinName {
		return name
	}
	return ""
}

// NewTypedObject returns an empty object of the given kind, or nil for an unknown kind.
func NewTypedObject(kind string) metav1.Object {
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

// admit applies the API server's steps for a create: schema validation, conversion and admission.
func (o *Object) admit(apiVersion string, fields map[string]any, cfg Config) {
	value := NewTypedObject(o.Kind)
	metadata, _ := fields["metadata"].(map[string]any)
	o.Name, _ = metadata["name"].(string)
	switch group, _, hasGroup := strings.Cut(apiVersion, "/"); {
	case !hasGroup:
		o.report(ruleAdmission, Error, "apiVersion", "specify the group and version, such as "+crds.APIVersion)
		return
	case group != crds.Group && group != crds.GroupResolution:
		o.report(ruleAdmission, Error, "apiVersion", fmt.Sprintf("the group %q has no %s: check its spelling, as in %s", group, o.Kind, crds.APIVersion))
		return
	case o.Kind == "PipelineResource":
		o.report(ruleAdmission, Error, "kind", "Tekton has removed PipelineResources: use a workspace and a task such as git-clone")
		return
	case value == nil:
		o.reportAdmission(finding.Rejections(field.Invalid(field.NewPath("kind"), o.Kind, "not a supported Tekton kind: check its spelling")))
		return
	}
	o.StatusAnnotations, _, _ = unstructured.NestedStringMap(fields, "status", "annotations")
	delete(fields, "status") // the API server ignores status on create
	if namespace, ok := metadata["namespace"].(string); ok && !o.templated["metadata.namespace."] {
		o.Namespace = namespace
	}
	o.requestedVersions = requestedVersions(fields) // before unknown fields are dropped
	beta := apiVersion == conversion.V1Beta1 && slices.Contains([]string{crds.KindTask, crds.KindTaskRun, crds.KindPipeline, crds.KindPipelineRun}, o.Kind)
	shape := crdfields.Check(fields, reflect.TypeOf(value).Elem(), crdfields.Options{V1Beta1: beta, Strict: cfg.Strict, New: true, Limit: maxFindings + 1})
	o.reportAdmission(shape.Warnings, shape.Nonportable, shape.Rejected)
	if len(shape.Mistyped) > 0 {
		o.reportAdmission(shape.Mistyped, shape.Missing)
		return
	}
	if beta {
		o.checkBetaTimeout(fields)
		converted, err := conversion.Convert(fields, conversion.V1)
		if err != nil {
			o.reportConversionError(err)
			return
		}
		apiVersion, fields = conversion.V1, converted
	}
	raw, err := json.Marshal(fields)
	if err != nil {
		o.report(ruleAdmission, Error, "", err.Error())
		return
	}
	errs, warnings := webhook.Admit(schema.FromAPIVersionAndKind(apiVersion, o.Kind), raw, cfg.Admission)
	errs, warnings = slices.DeleteFunc(errs, isAboutCachePlaceholder), slices.DeleteFunc(warnings, isAboutCachePlaceholder)
	rejected := namesOf(errs, func(e finding.Finding) string { return e.Field })
	missing := slices.DeleteFunc(shape.Missing, func(e finding.Finding) bool { return rejected[e.Field] })
	o.reportAdmission(errs, missing, warnings)
	if kjson.Unmarshal(raw, value) == nil { // admission has already reported any decoding error
		o.Typed = value
		o.reportAdmission(finding.Rejections(validateMetadata(value)...))
		o.digest, o.signature = sha256.Sum256(raw), newSignature(o)
		o.version, _ = version.ParseGeneric(value.GetLabels()[labelVersion]) // nil on error
		o.scanVariables(fields)
	}
}

func (o *Object) checkBetaTimeout(fields map[string]any) {
	if spec, _ := fields["spec"].(map[string]any); spec["timeout"] != nil && spec["timeouts"] != nil {
		o.report(RulePortability, Warning, "spec.timeout", "Tekton rejects timeout beside timeouts: use only timeouts")
	}
}

// validateMetadata validates ObjectMeta, with the name and namespace that a create would default.
func validateMetadata(meta metav1.Object) field.ErrorList {
	defer meta.SetName(meta.GetName())
	defer meta.SetNamespace(meta.GetNamespace())
	if prefix := meta.GetGenerateName(); meta.GetName() == "" && prefix != "" {
		meta.SetName("generated")
	}
	meta.SetNamespace(cmp.Or(meta.GetNamespace(), metav1.NamespaceDefault))
	errs := apivalidation.ValidateObjectMetaAccessor(meta, true, apivalidation.NameIsDNSSubdomain, field.NewPath("metadata"))
	slices.SortFunc(errs, func(a, b *field.Error) int { return strings.Compare(a.Error(), b.Error()) }) // label errors are in random map order
	return errs
}

func (o *Object) reportAdmission(lists ...finding.List) {
	for _, f := range slices.Concat(lists...) {
		o.reportFinding(admissionRule(f), admissionSeverity(f), f)
	}
}

func (o *Object) reportConversionError(err error) {
	if invalid, ok := errors.AsType[*conversion.FieldError](err); ok {
		o.report(ruleAdmission, Error, invalid.Field, invalid.Detail)
	} else {
		o.report(ruleAdmission, Error, "", err.Error())
	}
}
