package variables

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
)

func expandChildParam(t *testing.T, meta *metav1.ObjectMeta, spec crds.TaskRunSpec) string {
	t.Helper()
	spec, err := Unseal(meta, spec)
	if err != nil {
		t.Fatal(err)
	}
	p := Passes{Params: New(), Others: New()}
	p.Params.SetParams(Values(nil, spec.Params))
	p.Others.Strings["path"] = "/expanded"
	return p.Text("$(params.p)")
}

func specWithParam(value string) crds.TaskRunSpec {
	return crds.TaskRunSpec{Params: crds.Params{{Name: "p", Value: crds.NewString(value)}}}
}

// FuzzLiteral checks that a result reaches a child's step unchanged, while a variable in the same string is expanded.
func FuzzLiteral(f *testing.F) {
	for _, result := range []string{"", "path", "$(path)", "$", "(path)", "$(", "$$(path)", "$" + noExpandMarker + "(path)", noExpandMarkerStart} {
		f.Add(result)
	}
	f.Fuzz(func(t *testing.T, result string) {
		result = strings.ToValidUTF8(result[:min(len(result), 4096)], "")
		const written = "$(r) $($(r)) $$(r) $(r)(path) $(r)path) $$(r)(path) "
		parent := New()
		parent.Strings["r"] = Literal(result)
		var meta metav1.ObjectMeta
		spec, err := Seal(&meta, specWithParam(parent.Marked().Text(written+"$(path)")))
		want := strings.ReplaceAll(written, "$(r)", result)
		if err != nil || spec.Params[0].Value.StringVal != want+"$(path)" {
			t.Fatalf("stored %q, %v; want %q", spec.Params[0].Value.StringVal, err, want+"$(path)")
		}
		if got := expandChildParam(t, &meta, spec); got != want+"/expanded" {
			t.Errorf("got %q, want %q", got, want+"/expanded")
		}
	})
}

func TestChildRunParamsAreNotExpandedIfTheLiteralsAnnotationIsMissingOrInvalid(t *testing.T) {
	for annotation, want := range map[string]string{
		"{}":                         "/expanded",
		"":                           "$(path)", // children created by earlier releases have no annotation
		"not JSON":                   "$(path)",
		`{"/params/p/value":[0,3]}`:  "$(path)",
		`{"/params/p/value":[-1,8]}`: "$(path)",
		`{"/params/p/value":[0,99]}`: "$(path)",
	} {
		meta := metav1.ObjectMeta{OwnerReferences: []metav1.OwnerReference{{Kind: crds.KindPipelineRun}}}
		if annotation != "" {
			metav1.SetMetaDataAnnotation(&meta, LiteralsAnnotation, annotation)
		}
		if got := expandChildParam(t, &meta, specWithParam("$(path)")); got != want {
			t.Errorf("annotation %q: got %q, want %q", annotation, got, want)
		}
	}
}

func TestAnnotationThatMarksTextAsLiteralHasASizeLimit(t *testing.T) {
	if _, err := Seal(&metav1.ObjectMeta{}, specWithParam(Literal(strings.Repeat("$(", maxLiteralsAnnotationBytes)))); err == nil {
		t.Error("an oversized annotation was accepted")
	}
}
