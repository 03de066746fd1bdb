package oracle

import (
	"context"
	"net/http"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"

	"millrace/test/simulation/apiserver"
)

// testCluster is a simulated API server with a client-go clientset. The TestClientGo tests use it to check what docs/learn says about client-go.
type testCluster struct {
	*apiserver.Server

	config   *rest.Config
	client   *kubernetes.Clientset
	requests lineLog // the client's verbs; a streaming list is "stream"
	verdict  func(apiserver.Request) apiserver.Verdict
}

// startCluster runs a simulated API server on the fake clock of testing/synctest. When the test ends, the context is cancelled and the server stops.
func startCluster(t *testing.T, config apiserver.Config) (context.Context, *testCluster) {
	t.Helper()
	c := &testCluster{verdict: apiserver.NoFaults{}.Request}
	config.Interference = c
	c.Server = apiserver.New(config)
	transport := &http.Transport{DialContext: c.Connect("test").Dial}
	c.config = &rest.Config{Host: "http://apiserver", Transport: transport, QPS: -1}
	c.client = kubernetes.NewForConfigOrDie(c.config)
	ctx, stopped := quietContext(t), make(chan error, 1)
	go func() { stopped <- c.Run(ctx) }()
	t.Cleanup(func() {
		must(t, <-stopped)
		transport.CloseIdleConnections()
		elapse(2 * time.Minute) // wait for client-go to stop: it ignores cancellation while backing off from a failed streaming list
	})
	return ctx, c
}

func (c *testCluster) Request(r apiserver.Request) apiserver.Verdict {
	if r.Initial {
		c.requests.add("stream")
	} else {
		c.requests.add(r.Verb)
	}
	return c.verdict(r)
}

func (*testCluster) Event(apiserver.Event) apiserver.EventVerdict { return apiserver.EventVerdict{} }

func labelledPod(namespace, name string) *corev1.Pod {
	return &corev1.Pod{
		Namespace: namespace, Name: name, Labels: map[string]string{"app": name},
		Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "main", Image: "busybox"}}},
	}
}

// createPods creates pods in a namespace and waits until the informers are idle.
func (c *testCluster) createPods(t *testing.T, namespace string, names ...string) {
	t.Helper()
	for _, name := range names {
		_, err := c.Actor("user").Create("pods", labelledPod(namespace, name))
		must(t, err)
	}
	synctest.Wait()
}

// labelPod sets the app label of a pod in the default namespace and waits until the informers are idle.
func (c *testCluster) labelPod(t *testing.T, name, value string) {
	t.Helper()
	_, err := c.Actor("user").Patch("pods", "", types.NamespacedName{Namespace: "default", Name: name}, `{"metadata":{"labels":{"app":"`+value+`"}}}`)
	must(t, err)
	synctest.Wait()
}

// podInformer returns a pod informer from a new factory, without starting the informer.
func (c *testCluster) podInformer(resync time.Duration, options ...informers.SharedInformerOption) cache.SharedIndexInformer {
	return informers.NewSharedInformerFactoryWithOptions(c.client, resync, options...).Core().V1().Pods().Informer()
}

func runInformer(ctx context.Context, informer cache.SharedIndexInformer) cache.SharedIndexInformer {
	go informer.RunWithContext(ctx)
	synctest.Wait()
	return informer
}

func cachedKeys(informer cache.SharedIndexInformer) []string {
	return slices.Sorted(slices.Values(informer.GetStore().ListKeys()))
}

// elapse advances the fake clock of testing/synctest and waits until every goroutine is idle.
func elapse(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func expectEqual[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if !cmp.Equal(got, want, cmpopts.EquateEmpty()) {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

// lineLog is a list of strings that is safe for concurrent use. As an event handler, it records each event's type and object name.
type lineLog struct {
	mu    sync.Mutex
	lines []string
}

func logEvents(t *testing.T, informer cache.SharedIndexInformer) *lineLog {
	t.Helper()
	events := &lineLog{}
	_, err := informer.AddEventHandler(events)
	must(t, err)
	return events
}

func (l *lineLog) add(line string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lines = append(l.lines, line)
}

func (l *lineLog) Write(line []byte) (int, error) {
	l.add(string(line))
	return len(line), nil
}

// take returns the lines added since the previous call.
func (l *lineLog) take() (lines []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	lines, l.lines = l.lines, nil
	return lines
}

func (l *lineLog) OnAdd(o any, _ bool) { l.add("add " + keyOf(o).Name) }

func (l *lineLog) OnDelete(o any) { l.add("delete " + keyOf(o).Name) }

func (l *lineLog) OnUpdate(before, after any) {
	if before.(metav1.Object).GetResourceVersion() == after.(metav1.Object).GetResourceVersion() {
		l.add("resync " + keyOf(after).Name)
		return
	}
	l.add("update " + keyOf(after).Name)
}
