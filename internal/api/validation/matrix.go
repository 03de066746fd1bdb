package validation

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/api/fields/finding"
	"millrace/internal/api/reference"
)

const defaultMaxMatrix = 256

func (r *validationReport) validateMatrix(t *crds.PipelineTask, fldPath *field.Path) {
	m := t.Matrix
	if m == nil {
		return
	}
	matrixPath := fldPath.Child("matrix")
	r.validateTaskParams(m.Params, matrixPath.Child("params"))
	for i, param := range m.Params {
		r.validateMatrixValue(param, crds.ParamTypeArray, matrixPath.Child("params").Index(i))
	}
	for i, include := range m.Include {
		includePath := matrixPath.Child("include").Index(i).Child("params")
		r.validateTaskParams(include.Params, includePath)
		for j, param := range include.Params {
			r.validateMatrixValue(param, crds.ParamTypeString, includePath.Index(j))
		}
	}
	names := matrixParamNames(m)
	for i, param := range t.Params {
		if names[param.Name] {
			r.addForbiddenf(fldPath.Child("params").Index(i), "param %q is also in the matrix: remove one of them", param.Name)
		}
	}
	if limit := cmp.Or(r.MaxMatrix, defaultMaxMatrix); minCombinations(m, limit) > limit {
		r.addInvalidf(matrixPath, field.OmitValueType{},
			"the matrix has more than %d combinations: reduce them, or raise default-max-matrix-combinations-count in the config-defaults ConfigMap", limit)
	}
}

// validateMatrixValue warns if a value has the wrong type. A variable's type is not known yet.
func (r *validationReport) validateMatrixValue(param crds.Param, want crds.ParamType, fldPath *field.Path) {
	_, whole := reference.Whole(param.Value.StringVal)
	if kind := defaulting.ValueType(param.Value); kind != want && !whole {
		r.warnAboutf(finding.Facts{Certainty: finding.RunWillFail}, fldPath.Child("value"), "%s",
			cmp.Or(defaulting.QuoteAdvice(param.Value), fmt.Sprintf("the value has type %s: change it to type %s", kind, want)))
	}
}

func matrixParamNames(m *crds.Matrix) map[string]bool {
	names := nameSet(m.Params, func(p crds.Param) string { return p.Name })
	for _, include := range m.Include {
		for _, param := range include.Params {
			names[param.Name] = true
		}
	}
	return names
}

// minCombinations returns a lower bound on a matrix's size. Above limit, the count is inexact.
func minCombinations(m *crds.Matrix, limit int) int {
	if len(m.Params) == 0 {
		return len(m.Include)
	}
	total := 1
	values := make(map[string]map[string]bool, len(m.Params))
	for _, param := range m.Params {
		total = min(total, limit+1) * len(param.Value.ArrayVal)
		values[param.Name] = nameSet(param.Value.ArrayVal, func(value string) string { return value })
	}
	isUnlisted := func(p crds.Param) bool { return values[p.Name] != nil && !values[p.Name][p.Value.StringVal] }
	for _, include := range m.Include {
		if slices.ContainsFunc(include.Params, isUnlisted) {
			total++
		}
	}
	return total
}
