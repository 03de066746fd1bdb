package resolution

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/api/fields/finding"
	"millrace/internal/api/validation"
)

// A remote definition is never stored, so admission has not seen it. This file applies
// the same steps: defaults, validation and the cluster's admission policies.

const maxReportedErrors = 5

func (s *Scope) setDefaults(definition any) {
	var defaults defaulting.Defaults
	if s.Rules != nil {
		defaults = s.Rules.Defaults
	}
	switch d := definition.(type) {
	case *crds.Task:
		defaults.Task(d)
	case *crds.Pipeline:
		defaults.Pipeline(d)
	case *crds.StepAction:
		defaults.StepAction(d)
	}
}

// Supplied returns the names of params and workspaces as a set for Reference.Supplied, with keys such as "params.NAME".
func Supplied(params crds.Params, workspaces []crds.WorkspaceBinding) map[string]bool {
	supplied := map[string]bool{}
	for _, param := range params {
		supplied["params."+param.Name] = true
	}
	for _, binding := range workspaces {
		supplied["workspaces."+binding.Name] = true
	}
	return supplied
}

// validateDefinition checks a resolved Task, Pipeline or StepAction with the admission webhook's rules. A validation error
// becomes a warning if it does not keep this run from using the definition.
func (s *Scope) validateDefinition(kind, resolver string, definition any, supplied map[string]bool) error {
	if s.Rules == nil {
		return nil
	}
	errs, allWarnings := validateAsStored(definition, *s.Rules)
	warnings := allWarnings.WithReason(finding.UnknownAnnotation).Strings()
	if len(errs) > 0 {
		lenient := *s.Rules
		lenient.Remote, lenient.Supplied = true, supplied
		lenient.IgnoreInvalidAnnotations = metav1.GetControllerOfNoCopy(s.Run) != nil && validation.InFlight(s.Run)
		run, isRun := s.Run.(interface{ HasStarted() bool })
		hasStarted := isRun && run.HasStarted()
		lenient.Stored = resolver == crds.ResolverCluster || hasStarted || validation.RepeatsStored(s.Run)
		if fatal, _ := validateAsStored(definition, lenient); len(fatal) > 0 {
			return fmt.Errorf("%w %.253s: %s", ErrInvalid, metadataOf(definition).GetName(), summarize(fatal))
		}
		warnings = append(warnings, summarize(errs))
	}
	s.warn(kind, definition, warnings)
	return nil
}

// validateAsStored validates a definition as if it were stored in the cluster. Like Tekton, it does not check the name.
func validateAsStored(definition any, rules validation.Options) (errs, warnings finding.List) {
	switch d := definition.(type) {
	case *crds.Task:
		return validation.Task(&crds.Task{ObjectMeta: metadataForValidation(d), Spec: d.Spec}, rules)
	case *crds.Pipeline:
		return validation.Pipeline(&crds.Pipeline{ObjectMeta: metadataForValidation(d), Spec: d.Spec}, rules)
	case *crds.StepAction:
		return validation.StepAction(&crds.StepAction{ObjectMeta: metadataForValidation(d), Spec: d.Spec}, rules)
	default:
		return nil, nil
	}
}

// warnAboutInvalidAnnotations warns about a stored definition's unknown keys, and about its invalid annotations, which the run does not
// inherit (see [Inherited]).
func (s *Scope) warnAboutInvalidAnnotations(kind string, definition any) {
	annotations := maps.Clone(metadataOf(definition).GetAnnotations())
	delete(annotations, crds.AnnotationMaskSecrets) // never ignored
	warnings := validation.UnknownKeys(metadataOf(definition))
	if errs := validation.Annotations(kind, annotations); len(errs) > 0 {
		warnings = append(warnings, "the run ignores "+summarize(errs))
	}
	s.warn(kind, definition, warnings)
}

func (s *Scope) warn(kind string, definition any, warnings []string) {
	if s.Warn != nil && len(warnings) > 0 {
		s.Warn(fmt.Sprintf("%s %.253q: %s", kind, metadataOf(definition).GetName(), summarize(warnings)))
	}
}

// summarize joins the first few errors or warnings.
func summarize[P any](problems []P) string {
	var messages []string
	for _, problem := range problems[:min(len(problems), maxReportedErrors)] {
		messages = append(messages, fmt.Sprint(problem))
	}
	if more := len(problems) - maxReportedErrors; more > 0 {
		messages = append(messages, fmt.Sprintf("and %d more", more))
	}
	return strings.Join(messages, "; ")
}

func metadataForValidation(definition metav1.Object) metav1.ObjectMeta {
	return metav1.ObjectMeta{Name: "remote", Labels: definition.GetLabels(), Annotations: definition.GetAnnotations()}
}

func metadataOf(definition any) metav1.Object {
	if object, ok := definition.(metav1.Object); ok {
		return object
	}
	return &metav1.ObjectMeta{}
}

// applyAdmissionPolicies applies admission policies. As in Tekton, a policy can change only the spec.
func applyAdmissionPolicies[T any](ctx context.Context, s *Scope, kind string, definition *T, out Outcome) (*T, Outcome, error) {
	if s.Admit == nil {
		return definition, out, nil
	}
	var object struct {
		Metadata metav1.ObjectMeta `json:"metadata"`
		Spec     json.RawMessage   `json:"spec"`
	}
	if err := convertViaJSON(definition, &object); err != nil {
		return nil, out, err
	}
	spec, admitted, err := s.Admit(ctx, s.newQuery(kind, crds.ResolverRef{}), object.Metadata, object.Spec)
	if err != nil || admitted.Pending || admitted.Err != nil {
		admitted.Source, admitted.Pinned = out.Source, out.Pinned
		return nil, admitted, err
	}
	if spec == nil {
		return definition, out, nil
	}
	object.Spec, definition = spec, new(T)
	if err := convertViaJSON(object, definition); err != nil {
		return nil, Outcome{Err: fmt.Errorf("decode the %s after admission: %w", kind, err)}, nil
	}
	s.setDefaults(definition)
	return definition, out, nil
}

func convertViaJSON(from, into any) error {
	raw, err := json.Marshal(from)
	if err != nil {
		return err
	}
	return json.Unmarshal(raw, into)
}
