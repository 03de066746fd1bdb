package parity

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

const committedCases = "test/parity/testdata/validation.json"

// An admissionCase is a test case that pairs an object with the expected admission verdict.
type admissionCase struct {
	Name    string
	Verdict string // accept or refuse
	// Paths lists the invalid fields. The API server's error must name one of them, its parent or its child.
	// If Paths is empty, any rejection passes.
	Paths  []string
	Object map[string]any
}

func loadCases(t *testing.T, path string) []admissionCase {
	t.Helper()
	text, err := os.ReadFile(fromRoot(path))
	check(t, err)
	cases, err := parseCases(text)
	if err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	return cases
}

// parseCases decodes a JSON list strictly, so that a typo cannot make a case pass.
func parseCases(text []byte) (cases []admissionCase, err error) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&cases); err != nil {
		return nil, err
	}
	if len(cases) == 0 || !json.Valid(text) {
		return nil, errors.New("want one list with at least one case")
	}
	for _, c := range cases {
		if c.Verdict != "accept" && c.Verdict != "refuse" || c.Object == nil {
			return nil, fmt.Errorf("case %q: want the verdict accept or refuse, and an object", c.Name)
		}
	}
	return cases, nil
}

// verify checks the result of a create request against the case's expected verdict. response is the error that the request returned, or nil.
func (c admissionCase) verify(response error) error {
	fields, rejected := rejectedFields(response)
	named := slices.ContainsFunc(c.Paths, func(path string) bool {
		return slices.ContainsFunc(fields, func(field string) bool { return isWithin(path, field) || isWithin(field, path) })
	})
	switch {
	case response != nil && !rejected:
		return fmt.Errorf("the request failed without a verdict: %w", response)
	case rejected && c.Verdict == "accept":
		return fmt.Errorf("rejected, want accepted: %w", response)
	case !rejected && c.Verdict == "refuse":
		return fmt.Errorf("accepted, want rejected at one of %v", c.Paths)
	case rejected && len(c.Paths) > 0 && !named:
		return fmt.Errorf("rejected at %v, want one of %v: %w", fields, c.Paths, response)
	}
	return nil
}

// rejectedFields reports whether err is a validation error, and returns the invalid fields that the error names.
// Schema validation, CEL rules and admission webhooks all list the invalid fields in the Status's details.causes.
func rejectedFields(err error) (fields []string, rejected bool) {
	response, ok := errors.AsType[*apierrors.StatusError](err)
	if !ok || !slices.Contains([]int32{http.StatusBadRequest, http.StatusForbidden, http.StatusUnprocessableEntity}, response.ErrStatus.Code) {
		return nil, false
	}
	if details := response.ErrStatus.Details; details != nil {
		for _, cause := range details.Causes {
			fields = append(fields, cause.Field)
		}
	}
	return fields, true
}

// isWithin reports whether the first field path equals the second or is nested in it. For example, spec.steps is within spec.
func isWithin(path, above string) bool {
	rest, ok := strings.CutPrefix(path, above)
	return ok && above != "" && (rest == "" || rest[0] == '.' || rest[0] == '[')
}

func TestAdmissionCaseChecksTheVerdictAndTheRejectedField(t *testing.T) {
	noImage := field.Required(field.NewPath("spec", "steps").Index(0).Child("image"), "x")
	bySchema := apierrors.NewInvalid(schema.GroupKind{Kind: "Task"}, "x", field.ErrorList{noImage})
	byWebhook := func(code int32, fields ...string) error {
		status := metav1.Status{Code: code, Message: "admission webhook denied the request", Details: &metav1.StatusDetails{}}
		for _, f := range fields {
			status.Details.Causes = append(status.Details.Causes, metav1.StatusCause{Field: f})
		}
		return &apierrors.StatusError{ErrStatus: status}
	}
	accept, refuse := admissionCase{Verdict: "accept"}, func(paths ...string) admissionCase { return admissionCase{Verdict: "refuse", Paths: paths} }
	for name, test := range map[string]struct {
		want     admissionCase
		response error
		passes   bool
	}{
		"schema rejects the expected field":   {refuse("spec.steps[0].image"), bySchema, true},
		"webhook rejects the expected field":  {refuse("spec.tasks"), byWebhook(http.StatusForbidden, "spec.tasks"), true},
		"parent field rejected":               {refuse("spec.steps[0].image"), byWebhook(http.StatusUnprocessableEntity, "spec.steps[0]"), true},
		"child field rejected":                {refuse("spec.tasks"), byWebhook(http.StatusBadRequest, "spec.tasks[1].runAfter[0]"), true},
		"either field rejected":               {refuse("spec.taskRef", "spec.taskSpec"), byWebhook(http.StatusForbidden, "metadata", "spec.taskSpec"), true},
		"no field expected":                   {refuse(), byWebhook(http.StatusForbidden), true},
		"accepted":                            {accept, nil, true},
		"sibling field rejected":              {refuse("spec.taskSpec"), byWebhook(http.StatusForbidden, "spec.taskRef"), false},
		"field with the same prefix rejected": {refuse("spec.task"), byWebhook(http.StatusForbidden, "spec.tasks"), false},
		"rejection names no field":            {refuse("spec"), byWebhook(http.StatusForbidden, ""), false},
		"unexpectedly accepted":               {refuse(), nil, false},
		"unexpectedly rejected":               {accept, bySchema, false},
		"webhook unavailable":                 {refuse(), apierrors.NewInternalError(errors.New("failed calling webhook")), false},
		"API server unavailable":              {refuse(), errors.New("connection refused"), false},
		"the name is taken":                   {refuse(), apierrors.NewAlreadyExists(schema.GroupResource{}, "x"), false},
	} {
		err := test.want.verify(test.response)
		if (err == nil) != test.passes {
			t.Errorf("%s: got %v, want passing to be %t", name, err, test.passes)
		}
		if err != nil && test.response != nil && !errors.Is(err, test.response) {
			t.Errorf("%s: got %q, want it to include the API server's error", name, err)
		}
	}
}

func TestMalformedAdmissionCasesAreRejected(t *testing.T) {
	for name, text := range map[string]string{
		"no list":          `{}`,
		"an empty list":    `[]`,
		"another verdict":  `[{"verdict": "refused", "object": {}}]`,
		"no object":        `[{"verdict": "refuse"}]`,
		"an unknown field": `[{"verdict": "refuse", "object": {}, "path": []}]`,
		"two lists":        `[{"verdict": "refuse", "object": {}}] []`,
	} {
		if cases, err := parseCases([]byte(text)); err == nil {
			t.Errorf("%s: got %v, want an error", name, cases)
		}
	}
}

func TestCommittedAdmissionCasesHaveUniqueNames(t *testing.T) {
	names := map[string]bool{}
	for _, c := range loadCases(t, committedCases) {
		if names[c.Name] {
			t.Errorf("two cases are named %s", c.Name)
		}
		names[c.Name] = true
	}
}
