package retrymemory

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"millrace/test/util/require"
)

func TestRaisedLimitIsRoundedUpToMebibytesAndStopsAtMax(t *testing.T) {
	for _, test := range []struct{ limit, policy, want string }{
		{"100Mi", "max=1Gi, factor=1.1", "110Mi"},
		{"100M", "max=1Gi", "191Mi"},
		{"64Mi", "max=1Gi, factor=1.001", "65Mi"},
		{"768Mi", "max=1G", "1G"},
		{"2Gi", "max=1Gi", "2Gi"},
		{"64Mi", "invalid", "64Mi"},
	} {
		policy, _ := Parse(test.policy)
		raised := Steps{"a": {Limit: resource.MustParse(test.limit), Killed: true}}.Raised(policy, nil)
		if again := raised.Raised(policy, nil)["a"]; again.Limit.String() != test.want {
			t.Errorf("%s with %s: got %s, want %s", test.limit, test.policy, &again.Limit, test.want)
		}
	}
}

// The messages are those of Kubernetes 1.37.
func TestFittedLowersOnlyARaiseThatCanNeverBeAdmitted(t *testing.T) {
	step := func(limit, from string) Step {
		return Step{Limit: resource.MustParse(limit), RaisedFrom: resource.MustParse(from)}
	}
	previous := Steps{"a": step("128Mi", "0"), "b": step("64Mi", "0"), "earlier": step("512Mi", "256Mi")}
	raised := Steps{"a": step("256Mi", "128Mi"), "b": step("128Mi", "64Mi"), "earlier": step("512Mi", "256Mi")}
	build := func(steps Steps) (containers []corev1.Container) { // the pod has limits of 896Mi and requests of 448Mi
		for _, s := range steps {
			containers = append(containers, corev1.Container{Resources: corev1.ResourceRequirements{
				Limits:   corev1.ResourceList{corev1.ResourceMemory: s.Limit},
				Requests: corev1.ResourceList{corev1.ResourceMemory: *resource.NewQuantity(s.Limit.Value()/2, resource.BinarySI)},
			}})
		}
		return containers
	}
	quota := func(requested, limited string) string {
		return fmt.Sprintf(`pods "p" is forbidden: exceeded quota: q, requested: %s, used: limits.memory=300Mi, limited: %s`, requested, limited)
	}
	const byQuota = ` (ResourceQuota "q")`
	for rejection, want := range map[string]string{
		quota("limits.memory=896Mi", "limits.memory=840Mi"):                                               "200Mi" + byQuota + ", 128Mi, 512Mi",
		quota("limits.memory=896Mi", "limits.memory=740Mi"):                                               "128Mi" + byQuota + ", 100Mi" + byQuota + ", 512Mi",
		quota("limits.memory=896Mi", "limits.memory=100Mi"):                                               "128Mi" + byQuota + ", 64Mi" + byQuota + ", 512Mi",
		quota("limits.memory=896Mi,requests.memory=448Mi", "limits.memory=890Mi,requests.memory=440Mi"):   "240Mi" + byQuota + ", 128Mi, 512Mi",
		quota("limits.memory=896Mi,memory=448Mi", "limits.memory=1Gi,memory=447Mi"):                       "254Mi" + byQuota + ", 128Mi, 512Mi",
		`pods "p" is forbidden: [maximum memory usage per Pod is 900Mi, but limit is 1Gi, another error]`: "132Mi (a LimitRange for pods), 128Mi, 512Mi",

		quota("limits.memory=896Mi", "limits.memory=1Gi"): "", // fits once other pods complete
		quota("limits.cpu=4", "limits.cpu=2"):             "",
		"denied by a policy":                              "",
	} {
		var got []string
		if fitted, ok := raised.Fitted(previous, rejection, build); ok {
			for _, name := range []string{"a", "b", "earlier"} {
				s := fitted[name]
				got = append(got, strings.TrimSuffix(fmt.Sprintf("%s (%s)", &s.Limit, s.CappedBy), " ()"))
			}
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%s: got %q, want %s", rejection, got, want)
		}
	}
	_, ok := previous.Fitted(previous, quota("limits.memory=704Mi", "limits.memory=100Mi"), build)
	require.Equal(t, ok, false)
}
