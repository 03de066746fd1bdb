package main

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// checkShardCount checks that the replica count, the SHARDS environment variable and the Role's Lease names agree. A mismatch causes no error at
// install time, but a replica without permission for its Lease stays on standby forever.
func checkShardCount(t *testing.T, objects []runtime.Object, n int) {
	t.Helper()
	deployment := the[appsv1.Deployment](t, objects)
	if got := int(*deployment.Spec.Replicas); got != n {
		t.Errorf("there are %d replicas: want %d", got, n)
	}
	env := deployment.Spec.Template.Spec.Containers[0].Env
	if at := slices.IndexFunc(env, func(e corev1.EnvVar) bool { return e.Name == "SHARDS" }); at < 0 || env[at].Value != strconv.Itoa(n) {
		t.Errorf("want SHARDS=%d, got the variables %v", n, env)
	}
	want := make([]string, n)
	for i := range want {
		want[i] = fmt.Sprintf("millrace-shard-%d", i)
	}
	role := named(t, of[rbacv1.Role](objects), "millrace-sharding")
	if !slices.ContainsFunc(role.Rules, func(r rbacv1.PolicyRule) bool { return slices.Equal(r.ResourceNames, want) }) {
		t.Errorf("no rule grants access to the Leases %v: %v", want, role.Rules)
	}
	if strategy := deployment.Spec.Strategy.RollingUpdate; strategy.MaxUnavailable.IntValue() != 0 || strategy.MaxSurge.IntValue() != 1 {
		t.Errorf("a rolling update replaces more than one replica at a time: %v", strategy)
	}
}

func TestDocumentedKustomizationChangesTheShardCount(t *testing.T) {
	documented := kustomizationsIn(read(t, "docs", "operate", "scaling.md"))
	at := slices.IndexFunc(documented, func(text string) bool { return strings.Contains(text, "count: 6") })
	if at < 0 {
		t.Fatal("docs/operate/scaling.md has no kustomization for six shards")
	}
	built := newUserBuild(t)("resources: [../millrace/manifests/overlays/sharded]\n" + documented[at])
	checkShardCount(t, decoded(t, "six shards", built), 6)
}
