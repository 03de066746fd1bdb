package objects

import (
	"fmt"
	"slices"
	"testing"
)

func TestWritesKeepTheirOrderAndSpreadAcrossTheirSecond(t *testing.T) {
	var got []string
	// Version 12 comes after version 11, but has an older timestamp. It must be moved to version 11's second, to keep the order.
	for _, w := range paced([]Write{{version: 9, second: 50}, {version: 12, second: 50}, {version: 11, second: 53}, {version: 20, second: 54}}) {
		got = append(got, fmt.Sprint(w.version, " at ", w.At))
	}
	if want := []string{"9 at 0s", "11 at 3s", "12 at 3.5s", "20 at 4s"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestLifecycleHasEveryStateInOrder(t *testing.T) {
	m, err := New(1, Measured)
	if err != nil {
		t.Fatal(err)
	}
	for i := range 20 {
		run, next := m.WithPod(i), map[bool]int{}
		for _, w := range run.Lifecycle() {
			if w.State != next[w.Pod] || w.Pod && next[false] == 0 {
				t.Fatalf("%s: %+v is out of order", run.Name(), w)
			}
			next[w.Pod]++
		}
		if next[false] != run.States() || next[true] != run.PodStates() {
			t.Errorf("%s: got %d run and %d pod states, want %d and %d", run.Name(), next[false], next[true], run.States(), run.PodStates())
		}
	}
}
