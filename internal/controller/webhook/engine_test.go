package webhook

import (
	"errors"
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
)

func TestNewRunGetsItsNamespacesEngine(t *testing.T) {
	const engine = `"millrace.dev/engine":"millrace"`
	for _, test := range []struct{ path, metadata, want string }{
		{pathChooseMillrace, `{}`, "map[millrace.dev/engine:millrace] 0"},
		{pathChooseMillrace, `{"labels":{"a":"b","millrace.dev/engine":"tekton"}}`, "map[a:b millrace.dev/engine:millrace] 0"},
		{pathChooseTekton, `{"labels":{"a":"b",` + engine + `}}`, "map[a:b] 1"},
		{pathChooseTekton, `{}`, "map[] 0"},
	} {
		object := `{"metadata":` + test.metadata + `}`
		answer := admit(t, NewHandler(Config{}), test.path, review{object: object})
		if answer.Patch != nil {
			object = apply(t, object, answer.Patch)
		}
		var run metav1.PartialObjectMetadata
		decode(t, object, &run)
		if got := fmt.Sprint(run.Labels, len(answer.Warnings)); got != test.want || !answer.Allowed {
			t.Errorf("%s of %s: got the labels and number of warnings %s, want %s", test.path, test.metadata, got, test.want)
		}
	}
}

func TestGuardRejectsOnlyTheDependentsOfMillracesRuns(t *testing.T) {
	h := NewHandler(Config{GetRun: func(kind string, key types.NamespacedName) (metav1.Object, error) {
		switch kind + " " + key.String() {
		case "TaskRun ci/ours":
			return &metav1.ObjectMeta{UID: "u", Labels: map[string]string{crds.LabelEngine: crds.EngineMillrace}}, nil
		case "TaskRun ci/theirs":
			return &metav1.ObjectMeta{UID: "u"}, nil
		default:
			return nil, errors.New("unavailable")
		}
	}})
	for owner, allowed := range map[string]bool{
		`"kind":"TaskRun","name":"ours","uid":"u"`:       false,
		`"kind":"TaskRun","name":"ours","uid":"earlier"`: true,
		`"kind":"TaskRun","name":"theirs","uid":"u"`:     true,
		`"kind":"TaskRun","name":"unreadable","uid":"u"`: true,
		`"kind":"Pod","name":"ours","uid":"u"`:           true,
	} {
		for _, format := range []string{`{"metadata":{"namespace":"ci","ownerReferences":[{%s}]}}`, `{"metadata":{"namespace":"ci"},"involvedObject":{%s}}`} {
			if answer := admit(t, h, pathGuard, review{object: fmt.Sprintf(format, owner)}); answer.Allowed != allowed {
				t.Errorf("%s: allowed is %t", fmt.Sprintf(format, owner), answer.Allowed)
			}
		}
	}
}

func TestGuardFindsTheRunOfAnAssistantsPodOrPVC(t *testing.T) {
	h := NewHandler(Config{GetRun: func(_ string, key types.NamespacedName) (metav1.Object, error) {
		return &metav1.ObjectMeta{UID: "u", Labels: map[string]map[string]string{"ours": {crds.LabelEngine: crds.EngineMillrace}}[key.Name]}, nil
	}})
	const format = `{"metadata":{"labels":{"app.kubernetes.io/component":"affinity-assistant","tekton.dev/pipelineRun":%q},"ownerReferences":[%s]}}`
	for _, run := range []string{"ours", "theirs"} {
		for _, owner := range []string{"", `{"kind":"StatefulSet","name":"s","uid":"s"}`} {
			if answer := admit(t, h, pathGuard, review{operation: "DELETE", old: fmt.Sprintf(format, run, owner)}); answer.Allowed != (run == "theirs") {
				t.Errorf("%s, with the owner %q: allowed is %t", run, owner, answer.Allowed)
			}
		}
	}
}
