package simulation

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"
)

// A history fakes the faults and user actions of a failing plan, and counts how often Shrink replays it.
type history struct {
	fired []string
	first map[string]time.Duration
	plays int
}

// newHistory fakes a simulation of n runs. For each run, it records the creation and then four or five faults, all one second apart.
func newHistory(n int) *history {
	h := &history{first: map[string]time.Duration{}}
	for i := range n {
		h.happens(fmt.Sprintf("user run: blue/run-%d", i))
		for kind := range 9 {
			if (i+kind)%2 == 0 {
				h.happens(fmt.Sprintf("fault %d: millrace-0.1 patch taskruns/blue/run-%d/status #1", kind, i))
			}
		}
	}
	return h
}

func (h *history) happens(name string) {
	h.fired = append(h.fired, name)
	h.first[name] = time.Duration(len(h.first)) * time.Second
}

func (h *history) result() *Result {
	r := &Result{Fired: h.fired, FirstFired: h.first}
	for _, name := range h.fired {
		if run, ok := strings.CutPrefix(name, "user run: "); ok {
			r.Lines = append(r.Lines, Line{Run: run})
		}
	}
	return r
}

func (h *history) breaksIf(these ...string) Reproducer {
	return func(plans []Plan) (int, []string) {
		for i, p := range plans {
			h.plays++
			if !slices.ContainsFunc(these, func(name string) bool { return !p.Only[name] }) {
				return i, slices.Sorted(maps.Keys(p.Only))
			}
		}
		return -1, nil
	}
}

func TestShrinkKeepsOnlyFaultsNeededToReproduceTheFailure(t *testing.T) {
	for name, matters := range map[string][]string{
		"one run and its fault":                {"user run: blue/run-31", "fault 7: millrace-0.1 patch taskruns/blue/run-31/status #1"},
		"two runs, one named by the violation": {"user run: blue/run-3", "user run: blue/run-31", "fault 1: millrace-0.1 patch taskruns/blue/run-3/status #1"},
		"no fault needed":                      {},
		"three runs and three faults": {
			"user run: blue/run-30", "user run: blue/run-31", "user run: blue/run-32",
			"fault 0: millrace-0.1 patch taskruns/blue/run-30/status #1", "fault 1: millrace-0.1 patch taskruns/blue/run-31/status #1",
			"fault 2: millrace-0.1 patch taskruns/blue/run-32/status #1",
		},
	} {
		h := newHistory(60) // 330 faults and user actions
		violation := Violation{Invariant: "I3", At: h.first["user run: blue/run-40"], Message: "blue/run-31-pod is made again"}
		smallest := Shrink(t.Context(), h.result(), violation, h.breaksIf(matters...))
		if got := slices.Sorted(maps.Keys(smallest.Only)); !slices.Equal(got, slices.Sorted(slices.Values(matters))) {
			t.Errorf("%s: wrong plan after %d replays: %q", name, h.plays, got)
		}
		if h.plays > 120 {
			t.Errorf("%s: got %d replays, want at most 120", name, h.plays)
		}
	}
}

func TestShrinkRemovesFaultsThatAreNotTriggeredDuringReplay(t *testing.T) {
	h := newHistory(60)
	needed := "user run: blue/run-5"
	breaks := h.breaksIf(needed)
	violation := Violation{Invariant: "I9", At: time.Hour, Message: "left running"}
	smallest := Shrink(t.Context(), h.result(), violation, func(plans []Plan) (int, []string) {
		first, _ := breaks(plans)
		return first, []string{needed} // no other fault fires in the reduced plan
	})
	if len(smallest.Only) != 1 || h.plays > 10 {
		t.Errorf("got %d replays and %d remaining faults, want at most 10 and exactly 1", h.plays, len(smallest.Only))
	}
}

func TestShrinkReturnsSmallestFailingPlanSoFarWhenCancelled(t *testing.T) {
	h := newHistory(60)
	ctx, cancel := context.WithCancel(t.Context())
	breaks := h.breaksIf("user run: blue/run-5")
	violation := Violation{Invariant: "I9", At: time.Hour, Message: "left running"}
	smallest := Shrink(ctx, h.result(), violation, func(plans []Plan) (int, []string) {
		if h.plays > 4 {
			cancel()
		}
		return breaks(plans)
	})
	if n := len(smallest.Only); n == 1 || n >= len(h.fired) || !smallest.Only["user run: blue/run-5"] {
		t.Errorf("%d of %d faults remain, want a partly minimized plan that still fails", n, len(h.fired))
	}
}

func TestSearchForRunNameDoesNotMatchAnotherRunWithTheSamePrefix(t *testing.T) {
	for text, want := range map[string]bool{
		"blue/run-3 has not ended":                           true,
		"blue/run-3: step-only had ended":                    true,
		"blue/run-3-pod is made for no run":                  true,
		"429: millrace-0.1 create pods/blue/run-3-pod #1":    true,
		"429: millrace-0.1 patch taskruns/blue/run-3/status": true,
		"blue/run-31 has not ended":                          false,
		"blue/run-31 and blue/run-3":                         true,
		"green/run-3 has not ended":                          false,
		"nothing":                                            false,
	} {
		if namesRun(text, "blue/run-3") != want {
			t.Errorf("%q names blue/run-3: %t", text, !want)
		}
	}
}
