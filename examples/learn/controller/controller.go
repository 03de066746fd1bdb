// Package controller is a complete informer and controller. It copies each pod's image to
// a ConfigMap, sets a condition on the pod, and reports every deleted pod at least once.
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
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"
	typedv1 "k8s.io/client-go/kubernetes/typed/core/v1"
)

// Finalizer and the condition type Recorded are the controller's marks on a pod.
const Finalizer, Recorded = "learn.millrace.dev/report", "learn.millrace.dev/Recorded"

// A Controller manages every pod in one namespace, so an object's name is its key.
type Controller struct {
	Client         typedv1.CoreV1Interface
	Namespace      string
	Logf           func(format string, args ...any)
	pods, children Indexer
}

// Run connects the stages and runs them until ctx is done.
func (c *Controller) Run(ctx context.Context) {
	var wg, synced sync.WaitGroup
	defer wg.Wait()
	queue := newWorkQueue(ctx)
	inform := func(resource string, cache *Indexer, handler func(metav1.Object)) {
		synced.Add(1)
		fifo := &DeltaFIFO{keys: newWorkQueue(ctx), pending: map[string][]Delta{}, known: map[string]metav1.Object{}}
		wg.Go(func() { Reflector{c.Client, c.Namespace, resource, fifo, c.Logf}.run(ctx) })
		wg.Go(func() {
			fifo.run(sync.OnceFunc(synced.Done), func(d Delta) {
				if old := cache.apply(d); old != nil {
					handler(old) // an update may have changed the owner
				}
				handler(d.Object)
			})
		})
	}
	inform("pods", &c.pods, func(pod metav1.Object) { queue.add(pod.GetName()) })
	inform("configmaps", &c.children, func(child metav1.Object) {
		if owner := metav1.GetControllerOf(child); owner != nil && owner.APIVersion == "v1" && owner.Kind == "Pod" {
			queue.add(owner.Name)
		}
	})
	synced.Wait() // until then, an object that is missing from a cache may still exist
	for range 2 {
		wg.Go(func() {
			for key, ok := queue.get(); ok; key, ok = queue.get() {
				err := c.reconcile(ctx, key)
				if err != nil && ctx.Err() == nil && !apierrors.IsConflict(err) && !apierrors.IsNotFound(err) {
					c.Logf("reconcile of %s failed; retrying: %v", key, err)
				}
				queue.done(key, err)
			}
		})
	}
}

// A Reflector lists and watches one resource.
type Reflector struct {
	client              typedv1.CoreV1Interface
	namespace, resource string
	fifo                *DeltaFIFO
	logf                func(format string, args ...any)
}

// run resumes a watch that closes, and lists again after any error, including 410 Gone.
func (r Reflector) run(ctx context.Context) {
	for delay := time.Second; ; delay = min(2*delay, 30*time.Second) {
		version, err := r.list(ctx)
		listed := time.Now()
		for err == nil {
			version, err = r.watch(ctx, version)
		}
		if time.Since(listed) > time.Minute {
			delay = time.Second // the watch was healthy
		}
		select {
		case <-time.After(wait.Jitter(delay, 1)):
			r.logf("listing %s again: %v", r.resource, err)
		case <-ctx.Done():
			return
		}
	}
}

func (r Reflector) list(ctx context.Context) (version string, err error) {
	list, err := r.client.RESTClient().Get().Namespace(r.namespace).Resource(r.resource).Timeout(time.Minute).Do(ctx).Get()
	if err != nil {
		return "", err
	}
	listed := map[string]metav1.Object{}
	if err := meta.EachListItemWithAlloc(list, func(item runtime.Object) error {
		object, err := meta.Accessor(item)
		if err == nil {
			listed[object.GetName()] = transform(object)
		}
		return err
	}); err != nil {
		return "", err
	}
	r.fifo.replace(listed)
	return meta.NewAccessor().ResourceVersion(list)
}

func (r Reflector) watch(ctx context.Context, from string) (version string, err error) {
	ctx, cancel := context.WithTimeout(ctx, 6*time.Minute) // abandons a dead connection
	defer cancel()
	version, start := from, time.Now()
	w, err := r.client.RESTClient().Get().Namespace(r.namespace).Resource(r.resource).Param("watch", "true").
		Param("resourceVersion", from).Param("allowWatchBookmarks", "true").Param("timeoutSeconds", "300").Watch(ctx)
	if err != nil {
		return "", err
	}
	defer w.Stop()
	for event := range w.ResultChan() {
		object, ok := event.Object.(metav1.Object)
		if !ok { // an ERROR event
			return "", apierrors.FromObject(event.Object)
		}
		version = object.GetResourceVersion()
		if event.Type != watch.Bookmark {
			r.fifo.add(Delta{transform(object), event.Type == watch.Deleted})
		}
	}
	if version == from && time.Since(start) < time.Second {
		return "", errors.New("the watch closed immediately") // resuming would be a hot loop
	}
	return version, nil
}

