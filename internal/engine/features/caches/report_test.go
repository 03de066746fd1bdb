package caches

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/internal/formats/buildcache"
	"millrace/internal/formats/cachespec"
	"millrace/internal/formats/layout"
)

func TestRefusedRestoreNamesIstiosSidecar(t *testing.T) {
	const refused = "r refused the connection (dial tcp 10.0.0.1:443: connect: connection refused); check the port, and that the server is running"
	reported := func(container, warning string) []corev1.ContainerStatus {
		terminated := &corev1.ContainerStateTerminated{Message: cachespec.EncodeReports([]cachespec.Report{{Warning: warning}})}
		return []corev1.ContainerStatus{{Name: container, State: corev1.ContainerState{Terminated: terminated}}}
	}
	for _, c := range []struct{ name, sidecar, ofRestore, want string }{
		{"blocked restore", "istio-proxy", refused, "nativeSidecar"},
		{"another sidecar", "other", refused, refused},
		{"the proxy runs during the save", "istio-proxy", "", refused},
	} {
		pod := &corev1.Pod{
			Spec: corev1.PodSpec{InitContainers: []corev1.Container{{Name: layout.RestoreContainer}}, Containers: []corev1.Container{{Name: c.sidecar}}},
			Status: corev1.PodStatus{
				InitContainerStatuses: reported(layout.RestoreContainer, c.ofRestore), ContainerStatuses: reported(layout.SaveContainer, refused),
			},
		}
		if got := cacheReports(pod, make([]buildcache.Use, 1))[0].Warning; !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
