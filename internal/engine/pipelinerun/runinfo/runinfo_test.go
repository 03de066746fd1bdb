package runinfo

import (
	"strconv"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"millrace/crds"
)

func TestMatrixChildNamesKeepTheCombinationIndex(t *testing.T) {
	run := &crds.PipelineRun{}
	for run.Name = "r"; len(run.Name) <= 63; run.Name += "r" {
		for task := "t"; len(task) <= 63; task += "t" {
			for i, name := range NumberedChildNames(run, task, 11) {
				if len(name) > 63 || !strings.HasSuffix(name, "-"+strconv.Itoa(i)) {
					t.Fatalf("child %d of %s/%s is named %s", i, run.Name, task, name)
				}
			}
		}
	}
}

func TestEntriesNameChildrenUnlessAnotherRunMayNeedSuchAName(t *testing.T) {
	const (
		web    = `{name: build, matrix: {include: [{name: web}, {name: node-2}]}}`
		nested = `pipelineRef: {name: p}`
	)
	for tasks, want := range map[string]bool{
		web + `, {name: test}, {name: build-webs}, {name: build-web-test}`:                  true,
		web + `, {name: build-web}`:                                                         false,
		web + `], finally: [{name: build-web}`:                                              false,
		web + `, {name: build-web, matrix: {params: [{name: p, value: [a, b]}]}}`:           true,
		web + `, {name: build-web, matrix: {params: [{name: p, value: "$(params.p[*])"}]}}`: false,
		web + `, {name: build-node, matrix: {params: [{name: p, value: [a, b]}]}}`:          true,
		web + `, {name: build-node, matrix: {params: [{name: p, value: [a, b, c]}]}}`:       false,
		web + `, {name: build-node, matrix: {include: [{name: "2"}]}}`:                      false,
		web + `, {name: build-node, ` + nested + `}`:                                        false,
		`{name: a, matrix: {include: [{name: eu}, {name: eu-west}]}}`:                       true,
		`{name: a, matrix: {include: [{name: eu}, {name: eu-west}]}, ` + nested + `}`:       false,
		`{name: a, matrix: {include: [{name: eu}]}, ` + nested + `}, {name: a-eu-test}`:     false,
		`{name: a, matrix: {params: [{name: p, value: [a]}], include: [{name: eu}]}}`:       false,
	} {
		var spec crds.PipelineSpec
		if err := yaml.UnmarshalStrict([]byte("{tasks: ["+tasks+"]}"), &spec); err != nil {
			t.Fatal(err)
		}
		if got := CanNameChildren(&spec, &spec.Tasks[0]); got != want {
			t.Errorf("%s: got %t, want %t", tasks, got, want)
		}
	}
}
