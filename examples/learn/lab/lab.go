// Package lab runs the course's checks against the simulation's API server.
//
// A check's scenario acts as the user and injects faults. A step that fails panics.
package lab

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	typedv1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"

	"millrace/test/simulation/apiserver"
)

// Namespace holds every object of a scenario.
const Namespace = "learn"

// A Lab is one API server and the transcript of one scenario.
type Lab struct {
	Client typedv1.CoreV1Interface
	Server *apiserver.Server

	out  io.Writer
	done <-chan struct{}

	mu      sync.Mutex
	notes   []string // printed lines, silent notes and served requests
	held    map[string]chan struct{}
	rejects map[string]int
}

// Run runs scenario against an empty API server.
func Run(ctx context.Context, out io.Writer, scenario func(context.Context, *Lab)) {
	ctx, stop := context.WithCancel(klog.NewContext(ctx, klog.Logger{})) // client-go would log cancelled requests
	defer stop()
	l := &Lab{out: out, done: ctx.Done(), held: map[string]chan struct{}{}, rejects: map[string]int{}}
	l.Server = apiserver.New(apiserver.Config{
		Interference: faults{l},
		OnExchange:   func(e apiserver.Exchange) { l.notef("served %s %s", e.Verb, e.Resource) },
	})
	// The server outlives the programs, so that they do not report its shutdown as an error.
	serverCtx, stopServer := context.WithCancel(context.WithoutCancel(ctx))
	var server sync.WaitGroup
	server.Go(func() { Check(l.Server.Run(serverCtx)) })
	transport := &http.Transport{DialContext: l.Server.Connect("program").Dial}
	l.Client = typedv1.NewForConfigOrDie(&rest.Config{Host: "http://apiserver", Transport: transport, QPS: -1})

	scenario(ctx, l)
	stop()
	stopServer()
	server.Wait()
}

// Check panics if a step of a scenario failed.
func Check(err error) {
	if err != nil {
		panic(err)
	}
}

func (l *Lab) print(text string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	_, _ = io.WriteString(l.out, text) // a closed terminal is no reason to stop
}

// Printf prints a line of the transcript and records it for Count.
func (l *Lab) Printf(format string, args ...any) {
	l.print("  " + fmt.Sprintf(format, args...) + "\n")
	l.notef(format, args...)
}

// notef records a line for Count without printing it.
func (l *Lab) notef(format string, args ...any) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.notes = append(l.notes, fmt.Sprintf(format, args...))
}

// Count returns how many recorded lines contain text.
func (l *Lab) Count(text string) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(slices.DeleteFunc(slices.Clone(l.notes), func(note string) bool { return !strings.Contains(note, text) }))
}

// Create creates a pod with the image v1.
func (l *Lab) Create(name string) {
	l.Printf("user: creates %s", name)
	_, err := l.Client.Pods(Namespace).Create(context.Background(), &corev1.Pod{
		Namespace: Namespace, Name: name,
		Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "main", Image: "v1"}}},
	}, metav1.CreateOptions{})
	Check(err)
}

// SetImage changes the image of a pod.
func (l *Lab) SetImage(name, image string) {
	l.Printf("user: updates %s to %s", name, image)
	_, err := apiserver.Change(l.Server.Actor("user"), "pods", "", key(name), func(p *corev1.Pod) { p.Spec.Containers[0].Image = image })
	Check(err)
}

// Delete deletes a pod without a grace period.
func (l *Lab) Delete(name string) {
	l.Printf("user: deletes %s", name)
	_, err := l.Server.Actor("user").Delete("pods", key(name), metav1.DeleteOptions{GracePeriodSeconds: new(int64)})
	Check(err)
}

// Pod returns a pod as the server stores it, or nil.
func (l *Lab) Pod(name string) *corev1.Pod {
	if o, ok := l.Server.Object("pods", key(name)); ok {
		return apiserver.As[corev1.Pod](o)
	}
	return nil
}

// ConfigMaps returns the ConfigMaps that the server stores.
func (l *Lab) ConfigMaps() []*corev1.ConfigMap {
	objects := l.Server.Objects("configmaps")
	all := make([]*corev1.ConfigMap, 0, len(objects))
	for _, o := range objects {
		all = append(all, apiserver.As[corev1.ConfigMap](o))
	}
	return all
}

func key(name string) types.NamespacedName {
	return types.NamespacedName{Namespace: Namespace, Name: name}
}
