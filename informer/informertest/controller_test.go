package informertest_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"

	"millrace/informer"
	"millrace/informer/informertest"
	"millrace/reconcile"
	"millrace/test/util/require"
)

const crds = "testdata/crds.yaml"

var sitesResource = schema.GroupVersionResource{Group: "example.com", Version: "v1", Resource: "sites"}

type Site struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		Image    string `json:"image"`
		Replicas int32  `json:"replicas"`
	} `json:"spec"`
	Status struct {
		Ready int32 `json:"ready"`
	} `json:"status"`
}

// runController runs a controller that gives each Site a Deployment, and copies the Deployment's ready replicas to the Site.
func runController(server *informertest.Server) {
	group := informer.NewGroup(server.Config())
	sites := informer.New[Site](group, informer.Config{Resource: sitesResource})
	deployments := informer.New[appsv1.Deployment](group, informer.Config{})
	informer.NewController(sites, func(ctx context.Context, site *Site) (reconcile.Result, error) {
		var ready int32
		err := deployments.CreateOrPatch(ctx, informer.Key(site), func(d *appsv1.Deployment) error {
			d.Spec.Replicas, ready = &site.Spec.Replicas, d.Status.ReadyReplicas
			return reconcile.SetControllerReference(site, sites.Kind(), d)
		})
		if err != nil {
			return reconcile.Result{}, err
		}
		return reconcile.Result{}, sites.PatchStatus(ctx, site, func() { site.Status.Ready = ready })
	}, reconcile.PoolConfig{}).Owns(deployments)
	server.Go(group.Run)
}

func checkController(t *testing.T, until func(condition func() bool)) {
	t.Helper()
	server := informertest.Start(t, crds)
	runController(server)
	var site Site
	var deployment appsv1.Deployment

	server.Apply(`{apiVersion: example.com/v1, kind: Site, metadata: {name: web}, spec: {image: nginx}}`)
	until(func() bool { return server.Get("deployments/default/web", &deployment) })
	require.Equal(t, *deployment.Spec.Replicas, 1)

	server.Apply(`{apiVersion: example.com/v1, kind: Site, metadata: {name: web}, spec: {replicas: 3}}`)
	until(func() bool {
		return server.Get("deployments/default/web", &deployment) && *deployment.Spec.Replicas == 3
	})
	require.Equal(t, deployment.Generation, 2)

	server.Apply(`{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, status: {readyReplicas: 2}}`)
	until(func() bool { return server.Get("sites/default/web", &site) && site.Status.Ready == 2 })
	require.Equal(t, site.Spec.Image, "nginx")

	server.Delete("sites/default/web")
	until(func() bool { return !server.Get("deployments/default/web", &deployment) })
	require.Equal(t, deployment.Name, "")
}

func TestControllerRunsInBubble(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		checkController(t, func(condition func() bool) {
			t.Helper()
			synctest.Sleep(time.Minute)
			require.Equal(t, condition(), true)
		})
	})
}

func TestControllerRunsOutsideBubble(t *testing.T) {
	checkController(t, func(condition func() bool) {
		t.Helper()
		require.NoError(t, wait.PollUntilContextTimeout(t.Context(), time.Millisecond, time.Minute, true,
			func(context.Context) (bool, error) { return condition(), nil }))
	})
}
