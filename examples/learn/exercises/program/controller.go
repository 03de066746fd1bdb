package main

import (
	"context"
	"errors"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	typedv1 "k8s.io/client-go/kubernetes/typed/core/v1"
)

const (
	// BadgeAnnotation on a pod requests a badge: a ConfigMap that shows the pod's image. The value names a template ConfigMap, or is empty.
	BadgeAnnotation = "learn.millrace.dev/badge"
	// TextKey is the key in Data that holds the text of a badge or a template. Badges and templates are ConfigMaps in the pod's namespace.
	TextKey = "text"
	// Finalizer delays a pod's deletion until the controller has removed the pod from the Directory.
	Finalizer = "learn.millrace.dev/directory"
	// BadgeReady is the type of the pod condition that reports whether the controller could write the pod's badge.
	BadgeReady corev1.PodConditionType = "learn.millrace.dev/BadgeReady"
)

// ErrNoTemplate means that a pod names a template that does not exist.
var ErrNoTemplate = errors.New("template not found")

// A Directory is a system outside the cluster that lists pods by key. Both methods are idempotent.
type Directory interface {
	Register(ctx context.Context, key string) error
	Unregister(ctx context.Context, key string) error
}

// A Controller gives each annotated pod a badge: a ConfigMap whose text shows the pod's image.
type Controller struct {
	Client           typedv1.CoreV1Interface
	Directory        Directory
	Logf             func(format string, args ...any)
	Pods, ConfigMaps *Informer
	PodsByTemplate   *Index
	Queue            *WorkQueue
}

// NewController creates a controller with its informers, index and work queue. An empty namespace means all namespaces.
func NewController(client typedv1.CoreV1Interface, namespace string, directory Directory, logf func(string, ...any)) *Controller {
	c := &Controller{Client: client, Directory: directory, Logf: logf}
	c.Queue = NewWorkQueue()                  // chapter 4
	c.PodsByTemplate = NewIndex(templateKeys) // chapter 8
	stripManagedFields := func(object Object) { object.SetManagedFields(nil) }
	c.Pods = NewInformer(NewSource(client.RESTClient(), namespace, "pods"), stripManagedFields, c.podChanged) // chapters 1 to 3
	c.ConfigMaps = NewInformer(NewSource(client.RESTClient(), namespace, "configmaps"), stripManagedFields, c.configMapChanged)
	return c
}

func (c *Controller) podChanged(old, current Object) {
	c.PodsByTemplate.Update(old, current) // chapter 8
	before, existed := old.(*corev1.Pod)
	after, exists := current.(*corev1.Pod)
	switch {
	case !exists:
		c.Queue.Add(Key(old))
	case !existed || needsReconcile(before, after): // chapter 9
		c.Queue.Add(Key(current))
	}
}

func (c *Controller) configMapChanged(old, current Object) {
	c.enqueueOwner(old, current)         // chapter 6
	c.enqueueTemplateUsers(old, current) // chapter 8
}

// Reconcile moves one pod toward its desired state. An error means that the key must be retried.
func (c *Controller) Reconcile(ctx context.Context, key string) error {
	pod, exists := c.Pods.Cache.Get(key).(*corev1.Pod)
	if !exists {
		return nil // the garbage collector deletes the badge
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	c.Logf("reconciles %s", key)
	err := c.syncPod(ctx, pod)
	if err != nil {
		c.Logf("must retry %s: %v", key, err)
	}
	return err
}

func (c *Controller) syncPod(ctx context.Context, pod *corev1.Pod) error {
	if _, wanted := pod.Annotations[BadgeAnnotation]; !wanted || pod.DeletionTimestamp != nil {
		return c.unregister(ctx, pod) // chapter 7
	}
	pod, err := c.register(ctx, pod) // chapter 7
	if err != nil {
		return err
	}
	text, err := c.badgeText(pod) // chapter 8
	if err == nil {
		err = c.syncBadge(ctx, pod, text) // chapter 6
	}
	switch {
	case apierrors.IsConflict(err), apierrors.IsAlreadyExists(err):
		return err // a stale cache is not a failure to show to the user
	case errors.Is(err, ErrNoTemplate):
		return c.setCondition(ctx, pod, err) // no retry is needed, because the pod is enqueued when its template is created
	default:
		return errors.Join(err, c.setCondition(ctx, pod, err)) // chapter 9
	}
}
