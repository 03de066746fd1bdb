// Package controller builds a complete controller from the stages of chapters 2 to 5. It copies
// each pod's image to a ConfigMap, sets a condition on the pod, and reports every deleted pod at
// least once.
//
//	Reflector → transform → DeltaFIFO → Indexer → handler → work queue → reconcile
package controller

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	typedv1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"millrace/examples/learn/ch2"
	"millrace/examples/learn/ch3"
	"millrace/examples/learn/ch5"
)

// Finalizer and the condition type Recorded are the controller's marks on a pod.
const Finalizer, Recorded = "learn.millrace.dev/report", "learn.millrace.dev/Recorded"

// A Controller manages every pod in one namespace, so an object's name is its key.
type Controller struct {
	Client         typedv1.CoreV1Interface
	Namespace      string
	Logf           func(format string, args ...any)
	pods, children *ch2.Indexer
}

// Run connects the stages and runs them until ctx is done.
func (c *Controller) Run(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	queue := ch5.NewQueue(ctx, func(time.Duration) {})
	pods := c.startInformer(ctx, &wg, "pods", func(pod metav1.Object) { queue.Add(pod.GetName()) })
	children := c.startInformer(ctx, &wg, "configmaps", func(child metav1.Object) {
		if owner := metav1.GetControllerOf(child); owner != nil && owner.APIVersion == "v1" && owner.Kind == "Pod" {
			queue.Add(owner.Name)
		}
	})
	c.pods, c.children = pods.Cache, children.Cache
	for _, informer := range []*ch3.Informer{pods, children} {
		select {
		case <-informer.FIFO.Synced: // until then, an object that is missing from a cache may still exist
		case <-ctx.Done():
			return
		}
	}
	for range 2 {
		wg.Go(func() {
			queue.Work(func(key string) error {
				err := c.reconcile(ctx, key)
				if err != nil && ctx.Err() == nil && !apierrors.IsConflict(err) && !apierrors.IsNotFound(err) {
					c.Logf("reconcile of %s failed; retrying: %v", key, err)
				}
				return err
			})
		})
	}
}

// reconcile moves one pod toward its desired state. It is idempotent.
func (c *Controller) reconcile(ctx context.Context, key string) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	pod, exists := c.pods.Get(key).(*corev1.Pod)
	if !exists {
		return nil // the garbage collector deletes the child
	}
	deleting, protected := pod.DeletionTimestamp != nil, slices.Contains(pod.Finalizers, Finalizer)
	switch {
	case deleting && protected:
		c.Logf("%s was deleted", key)
		return c.patch(ctx, pod, fields{"$deleteFromPrimitiveList/finalizers": []string{Finalizer}}, fields{})
	case deleting:
		return nil
	case !protected: // the patch's own event starts the next reconcile
		return c.patch(ctx, pod, fields{"finalizers": []string{Finalizer}}, fields{})
	}
	err := c.syncChild(ctx, pod)
	if apierrors.IsConflict(err) {
		return err // the cache is stale, which is no failure to show to the user
	}
	return errors.Join(err, c.setCondition(ctx, pod, err))
}

func (c *Controller) syncChild(ctx context.Context, pod *corev1.Pod) (err error) {
	api, name, image := c.Client.ConfigMaps(c.Namespace), "pod-"+string(pod.UID), pod.Spec.Containers[0].Image
	child, cached := c.children.Get(name).(*corev1.ConfigMap)
	if !cached {
		owners := []metav1.OwnerReference{{APIVersion: "v1", Kind: "Pod", Name: pod.Name, UID: pod.UID, Controller: new(true)}}
		child = &corev1.ConfigMap{Name: name, OwnerReferences: owners, Data: map[string]string{"image": image}}
		if _, err = api.Create(ctx, child, metav1.CreateOptions{}); !apierrors.IsAlreadyExists(err) {
			return err
		}
		if child, err = api.Get(ctx, name, metav1.GetOptions{}); err != nil { // bypasses the stale cache
			return err
		}
	}
	if !metav1.IsControlledBy(child, pod) {
		return fmt.Errorf("ConfigMap %s does not belong to this pod; delete it", name)
	}
	if child.Data["image"] != image {
		child = child.DeepCopy()
		child.Data = map[string]string{"image": image}
		_, err = api.Update(ctx, child, metav1.UpdateOptions{})
	}
	return err
}

// setCondition writes only on change, because each write causes another reconcile.
func (c *Controller) setCondition(ctx context.Context, pod *corev1.Pod, failure error) error {
	status, reason, since := corev1.ConditionTrue, "UpToDate", metav1.Now()
	if failure != nil {
		status, reason = corev1.ConditionFalse, "WriteFailed"
	}
	for _, old := range pod.Status.Conditions {
		if old.Type == Recorded && old.Status == status {
			if old.ObservedGeneration == pod.Generation {
				return nil
			}
			since = old.LastTransitionTime
		}
	}
	condition := corev1.PodCondition{Type: Recorded, Status: status, Reason: reason, ObservedGeneration: pod.Generation, LastTransitionTime: since}
	return c.patch(ctx, pod, fields{}, fields{"conditions": []corev1.PodCondition{condition}}, "status")
}

type fields = map[string]any

// patch fails with 409 Conflict if the cached pod is out of date.
func (c *Controller) patch(ctx context.Context, pod *corev1.Pod, metadata, status fields, subresource ...string) error {
	metadata["resourceVersion"] = pod.ResourceVersion
	body, err := json.Marshal(fields{"metadata": metadata, "status": status})
	if err == nil {
		_, err = c.Client.Pods(c.Namespace).Patch(ctx, pod.Name, types.StrategicMergePatchType, body, metav1.PatchOptions{}, subresource...)
	}
	return err
}
