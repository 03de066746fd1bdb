package main_test

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"millrace/examples/learn/lab"
)

var patience = flag.Duration("patience", 0, "report a busy loop if a check uses this much CPU time (0: never)")

// stackBytes is the size limit of a stack dump.
const stackBytes = 4 << 20

// watchdogStacks receives the watchdog's stack dumps. It is not on the heap, whose growth some checks measure.
var watchdogStacks [stackBytes]byte

// measuring keeps the watchdog from allocating while a check measures the heap.
var measuring sync.Mutex

// startWatchdog detects two mistakes that stop the fake clock: a busy loop, and a wait for something outside the bubble. If it finds one, it
// prints an explanation and exits the process. It must be called outside the synctest bubble.
//
// Neither verdict depends on elapsed time. A deadlock is read from one stack dump, and a busy loop from the check's CPU time.
func startWatchdog() (stop func()) {
	done, stopped := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(stopped)
		limit := cpuTime() + *patience
		for {
			select {
			case <-done:
				return
			case <-time.After(200 * time.Millisecond):
			}
			measuring.Lock()
			before := cpuTime()
			g := dumpGoroutines(watchdogStacks[:])
			measuring.Unlock()
			limit += cpuTime() - before // a busy machine takes more dumps during the same work
			switch {
			case g.deadlocked():
				exitWith("a goroutine waits forever%s. Create channels in constructors, not in package variables.", g.blocked)
			case *patience > 0 && cpuTime() > limit:
				exitWith("your code is in a busy loop%s. Block on a channel or a sync.Cond instead. A closed channel never blocks.", g.busy)
			}
		}
	}()
	return func() {
		close(done)
		<-stopped
	}
}

// cpuTime returns the CPU time that the process has used. Unlike the elapsed time, it does not grow with the machine's load.
func cpuTime() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // it fails only for invalid arguments
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// mutexAdvice returns two sentences about a goroutine that waits for one of the learner's mutexes, or "" if none does.
func mutexAdvice() string {
	if !lab.Contended() {
		return ""
	}
	if locked := dumpGoroutines(make([]byte, stackBytes)).locked; locked != "" {
		return " A goroutine is waiting for a mutex" + strings.TrimRight(locked, " ") + ". Unlock it on every path, and do not lock it twice."
	}
	return ""
}

func exitWith(problem, place string) {
	_, _ = fmt.Fprintf(os.Stdout, "problem: "+problem+"\n", strings.TrimRight(place, " "))
	os.Exit(1)
}

var (
	learnerFrame = regexp.MustCompile(`exercises/program/(\w+\.go:\d+)`)
	blockedState = regexp.MustCompile(`\[(sync\.|chan |select)`)
)

// goroutines summarizes a stack dump. Each string describes a goroutine in the synctest bubble: it is " at FILE:LINE" if the goroutine is in
// the learner's code, " " if it is elsewhere, and "" if there is no such goroutine.
type goroutines struct {
	busy    string // it is not waiting
	blocked string // its wait stops the fake clock
	locked  string // it waits for a mutex of package _sync

	// active is true if any goroutine of the process can go on. One outside the bubble counts, because it may hold a mutex. For example,
	// the runtime takes a goroutine out of its bubble while that goroutine helps the garbage collector.
	active bool
}

// deadlocked reports whether the fake clock is stopped by a wait that no goroutine can end.
func (g goroutines) deadlocked() bool { return g.blocked != "" && !g.active }

// dumpGoroutines stops the world and summarizes all goroutines but the caller.
func dumpGoroutines(buffer []byte) goroutines {
	size := runtime.Stack(buffer, true)
	_, others, _ := bytes.Cut(buffer[:size], []byte("\n\n"))
	g := summarizeStacks(others)
	if size == len(buffer) { // with thousands of goroutines, an active one may be cut off
		g.active = true
	}
	return g
}

func summarizeStacks(stacks []byte) (g goroutines) {
	for stack := range bytes.SplitSeq(stacks, []byte("\n\n")) {
		state, _, _ := bytes.Cut(stack, []byte("\n"))
		durable, blocked := bytes.Contains(state, []byte("(durable)")), blockedState.Match(state)
		if !durable && !blocked {
			g.active = true
		}
		switch {
		case !bytes.Contains(state, []byte("synctest bubble")):
		case durable:
			if bytes.Contains(stack, []byte("(*waiters).await")) {
				g.locked = max(g.locked, learnerPlace(stack))
			}
		case blocked:
			g.blocked = max(g.blocked, learnerPlace(stack))
		default:
			g.busy = max(g.busy, learnerPlace(stack))
		}
	}
	return g
}

// learnerPlace returns " at FILE:LINE" for the innermost frame in the learner's code, or " " if the stack has none.
func learnerPlace(stack []byte) string {
	for _, frame := range learnerFrame.FindAllSubmatch(stack, -1) {
		if !bytes.Contains(frame[1], []byte("_test.go")) {
			return " at " + string(frame[1])
		}
	}
	return " "
}

func TestWatchdogReportsADeadlockOnlyIfNoGoroutineCanGoOn(t *testing.T) {
	const waiting = "goroutine 1 [chan receive]:\ntesting.go:1\n\ngoroutine 7 [sleep (durable), synctest bubble 1]:\nlab.go:1\n\n" +
		"goroutine 8 [sync.Mutex.Lock, synctest bubble 1]:\nexercises/program/ch6_test.go:3\nexercises/program/ch6_badge.go:9"
	if g := summarizeStacks([]byte(waiting)); !g.deadlocked() || g.blocked != " at ch6_badge.go:9" {
		t.Errorf("got %+v, want a deadlock at ch6_badge.go:9", g)
	}
	for _, state := range []string{"runnable, synctest bubble 1", "runnable", "GC assist wait", "semacquire", "syscall"} {
		if summarizeStacks([]byte(waiting + "\n\ngoroutine 9 [" + state + "]:\nlab.go:2")).deadlocked() {
			t.Errorf("got a deadlock, although a goroutine in the state %q may hold the mutex", state)
		}
	}
}
