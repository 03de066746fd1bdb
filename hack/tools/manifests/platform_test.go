package main

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
)

func dashboardRolesMatchOurs(t *testing.T, in overlays) {
	t.Helper()
	roles := of[rbacv1.ClusterRole](in["single"])
	view, edit := named(t, roles, "millrace-view").Rules[0], named(t, roles, "millrace-edit").Rules[0]
	edit.Verbs = slices.Concat(view.Verbs, edit.Verbs)
	for name, want := range map[string]rbacv1.PolicyRule{"tekton-aggregate-view": view, "tekton-aggregate-edit": edit} {
		if diff := cmp.Diff([]rbacv1.PolicyRule{want}, named(t, roles, name).Rules); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func applyResetsNoSettings(t *testing.T, in overlays) {
	t.Helper()
	if only := the[corev1.ConfigMap](t, in["single"]); only.Name != "pipelines-info" || only.Data != nil {
		t.Errorf("kubectl apply would overwrite the data of ConfigMap %s", only.Name)
	}
}

func runsOnLinuxWithAnyUID(t *testing.T, in overlays) {
	t.Helper()
	pod := the[appsv1.Deployment](t, in["single"]).Spec.Template.Spec
	if pod.NodeSelector[corev1.LabelOSStable] != "linux" {
		t.Errorf("nodeSelector = %v, want Linux", pod.NodeSelector)
	}
	if s := pod.SecurityContext; s.RunAsUser != nil || s.RunAsGroup != nil || !*s.RunAsNonRoot {
		t.Errorf("securityContext = %v, want non-root without a fixed ID", s)
	}
}
