package transfer

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestIstioBlocksInitContainersThatRunAfterItsRedirection(t *testing.T) {
	containers := func(names string) (all []corev1.Container) {
		for name := range strings.FieldsSeq(names) {
			all = append(all, corev1.Container{Name: name})
		}
		return all
	}
	for _, c := range []struct {
		name, init, others string
		want               bool
	}{
		{"no mesh", "pull", "step", false},
		{"CNI plugin", "istio-validation pull", "step istio-proxy", true},
		{"redirection first", "istio-init pull", "step istio-proxy", true},
		{"redirection last", "pull istio-init", "step istio-proxy", false},
		{"native sidecar", "istio-validation istio-proxy pull", "step", false},
		{"not an init container", "istio-validation", "step pull istio-proxy", false},
	} {
		p := &corev1.Pod{Spec: corev1.PodSpec{InitContainers: containers(c.init), Containers: containers(c.others)}}
		if got := IstioBlocks(p, "pull"); got != c.want {
			t.Errorf("%s: got %t, want %t", c.name, got, c.want)
		}
	}
}

func TestIstioIsBlamedOnlyForARefusedConnection(t *testing.T) {
	for problem, blamed := range map[string]bool{
		"r:443 refused the connection (dial tcp 10.0.0.1:443: connect: connection refused)":              true,
		"the DNS lookup of r failed (read udp 10.0.0.2:1->10.0.0.10:53: read: connection refused)":       true,
		"r is unavailable (HTTP 500 Internal Server Error: dial tcp: connect: connection refused)":       false,
		"r denied the pull from r/ci (HTTP 401 Unauthorized)":                                            false,
		"the connection to r failed (read tcp 10.0.0.2:1->10.0.0.1:443: read: connection reset by peer)": false,
	} {
		want := problem + "; check it"
		if blamed {
			want = problem + "; " + istioAdvice
		}
		if got := BlameIstio(problem + "; check it"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
