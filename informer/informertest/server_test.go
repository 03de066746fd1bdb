package informertest_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	applyapps "k8s.io/client-go/applyconfigurations/apps/v1"
	applycore "k8s.io/client-go/applyconfigurations/core/v1"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"

	"millrace/informer/informertest"
	"millrace/test/util/require"
)

func deploymentWith(container, image string) *applyapps.DeploymentApplyConfiguration {
	pod := applycore.PodSpec().WithContainers(applycore.Container().WithName(container).WithImage(image))
	return applyapps.Deployment("web", "shop").WithSpec(applyapps.DeploymentSpec().WithTemplate(applycore.PodTemplateSpec().WithSpec(pod)))
}

func TestTypedClientAppliesInProtobuf(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		config := informertest.Start(t).Config()
		config.ContentType = runtime.ContentTypeProtobuf
		client := kubernetes.NewForConfigOrDie(config).AppsV1().Deployments("shop")
		apply := func(manager string, d *applyapps.DeploymentApplyConfiguration) *appsv1.Deployment {
			t.Helper()
			time.Sleep(time.Minute) // gives each entry of managedFields another time
			result, err := client.Apply(t.Context(), d, metav1.ApplyOptions{FieldManager: manager})
			require.NoError(t, err)
			return result
		}
		apply("one", deploymentWith("app", "v1"))
		both := apply("two", deploymentWith("proxy", "v1"))
		require.Equal(t, both.Spec.Template.Spec.Containers, []corev1.Container{{Name: "app", Image: "v1"}, {Name: "proxy", Image: "v1"}})

		events, err := client.Watch(t.Context(), metav1.ListOptions{ResourceVersion: both.ResourceVersion})
		require.NoError(t, err)
		defer events.Stop()
		require.Equal(t, apply("one", deploymentWith("app", "v1")), both)
		require.Equal(t, apply("one", deploymentWith("app", "v1").WithStatus(applyapps.DeploymentStatus().WithReplicas(1))), both)

		_, err = client.Apply(t.Context(), deploymentWith("app", "v2"), metav1.ApplyOptions{FieldManager: "two"})
		cause, _ := apierrors.StatusCause(err, metav1.CauseTypeFieldManagerConflict)
		require.Equal(t, cause.Field, `.spec.template.spec.containers[name="app"].image`)

		last := apply("two", applyapps.Deployment("web", "shop"))
		require.Equal(t, last.Spec.Template.Spec.Containers, []corev1.Container{{Name: "app", Image: "v1"}})
		for event := range events.ResultChan() {
			if event.Type != "BOOKMARK" {
				require.Equal(t, event.Object.(*appsv1.Deployment).ResourceVersion, last.ResourceVersion)
				break
			}
		}
	})
}

func TestApplyOwnsItsFieldsAsAnotherUser(t *testing.T) {
	server := informertest.Start(t, crds)
	server.Apply(`{apiVersion: example.com/v1, kind: Site, metadata: {name: web, namespace: shop}, spec: {image: nginx}}`)
	for _, version := range []string{"v1", "v1beta1"} {
		sites := dynamic.NewForConfigOrDie(server.Config()).Resource(sitesResource.GroupResource().WithVersion(version)).Namespace("shop")
		site := &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": "example.com/" + version, "kind": "Site", "metadata": map[string]any{"name": "web"}, "spec": map[string]any{"image": "caddy"},
		}}
		_, err := sites.Apply(t.Context(), "web", site, metav1.ApplyOptions{FieldManager: "controller"})
		require.Contains(t, fmt.Sprint(err), `conflict with "informertest"`, ".spec.image")
		forced, err := sites.Apply(t.Context(), "web", site, metav1.ApplyOptions{FieldManager: "controller", Force: true})
		require.NoError(t, err)
		require.Equal(t, forced.GetAPIVersion(), "example.com/"+version)
		revert := []byte(`{"spec": {"image": "nginx"}}`)
		_, err = sites.Patch(t.Context(), "web", types.MergePatchType, revert, metav1.PatchOptions{FieldManager: "informertest"})
		require.NoError(t, err)
	}
}

