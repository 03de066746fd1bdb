package webhook

import (
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"testing"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	corev1 "k8s.io/api/core/v1"
)

func TestPodWithoutSidecarsIsMarkedReady(t *testing.T) {
	const (
		steps    = `"containers":[{"name":"step-a"},{"name":"step-b"}],"initContainers":[{"name":"prepare"}]`
		injected = `"containers":[{"name":"step-a"},{"name":"proxy"}]`
		native   = `"containers":[{"name":"step-a"}],"initContainers":[{"name":"proxy","restartPolicy":"Always"}]`
		marked   = `{"tekton.dev/ready":"READY","millrace.dev/no-sidecars":"true"}`
		optedOut = `{"millrace.dev/no-sidecars":"false"}`
		ready    = `{"tekton.dev/ready":"READY"}`
	)
	for name, tc := range map[string]struct {
		kind, spec, annotations, want string
		noPolicy                      bool
	}{
		"only steps":                      {spec: steps, annotations: `{}`, want: marked},
		"policy is missing":               {spec: steps, annotations: `{}`, want: `{}`, noPolicy: true},
		"sidecar":                         {spec: injected, annotations: `{}`, want: `{}`},
		"native sidecar":                  {spec: native, annotations: `{}`, want: `{}`},
		"second call, nothing injected":   {spec: steps, annotations: marked, want: marked},
		"second call, injected":           {spec: injected, annotations: marked, want: `{}`},
		"second call, native, no policy":  {spec: native, annotations: marked, want: `{}`, noPolicy: true},
		"created again after a rejection": {spec: steps, annotations: optedOut, want: optedOut},
		"controller does not wait":        {spec: injected, annotations: ready, want: ready},
		"no annotations":                  {spec: steps, annotations: `null`, want: `{}`},
		"not a pod":                       {kind: "TaskRun", spec: `"params":[]`, annotations: `{}`, want: `{}`},
	} {
		t.Run(name, func(t *testing.T) {
			r := review{kind: tc.kind, object: fmt.Sprintf(`{"metadata":{"annotations":%s},"spec":{%s}}`, tc.annotations, tc.spec)}
			body := r.body()
			if tc.kind == "" {
				body = strings.Replace(body, `"tekton.dev","version":"v1","kind":"TaskRun"`, `"","version":"v1","kind":"Pod"`, 1)
			}
			h := NewHandler(Config{SidecarPolicyInstalled: func() bool { return !tc.noPolicy }})
			patch, err := jsonpatch.DecodePatch(answerOf(t, post(h, PathManagedFields, body)).Patch)
			if err != nil {
				t.Fatal(err)
			}
			patched, err := patch.Apply([]byte(r.object))
			if err != nil {
				t.Fatal(err)
			}
			var pod corev1.Pod
			var want map[string]string
			if json.Unmarshal(patched, &pod) != nil || json.Unmarshal([]byte(tc.want), &want) != nil || !maps.Equal(pod.Annotations, want) {
				t.Errorf("got %s, want the annotations %s", patched, tc.want)
			}
		})
	}
}
