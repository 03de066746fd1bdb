package resolution

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/crds/defaulting"
	"millrace/crds/validation"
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

// validateDefinition applies the admission webhook's validation rules. As in Tekton, it does not
// validate the definition's name.
func (s *Scope) validateDefinition(definition any) error {
	if s.Rules == nil {
		return nil
	}
	var errs field.ErrorList
	switch d := definition.(type) {
	case *crds.Task:
		errs, _ = validation.Task(&crds.Task{ObjectMeta: metadataForValidation(d), Spec: d.Spec}, *s.Rules)
	case *crds.Pipeline:
		errs, _ = validation.Pipeline(&crds.Pipeline{ObjectMeta: metadataForValidation(d), Spec: d.Spec}, *s.Rules)
	case *crds.StepAction:
		errs, _ = validation.StepAction(&crds.StepAction{ObjectMeta: metadataForValidation(d), Spec: d.Spec}, *s.Rules)
	}
	if len(errs) == 0 {
		return nil
	}
	var messages []string
	for _, err := range errs[:min(len(errs), maxReportedErrors)] {
		messages = append(messages, err.Error())
	}
	if more := len(errs) - maxReportedErrors; more > 0 {
		messages = append(messages, fmt.Sprintf("and %d more", more))
	}
	return fmt.Errorf("%w %.253s: %s", ErrInvalid, metadataOf(definition).GetName(), strings.Join(messages, "; "))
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