func TestCRDSetsDefaultsAndSelectableFields(t *testing.T) {
	server := informertest.Start(t, crds)
	server.Apply(`
apiVersion: example.com/v1
kind: Site
metadata: {name: small}
spec: {image: nginx}
---
# empty
---
{apiVersion: example.com/v1, kind: Site, metadata: {name: large}, spec: {image: nginx, replicas: 9}, status: {ready: 8}}`)
	var site Site
	server.Get("sites/default/small", &site)
	require.Equal(t, []int32{site.Spec.Replicas, site.Status.Ready}, []int32{1, -1})
	server.Get("sites.example.com/default/large", &site)
	require.Equal(t, []int32{site.Spec.Replicas, site.Status.Ready}, []int32{9, 8})

	list, err := dynamic.NewForConfigOrDie(server.Config()).Resource(sitesResource).List(t.Context(), metav1.ListOptions{FieldSelector: "spec.replicas=9"})
	require.NoError(t, err)
	require.Equal(t, len(list.Items), 1)
	require.Equal(t, list.Items[0].GetName(), "large")
}

func TestBuiltInKindsNeedNoRegistration(t *testing.T) {
	server := informertest.Start(t)
	for _, c := range []struct {
		path, apiVersion, kind, fields string
		generation                     int64
	}{
		{"namespaces/shop", "v1", "Namespace", "status: {phase: Terminating}", 0},
		{"pods/default/a", "v1", "Pod", "spec: {nodeName: node, containers: [{name: a}]}, status: {phase: Running}", 1},
		{"events/default/a", "v1", "Event", "involvedObject: {kind: Node, name: node}", 0},
		{"events/default/b", "events.k8s.io/v1", "Event", "reason: Started", 0},
		{"leases/default/a", "coordination.k8s.io/v1", "Lease", "spec: {holderIdentity: a}", 0},
		{"endpoints/default/a", "v1", "Endpoints", "", 0},
		{"clusterroles/system:viewer", "rbac.authorization.k8s.io/v1", "ClusterRole", "", 0},
		{"networkpolicies/default/a", "networking.k8s.io/v1", "NetworkPolicy", "", 1},
		{"jobs/default/a", "batch/v1", "Job", "status: {succeeded: 1}", 1},
		{"horizontalpodautoscalers/default/a", "autoscaling/v2", "HorizontalPodAutoscaler", "status: {desiredReplicas: 2}", 1},
	} {
		name := c.path[strings.LastIndex(c.path, "/")+1:]
		server.Apply(fmt.Sprintf("{apiVersion: %s, kind: %s, metadata: {name: %q, labels: {app: web}}, %s}", c.apiVersion, c.kind, name, c.fields))
		var object metav1.PartialObjectMetadata
		require.Equal(t, server.Get(c.path, &object), true)
		require.Equal(t, []any{c.path, object.APIVersion, object.Generation}, []any{c.path, c.apiVersion, c.generation})
		if strings.Contains(c.fields, "status") {
			require.Contains(t, fmt.Sprint(object.ManagedFields), " status}")
		}
		if c.kind != "Namespace" { // an existing Namespace must not make the other namespaces invalid
			server.Delete(c.path)
			require.Equal(t, server.Get(c.path, &object), false)
		}
	}
}

func TestDeleteWaitsForFinalizersAndThenCollectsDependents(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := informertest.Start(t)
		server.Apply(`{apiVersion: v1, kind: ConfigMap, metadata: {name: owner, finalizers: [example.com/hold]}}`)
		var owner corev1.ConfigMap
		server.Get("configmaps/default/owner", &owner)
		secret, err := kubernetes.NewForConfigOrDie(server.Config()).CoreV1().Secrets("default").Create(t.Context(), &corev1.Secret{
			GenerateName: "child-", OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(&owner, owner.GroupVersionKind())},
		}, metav1.CreateOptions{})
		require.NoError(t, err)
		child := "secrets/default/" + secret.Name

		server.Delete("configmaps/default/owner")
		synctest.Wait()
		require.Equal(t, server.Get("configmaps/default/owner", &owner) && owner.DeletionTimestamp != nil, true)
		require.Equal(t, server.Get(child, secret), true)

		server.Apply(`{apiVersion: v1, kind: ConfigMap, metadata: {name: owner, finalizers: null}}`)
		synctest.Wait()
		require.Equal(t, server.Get("configmaps/default/owner", &owner), false)
		require.Equal(t, server.Get(child, secret), false)
	})
}

