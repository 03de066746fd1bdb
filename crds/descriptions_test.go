package crds_test

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"millrace/crds"
)

func TestWithoutDescriptionsStripsOnlyDescriptionsFromACopy(t *testing.T) {
	const (
		d        = `"description":"strip",`
		declared = d + `"displayName":"kept","params":[{` + d + `"name":"description"}],"workspaces":[{` + d + `"name":"w"}],`
		task     = `{` + declared + `"results":[{` + d + `"name":"r"}],"steps":[{"name":"s","results":[{` + d + `"name":"r"}]}]}`
		tasks    = `[{` + d + `"name":"a","taskSpec":` + task + `},{` + d + `"name":"b","pipelineSpec":{"description":"kept"}}]`
		pipeline = `{` + declared + `"results":[{` + d + `"name":"r","value":"v"}],"tasks":` + tasks + `,"finally":` + tasks + `}`
	)
	parse := func(text string) (spec *crds.PipelineSpec) {
		if err := json.Unmarshal([]byte(text), &spec); err != nil {
			t.Fatal(err)
		}
		return spec
	}
	expect := func(what string, spec *crds.PipelineSpec, text string) {
		if want := parse(text); !reflect.DeepEqual(spec, want) {
			t.Errorf("%s is\n%+v\nwant\n%+v", what, spec, want)
		}
	}
	original := parse(pipeline)
	expect("the copy", original.WithoutDescriptions(), strings.ReplaceAll(pipeline, d, ""))
	expect("the original", original, pipeline)
	expect("nil", parse("null").WithoutDescriptions(), "null")
}
