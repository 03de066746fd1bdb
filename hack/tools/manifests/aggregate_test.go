package main

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	rbacv1 "k8s.io/api/rbac/v1"
	apiextensionsv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
)

// Millrace's aggregated ClusterRoles must extend the built-in roles "view", "edit" and "admin" as Tekton's do. They grant access to
// the tekton.dev resources, but not to status subresources or other API groups.
func checkAggregatedRoles(t *testing.T, in overlays) {
	t.Helper()
	var resources []string
	for _, crd := range of[apiextensionsv1.CustomResourceDefinition](in["single"]) {
		// As in Tekton, VerificationPolicies are excluded: users with the edit role must not be able to turn off signature checks.
		if crd.Spec.Group == "tekton.dev" && crd.Spec.Names.Plural != "verificationpolicies" {
			resources = append(resources, crd.Spec.Names.Plural)
		}
	}
	read, write := []string{"get", "list", "watch"}, []string{"create", "delete", "deletecollection", "patch", "update"}
	want := map[string][]string{"view": read, "edit": append(read, write...), "admin": append(read, write...)}
	for to, verbs := range want {
		got := map[string][]string{}
		for _, role := range of[rbacv1.ClusterRole](in["single"]) {
			if role.Labels["rbac.authorization.k8s.io/aggregate-to-"+to] != "true" {
				continue
			}
			for _, rule := range role.Rules {
				if cmp.Equal(rule, onCacheRecord("get")) || to != "view" && cmp.Equal(rule, onCacheRecord("patch")) {
					continue
				}
				if !slices.Equal(rule.APIGroups, []string{"tekton.dev"}) || len(rule.ResourceNames)+len(rule.NonResourceURLs) > 0 {
					t.Errorf("%s gives %s more than our resources: %v", role.Name, to, rule)
				}
				for _, resource := range rule.Resources {
					got[resource] = append(got[resource], rule.Verbs...)
				}
			}
		}
		if len(resources) == 0 || len(got) != len(resources) {
			t.Errorf("role %s covers %d resources, want %v", to, len(got), resources)
		}
		for _, resource := range resources {
			if diff := cmp.Diff(verbs, got[resource], cmpopts.SortSlices(func(a, b string) bool { return a < b })); diff != "" {
				t.Errorf("verbs of role %s on %s (-want +got):\n%s", to, resource, diff)
			}
		}
	}
}

// onCacheRecord returns a rule that "millrace cache" needs. It excludes the status, which holds the digests.
func onCacheRecord(verb string) rbacv1.PolicyRule {
	return rbacv1.PolicyRule{
		Verbs: []string{verb}, APIGroups: []string{"resolution.tekton.dev"}, Resources: []string{"resolutionrequests"},
		ResourceNames: []string{"millrace-caches"},
	}
}
