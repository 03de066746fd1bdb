package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/client-go/rest"

	"millrace/indexer"
	"millrace/reconcile"
	"millrace/reconcile/call"
)

const fooGroup, finalizer = "examples.millrace.dev", "examples.millrace.dev/foo"

func fooVersion() schema.GroupVersion  { return schema.GroupVersion{Group: fooGroup, Version: "v1"} }
func fooKind() schema.GroupVersionKind { return fooVersion().WithKind("Foo") }

// A Foo runs an image and exposes it as a Service with the Foo's name.
type Foo struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`

	Spec FooSpec `json:"spec"` // the desired state
	// Status is the observed state. ObservedGeneration identifies the spec that it describes.
	Status struct {
		ObservedGeneration int64              `json:"observedGeneration,omitempty"`
		Conditions         []metav1.Condition `json:"conditions,omitempty"`
	} `json:"status,omitzero"`
}

// FooSpec describes the pods to run.
type FooSpec struct {
	Image    string   `json:"image"`
	Command  []string `json:"command,omitempty"`  // defaults to the image's entrypoint
	Replicas int32    `json:"replicas,omitempty"` // defaults to 1, set in config/crd.yaml
	Port     int32    `json:"port,omitempty"`     // defaults to 8080
}

func desiredDeployment(foo *Foo) *appsv1.Deployment {
	m := metav1.ObjectMeta{Namespace: foo.Namespace, Name: foo.Name, Labels: map[string]string{"app.kubernetes.io/instance": foo.Name}}
	container := corev1.Container{Name: "foo", Image: foo.Spec.Image, Command: foo.Spec.Command, Ports: []corev1.ContainerPort{{ContainerPort: foo.Spec.Port}}}
	pod := corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: m.Labels}, Spec: corev1.PodSpec{Containers: []corev1.Container{container}}}
	return &appsv1.Deployment{
		TypeMeta: metav1.TypeMeta{APIVersion: "apps/v1", Kind: "Deployment"}, ObjectMeta: m,
		Spec: appsv1.DeploymentSpec{Replicas: &foo.Spec.Replicas, Selector: &metav1.LabelSelector{MatchLabels: m.Labels}, Template: pod},
	}
}

func desiredService(foo *Foo) *corev1.Service {
	m := metav1.ObjectMeta{Namespace: foo.Namespace, Name: foo.Name, Labels: map[string]string{"app.kubernetes.io/instance": foo.Name}}
	return &corev1.Service{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Service"}, ObjectMeta: m,
		Spec: corev1.ServiceSpec{Selector: m.Labels, Ports: []corev1.ServicePort{{Port: 80, TargetPort: intstr.FromInt32(foo.Spec.Port)}}},
	}
}

// A reconciler reads from the caches and writes to the API server.
type reconciler struct {
	foos, deployments, services watchedResource
	gate                        *reconcile.Gate
}

// reconcile moves one Foo towards its desired state. It receives a key and no event, so it must be
// idempotent. An error or Requeue retries with backoff, and RequeueAfter retries after a delay.
func (r *reconciler) reconcile(ctx context.Context, key types.NamespacedName) (reconcile.Result, error) {
	// 1. Read the Foo from the cache. A deleted Foo is not an error.
	foo, exists, err := indexer.Read[Foo](r.foos.cache).Get(key)
	if err != nil || !exists {
		return reconcile.Result{}, err
	}
	// 2. If deletion has started, clean up and remove the finalizer.
	if foo.DeletionTimestamp != nil {
		return reconcile.Result{}, r.cleanUp(ctx, key, &foo)
	}
	// 3. Add the finalizer before creating anything that needs cleanup.
	if reconcile.AddFinalizer(&foo, finalizer) {
		// GenerationChanged filters out this metadata update, so requeue explicitly.
		return reconcile.Result{Requeue: true}, r.patchFinalizers(ctx, key, &foo)
	}
	// 4. Create or update the children.
	err = errors.Join(r.createOrUpdate(ctx, key, r.deployments, &foo, desiredDeployment(&foo)),
		r.createOrUpdate(ctx, key, r.services, &foo, desiredService(&foo)))
	if apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) {
		return reconcile.Result{Requeue: true}, nil // the cache is stale
	}
	// 5. Update the status, even if step 4 failed.
	if statusErr := r.updateStatus(ctx, key, &foo, err); statusErr != nil {
		return reconcile.Result{}, statusErr
	}
	// 6. Reconcile again periodically, and sooner while readiness is unknown.
	if meta.IsStatusConditionPresentAndEqual(foo.Status.Conditions, "Ready", metav1.ConditionUnknown) {
		return reconcile.Result{RequeueAfter: 5 * time.Second}, err
	}
	return reconcile.Result{RequeueAfter: 5 * time.Minute}, err
}

// createOrUpdate writes a child with a controller reference, so that it is garbage collected with
// the Foo. It leaves an existing object alone unless the owner's UID matches.
func (r *reconciler) createOrUpdate(ctx context.Context, key types.NamespacedName, res watchedResource, foo *Foo, desired metav1.Object) error {
	if err := reconcile.SetControllerReference(foo, fooKind(), desired); err != nil {
		return reconcile.Terminal(err)
	}
	cached, exists := res.cache.Object(key)
	if !exists {
		return r.sendWrite(ctx, key, res, res.client.Post(), desired)
	}
	if owner, _ := cached.Controller(); owner.UID != foo.UID {
		return reconcile.Terminal(fmt.Errorf("%s %s exists and is not owned by this Foo; delete it or rename the Foo", res.name, key))
	}
	// Compare only the desired fields, because the API server adds defaults. This cannot detect a
	// removed field, so always patch when the Foo has a new generation.
	var desiredFields, cachedFields map[string]any
	body, err := json.Marshal(desired)
	err = errors.Join(err, json.Unmarshal(body, &desiredFields), json.Unmarshal(cached.Bytes(), &cachedFields))
	if err != nil || foo.Status.ObservedGeneration == foo.Generation && equality.Semantic.DeepDerivative(desiredFields["spec"], cachedFields["spec"]) {
		return err
	}
	return r.patch(ctx, key, res, "", map[string]any{"metadata": precondition(cached.ResourceVersion()), "spec": desiredFields["spec"]})
}

// cleanUp deletes the Service before the Deployment, an order that garbage collection cannot
// guarantee. Each deletion enqueues the Foo again, and the last reconcile removes the finalizer.
func (r *reconciler) cleanUp(ctx context.Context, key types.NamespacedName, foo *Foo) error {
	for _, res := range []watchedResource{r.services, r.deployments} {
		for _, o := range res.byOwner.Objects(foo.UID) {
			if owner, _ := o.Controller(); owner.UID == foo.UID {
				// The UID precondition protects a recreated object with the same name.
				options := &metav1.DeleteOptions{Preconditions: metav1.NewUIDPreconditions(string(o.UID()))}
				return call.UnlessGone(res.client.Delete().Namespace(key.Namespace).Resource(res.name).Name(o.Key().Name).Body(options).Do(ctx).Error())
			}
		}
	}
	if !reconcile.RemoveFinalizer(foo, finalizer) {
		return nil
	}
	return r.patchFinalizers(ctx, key, foo)
}

func (r *reconciler) patchFinalizers(ctx context.Context, key types.NamespacedName, foo *Foo) error {
	return r.patch(ctx, key, r.foos, "", map[string]any{"metadata": map[string]any{"resourceVersion": foo.ResourceVersion, "finalizers": foo.Finalizers}})
}

// updateStatus writes the Ready condition if it has changed. Reason is for programs and Message is
// for people. The transition time changes only when the condition's status does.
func (r *reconciler) updateStatus(ctx context.Context, key types.NamespacedName, foo *Foo, childErr error) error {
	d, _, err := indexer.Read[appsv1.Deployment](r.deployments.cache).Get(key)
	if err != nil {
		return err
	}
	c := metav1.Condition{Type: "Ready", ObservedGeneration: foo.Generation,
		Message: fmt.Sprintf("%d of %d pods are available", d.Status.AvailableReplicas, foo.Spec.Replicas)}
	switch {
	case childErr != nil:
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, "ChildFailed", childErr.Error()
	case d.UID == "" || d.Status.ObservedGeneration < d.Generation || foo.Status.ObservedGeneration < foo.Generation:
		c.Status, c.Reason, c.Message = metav1.ConditionUnknown, "DeploymentPending", "waiting for the Deployment to report its status"
	case d.Status.AvailableReplicas >= foo.Spec.Replicas:
		c.Status, c.Reason = metav1.ConditionTrue, "DeploymentAvailable"
	default:
		c.Status, c.Reason = metav1.ConditionFalse, "DeploymentUnavailable"
	}
	changed, err := reconcile.SetCondition(&foo.Status.Conditions, c)
	if childErr == nil && foo.Status.ObservedGeneration != foo.Generation {
		foo.Status.ObservedGeneration, changed = foo.Generation, true
	}
	if err != nil || !changed {
		return err
	}
	return r.patch(ctx, key, r.foos, "status", map[string]any{"metadata": precondition(foo.ResourceVersion), "status": foo.Status})
}

// precondition returns metadata that makes a patch fail if the object's version has changed.
func precondition(version string) map[string]any { return map[string]any{"resourceVersion": version} }

// patch sends only the changed fields. An update would erase the fields that the cache strips.
func (r *reconciler) patch(ctx context.Context, key types.NamespacedName, res watchedResource, subresource string, change map[string]any) error {
	return r.sendWrite(ctx, key, res, res.client.Patch(types.MergePatchType).Name(key.Name).SubResource(subresource), change)
}

// sendWrite sends a request, and delays the next reconcile until the cache shows the result. It ignores
// NotFound, because the delete event will enqueue the Foo.
func (r *reconciler) sendWrite(ctx context.Context, key types.NamespacedName, res watchedResource, request *rest.Request, payload any) error {
	body, err := json.Marshal(payload)
	if err != nil {
		return fmt.Errorf("encode %s: %w", res.name, err)
	}
	version, err := call.Write(ctx, request.Namespace(key.Namespace).Resource(res.name), body)
	if err == nil {
		r.gate.Wrote(key, res.cache, version)
	} else if !apierrors.IsNotFound(err) {
		return fmt.Errorf("write %s: %w", res.name, err)
	}
	return nil
}
