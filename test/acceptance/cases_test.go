package main

import (
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// refusedByWebhook returns the error that the API server sends when an admission webhook rejects the given fields.
func refusedByWebhook(code int32, fields ...string) error {
	status := metav1.Status{Status: metav1.StatusFailure, Code: code, Message: "admission webhook denied the request: no", Details: &metav1.StatusDetails{}}
	for _, f := range fields {
		status.Details.Causes = append(status.Details.Causes, metav1.StatusCause{Field: f, Message: "no"})
	}
	return &apierrors.StatusError{ErrStatus: status}
}

func TestAcceptanceSuiteChecksTheAdmissionDecisionAndTheRejectedField(t *testing.T) {
	bySchema := apierrors.NewInvalid(schema.GroupKind{Kind: "Task"}, "x", field.ErrorList{
		field.Required(field.NewPath("spec", "steps").Index(0).Child("image"), "x")})
	refuse := func(paths ...string) sample { return sample{Verdict: "refuse", Paths: paths} }
	cases := []struct {
		name string
		want sample
		got  error
		pass bool
	}{
		{"schema rejects the expected field", refuse("spec.steps[0].image"), bySchema, true},
		{"webhook rejects the expected field", refuse("spec.tasks"), refusedByWebhook(http.StatusForbidden, "spec.tasks"), true},
		{"parent field rejected", refuse("spec.steps[0].image"), refusedByWebhook(http.StatusUnprocessableEntity, "spec.steps[0]"), true},
		{"child field rejected", refuse("spec.tasks"), refusedByWebhook(http.StatusBadRequest, "spec.tasks[1].runAfter[0]"), true},
		{"either field rejected", refuse("spec.taskRef", "spec.taskSpec"), refusedByWebhook(http.StatusForbidden, "metadata.name", "spec.taskSpec"), true},
		{"no field expected", refuse(), refusedByWebhook(http.StatusForbidden), true},
		{"accepted", sample{Verdict: "accept"}, nil, true},
		{"sibling field rejected", refuse("spec.taskSpec"), refusedByWebhook(http.StatusForbidden, "spec.taskRef"), false},
		{"field with the same prefix rejected", refuse("spec.task"), refusedByWebhook(http.StatusForbidden, "spec.tasks"), false},
		{"rejection names no field", refuse("spec"), refusedByWebhook(http.StatusForbidden, ""), false},
		{"unexpectedly accepted", refuse(), nil, false},
		{"unexpectedly rejected", sample{Verdict: "accept"}, bySchema, false},
		{"webhook unavailable", refuse(), apierrors.NewInternalError(errors.New("failed calling webhook")), false},
		{"API server unavailable", refuse(), errors.New("connection refused"), false},
		{"the name is taken", refuse(), apierrors.NewAlreadyExists(schema.GroupResource{}, "x"), false},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			if wrong := c.want.judge(answerOf(c.got)); (wrong == "") != c.pass {
				t.Errorf("unexpected result from judge: %q", wrong)
			}
		})
	}
}

func TestReportOfFailedAdmissionCaseIncludesTheAPIServerError(t *testing.T) {
	s := sample{Name: "x", Verdict: "refuse", Paths: []string{"spec.a"}}
	line := s.line(answerOf(refusedByWebhook(http.StatusForbidden, "spec.b")), 5)
	if want := "fail  x      refused, but at none of spec.a: admission webhook denied the request: no"; line != want {
		t.Errorf("%q, want %q", line, want)
	}
}

func TestReadingMalformedAdmissionCasesReturnsAnError(t *testing.T) {
	for name, text := range map[string]string{
		"no list":          `{}`,
		"an empty list":    `[]`,
		"another verdict":  `[{"verdict": "refused", "object": {}}]`,
		"no object":        `[{"verdict": "refuse"}]`,
		"an unknown field": `[{"verdict": "refuse", "object": {}, "path": []}]`,
		"two lists":        `[{"verdict": "refuse", "object": {}}] []`,
	} {
		path := filepath.Join(t.TempDir(), "cases.json")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := readSamples(path); err == nil || !strings.Contains(err.Error(), path) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestCheckedInAdmissionCasesParseAndHaveUniqueNames(t *testing.T) {
	samples, err := readSamples(filepath.Join("testdata", "validation.json"))
	if err != nil {
		t.Fatal(err)
	}
	names := map[string]bool{}
	for _, s := range samples {
		if names[s.Name] {
			t.Errorf("duplicate case name %s", s.Name)
		}
		names[s.Name] = true
	}
}