// A recorder is a test that records its failure. Fatalf panics with the recorder.
type recorder struct {
	testing.TB

	failure string
}

func (r *recorder) Errorf(format string, args ...any) { r.failure = fmt.Sprintf(format, args...) }

func (r *recorder) Fatalf(format string, args ...any) {
	r.Errorf(format, args...)
	panic(r)
}

// failureOf returns the message with which use, or its cleanup, fails a test.
func failureOf(t *testing.T, use func(testing.TB)) string {
	t.Helper()
	r := &recorder{}
	t.Run("", func(t *testing.T) {
		r.TB = t
		defer func() {
			if cause := recover(); cause != nil && cause != r {
				panic(cause)
			}
		}()
		use(r)
	})
	return r.failure
}

func TestInvalidPathFailsTestWithFix(t *testing.T) {
	for path, want := range map[string]string{
		"sites":               "write the path as RESOURCE/NAMESPACE/NAME",
		"sites//web":          "write the path as RESOURCE/NAMESPACE/NAME",
		"sites/web":           "write sites/NAMESPACE/web",
		"nodes/default/a":     "write nodes/a",
		"Ingress/default/web": "write ingresses",
		"secrtes/default/web": "write secrets",
		"widgets/default/web": "pass the CRD's file to Start",
		"nodes/a":             "replace nodes with nodes.v1 or nodes.v1.example.com",
	} {
		require.Contains(t, failureOf(t, func(tb testing.TB) {
			tb.Helper()
			server := informertest.Start(tb, crds)
			server.Apply("{apiVersion: v1, kind: Node, metadata: {name: a}}\n---\n{apiVersion: example.com/v1, kind: Node, metadata: {name: a}, any: field}")
			require.Equal(t, server.Get("nodes.v1/a", new(corev1.Node)), true)
			server.Get(path, new(Site))
		}), want)
	}
}

func TestRejectedObjectFailsTest(t *testing.T) {
	const site = "{apiVersion: example.com/v1, kind: Site, metadata: {name: a}, "
	for yaml, want := range map[string]string{
		"":                               "has no object",
		"{kind: Secret":                  "did not find expected",
		"{apiVersion: v1, kind: Secret}": "needs apiVersion, kind and metadata.name",
		"{apiVersion: v1, kind: Site, metadata: {name: a}}": "v1 has no kind Site",
		site + "spec: {}}":                               "spec.image: Required value",
		site + "spec: {image: a, tier: gold}}":           "should be one of [free paid]",
		site + "spec: {image: a, replica: 2}}":           `unknown field "spec.replica"`,
		site + "spec: {image: a}, status: {ready: all}}": "must be of type integer",
	} {
		require.Contains(t, failureOf(t, func(tb testing.TB) { tb.Helper(); informertest.Start(tb, crds).Apply(yaml) }), want)
	}
}

func TestMisuseFailsTest(t *testing.T) {
	start := func(file string) string {
		return failureOf(t, func(tb testing.TB) { tb.Helper(); informertest.Start(tb, file) })
	}
	require.Contains(t, start("missing.yaml"), "no such file")
	require.Contains(t, start(require.TempFile(t, "crd.yaml", "kind: Secret")), "no document has the kind CustomResourceDefinition")
	require.Contains(t, start(require.TempFile(t, "crd.yaml", "kind: CustomResourceDefinition")), "spec.names.plural")

	call := func(method func(*informertest.Server)) string {
		return failureOf(t, func(tb testing.TB) { tb.Helper(); method(informertest.Start(tb)) })
	}
	require.Contains(t, call(func(s *informertest.Server) { s.Get("secrets/default/a", corev1.Secret{}) }), "pass the address of a variable")
	require.Contains(t, call(func(s *informertest.Server) { s.Delete("secrets/default/a") }), "does not exist")
	require.Contains(t, call(func(s *informertest.Server) { s.Go(func(context.Context) error { return errors.New("broken") }) }), "broken")
	require.Equal(t, call(func(s *informertest.Server) {
		s.Go(func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() })
	}), "")
}
