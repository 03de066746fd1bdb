package validation

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/fields/finding"
)

// These limits keep responses readable. The API server truncates warnings at 4096 characters.
const (
	maxErrors   = 50
	maxWarnings = 20
)

type validationReport struct {
	Options

	variablesSubstituted bool // variables are already substituted; CEL is checked when it is evaluated

	failureCondition finding.Certainty           // see failsOnlyIf; the zero value means that a failure is unconditional
	optionalTasks    map[*crds.PipelineTask]bool // see OptionalTasks

	errs, warnings   finding.List
	compiledCELBytes int // bytes of CEL compiled so far; see maxCELBytes
}

func (r *validationReport) errorsAndWarnings() (errs, warnings finding.List) {
	return r.errs, r.warnings
}

func (r *validationReport) addError(err *field.Error) { r.reject(finding.Facts{}, err) }

func (r *validationReport) reject(facts finding.Facts, err *field.Error) {
	if !r.atErrorLimit() {
		r.errs = append(r.errs, finding.Rejection(facts, err))
	}
}

func (r *validationReport) atErrorLimit() bool { return len(r.errs) >= maxErrors }

func (r *validationReport) addInvalidf(fldPath *field.Path, value any, format string, args ...any) {
	if !r.atErrorLimit() {
		r.addError(field.Invalid(fldPath, omitIfLong(value), fmt.Sprintf(format, args...)))
	}
}

func (r *validationReport) addRequiredf(fldPath *field.Path, format string, args ...any) {
	if !r.atErrorLimit() {
		r.addError(field.Required(fldPath, fmt.Sprintf(format, args...)))
	}
}

func (r *validationReport) addForbiddenf(fldPath *field.Path, format string, args ...any) {
	if !r.atErrorLimit() {
		r.addError(field.Forbidden(fldPath, fmt.Sprintf(format, args...)))
	}
}

func addUnsupportedValue[T ~string](r *validationReport, fldPath *field.Path, value T, supported []T) {
	r.addError(field.NotSupported(fldPath, T(truncate(string(value))), supported))
}

// warnf adds an ordinary warning, which no caller needs to tell from others.
func (r *validationReport) warnf(fldPath *field.Path, format string, args ...any) {
	r.warnAboutf(finding.Facts{}, fldPath, format, args...)
}

func (r *validationReport) warnAboutf(facts finding.Facts, fldPath *field.Path, format string, args ...any) {
	mayFailRun := facts.Certainty == finding.RunWillFail || facts.Certainty == finding.FailsIfUsed
	if len(r.warnings) >= maxWarnings && !mayFailRun {
		return
	}
	warning := finding.Finding{Facts: facts, Field: fldPath.String(), Detail: fmt.Sprintf(format, args...)}
	isRepeated := func(w finding.Finding) bool {
		return w.Field == warning.Field && w.Certainty == warning.Certainty && w.Detail == warning.Detail
	}
	switch {
	case slices.ContainsFunc(r.warnings, isRepeated):
	case len(r.warnings) < maxWarnings:
		r.warnings = append(r.warnings, warning)
	default: // lint's exit code depends on this warning, so it replaces a less important one
		if i := slices.IndexFunc(r.warnings, func(w finding.Finding) bool { return w.Certainty != finding.RunWillFail }); i >= 0 {
			r.warnings = append(slices.Delete(r.warnings, i, i+1), warning)
		}
	}
}

// warnRunWillFailf reports a problem that Tekton's admission accepts but that fails the run, or a task or step if it runs (see failsOnlyIf).
// It is a warning, or an error if Options.Strict is set.
func (r *validationReport) warnRunWillFailf(fldPath *field.Path, value any, format string, args ...any) {
	r.warnRunWillFailAboutf(finding.Facts{}, fldPath, value, format, args...)
}

// warnRunWillFailAboutf is warnRunWillFailf for a problem with a reason or a subject. It sets facts.Certainty.
func (r *validationReport) warnRunWillFailAboutf(facts finding.Facts, fldPath *field.Path, value any, format string, args ...any) {
	facts.Certainty = r.failureCertainty()
	if !r.Strict {
		r.warnAboutf(facts, fldPath, format, args...)
	} else if !r.atErrorLimit() {
		r.reject(facts, field.Invalid(fldPath, omitIfLong(value), fmt.Sprintf(format, args...)))
	}
}

// OriginPod is a value of field.Error.Origin. It marks an error that Tekton would notice only when the API server rejects the run's pod.
const OriginPod = "pod"

// warnInvalidPodf is like warnRunWillFailf, for a problem that makes the pod invalid.
func (r *validationReport) warnInvalidPodf(fldPath *field.Path, value any, format string, args ...any) {
	before := len(r.errs)
	r.warnRunWillFailf(fldPath, value, format, args...)
	r.errs[before:].FieldErrors().WithOrigin(OriginPod)
}

// omitIfLong keeps long values, such as scripts, out of error messages.
func omitIfLong(value any) any {
	if text, ok := value.(string); ok && len(text) > 80 {
		return field.OmitValueType{}
	}
	return value
}

func truncate(text string) string {
	if len(text) <= 80 {
		return text
	}
	return strings.ToValidUTF8(text[:80], "") + "…"
}

// nameSet returns the set of the items' names.
func nameSet[T any](list []T, name func(T) string) map[string]bool {
	names := make(map[string]bool, len(list))
	for _, item := range list {
		names[name(item)] = true
	}
	return names
}

// forEachDuplicate calls found for each element whose name appeared earlier in the list.
func forEachDuplicate[T any](list []T, name func(T) string, found func(i int, name string)) {
	seen := make(map[string]bool, len(list))
	for i, item := range list {
		n := name(item)
		if seen[n] {
			found(i, n)
		}
		seen[n] = true
	}
}
