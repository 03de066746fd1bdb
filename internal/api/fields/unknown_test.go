package fields

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
)

func TestClosestNameSuggestsOnlySimilarFields(t *testing.T) {
	known := []string{"args", "env", "envFrom", "name", "runAfter", "serviceAccountName", "when", "workspaces"}
	for name, want := range map[string]string{
		"WHEN": "when", "whne": "when", "whens": "when", "arg": "args", "envs": "env", "run-after": "runAfter", "RUN_AFTER": "runAfter",
		"runsAftr": "runAfter", "workspace": "workspaces", "servceAcountName": "serviceAccountName",
		"tags": "", "note": "", "runBefore": "", "description": "", "": "",
	} {
		if got := closestName(name, known); got != want {
			t.Errorf("nearest(%q) = %q, want %q", name, got, want)
		}
	}
}

func TestNumberOfReportedUnknownFieldsIsLimited(t *testing.T) {
	type Task struct {
		Spec struct{} `json:"spec"`
	}
	for n, wantRejected := range map[int]int{maxUnknownFields: 0, 2 * maxUnknownFields: defaultReportLimit} {
		spec := map[string]any{}
		for i := range n {
			spec[fmt.Sprint("stray", i)] = 1
		}
		r := Check(map[string]any{"spec": spec}, reflect.TypeFor[Task](), Options{})
		if len(r.Warnings) != defaultReportLimit || len(r.Rejected) != wantRejected ||
			wantRejected > 0 && !strings.Contains(r.Rejected[0].Detail, "more than 1000") {
			t.Errorf("%d fields: %d warnings, errors %v", n, len(r.Warnings), r.Rejected)
		}
	}
}
