package main

import (
	"context"
	"fmt"
	"io"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/examples/learn/controller"
	"millrace/examples/learn/lab"
)

// Each chapter of the tutorial shows a failure and its fix. The final controller combines the fixes, so it must survive all of those failures.
func TestFinalTutorialControllerRecoversFromEachChaptersFailure(t *testing.T) {
	const healthy = "children [v1], condition True at generation 1"
	deleteChild := func(ctx context.Context, l *lab.Lab) {
		lab.Check(l.Client.ConfigMaps(lab.Namespace).Delete(ctx, l.ConfigMaps()[0].Name, metav1.DeleteOptions{}))
	}
	for name, scenario := range map[string]func(ctx context.Context, l *lab.Lab, start func(), expect func(string)){
		"idle for an hour": func(_ context.Context, l *lab.Lab, start func(), expect func(string)) {
			start()
			expect(healthy)
			patches := l.Count("served patch")
			time.Sleep(time.Hour)
			if l.Count("served patch") != patches || l.Count("served list") != 2 {
				t.Errorf("%d more patches and %d lists, want 0 and 2", l.Count("served patch")-patches, l.Count("served list"))
			}
		},
		"child deleted before a 410": func(ctx context.Context, l *lab.Lab, start func(), expect func(string)) {
			start()
			expect(healthy)
			reconnect := l.Hold("watch configmaps")
			l.DropWatch()
			deleteChild(ctx, l)
			l.Compact()
			expect("children [], condition True at generation 1")
			reconnect()
			expect(healthy)
		},
		"update during a slow write": func(_ context.Context, l *lab.Lab, start func(), expect func(string)) {
			release := l.Hold("create configmaps")
			start()
			expect("children []")
			l.SetImage("web", "v2")
			expect("children []")
			release()
			expect("children [v2], condition True at generation 2")
		},
		"rejected writes": func(_ context.Context, l *lab.Lab, start func(), expect func(string)) {
			l.Reject("create configmaps", 1000)
			start()
			expect("children [], condition False at generation 1")
			if n := l.Count("served create configmaps"); n > 13 {
				t.Errorf("%d attempts in 10 s, want at most 13", n)
			}
			l.Reject("create configmaps", 0)
			time.Sleep(time.Minute)
			expect(healthy)
		},
		"stale child cache": func(_ context.Context, l *lab.Lab, start func(), expect func(string)) {
			l.Hold("event configmaps")
			start()
			expect(healthy)
			l.SetImage("web", "v2")
			expect("children [v2], condition True at generation 2")
		},
		"slow first list": func(_ context.Context, l *lab.Lab, start func(), expect func(string)) {
			release := l.Hold("list configmaps")
			start()
			expect("children []")
			release()
			expect(healthy)
		},
		"child's name is taken": func(ctx context.Context, l *lab.Lab, start func(), expect func(string)) {
			other := &corev1.ConfigMap{Name: "pod-" + string(l.Pod("web").UID), Data: map[string]string{"image": "other"}}
			_, err := l.Client.ConfigMaps(lab.Namespace).Create(ctx, other, metav1.CreateOptions{})
			lab.Check(err)
			start()
			expect("children [other], condition False at generation 1")
			deleteChild(ctx, l)
			time.Sleep(time.Minute)
			expect(healthy)
		},
		"pod recreated": func(_ context.Context, l *lab.Lab, start func(), expect func(string)) {
			start()
			expect(healthy)
			l.Delete("web")
			l.Until("the removal of web", func() bool { return l.Pod("web") == nil })
			l.Create("web")
			expect("children [v1 v1], condition True at generation 1")
			l.Server.Actor("garbage collector").Collect()
			expect(healthy)
		},
		"server outage": func(_ context.Context, l *lab.Lab, start func(), expect func(string)) {
			start()
			expect(healthy)
			l.Server.Down()
			l.SetImage("web", "v2")
			time.Sleep(5 * time.Minute)
			l.Server.Up()
			time.Sleep(2 * time.Minute)
			expect("children [v2], condition True at generation 2")
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				lab.Run(t.Context(), io.Discard, name, func(ctx context.Context, l *lab.Lab) {
					l.Create("web")
					c := controller.Controller{Client: l.Client, Namespace: lab.Namespace, Logf: l.Notef}
					scenario(ctx, l, func() { l.Go(func() { c.Run(ctx) }) }, func(want string) {
						time.Sleep(10 * time.Second)
						if got := state(l); got != want {
							t.Errorf("got %q, want %q", got, want)
						}
					})
				})
			})
		})
	}
}

func state(l *lab.Lab) string {
	var images []string
	for _, child := range l.ConfigMaps() {
		images = append(images, child.Data["image"])
	}
	text := fmt.Sprint("children ", images)
	for _, c := range l.Pod("web").Status.Conditions {
		text += fmt.Sprintf(", condition %s at generation %d", c.Status, c.ObservedGeneration)
	}
	return text
}
