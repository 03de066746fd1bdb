package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/intstr"

	"millrace/informer"
	"millrace/reconcile"
)

const (
	fooGroup      = "examples.millrace.dev"
	finalizer     = "examples.millrace.dev/foo"
	manager       = "examples.millrace.dev/foo" // the API server records which fields this writer has set
	instanceLabel = "app.kubernetes.io/instance"
)

func fooVersion() schema.GroupVersion { return schema.GroupVersion{Group: fooGroup, Version: "v1"} }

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

// childrenOf returns the fields that a Foo determines. Apply keeps the others, such as the API server's defaults.
func childrenOf(foo *Foo) (*appsv1.Deployment, *corev1.Service) {
	labels := map[string]string{instanceLabel: foo.Name}
	// The controller reference lets the garbage collector delete a child with its Foo. Apply rejects someone else's object.
	owner := metav1.NewControllerRef(foo, fooVersion().WithKind("Foo"))
	metadata := metav1.ObjectMeta{Namespace: foo.Namespace, Name: foo.Name, Labels: labels, OwnerReferences: []metav1.OwnerReference{*owner}}
	container := corev1.Container{Name: "foo", Image: foo.Spec.Image, Command: foo.Spec.Command, Ports: []corev1.ContainerPort{{ContainerPort: foo.Spec.Port}}}
	pod := corev1.PodTemplateSpec{Labels: labels, Spec: corev1.PodSpec{Containers: []corev1.Container{container}}}
	deployment := appsv1.DeploymentSpec{Replicas: &foo.Spec.Replicas, Selector: &metav1.LabelSelector{MatchLabels: labels}, Template: pod}
	service := corev1.ServiceSpec{Selector: labels, Ports: []corev1.ServicePort{{Port: 80, TargetPort: intstr.FromInt32(foo.Spec.Port)}}}
	return &appsv1.Deployment{ObjectMeta: metadata, Spec: deployment}, &corev1.Service{ObjectMeta: metadata, Spec: service}
}

// A reconciler reads from the informers' caches, and writes through them to the API server.
type reconciler struct {
	foos        *informer.Informer[Foo]
	deployments *informer.Informer[appsv1.Deployment]
	services    *informer.Informer[corev1.Service]
}

// reconcile moves one Foo towards its desired state. It receives the latest object and no event, so it must be
// idempotent. An error or Requeue retries with backoff, and RequeueAfter retries after a delay.
func (r reconciler) reconcile(ctx context.Context, foo *Foo) (reconcile.Result, error) {
	// 1. If deletion has started, clean up and remove the finalizer.
	if foo.DeletionTimestamp != nil {
		return reconcile.Result{}, r.cleanUp(ctx, foo)
	}
	// 2. Add the finalizer before creating anything that needs cleanup.
	if err := r.foos.Patch(ctx, foo, func() { reconcile.AddFinalizer(foo, finalizer) }); err != nil {
		return reconcile.Result{}, err
	}
	// 3. Create or update the children.
	desiredDeployment, desiredService := childrenOf(foo)
	deployment, deploymentErr := r.deployments.Apply(ctx, manager, desiredDeployment)
	_, serviceErr := r.services.Apply(ctx, manager, desiredService)
	childErr := errors.Join(deploymentErr, serviceErr)
	// 4. Update the status, even if step 3 failed.
	statusErr := r.updateStatus(ctx, foo, readiness(foo, &deployment, childErr))
	// 5. Reconcile again periodically.
	return reconcile.Result{RequeueAfter: 5 * time.Minute}, errors.Join(childErr, statusErr)
}

// cleanUp deletes the Service before the Deployment, an order that garbage collection cannot
// guarantee. Each deletion enqueues the Foo again, and the last reconcile removes the finalizer.
func (r reconciler) cleanUp(ctx context.Context, foo *Foo) error {
	service, _, serviceErr := r.services.Get(informer.Key(foo))
	deployment, _, deploymentErr := r.deployments.Get(informer.Key(foo))
	switch err := errors.Join(serviceErr, deploymentErr); {
	case err != nil:
		return err
	case metav1.IsControlledBy(&service, foo):
		return r.services.Delete(ctx, &service)
	case metav1.IsControlledBy(&deployment, foo):
		return r.deployments.Delete(ctx, &deployment)
	default:
		return r.foos.Patch(ctx, foo, func() { reconcile.RemoveFinalizer(foo, finalizer) })
	}
}

// readiness returns the Ready condition. Reason is for programs and Message is for people.
func readiness(foo *Foo, d *appsv1.Deployment, childErr error) metav1.Condition {
	c := metav1.Condition{Type: "Ready", ObservedGeneration: foo.Generation,
		Message: fmt.Sprintf("%d of %d pods are available", d.Status.AvailableReplicas, foo.Spec.Replicas)}
	switch {
	case childErr != nil:
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, "ChildFailed", childErr.Error()
	case d.Status.ObservedGeneration < d.Generation:
		c.Status, c.Reason, c.Message = metav1.ConditionUnknown, "DeploymentPending", "waiting for the Deployment to report its status"
	case d.Status.AvailableReplicas >= foo.Spec.Replicas:
		c.Status, c.Reason = metav1.ConditionTrue, "DeploymentAvailable"
	default:
		c.Status, c.Reason = metav1.ConditionFalse, "DeploymentUnavailable"
	}
	return c
}

// updateStatus applies only this controller's condition, so those of other controllers stay. SetCondition changes the
// transition time only when the condition's status changes.
func (r reconciler) updateStatus(ctx context.Context, foo *Foo, ready metav1.Condition) error {
	if changed, err := reconcile.SetCondition(&foo.Status.Conditions, ready); err != nil || !changed {
		return err
	}
	desired := &Foo{Namespace: foo.Namespace, Name: foo.Name}
	desired.Status.ObservedGeneration = foo.Generation
	desired.Status.Conditions = []metav1.Condition{*meta.FindStatusCondition(foo.Status.Conditions, ready.Type)}
	_, err := r.foos.ApplyStatus(ctx, manager, desired)
	return err
}
