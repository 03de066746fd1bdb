package ch4

import (
	"context"
	"fmt"
	"io"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/examples/learn/ch2"
	"millrace/examples/learn/ch3"
	"millrace/examples/learn/lab"
)

// Demo copies a pod's image to a ConfigMap. The pod changes during the first, slow write.
func Demo(ctx context.Context, out io.Writer) {
	lab.Run(ctx, out, "Before: chapter 3 with a goroutine per event", func(ctx context.Context, l *lab.Lab) {
		scenario(ctx, l, lab.Forever, func(reconcile func(string) error) func(string) {
			return func(key string) { l.Go(func() { lab.Check(reconcile(key)) }) }
		})
	})
	lab.Run(ctx, out, "After: work queue with two workers", func(ctx context.Context, l *lab.Lab) {
		scenario(ctx, l, lab.Moment, func(reconcile func(string) error) func(string) {
			queue := NewQueue(ctx)
			l.Go(func() { queue.Work(reconcile) })
			l.Go(func() { queue.Work(reconcile) })
			return queue.Add
		})
	})
}

// scenario gives the second write up to patience to overtake the first.
// The program returns the function that the handler calls with each key.
func scenario(ctx context.Context, l *lab.Lab, patience time.Duration, program func(reconcile func(string) error) func(string)) {
	configMaps := l.Client.ConfigMaps(lab.Namespace)
	_, err := configMaps.Create(ctx, &corev1.ConfigMap{Name: "web"}, metav1.CreateOptions{})
	lab.Check(err)

	var pods *ch3.Informer
	enqueue := program(func(key string) error {
		pod, ok := pods.Cache.Get(key).(*corev1.Pod)
		if !ok {
			return nil
		}
		image := pod.Spec.Containers[0].Image
		l.Printf("reconcile: reads %s", image)
		if image == "v1" {
			l.Await("the slow write arrives")
		}
		patch := fmt.Appendf(nil, `{"data":{"image":%q}}`, image)
		if _, err := configMaps.Patch(ctx, key, types.MergePatchType, patch, metav1.PatchOptions{}); err != nil {
			return err
		}
		l.Printf("reconcile: wrote %s", image)
		return nil
	})
	pods = ch3.NewInformer(l.Client.RESTClient(), lab.Namespace, "pods", func(d ch2.Delta) { enqueue(d.Object.GetName()) })

	l.Create("web")
	l.Go(func() { pods.Run(ctx) })
	l.Await("reads v1")
	l.SetImage("web", "v2")
	l.AwaitUpTo(patience, "wrote v2")
	l.Notef("the slow write arrives")
	l.Await("wrote v1")
	l.Await("wrote v2")
	l.Printf("ConfigMap: %s", l.ConfigMaps()[0].Data["image"])
}
