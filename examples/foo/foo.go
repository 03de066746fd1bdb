package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/intstr"

	"millrace/informer"
	"millrace/reconcile"
)

const fooGroup, finalizer = "examples.millrace.dev", "examples.millrace.dev/foo"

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

const instanceLabel = "app.kubernetes.io/instance"

// configureDeployment sets the fields that a Foo determines. It keeps the others, such as the API server's defaults, so
// that a Deployment which is up to date needs no patch.
func configureDeployment(d *appsv1.Deployment, foo *Foo) {
	d.Spec.Replicas, d.Spec.Selector = &foo.Spec.Replicas, &metav1.LabelSelector{MatchLabels: map[string]string{instanceLabel: foo.Name}}
	pod := &d.Spec.Template
	metav1.SetMetaDataLabel(&pod.ObjectMeta, instanceLabel, foo.Name)
	if len(pod.Spec.Containers) == 0 {
		pod.Spec.Containers = []corev1.Container{{Name: "foo"}}
	}
	c := &pod.Spec.Containers[0]
	c.Image, c.Command, c.Ports = foo.Spec.Image, foo.Spec.Command, []corev1.ContainerPort{{ContainerPort: foo.Spec.Port, Protocol: corev1.ProtocolTCP}}
}

func configureService(s *corev1.Service, foo *Foo) {
	s.Spec.Selector = map[string]string{instanceLabel: foo.Name}
	s.Spec.Ports = []corev1.ServicePort{{Port: 80, TargetPort: intstr.FromInt32(foo.Spec.Port), Protocol: corev1.ProtocolTCP}}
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
	err := errors.Join(
		r.deployments.CreateOrPatch(ctx, informer.Key(foo), func(d *appsv1.Deployment) error {
			configureDeployment(d, foo)
			return r.own(foo, &d.ObjectMeta, "deployments")
		}),
		r.services.CreateOrPatch(ctx, informer.Key(foo), func(s *corev1.Service) error {
			configureService(s, foo)
			return r.own(foo, &s.ObjectMeta, "services")
		}),
	)
	if apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) {
		return reconcile.Result{Requeue: true}, nil // the cache is stale
	}
	// 4. Update the status, even if step 3 failed.
	if statusErr := r.updateStatus(ctx, foo, err); statusErr != nil {
		return reconcile.Result{}, statusErr
	}
	// 5. Reconcile again periodically, and sooner while readiness is unknown.
	if meta.IsStatusConditionPresentAndEqual(foo.Status.Conditions, "Ready", metav1.ConditionUnknown) {
		return reconcile.Result{RequeueAfter: 5 * time.Second}, err
	}
	return reconcile.Result{RequeueAfter: 5 * time.Minute}, err
}

// own gives a child a controller reference, so that it is garbage collected with the Foo. It rejects an existing
// object that belongs to someone else.
func (r reconciler) own(foo *Foo, child *metav1.ObjectMeta, resource string) error {
	if child.UID != "" && !metav1.IsControlledBy(child, foo) {
		return reconcile.Terminal(fmt.Errorf("%s %s exists and is not owned by this Foo; delete it or rename the Foo", resource, informer.Key(child)))
	}
	metav1.SetMetaDataLabel(child, instanceLabel, foo.Name)
	return reconcile.Terminal(reconcile.SetControllerReference(foo, r.foos.Kind(), child))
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

// updateStatus writes the Ready condition if it has changed. Reason is for programs and Message is
// for people. The transition time changes only when the condition's status does.
func (r reconciler) updateStatus(ctx context.Context, foo *Foo, childErr error) error {
	d, _, err := r.deployments.Get(informer.Key(foo))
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
	var conditionErr error
	err = r.foos.PatchStatus(ctx, foo, func() {
		_, conditionErr = reconcile.SetCondition(&foo.Status.Conditions, c)
		if childErr == nil {
			foo.Status.ObservedGeneration = foo.Generation
		}
	})
	return errors.Join(conditionErr, err)
}
