package pod

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"millrace/test/util/fixture"
)

func TestLimitRangeDefaultRequestIsDividedAmongSteps(t *testing.T) {
	for _, c := range []struct{ bounds, step, want string }{
		{"", "limits: {cpu: 2}", "30m"},
		{"", "requests: {cpu: 0}", "30m"},
		{"", "requests: {cpu: 5m}", "5m"},
		{"", "limits: {cpu: 10m}", "0"},
		{"min: {cpu: 50m}", "", "50m"},
		{"maxLimitRequestRatio: {cpu: 10}", "limits: {cpu: 300m}", "30m"},
		{"maxLimitRequestRatio: {cpu: 10}, default: {cpu: 301m}", "", "0"},
	} {
		ranges, steps := make([]corev1.LimitRange, 1), make([]corev1.Container, 3)
		fixture.Check(yaml.Unmarshal([]byte("limits: [{type: Container, defaultRequest: {cpu: 90m}, "+c.bounds+"}]"), &ranges[0].Spec))
		fixture.Check(yaml.Unmarshal([]byte(c.step), &steps[0].Resources))
		splitDefaultRequests(steps, ranges)
		if got := steps[0].Resources.Requests.Cpu().String(); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
