package main_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"
)

// A history records up to 64 overlapping calls of one object's methods, to test that they are linearizable: each call must seem to happen at
// one instant between its start and its return. S is the state of the object's model.
type history[S comparable] struct {
	s      *scenario
	random *rand.Rand

	mu      sync.Mutex
	log     []string
	open    []string  // the calls that have not returned
	settled int       // the position in the log before which no open call has taken effect
	calls   []call[S] // in the order of their returns
}

type call[S any] struct {
	start, end int // positions in the log
	effect     effect[S]
}

// An effect applies a call to the model, and reports whether the model gives the same result.
type effect[S any] func(*S) bool

// start calls f on a new goroutine, which overlaps with the next calls. f returns a description of its result.
func (h *history[S]) start(name string, f func() (string, effect[S])) {
	h.mu.Lock()
	start := len(h.log)
	h.log, h.open = append(h.log, "user: calls "+name), append(h.open, name)
	h.mu.Unlock()
	go func() {
		result, effect := f()
		h.mu.Lock()
		defer h.mu.Unlock()
		i := slices.Index(h.open, name)
		h.calls, h.open = append(h.calls, call[S]{max(start, h.settled), len(h.log), effect}), slices.Delete(h.open, i, i+1)
		h.log = append(h.log, name+" returns"+result)
	}()
	time.Sleep(1 + pick(h.random, 0, microseconds(h.random)))
}

// settle waits for the calls. Only those in mayWait can stay open, and only if the model agrees.
func (h *history[S]) settle(mayWait map[string]effect[S]) {
	time.Sleep(2 * polling)
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, name := range slices.Compact(slices.Clone(h.open)) {
		if mayWait[name] == nil {
			h.fail(h.log, name+" never returned.")
		}
		h.calls = append(h.calls, call[S]{len(h.log), len(h.log), mayWait[name]})
		h.log = append(h.log, name+" is still waiting")
	}
	h.settled = len(h.log)
}

// verify searches for an order of the calls in which the model gives the same results.
func (h *history[S]) verify(advice string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	type position struct {
		state   S
		applied uint64 // one bit for each call
	}
	seen, explained := map[position]bool{}, 0
	var search func(p position, first int)
	search = func(p position, first int) {
		for p.applied&(1<<first) != 0 {
			first++
		}
		seen[p], explained = true, max(explained, first)
		for i := first; i < len(h.calls) && explained < len(h.calls); i++ {
			next := position{p.state, p.applied | 1<<i}
			if next != p && h.calls[i].start <= h.calls[first].end && h.calls[i].effect(&next.state) && !seen[next] {
				search(next, first)
			}
		}
	}
	if search(position{}, 0); explained < len(h.calls) {
		end := h.calls[explained].end
		h.fail(h.log[:end+1], fmt.Sprintf("%s, which no order of these overlapping calls explains. %s", h.log[end], advice))
	}
}

func (h *history[S]) fail(log []string, problem string) {
	for _, line := range log {
		h.s.Printf("%s", line)
	}
	h.s.requiref(false, "%s", problem)
}