// transform strips what the controller never reads, before it is queued or cached.
func transform(object metav1.Object) metav1.Object {
	object.SetManagedFields(nil)
	return object
}

// A Delta is the new state of an object, or its last known state if it was deleted.
type Delta struct {
	Object  metav1.Object
	Deleted bool
}

// A DeltaFIFO queues keys in arrival order, each with its pending deltas.
type DeltaFIFO struct {
	keys    *WorkQueue
	mu      sync.Mutex
	pending map[string][]Delta
	known   map[string]metav1.Object // the cache once the queue is empty; only the Reflector uses it
	listed  sync.Once
}

const endOfList = "" // follows the first list through the queue

func (f *DeltaFIFO) add(d Delta) {
	key := d.Object.GetName()
	if f.known[key] = d.Object; d.Deleted {
		delete(f.known, key)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.pending[key] = append(f.pending[key], d)
	f.keys.add(key)
}

func (f *DeltaFIFO) replace(listed map[string]metav1.Object) {
	for key, last := range f.known {
		if listed[key] == nil {
			f.add(Delta{Object: last, Deleted: true}) // a tombstone
		}
	}
	for _, object := range listed {
		f.add(Delta{Object: object})
	}
	f.listed.Do(func() { f.keys.add(endOfList) })
}

// run calls synced once the first list has been processed, or at shutdown.
func (f *DeltaFIFO) run(synced func(), process func(Delta)) {
	defer synced()
	for key, ok := f.keys.get(); ok; key, ok = f.keys.get() {
		if key == endOfList {
			synced()
		}
		f.mu.Lock()
		deltas := f.pending[key]
		delete(f.pending, key)
		f.mu.Unlock()
		for _, d := range deltas {
			process(d)
		}
		f.keys.done(key, nil)
	}
}

// An Indexer is the cache. Its objects are shared, so readers must not modify them.
type Indexer struct{ objects sync.Map }

func (x *Indexer) apply(d Delta) (old metav1.Object) {
	old = x.get(d.Object.GetName())
	if d.Deleted {
		x.objects.Delete(d.Object.GetName())
	} else {
		x.objects.Store(d.Object.GetName(), d.Object)
	}
	return old
}

func (x *Indexer) get(key string) metav1.Object {
	value, _ := x.objects.Load(key)
	object, _ := value.(metav1.Object)
	return object
}

// A WorkQueue holds each key at most once and gives it to one worker at a time.
type WorkQueue struct {
	cond              *sync.Cond
	order             []string
	dirty, processing map[string]bool
	failures          map[string]int
	retries           map[string]*time.Timer
	stopped           func() bool
}

func newWorkQueue(ctx context.Context) *WorkQueue {
	q := &WorkQueue{dirty: map[string]bool{}, processing: map[string]bool{}, failures: map[string]int{}, retries: map[string]*time.Timer{}}
	q.cond, q.stopped = sync.NewCond(new(sync.Mutex)), func() bool { return ctx.Err() != nil }
	context.AfterFunc(ctx, func() {
		q.cond.L.Lock()
		defer q.cond.L.Unlock()
		q.cond.Broadcast()
	})
	return q
}

func (q *WorkQueue) add(key string) {
	q.cond.L.Lock()
	defer q.cond.L.Unlock()
	if !q.dirty[key] && !q.processing[key] {
		q.order = append(q.order, key)
		q.cond.Signal()
	}
	q.dirty[key] = true
}

func (q *WorkQueue) get() (string, bool) {
	q.cond.L.Lock()
	defer q.cond.L.Unlock()
	for len(q.order) == 0 && !q.stopped() {
		q.cond.Wait()
	}
	if q.stopped() {
		return "", false
	}
	key := q.order[0]
	q.order, q.processing[key] = q.order[1:], true
	delete(q.dirty, key)
	return key, true
}

// done releases key. After an error, it schedules one retry with exponential backoff.
func (q *WorkQueue) done(key string, err error) {
	q.cond.L.Lock()
	defer q.cond.L.Unlock()
	if retry := q.retries[key]; retry != nil {
		retry.Stop()
		delete(q.retries, key)
	}
	if err != nil {
		q.retries[key] = time.AfterFunc(min(5*time.Millisecond<<min(q.failures[key], 20), 1000*time.Second), func() { q.add(key) })
		q.failures[key]++
	} else {
		delete(q.failures, key)
	}
	if delete(q.processing, key); q.dirty[key] {
		q.order = append(q.order, key)
		q.cond.Signal()
	}
}

// reconcile moves one pod toward its desired state. It is idempotent.
func (c *Controller) reconcile(ctx context.Context, key string) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	pod, exists := c.pods.get(key).(*corev1.Pod)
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
	child, cached := c.children.get(name).(*corev1.ConfigMap)
	if !cached {
		owners := []metav1.OwnerReference{{APIVersion: "v1", Kind: "Pod", Name: pod.Name, UID: pod.UID, Controller: new(true)}}
		child = &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: name, OwnerReferences: owners}, Data: map[string]string{"image": image}}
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
