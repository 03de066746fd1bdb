package main_test

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"runtime"
	"strings"
	"syscall"
	"time"

	"millrace/examples/learn/lab"
)

var patience = flag.Duration("patience", 0, "report a busy loop if a check uses this much CPU time (0: never)")

// startWatchdog detects two mistakes that stop the fake clock: a busy loop, and a wait for something outside the bubble. If it finds one, it
// prints an explanation and exits the process. It must be called outside the synctest bubble.
func startWatchdog() (stop func()) {
	done := make(chan struct{})
	go func() {
		start, previous := cpuTime(), ""
		for {
			select {
			case <-done:
				return
			case <-time.After(200 * time.Millisecond):
			}
			busy, blocked, _ := inspectBubble()
			switch {
			case busy == "" && blocked != "" && blocked == previous:
				exitWith("a goroutine waits forever%s. Create channels in constructors, not in package variables.", blocked)
			case *patience > 0 && cpuTime()-start > *patience:
				exitWith("your code is in a busy loop%s. Block on a channel or a sync.Cond instead. A closed channel never blocks.", busy)
			}
			previous = blocked
		}
	}()
	return func() { close(done) }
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
	if _, _, locked := inspectBubble(); locked != "" {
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

// inspectBubble looks in the synctest bubble for a busy goroutine, for one whose wait stops the fake clock, and for one that waits for a mutex of
// package _sync. Each result is " at FILE:LINE" if the goroutine is in the learner's code, " " if it is elsewhere, and "" if there is no such goroutine.
func inspectBubble() (busy, blocked, locked string) {
	stacks := make([]byte, 4<<20)
	size := runtime.Stack(stacks, true)
	if size == len(stacks) { // with thousands of goroutines, the busy one may be cut off
		busy = " "
	}
	for stack := range strings.SplitSeq(string(stacks[:size]), "\n\n") {
		state, _, _ := strings.Cut(stack, "\n")
		if !strings.Contains(state, "synctest bubble") {
			continue
		}
		place := " "
		for _, frame := range learnerFrame.FindAllStringSubmatch(stack, -1) {
			if place == " " && !strings.Contains(frame[1], "_test.go") {
				place = " at " + frame[1]
			}
		}
		switch {
		case strings.Contains(state, "(durable)"):
			if strings.Contains(stack, "(*waiters).await") {
				locked = max(locked, place)
			}
		case blockedState.MatchString(state):
			blocked = max(blocked, place)
		default:
			busy = max(busy, place)
		}
	}
	return busy, blocked, locked
}
