package stagetest

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/controller/inspect"
	"millrace/reconcile"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/transcript"
	"millrace/workqueue"
)

// namespace contains every object that a script creates.
const namespace = "n"

// A World is a fake API server, the informer pipelines that watch it, and the work queue that they feed. Call its
// methods from one goroutine, inside a testing/synctest bubble.
type World struct {
	// settle waits until all background goroutines are idle.
	settle func()

	server *apiserver.Server
	user   apiserver.Actor
	http   *http.Transport
	parts  errgroup.Group

	informers map[string]*informer
	names     []string // resource names, in the order their informers started
	queue     *workqueue.Queue[types.NamespacedName]
	shown     *inspect.Inspector
	gate      *reconcile.Gate
	enqueued  map[types.NamespacedName]bool // every key that was ever enqueued

	// CaughtUp uses these fields: whether the server is down, whether the script stops at a 410, and each resource's latest resourceVersion.
	down   bool
	atGone bool
	newest map[string]string

	mu     sync.Mutex
	output []line // output since the last command
	uids   map[types.UID]string
}

// A line is one line of the informer pipeline's output, with its sort key.
type line struct {
	place int
	text  string
}

// New returns a World with no informers running. Pass synctest.Wait as settle.
func New(settle func()) *World {
	return NewInspected(settle, inspect.New("story", func() bool { return true }))
}

// NewInspected is like New, but also reports the state of each stage to an Inspector for the live debug page.
func NewInspected(settle func(), shown *inspect.Inspector) *World {
	w := &World{
		settle: settle, server: apiserver.New(apiserver.Config{}),
		informers: map[string]*informer{}, gate: reconcile.NewGate(), enqueued: map[types.NamespacedName]bool{},
		uids: map[types.UID]string{}, newest: map[string]string{},
	}
	w.user = w.server.Actor("user")
	w.http = &http.Transport{DialContext: w.server.Connect("millrace").Dial}
	w.shown = shown
	view := shown.Controller("taskrun", crds.ResourceTaskRuns)
	w.queue = workqueue.New(workqueue.Config[types.NamespacedName]{
		Name:  "taskruns",
		Trace: view.Queue(workqueue.Trace[types.NamespacedName]{OnAsk: w.asked, OnUnpairedDone: w.unpaired}),
	})
	// The test script takes keys from the queue itself. This worker pool never runs, and exists only for the debug page to display.
	view.Attach(w.queue, reconcile.NewPool("taskrun", w.queue, nil, reconcile.PoolConfig{Workers: 1}))
	return w
}

// Run runs the server until ctx is cancelled, then waits for the goroutines that commands started with the same
// ctx.
func (w *World) Run(ctx context.Context) error {
	err := w.server.Run(ctx)
	w.http.CloseIdleConnections()
	w.queue.ShutDown()
	return errors.Join(err, w.parts.Wait())
}

// Start runs the fake API server and the informers until the test ends. It returns a function that executes one command of a test script.
func (w *World) Start(t *testing.T) transcript.Player {
	t.Helper()
	over := make(chan error)
	go func() { over <- w.Run(t.Context()) }()
	t.Cleanup(func() {
		if err := <-over; err != nil {
			t.Errorf("running the informers: %v", err)
		}
	})
	return func(c transcript.Command) (string, error) { return w.Do(t.Context(), c) }
}

// Unavailable reports whether the fake API server is down, or has rejected a watch that no list has replaced yet. The program
// examples/tour does not pause for user input then, because the reflectors would keep retrying during the pause.
func (w *World) Unavailable() bool { return w.down || w.atGone }

// printf adds a line to the current command's output.
func (w *World) printf(stage, format string, args ...any) {
	w.mu.Lock()
	defer w.mu.Unlock()
	place := len(w.names)
	switch stage {
	case "server":
		place = -1
	case "program":
		place++
	}
	w.output = append(w.output, line{place, fmt.Sprintf("%-9s %s", stage, fmt.Sprintf(format, args...))})
}

// printResourcef is like printf, for output from one resource's informer. Informers run concurrently, so their
// lines are sorted by resource to keep the output deterministic.
func (w *World) printResourcef(stage, resource, format string, args ...any) {
	w.mu.Lock()
	defer w.mu.Unlock()
	text := fmt.Sprintf("%-9s %s %s", stage, resource, fmt.Sprintf(format, args...))
	w.output = append(w.output, line{max(slices.Index(w.names, resource), 0), text})
}

// takeOutput returns and clears the buffered output.
func (w *World) takeOutput() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	slices.SortStableFunc(w.output, func(a, b line) int { return a.place - b.place })
	var text strings.Builder
	for _, l := range w.output {
		fmt.Fprintln(&text, strings.TrimRight(l.text, " "))
	}
	w.output = nil
	return text.String()
}

// uid returns a stable alias for a UID: u1, u2 and so on, in order of first use.
func (w *World) uid(of types.UID) string {
	if of == "" {
		return "-"
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.uids[of] == "" {
		w.uids[of] = fmt.Sprintf("u%d", len(w.uids)+1)
	}
	return w.uids[of]
}

// asked prints how an enqueue changed a key's state in the workqueue. It also prints why the key was enqueued,
// unless an event handler has already printed the reason.
func (w *World) asked(key types.NamespacedName, asked workqueue.Asked) {
	w.enqueued[key] = true
	by, due := "", ""
	if !slices.Contains(w.names, asked.Cause.Source) {
		by = " enqueued by " + asked.Cause.String()
		if asked.Urgent {
			by += ", urgent"
		}
	}
	if !asked.Due.IsZero() {
		due = fmt.Sprintf(", due in %s", time.Until(asked.Due))
	}
	becomes := fmt.Sprintf("%s → %s", asked.From, asked.To)
	if asked.From == asked.To {
		becomes = fmt.Sprintf("%s, unchanged", asked.To)
	}
	w.printf("queue", "%s%s: %s%s", key, by, becomes, due)
}

// printingQueue wraps the work queue and prints each call that a handler makes.
type printingQueue struct{ *World }

func (a printingQueue) Add(key types.NamespacedName, cause workqueue.Cause) {
	a.printf("handler", "enqueues %s: %s", key, cause)
	a.queue.Add(key, cause)
}

func (a printingQueue) AddUrgent(key types.NamespacedName, cause workqueue.Cause) {
	a.printf("handler", "enqueues %s, urgent: %s", key, cause)
	a.queue.AddUrgent(key, cause)
}

func (a printingQueue) AddLow(key types.NamespacedName, cause workqueue.Cause) {
	a.printf("handler", "enqueues %s, low priority: %s", key, cause)
	a.queue.AddLow(key, cause)
}

func (a printingQueue) Reset(key types.NamespacedName) {
	if a.queue.Explain(key).Failures > 0 {
		a.printf("handler", "%s: new object, failure count reset", key)
	}
	a.queue.Reset(key)
}

func (w *World) unpaired(key types.NamespacedName) {
	w.printf("queue", "%s: Done without a Get; counted and ignored", key)
}

func nameOf(name string) types.NamespacedName {
	return types.NamespacedName{Namespace: namespace, Name: name}
}
