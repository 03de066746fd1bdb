package validation

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
)

// These limits keep responses readable. The API server truncates warnings at 4096 characters.
const (
	maxErrors   = 50
	maxWarnings = 20
)

type validationReport struct {
	Options

	variablesSubstituted bool // variables are already substituted; CEL is checked when it is evaluated

	failurePhrase string                      // how a warning about a failure starts; "" means RunWillFail
	optionalTasks map[*crds.PipelineTask]bool // see OptionalTasks

	errs             field.ErrorList
	warnings         []string
	compiledCELBytes int // bytes of CEL compiled so far; see maxCELBytes
}

func (r *validationReport) errorsAndWarnings() (field.ErrorList, []string) { return r.errs, r.warnings }

func (r *validationReport) addError(err *field.Error) {
	if !r.atErrorLimit() {
		r.errs = append(r.errs, err)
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

func (r *validationReport) warnf(fldPath *field.Path, format string, args ...any) {
	mayFail := strings.HasPrefix(format, RunWillFail) || strings.HasPrefix(format, FailsIfUsed)
	if len(r.warnings) >= maxWarnings && !mayFail {
		return
	}
	warning := fldPath.String() + ": " + fmt.Sprintf(format, args...)
	switch {
	case slices.Contains(r.warnings, warning):
	case len(r.warnings) < maxWarnings:
		r.warnings = append(r.warnings, warning)
	default: // lint's exit code depends on this warning, so it replaces a less important one
		if i := slices.IndexFunc(r.warnings, func(w string) bool { return !strings.Contains(w, RunWillFail) }); i >= 0 {
			r.warnings = append(slices.Delete(r.warnings, i, i+1), warning)
		}
	}
}

// warnRunWillFailf reports a problem that Tekton's admission accepts but that fails the run, or a task or step if it runs (see failsOnlyIf).
// It is a warning, or an error if Options.Strict is set.
func (r *validationReport) warnRunWillFailf(fldPath *field.Path, value any, format string, args ...any) {
	if r.Strict {
		r.addInvalidf(fldPath, value, format, args...)
		return
	}
	r.warnf(fldPath, cmp.Or(r.failurePhrase, RunWillFail)+format, args...)
}

// OriginPod is a value of field.Error.Origin. It marks an error that Tekton would notice only when the API server rejects the run's pod.
const OriginPod = "pod"

// warnInvalidPodf is like warnRunWillFailf, for a problem that makes the pod invalid.
func (r *validationReport) warnInvalidPodf(fldPath *field.Path, value any, format string, args ...any) {
	before := len(r.errs)
	r.warnRunWillFailf(fldPath, value, format, args...)
	r.errs[before:].WithOrigin(OriginPod)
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
