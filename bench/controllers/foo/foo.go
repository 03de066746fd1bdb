package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/intstr"
	appsv1ac "k8s.io/client-go/applyconfigurations/apps/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	metav1ac "k8s.io/client-go/applyconfigurations/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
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

// A FooList is a list of Foos.
type FooList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata"`

	Items []Foo `json:"items"`
}

// DeepCopyObject implements runtime.Object.
func (f *Foo) DeepCopyObject() runtime.Object { return f.deepCopy() }

func (f *Foo) deepCopy() *Foo {
	clone := *f
	clone.ObjectMeta, clone.Spec.Command, clone.Status.Conditions = *f.DeepCopy(), slices.Clone(f.Spec.Command), slices.Clone(f.Status.Conditions)
	return &clone
}

// DeepCopyObject implements runtime.Object.
func (l *FooList) DeepCopyObject() runtime.Object {
	clone := &FooList{TypeMeta: l.TypeMeta, ListMeta: *l.DeepCopy()}
	for i := range l.Items {
		clone.Items = append(clone.Items, *l.Items[i].deepCopy())
	}
	return clone
}

func childrenOf(foo *Foo) (*appsv1ac.DeploymentApplyConfiguration, *corev1ac.ServiceApplyConfiguration) {
	labels := map[string]string{instanceLabel: foo.Name}
	owner := metav1ac.OwnerReference().WithAPIVersion(fooVersion().String()).WithKind("Foo").WithName(foo.Name).WithUID(foo.UID).
		WithController(true).WithBlockOwnerDeletion(true)
	container := corev1ac.Container().WithName("foo").WithImage(foo.Spec.Image).WithCommand(foo.Spec.Command...).
		WithPorts(corev1ac.ContainerPort().WithContainerPort(foo.Spec.Port))
	pod := corev1ac.PodTemplateSpec().WithLabels(labels).WithSpec(corev1ac.PodSpec().WithContainers(container))
	deployment := appsv1ac.DeploymentSpec().WithReplicas(foo.Spec.Replicas).WithSelector(metav1ac.LabelSelector().WithMatchLabels(labels)).WithTemplate(pod)
	service := corev1ac.ServiceSpec().WithSelector(labels).WithPorts(corev1ac.ServicePort().WithPort(80).WithTargetPort(intstr.FromInt32(foo.Spec.Port)))
	return appsv1ac.Deployment(foo.Name, foo.Namespace).WithLabels(labels).WithOwnerReferences(owner).WithSpec(deployment),
		corev1ac.Service(foo.Name, foo.Namespace).WithLabels(labels).WithOwnerReferences(owner).WithSpec(service)
}

type reconciler struct{ client.Client }

// Reconcile moves one Foo towards its desired state.
func (r reconciler) Reconcile(ctx context.Context, foo *Foo) (ctrl.Result, error) {
	if foo.DeletionTimestamp != nil {
		return ctrl.Result{}, r.cleanUp(ctx, foo)
	}
	if err := r.patchFinalizer(ctx, foo, controllerutil.AddFinalizer); err != nil {
		return ctrl.Result{}, err
	}
	desiredDeployment, desiredService := childrenOf(foo)
	var deployment appsv1.Deployment
	childErr := errors.Join(r.applyChild(ctx, foo, &deployment, desiredDeployment), r.applyChild(ctx, foo, &corev1.Service{}, desiredService))
	if childErr == nil {
		deployment.Generation = *desiredDeployment.Generation
	}
	statusErr := r.updateStatus(ctx, foo, readiness(foo, &deployment, childErr))
	return ctrl.Result{RequeueAfter: 5 * time.Minute}, errors.Join(childErr, statusErr)
}

// applyChild rejects an existing object that belongs to someone else.
func (r reconciler) applyChild(ctx context.Context, foo *Foo, current client.Object, desired runtime.ApplyConfiguration) error {
	if err := r.Get(ctx, client.ObjectKeyFromObject(foo), current); client.IgnoreNotFound(err) != nil {
		return err
	} else if err == nil && !metav1.IsControlledBy(current, foo) {
		return fmt.Errorf("%T %s exists, and this Foo is not its controller", current, foo.Name)
	}
	return r.Apply(ctx, desired, client.FieldOwner(manager), client.ForceOwnership)
}

func (r reconciler) patchFinalizer(ctx context.Context, foo *Foo, change func(client.Object, string) bool) error {
	if patch := client.MergeFromWithOptions(foo.deepCopy(), client.MergeFromWithOptimisticLock{}); change(foo, finalizer) {
		return r.Patch(ctx, foo, patch)
	}
	return nil
}

func (r reconciler) cleanUp(ctx context.Context, foo *Foo) error {
	for _, child := range []client.Object{&corev1.Service{}, &appsv1.Deployment{}} {
		if err := r.Get(ctx, client.ObjectKeyFromObject(foo), child); client.IgnoreNotFound(err) != nil {
			return err
		} else if metav1.IsControlledBy(child, foo) {
			return client.IgnoreNotFound(r.Delete(ctx, child, client.Preconditions{UID: new(child.GetUID())}))
		}
	}
	return client.IgnoreNotFound(r.patchFinalizer(ctx, foo, controllerutil.RemoveFinalizer))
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

func (r reconciler) updateStatus(ctx context.Context, foo *Foo, ready metav1.Condition) error {
	if !meta.SetStatusCondition(&foo.Status.Conditions, ready) {
		return nil
	}
	desired := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": fooVersion().String(), "kind": "Foo", "metadata": map[string]any{"namespace": foo.Namespace, "name": foo.Name},
		"status": map[string]any{"observedGeneration": foo.Generation, "conditions": []any{meta.FindStatusCondition(foo.Status.Conditions, ready.Type)}},
	}}
	return r.Status().Apply(ctx, client.ApplyConfigurationFromUnstructured(desired), client.FieldOwner(manager), client.ForceOwnership)
}
