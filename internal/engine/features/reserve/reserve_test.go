package reserve

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/engine/taskrun/taskspec"
	"millrace/test/util/fixture"
)

func TestPodReservesItsLargestStep(t *testing.T) {
	const one, four = "{requests: {memory: 1Gi}}", "{requests: {memory: 4Gi}, limits: {memory: 6Gi}}"
	const sidecar = "sidecars: [{image: i, command: [c], computeResources: " + one + "}],"
	const readsRequest = one + ", env: [{name: HEAP, valueFrom: {resourceFieldRef: {resource: requests.memory}}}]"
	const half, busy = "{requests: {cpu: 500m}}", "{image: i, command: [c], computeResources: {requests: {cpu: 100m}}"
	const ofFirst = "resourceFieldRef: {resource: requests.memory, containerName: step-unnamed-0}"
	const env, files = "env: [{name: HEAP, valueFrom: {" + ofFirst + "}}]", "downwardAPI: {items: [{path: heap, " + ofFirst + "}]}"
	for name, test := range map[string]struct {
		steps                      []string
		annotation, limitRange, in string
		inRun                      string
		off                        bool
		want                       string // each container's memory request and limit, or the CPU's if name starts with "cpu"
	}{
		"setting off":            {steps: []string{one, four}, off: true, want: "1Gi/0 4Gi/6Gi"},
		"annotation off":         {steps: []string{one, four}, annotation: "false", want: "1Gi/0 4Gi/6Gi"},
		"annotation on":          {steps: []string{one, four}, annotation: "true", off: true, want: "0/0 4Gi/6Gi"},
		"equal steps":            {steps: []string{one, one, one}, want: "1Gi/0 0/0 0/0"},
		"a limit is the request": {steps: []string{"{limits: {memory: 2Gi}}", four}, want: "0/2Gi 4Gi/6Gi"},
		"cpu has its own step":   {steps: []string{"{requests: {cpu: 2}}", "{requests: {cpu: 500m, memory: 1Gi}}"}, want: "1600m/0 400m/0"},
		"a sidecar is kept":      {steps: []string{one, one}, in: sidecar, want: "1Gi/0 0/0 1Gi/0"},
		"a step reads its own":   {steps: []string{one, readsRequest, four}, want: "0/0 1Gi/0 3Gi/6Gi"},
		"another step reads it":  {steps: []string{one, one + ", " + env, four}, want: "1Gi/0 0/0 3Gi/6Gi"},
		"a sidecar reads it":     {steps: []string{one, four}, in: "sidecars: [" + busy + ", " + env + "}],", want: "1Gi/0 3Gi/6Gi 0/0"},
		"a volume reads it":      {steps: []string{one, four}, in: "volumes: [{name: v, " + files + "}],", want: "1Gi/0 3Gi/6Gi"},
		"the pod's env reads it": {steps: []string{one, four}, inRun: "podTemplate: {" + env + "},", want: "1Gi/0 3Gi/6Gi"},
		"a pod volume reads it":  {steps: []string{one, four}, inRun: "podTemplate: {volumes: [{name: v, " + files + "}]},", want: "1Gi/0 3Gi/6Gi"},
		"a workspace reads it": {
			steps: []string{one, four}, in: "workspaces: [{name: w}],", inRun: "workspaces: [{name: w, projected: {sources: [{" + files + "}]}}],",
			want: "1Gi/0 3Gi/6Gi",
		},
		"cpu beside a sidecar":    {steps: []string{half, half, "{}"}, in: "sidecars: [" + busy + "}],", want: "272m/0 273m/0 0/0 55m/0"},
		"cpu beside a native one": {steps: []string{half, half}, in: "sidecars: [" + busy + ", restartPolicy: Always}],", want: "272m/0 273m/0"},
		"cpu of a single step":    {steps: []string{half}, in: "sidecars: [" + busy + "}],", want: "500m/0 100m/0"},
		"cpu of a default sidecar": {
			steps: []string{half, half}, in: "sidecars: [{image: i, command: [c]}],", limitRange: "{type: Container, defaultRequest: {cpu: 1}}",
			want: "375m/0 375m/0 750m/0",
		},
		"cpu with a minimum": {
			steps: []string{half, half, "{}"}, in: "sidecars: [" + busy + "}],", limitRange: "{type: Container, min: {cpu: 80m}}",
			want: "220m/0 220m/0 80m/0 80m/0",
		},
		"container minimum": {steps: []string{one, four}, limitRange: "{type: Container, min: {memory: 512Mi}}", want: "512Mi/0 3584Mi/6Gi"},
		"pod minimum":       {steps: []string{one, one}, limitRange: "{type: Pod, min: {memory: 1536Mi}}", want: "1Gi/0 512Mi/0"},
		"pod ratio":         {steps: []string{one, four}, limitRange: "{type: Pod, maxLimitRequestRatio: {memory: 2}}", want: "1Gi/0 4Gi/6Gi"},
		"limit ratio": {
			steps: []string{"{limits: {memory: 2Gi}}", four}, limitRange: "{type: Container, maxLimitRequestRatio: {memory: 2}}", want: "1Gi/2Gi 3Gi/6Gi",
		},
	} {
		steps := ""
		for _, resources := range test.steps {
			steps += "{image: i, command: [c], computeResources: " + resources + "},"
		}
		run := fixture.TaskRun(t, "{"+test.inRun+"taskSpec: {"+test.in+"steps: ["+steps+"]}}")
		run.Annotations = map[string]string{crds.AnnotationReserveLargestStep: test.annotation}
		spec, failed := taskspec.Resolve(run, nil, nil, taskspec.Config{})
		if failed != nil {
			t.Fatal(failed)
		}
		ranges := make([]corev1.LimitRange, 1)
		fixture.Check(yaml.UnmarshalStrict([]byte("{limits: ["+test.limitRange+"]}"), &ranges[0].Spec))
		config := pod.Config{EntrypointImage: "entry", ReserveLargestStep: !test.off, Features: []pod.Feature{TaskRuns().Pod}}
		p := fixture.Must(pod.Build(pod.Input{Run: run, Spec: spec, LimitRanges: ranges, Config: config})).Pod
		resource := corev1.ResourceMemory
		if strings.HasPrefix(name, "cpu") {
			resource = corev1.ResourceCPU
		}
		var got []string
		for _, c := range p.Spec.Containers {
			request, requested := c.Resources.Requests[resource]
			limit := c.Resources.Limits[resource]
			if !requested {
				request = limit // as the API server does
			}
			got = append(got, fmt.Sprint(&request, "/", &limit))
		}
		if strings.Join(got, " ") != test.want {
			t.Errorf("%s: got %v, want %s", name, got, test.want)
		}
	}
}
