package matrix

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/engine/variables"
)

func combinationsOf(t *testing.T, text string) string {
	t.Helper()
	var matrix crds.Matrix
	if err := yaml.UnmarshalStrict([]byte(text), &matrix); err != nil {
		t.Fatal(err)
	}
	all, r := Combinations(variables.New(), &crds.PipelineTask{Name: "t", Matrix: &matrix}, 256, false)
	if r != nil {
		return r.Message
	}
	var lines []string
	for _, c := range all {
		var words []string
		for _, param := range c {
			words = append(words, param.Name+"="+param.Value.StringVal)
		}
		lines = append(lines, strings.Join(words, " "))
	}
	return strings.Join(lines, "\n")
}

// The input is the example in Tekton's matrix documentation.
func TestIncludeExtendsMatchingCombinationsOrAddsOne(t *testing.T) {
	got := combinationsOf(t, `
params: [{name: GOARCH, value: [linux/amd64, linux/ppc64le, linux/s390x]}, {name: version, value: [go1.17, go1.18.1]}]
include:
- {name: common-package, params: [{name: package, value: path/to/common/package/}]}
- {name: s390x-no-race, params: [{name: GOARCH, value: linux/s390x}, {name: flags, value: -cover -v}]}
- {name: go117-context, params: [{name: version, value: go1.17}, {name: context, value: path/to/go117/context}]}
- {name: non-existent-arch, params: [{name: GOARCH, value: I-do-not-exist}]}
`)
	want := `GOARCH=linux/amd64 context=path/to/go117/context package=path/to/common/package/ version=go1.17
GOARCH=linux/ppc64le context=path/to/go117/context package=path/to/common/package/ version=go1.17
GOARCH=linux/s390x context=path/to/go117/context flags=-cover -v package=path/to/common/package/ version=go1.17
GOARCH=linux/amd64 package=path/to/common/package/ version=go1.18.1
GOARCH=linux/ppc64le package=path/to/common/package/ version=go1.18.1
GOARCH=linux/s390x flags=-cover -v package=path/to/common/package/ version=go1.18.1
GOARCH=I-do-not-exist`
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestMatrixWithOnlyIncludesHasOneCombinationPerEntry(t *testing.T) {
	got := combinationsOf(t, `include: [{name: a, params: [{name: image, value: i1}]}, {name: b, params: [{name: image, value: i2}, {name: file, value: f}]}]`)
	if want := "image=i1\nfile=f image=i2"; got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

// The matrix has 10^40 combinations, so the limit must be checked before they are allocated.
func TestMatrixWithTooManyCombinationsIsRejected(t *testing.T) {
	var params []string
	for i := range 40 {
		params = append(params, fmt.Sprintf("{name: p%d, value: [a, b, c, d, e, f, g, h, i, j]}", i))
	}
	got := combinationsOf(t, "params: ["+strings.Join(params, ", ")+"]")
	if !strings.Contains(got, `expected 0 <= combinations of the matrix of pipelineTask "t" <= 256`) {
		t.Error(got)
	}
}

// The order of the combinations matches Tekton's.
func TestFirstMatrixParamVariesFastest(t *testing.T) {
	got := combinationsOf(t, `params: [{name: os, value: [linux, mac]}, {name: browser, value: [chrome, safari]}]`)
	if want := "browser=chrome os=linux\nbrowser=chrome os=mac\nbrowser=safari os=linux\nbrowser=safari os=mac"; got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestMatrixIncludeEntriesAreNotMergedWithEachOther(t *testing.T) {
	const linux, mac, race = "{name: os, value: linux}", "{name: os, value: mac}", "{name: flags, value: race}"
	for matrix, want := range map[string]string{
		"include: [{params: [" + linux + "]}, {params: [" + linux + ", " + race + "]}]":                                      "os=linux\nflags=race os=linux",
		"params: [{name: os, value: [linux]}]\ninclude: [{params: [" + mac + "]}, {params: [" + race + "]}]":                 "flags=race os=linux\nos=mac",
		"params: [{name: os, value: [linux]}]\ninclude: [{params: [" + race + "]}, {params: [{name: flags, value: other}]}]": "flags=race os=linux",
	} {
		if got := combinationsOf(t, matrix); got != want {
			t.Errorf("%s: got %q, want %q", matrix, got, want)
		}
	}
}
