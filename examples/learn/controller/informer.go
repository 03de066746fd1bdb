package controller

import (
	"context"
	"errors"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"

	"millrace/examples/learn/ch2"
	"millrace/examples/learn/ch3"
)

// startInformer runs the informer from chapter 3, and adds two things that a real cluster needs: a transform and backoff.
// For each change, the informer calls handler with the object's old state, if it has one. It then calls handler again with the new state.
func (c *Controller) startInformer(ctx context.Context, wg *sync.WaitGroup, resource string, handler func(metav1.Object)) *ch3.Informer {
	informer := ch3.NewInformer(c.Client.RESTClient(), c.Namespace, resource, func(ch2.Delta) {})
	informer.Reflector.Store = transform{informer.FIFO}
	wg.Go(func() { c.listAndWatch(ctx, informer.Reflector) })
	wg.Go(func() {
		informer.FIFO.Run(ctx, func(d ch2.Delta) {
			old := informer.Cache.Get(d.Object.GetName())
			informer.Cache.Apply(d)
			if old != nil {
				handler(old) // an update may have changed the owner
			}
			handler(d.Object)
		})
	})
	return informer
}

// listAndWatch lists and then watches. If the watch closes, it resumes watching. After any error, including 410 Gone, it lists again.
func (c *Controller) listAndWatch(ctx context.Context, r ch2.Reflector) {
	for delay := time.Second; ; delay = min(2*delay, 30*time.Second) {
		version, err := r.List(ctx)
		listed := time.Now()
		for err == nil {
			version, err = watchOnce(ctx, r, version)
		}
		if time.Since(listed) > time.Minute {
			delay = time.Second // the watch was healthy
		}
		select {
		case <-time.After(wait.Jitter(delay, 1)):
			c.Logf("listing %s again: %v", r.Resource, err)
		case <-ctx.Done():
			return
		}
	}
}

func watchOnce(ctx context.Context, r ch2.Reflector, from string) (version string, err error) {
	ctx, cancel := context.WithTimeout(ctx, 6*time.Minute) // abandons a dead connection
	defer cancel()
	start := time.Now()
	version, err = r.Watch(ctx, from)
	if err == nil && version == from && time.Since(start) < time.Second {
		return "", errors.New("the watch closed immediately") // resuming would be a hot loop
	}
	return version, err
}

// A transform strips unused fields from each object before the object is queued or cached.
type transform struct{ next ch2.Store }

func (t transform) Apply(d ch2.Delta) {
	d.Object.SetManagedFields(nil)
	t.next.Apply(d)
}

func (t transform) Replace(listed map[string]metav1.Object) {
	for _, object := range listed {
		object.SetManagedFields(nil)
	}
	t.next.Replace(listed)
}
