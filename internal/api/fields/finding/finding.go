// Package finding holds the errors and warnings that admission reports about the fields of an object.
//
// Code that acts on a finding, such as lint when it chooses a rule or an exit code, reads its [Facts]. The text is only
// for display: a maintainer may reword it, and it can quote anything that the user wrote.
package finding

import (
	utilerrors "k8s.io/apimachinery/pkg/util/errors"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/internal/base/collect"
)

// A Reason identifies the rule that an object breaks. A rule needs its own Reason only if a caller treats it differently.
type Reason int

// The reasons that lint and the engine tell apart.
const (
	Other             Reason = iota
	UnknownField             // the API has no such field
	UnknownAnnotation        // the key looks like one of Millrace's, but Millrace does not read it
	UnknownLabel             // likewise, for a label
	UndeclaredParam          // Facts.Variable refers to a param that is not in scope
	ParamWithoutValue        // a run's param has no value, or null
	ScriptInjection          // a param's value becomes part of a script
	Deprecated               // the field or syntax is from an older API
	Nonportable              // Millrace accepts the field, but Tekton rejects or drops it
)

// A Certainty states what fails because of a finding, and under which condition.
type Certainty int

// Admission accepts the object, as Tekton does, for every certainty except Rejected.
const (
	NoFailure         Certainty = iota // no failure is predicted
	Rejected                           // admission rejects the object
	RejectedByKubectl                  // strict field validation, kubectl's default, rejects the object; other clients lose the field
	RunWillFail                        // every run fails
	FailsIfUsed                        // the task always runs, and fails if it uses the param in this field
	TaskFailsIfRun                     // the run may succeed without the task
	StepFailsIfRun                     // the step has a when expression
	StepIsSkipped                      // the step's when expression cannot be true
)

// Facts are the parts of a finding that code may depend on. The zero value describes an ordinary warning.
type Facts struct {
	Reason    Reason
	Certainty Certainty
	// Variable is the reference that cannot be substituted, without "$(" and ")", such as params.list[2]. It is set for references to params.
	Variable string
	// Workspace is set if the run can fix the problem by binding the workspace of this name.
	Workspace string
}

// A Finding is one error or warning about a field. It keeps the facts apart from the text that displays them.
type Finding struct {
	Facts

	// Field is a path such as spec.steps[0].name, or "" if the finding is about the whole request.
	Field string
	// Detail states the problem and then, unless Fix is set, the fix. It leaves out the certainty, which Message adds.
	Detail string
	// Fix is separate from Detail where the certainty is displayed between the two.
	Fix string
	// Err is the error that the API server returns for a rejected object. If it is set, it supplies the text.
	Err *field.Error
}

// Rejection returns the finding for an error that makes admission reject the object. It overrides facts.Certainty.
func Rejection(facts Facts, err *field.Error) Finding {
	facts.Certainty = Rejected
	return Finding{Facts: facts, Field: err.Field, Detail: err.Detail, Err: err}
}

// Rejections converts errors that no caller needs to tell apart.
func Rejections(errs ...*field.Error) List {
	return collect.Map(errs, func(err *field.Error) Finding { return Rejection(Facts{}, err) })
}

// WithCertainty returns f as a caller with more knowledge would report it, for example one that has seen the Task that uses a param.
func (f Finding) WithCertainty(certainty Certainty) Finding {
	f.Certainty, f.Err = certainty, nil
	return f
}

// Message formats the finding for display, without its field.
func (f Finding) Message() string {
	if f.Err != nil {
		return f.Err.ErrorBody()
	}
	message := f.Certainty.describe(f.Detail)
	if f.Fix != "" {
		message += ": " + f.Fix
	}
	return message
}

func (c Certainty) describe(problem string) string {
	switch c {
	case RejectedByKubectl:
		return problem + " is dropped, and kubectl rejects it"
	case RunWillFail:
		return "the run will fail: " + problem
	case FailsIfUsed:
		return "the task fails if it uses this param: " + problem
	case TaskFailsIfRun:
		return "the task fails if it runs: " + problem
	case StepFailsIfRun:
		return "the step fails if it runs: " + problem
	case StepIsSkipped:
		return "the step is skipped: " + problem
	default:
		return problem
	}
}

// String formats the finding for display, as "FIELD: MESSAGE".
func (f Finding) String() string {
	if f.Field == "" {
		return f.Message()
	}
	return f.Field + ": " + f.Message()
}

// A List holds findings in the order in which they are displayed.
type List []Finding

// WithReason returns a new list with only the findings that have this reason.
func (l List) WithReason(reason Reason) List {
	return collect.Filter(l, func(f Finding) bool { return f.Reason == reason })
}

// Strings formats each finding for display. It returns nil for an empty list.
func (l List) Strings() (texts []string) {
	for _, f := range l {
		texts = append(texts, f.String())
	}
	return texts
}

// FieldErrors returns the errors in the form that Kubernetes uses, and leaves out warnings. It returns nil if there are no errors.
func (l List) FieldErrors() (errs field.ErrorList) {
	for _, f := range l {
		if f.Err != nil {
			errs = append(errs, f.Err)
		}
	}
	return errs
}

// ToAggregate joins the list's FieldErrors into one error. It returns nil if there are none.
func (l List) ToAggregate() utilerrors.Aggregate { return l.FieldErrors().ToAggregate() }
