package simulation

import (
	"context"
	"fmt"
	"maps"
	jitter "math/rand"
	"math/rand/v2"
	"net"
	"net/http"
	"slices"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
	"k8s.io/klog/v2/textlogger"

	"millrace/test/simulation/apiserver"
)

// Program is the controller under test. It runs until ctx is cancelled, and takes all I/O and randomness from the Machine.
type Program func(ctx context.Context, on Machine) error

// Machine is the simulated environment of one controller process.
type Machine struct {
	PodName    string
	RestConfig *rest.Config
	Listener   net.Listener
	Registry   http.RoundTripper
	Random     func(use string) rand.Source
	// Handling must be called before the event handlers of a resource run, so that the simulation can stall them.
	Handling func(resource string)
}

// process is one execution of a replica, from its start to its exit.
type process struct {
	downtime time.Duration // extra delay before the process is restarted

	pod, actor string
	link       *apiserver.Link
	transport  *http.Transport
	listener   *pipeListener
	stop       context.CancelFunc
	terminated time.Time // when the process received SIGTERM, or zero
	dead       bool
}

// start starts a controller process in a pod. It must be called from the simulation's scheduler goroutine (World.Agenda).
func (w *World) start(pod string) {
	if w.ending || w.alive[pod] != nil {
		return
	}
	w.lives[pod]++
	actor := fmt.Sprintf("%s.%d", pod, w.lives[pod])
	ctx, stop := context.WithCancel(context.Background())
	p := &process{pod: pod, actor: actor, link: w.Server.Connect(actor), listener: newPipeListener(), stop: stop}
	p.transport = &http.Transport{DialContext: p.link.Dial, DisableCompression: true, DisableKeepAlives: true}
	w.alive[pod] = p
	register(w, &w.links, p.link)
	w.notef("%s starts", actor)
	ctx = klog.NewContext(ctx, textlogger.NewLogger(textlogger.NewConfig(textlogger.Output(&w.facts.logs), textlogger.Verbosity(w.workload.verbosity))))
	var transport http.RoundTripper = newReusedConnections(refusedReads{p.transport, w, actor}, w.Plan.Seed, actor)
	if ctx = withCallers(ctx); w.facts.config.Stagger {
		transport = staggered{transport, w.Plan.Seed}
	} else {
		transport = &sequenced{next: transport, agenda: w.Agenda}
	}
	w.processes.Go(func() {
		err := w.facts.config.Program(ctx, Machine{
			PodName:    pod,
			RestConfig: &rest.Config{Host: "http://apiserver", Transport: transport},
			Listener:   p.listener,
			Registry:   imageRegistry{w},
			Random:     func(use string) rand.Source { return w.Plan.Seed.Source("random", actor, use) },
			Handling:   func(resource string) { w.handling(ctx, p, resource) },
		})
		stop()
		_ = p.listener.Close() // close it here, because the controller may have exited without ever serving on it
		p.link.Disconnect()
		p.transport.CloseIdleConnections()
		w.Agenda.After(0, func() { w.onExit(p, err) })
		w.Agenda.After(time.Microsecond, func() { w.reseedJitter(actor) })
	})
}

// reseedJitter reseeds the global random source that client-go uses for jitter. While a controller process exits, its event recorder consumes an unpredictable
// number of random values, which would make later processes nondeterministic. Call it once the recorder has finished.
func (w *World) reseedJitter(dead string) {
	jitter.Seed(int64(w.Plan.Seed.Draw("jitter after", dead))) //nolint:staticcheck // Only the deprecated Seed controls the global random source.
}

// onExit records that a controller process has returned, and schedules its restart.
func (w *World) onExit(p *process, err error) {
	if p.dead {
		return // the process was killed, and onKill has already scheduled its restart
	}
	w.notef("%s has ended %s", p.actor, exitStatus(err))
	w.record(func(f *Facts) { f.exits = append(f.exits, exit{p.actor, p.terminated, time.Now(), err}) })
	w.scheduleRestart(p)
}

// exitStatus describes how a controller process ended, for use in a message.
func exitStatus(err error) string {
	if err == nil {
		return "without an error"
	}
	return fmt.Sprintf("with the error %q", err)
}

// scheduleRestart starts a new controller process in the same pod after a delay, as a kubelet would.
func (w *World) scheduleRestart(p *process) {
	if w.alive[p.pod] == p {
		delete(w.alive, p.pod)
	}
	w.Agenda.After(p.downtime+w.Plan.Seed.Between(500*time.Millisecond, 8*time.Second, "again", p.actor), func() { w.start(p.pod) })
}

// onKill cleans up after a killed controller process, which is already disconnected from the API server, and schedules its restart.
func (w *World) onKill(actor string) {
	p := w.alive[replicaOf(actor)]
	if p == nil || p.actor != actor {
		return
	}
	p.dead = true
	w.record(func(f *Facts) { f.Counts["crashes"]++ })
	w.notef("%s is dead", actor)
	p.stop() // let the killed process's goroutines exit; they can no longer reach the API server
	w.scheduleRestart(p)
	if w.Plan.StaleRestart != nil {
		w.interference.freeze()
		w.Agenda.After(30*time.Second, w.interference.thaw)
	}
}

func (w *World) kill(p *process) {
	p.link.Disconnect()
	w.onKill(p.actor)
}

// terminate simulates sending SIGTERM to a controller process.
func (w *World) terminate(actor string) {
	if p := w.alive[replicaOf(actor)]; p != nil && p.actor == actor && p.terminated.IsZero() {
		w.notef("%s is told to stop", actor)
		p.terminated = time.Now()
		p.stop()
	}
}

func (w *World) anyProcess(name string) *process {
	pods := slices.Sorted(maps.Keys(w.alive))
	if len(pods) == 0 {
		return nil
	}
	return w.alive[pods[w.Plan.Seed.Below(len(pods), "which", name)]]
}

// stopAll terminates all controller processes and waits for them to exit.
func (w *World) stopAll() {
	done := make(chan struct{})
	w.Agenda.After(0, func() {
		defer close(done)
		w.ending = true
		for _, pod := range slices.Sorted(maps.Keys(w.alive)) {
			w.terminate(w.alive[pod].actor)
		}
	})
	<-done
	w.processes.Wait()
	sleep(time.Second) // let the exit callbacks of the stopped processes run
}
