package main

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/labels"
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

// If Tekton was applied server-side, kubectl apply merges its Service's selector with ours.
func migrationKeepsMetricsAndCacheRoles(t *testing.T, in overlays) {
	t.Helper()
	migrated := in["ha with migrated"]
	selector := labels.Merge(labels.Set{ // from Tekton v1.15.0
		"app.kubernetes.io/name": "controller", "app.kubernetes.io/component": "controller",
		"app.kubernetes.io/instance": "default", "app.kubernetes.io/part-of": "tekton-pipelines",
	}, named(t, of[corev1.Service](migrated), "tekton-pipelines-controller").Spec.Selector)
	if pod := the[appsv1.Deployment](t, migrated).Spec.Template; !selector.AsSelector().Matches(labels.Set(pod.Labels)) {
		t.Errorf("the merged selector %v does not match the pod's labels %v", selector, pod.Labels)
	}
	for to, verb := range map[string]string{"view": "get", "edit": "patch"} {
		if !slices.ContainsFunc(of[rbacv1.ClusterRole](migrated), func(role *rbacv1.ClusterRole) bool {
			return role.Labels["rbac.authorization.k8s.io/aggregate-to-"+to] == "true" && cmp.Equal(role.Rules, []rbacv1.PolicyRule{onCacheRecord(verb)})
		}) {
			t.Errorf("after a migration, the role %s may not %s the record of caches", to, verb)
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
