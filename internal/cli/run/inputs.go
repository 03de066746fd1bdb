package run

import (
	"io"
	"math"
	"regexp"
	"slices"

	"millrace/crds/validation"
	"millrace/internal/cli/lint"
)

// checkedByNew matches the findings, as "FIELD: MESSAGE", that New reports itself once it has applied
// -p and -w: a run's missing params and workspaces, and definitions that are not local.
var checkedByNew = regexp.MustCompile(`^spec\.(params|workspaces): .* requires the (param|workspace) ` +
	`|^spec\.(pipeline|task)Spec\.(params|workspaces)\[\d+\]: the run will fail: (param .* has no value|workspace .* is not bound)` +
	`|is not in these files`)

// Load reads and lints the files. An unknown field is an error, because the run would silently lack
// it. Every optional feature counts as enabled, because the cluster checks those when it admits the
// run. Portability to Tekton does not matter here.
func Load(paths []string, stdin io.Reader, disabled map[lint.Rule]bool) (*lint.Inputs, error) {
	in, err := lint.Load(paths, stdin, lint.Config{
		Disabled:  disabled,
		Strict:    true,
		Admission: validation.Options{Alpha: true, Artifacts: true, ParamEnum: true, CEL: true, MaxMatrix: math.MaxInt32},
	})
	if err != nil {
		return nil, err
	}
	in.Report.Findings = slices.DeleteFunc(in.Report.Findings, func(f lint.Finding) bool {
		drop := f.Rule == lint.RulePortability || checkedByNew.MatchString(f.Field+": "+f.Message)
		if drop && f.Severity == lint.Error {
			in.Report.Errors--
		}
		return drop
	})
	return in, nil
}
