package main_test

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"runtime"
	"strings"
	"time"
)

var patience = flag.Duration("patience", 0, "report a busy loop if a check takes this long in real time (0: never)")

// startWatchdog detects two mistakes that stop the fake clock: a busy loop, and blocking while holding a mutex. If it finds one, it
// prints an explanation and exits the process. It must be called outside the synctest bubble.
func startWatchdog() (stop func()) {
	done := make(chan struct{})
	go func() {
		start, previous := time.Now(), ""
		for {
			select {
			case <-done:
				return
			case <-time.After(200 * time.Millisecond):
			}
			busy, locked := inspectBubble()
			switch {
			case busy == "" && locked != "" && locked == previous:
				exitWith("a goroutine waits forever for a mutex%s. Unlock it on every path, and before you call a handler, sleep or wait.", locked)
			case *patience > 0 && time.Since(start) > *patience:
				exitWith("your code is in a busy loop%s. Block on a channel or a sync.Cond instead. A closed channel never blocks.", busy)
			}
			previous = locked
		}
	}()
	return func() { close(done) }
}

func exitWith(problem, place string) {
	_, _ = fmt.Fprintf(os.Stdout, "problem: "+problem+"\n", strings.TrimRight(place, " "))
	os.Exit(1)
}

var learnerFrame = regexp.MustCompile(`exercises/program/(\w+\.go:\d+)`)

// inspectBubble looks in the synctest bubble for a busy goroutine and for one that waits for a mutex. Each result is " at FILE:LINE" if the
// goroutine is in the learner's code, " " if it is elsewhere, and "" if there is no such goroutine.
func inspectBubble() (busy, locked string) {
	stacks := make([]byte, 4<<20)
	for stack := range strings.SplitSeq(string(stacks[:runtime.Stack(stacks, true)]), "\n\n") {
		state, _, _ := strings.Cut(stack, "\n")
		if !strings.Contains(state, "synctest bubble") || strings.Contains(state, "(durable)") {
			continue
		}
		place := " "
		for _, frame := range learnerFrame.FindAllStringSubmatch(stack, -1) {
			if place == " " && !strings.Contains(frame[1], "_test.go") {
				place = " at " + frame[1]
			}
		}
		if strings.Contains(state, "Mutex.") {
			locked = max(locked, place)
		} else {
			busy = max(busy, place)
		}
	}
	return busy, locked
}
