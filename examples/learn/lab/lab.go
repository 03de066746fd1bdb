// Package lab runs the course's scenarios against the simulation's API server.
//
// A scenario acts as the user, injects a fault, and waits for each effect before its next
// step, so its output is always the same. A step that fails or stalls panics.
package lab

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	typedv1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"

	"millrace/test/simulation/apiserver"
)

const (
	// Namespace holds every object of a scenario.
	Namespace = "learn"
	// Forever is how long to wait for something that must happen.
	Forever = time.Minute
	// Moment is how long to wait for something that the program is unable to do.
	Moment = 200 * time.Millisecond
)

// A Lab is one API server and the transcript of one scenario.
type Lab struct {
	Client typedv1.CoreV1Interface
	Server *apiserver.Server

	out     io.Writer
	done    <-chan struct{}
	running sync.WaitGroup

	mu      sync.Mutex
	notes   []string      // printed lines, silent notes and served requests
	changed chan struct{} // closed and replaced after each note
	held    map[string]chan struct{}
	rejects map[string]int
	drop    bool
}

// Run prints title and runs scenario against an empty API server.
func Run(ctx context.Context, out io.Writer, title string, scenario func(context.Context, *Lab)) {
	ctx, stop := context.WithCancel(klog.NewContext(ctx, klog.Logger{})) // client-go would log cancelled requests
	defer stop()
	l := &Lab{out: out, done: ctx.Done(), changed: make(chan struct{}), held: map[string]chan struct{}{}, rejects: map[string]int{}}
	l.Server = apiserver.New(apiserver.Config{
		Interference: faults{l},
		OnExchange:   func(e apiserver.Exchange) { l.Notef("served %s %s", e.Verb, e.Resource) },
	})
	// The server outlives the programs, so that they do not report its shutdown as an error.
	serverCtx, stopServer := context.WithCancel(context.WithoutCancel(ctx))
	var server sync.WaitGroup
	server.Go(func() { Check(l.Server.Run(serverCtx)) })
	transport := &http.Transport{DialContext: l.Server.Connect("program").Dial}
	l.Client = typedv1.NewForConfigOrDie(&rest.Config{Host: "http://apiserver", Transport: transport, QPS: -1})

	l.print(title + "\n")
	scenario(ctx, l)
	stop()
	l.running.Wait()
	stopServer()
	server.Wait()
	l.print("\n")
}

// Check panics if a step of a scenario failed.
func Check(err error) {
	if err != nil {
		panic(err)
	}
}

// Go runs f in a goroutine. Run waits for it.
func (l *Lab) Go(f func()) { l.running.Go(f) }

func (l *Lab) print(text string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	_, _ = io.WriteString(l.out, text) // a closed terminal is no reason to stop
}

// Printf prints a line of the transcript and records it for Await.
func (l *Lab) Printf(format string, args ...any) {
	l.print("  " + fmt.Sprintf(format, args...) + "\n")
	l.Notef(format, args...)
}

// Notef records a line for Await without printing it.
func (l *Lab) Notef(format string, args ...any) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.notes = append(l.notes, fmt.Sprintf(format, args...))
	close(l.changed)
	l.changed = make(chan struct{})
}

// Count returns how many recorded lines contain text.
func (l *Lab) Count(text string) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(slices.DeleteFunc(slices.Clone(l.notes), func(note string) bool { return !strings.Contains(note, text) }))
}

// Await waits for a line that contains text.
func (l *Lab) Await(text string) { l.Until(text, func() bool { return l.Count(text) > 0 }) }

// AwaitUpTo is like Await, but gives up silently after limit.
func (l *Lab) AwaitUpTo(limit time.Duration, text string) {
	l.wait(limit, func() bool { return l.Count(text) > 0 })
}

// Until waits for a condition, which it checks after each line and each request.
func (l *Lab) Until(what string, condition func() bool) {
	if !l.wait(Forever, condition) {
		panic("the scenario timed out waiting for: " + what)
	}
}

func (l *Lab) wait(limit time.Duration, condition func() bool) bool {
	timeout := time.After(limit)
	for {
		l.mu.Lock()
		changed := l.changed
		l.mu.Unlock()
		if condition() {
			return true
		}
		select {
		case <-changed:
		case <-timeout:
			return false
		}
	}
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
