package memory

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/engine/features/reserve"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/engine/taskrun/taskspec"
	"millrace/internal/formats/retrymemory"
	"millrace/test/util/fixture"
)

// In each case, the limit of step a was raised from 64Mi to 256Mi.
func TestRaisedStepGetsItsLimitAndAProportionalRequest(t *testing.T) {
	const both, limit = "computeResources: {requests: {memory: 32Mi}, limits: {memory: 64Mi}},", "computeResources: {limits: {memory: 64Mi}},"
	const large, defaults = "computeResources: {requests: {memory: 100Mi}},", "type: Container, default: {memory: 64Mi}, defaultRequest: {memory: 32Mi}"
	features := []pod.Feature{TaskRuns().Pod, reserve.TaskRuns().Pod}
	for name, test := range map[string]struct {
		a, b, inTask, inRun, limitRange string
		reserve                         bool
		want                            string // the request and limit of a and b; "-" is left to the API server
	}{
		"step":                  {a: both, b: both, want: "128Mi/256Mi 32Mi/64Mi"},
		"only a limit":          {a: limit, want: "-/256Mi -/-"},
		"a request of 0":        {a: "computeResources: {requests: {memory: 0}, limits: {memory: 64Mi}},", want: "0/256Mi -/-"},
		"stepTemplate":          {inTask: "stepTemplate: {" + both + "},", want: "128Mi/256Mi 32Mi/64Mi"},
		"stepSpecs":             {a: large, inRun: "stepSpecs: [{name: a, " + both + "}],", want: "128Mi/256Mi -/-"},
		"task-level":            {inRun: both, want: "112Mi/256Mi 16Mi/64Mi"},
		"task-level limit":      {inRun: limit, reserve: true, want: "224Mi/256Mi 32Mi/64Mi"},
		"LimitRange defaults":   {limitRange: "{" + defaults + "}", want: "64Mi/256Mi 16Mi/-"},
		"defaults with a ratio": {limitRange: "{" + defaults + ", maxLimitRequestRatio: {memory: 2}}", want: "128Mi/256Mi -/-"},
		"ratio for pods":        {a: both, b: large, limitRange: "{type: Pod, maxLimitRequestRatio: {memory: 1.5}}", want: "160Mi/256Mi 100Mi/-"},
		"becomes the largest":   {a: both, b: large, reserve: true, want: "128Mi/256Mi 0/-"},
		"is not the largest":    {a: both, b: "computeResources: {requests: {memory: 1Gi}},", reserve: true, want: "0/256Mi 1Gi/-"},
		"reserving, with a ratio": {
			a: both, b: both, reserve: true, limitRange: "{type: Container, maxLimitRequestRatio: {memory: 4}}", want: "112Mi/256Mi 16Mi/64Mi",
		},
	} {
		run := fixture.TaskRun(t, fmt.Sprintf("{%s taskSpec: {%s steps: [{%s name: a, image: i, command: [c]}, {%s name: b, image: i, command: [c]}]}}",
			test.inRun, test.inTask, test.a, test.b))
		spec, failed := taskspec.Resolve(run, nil, nil, taskspec.Config{})
		if failed != nil {
			t.Fatal(failed)
		}
		ranges := make([]corev1.LimitRange, 1)
		fixture.Check(yaml.UnmarshalStrict([]byte("{limits: ["+test.limitRange+"]}"), &ranges[0].Spec))
		before := string(fixture.Must(yaml.Marshal([]any{run, spec})))
		p := fixture.Must(pod.Build(pod.Input{
			Run: run, Spec: spec, LimitRanges: ranges, Config: pod.Config{EntrypointImage: "entry", ReserveLargestStep: test.reserve, Features: features},
			Status: retrymemory.Steps{"step-a": {Limit: resource.MustParse("256Mi"), RaisedFrom: resource.MustParse("64Mi")}}.StoredIn(crds.TaskRunStatus{}),
		})).Pod
		memory := func(list corev1.ResourceList) string {
			if q, ok := list[corev1.ResourceMemory]; ok {
				return q.String()
			}
			return "-"
		}
		var got []string
		for _, c := range p.Spec.Containers {
			got = append(got, memory(c.Resources.Requests)+"/"+memory(c.Resources.Limits))
		}
		if strings.Join(got, " ") != test.want {
			t.Errorf("%s: got %v, want %s", name, got, test.want)
		}
		if after := string(fixture.Must(yaml.Marshal([]any{run, spec}))); after != before {
			t.Errorf("%s: pod.Build changed its input to:\n%s", name, after)
		}
	}
}
