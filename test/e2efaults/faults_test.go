//go:build e2e

package e2efaults

import (
	"context"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// A scenario injects a fault that the controller must recover from. Most scenarios end by calling checkRecovery.
type scenario struct {
	name string
	// numbers identifies the scenario's faults in the numbered list in test/simulation/README.md.
	numbers []int
	try     func(*testEnv)
	// alone marks a scenario that disrupts the whole cluster, so no other may run at the same time.
	alone bool
	// long marks a slow scenario. Slow scenarios start first, to shorten the suite.
	long bool
}

func scenarios() []scenario {
	return slices.Concat(watches(), lists(), responses(), connections(), writes(), crashes(), pipelines(), staleness(), leases(),
		permissions(), pods(), webhooks(), certificates(), objects(), processes(), clocks(), plans(), wholeCluster())
}

var (
	list     = flag.Bool("list", false, "print the scenarios and their fault numbers without running them")
	parallel = flag.Int("at-once", 12, "maximum number of scenarios to run in parallel")

	passed, failed atomic.Int32
	printing       sync.Mutex
)

func TestMain(m *testing.M) {
	flag.Parse()
	if *list {
		fmt.Print(table())
		return
	}
	code := m.Run()
	fmt.Printf("scenarios=%d passed=%d failed=%d\n", passed.Load()+failed.Load(), passed.Load(), failed.Load())
	os.Exit(code)
}

// table returns the output of -list: each scenario's name and fault numbers.
func table() string {
	var text strings.Builder
	for _, sc := range scenarios() {
		numbers := strings.Trim(strings.ReplaceAll(fmt.Sprint(sc.numbers), " ", ", "), "[]")
		fmt.Fprintf(&text, "%-56s %s\n", sc.name, numbers)
	}
	return text.String()
}

func TestScenarioListMatchesGoldenFile(t *testing.T) {
	const golden = "testdata/scenarios.txt"
	if os.Getenv("UPDATE") == "1" {
		if err := os.WriteFile(golden, []byte(table()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(golden)
	if err != nil || string(want) != table() {
		t.Errorf("%s differs from the output of -list (%v); UPDATE=1 rewrites it", golden, err)
	}
	if n := len(scenarios()); n < 40 {
		t.Errorf("got %d scenarios, want at least 40", n)
	}
}

func TestFaultsDoNotLoseOrDuplicateRuns(t *testing.T) {
	c := startCluster(t)
	// Run the cluster-wide scenarios first. go test does not start the parallel subtests until these have finished.
	alone, together := split(scenarios(), func(sc scenario) bool { return sc.alone })
	for _, sc := range alone {
		t.Run(sc.name, func(t *testing.T) { try(t, c, sc) })
	}
	long, short := split(together, func(sc scenario) bool { return sc.long })
	semaphore := newSemaphore(*parallel)
	for _, sc := range slices.Concat(long, short) {
		t.Run(sc.name, func(t *testing.T) {
			leave := semaphore.queue()
			t.Parallel()
			defer leave()()
			try(t, c, sc)
		})
	}
}

// startCluster connects to the cluster, and records its pods until the test ends.
func startCluster(t *testing.T) *cluster {
	t.Helper()
	c, err := newCluster()
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(context.Background())
	var looks sync.WaitGroup
	looks.Go(func() { c.podRecorder.run(ctx) })
	t.Cleanup(func() {
		stop()
		looks.Wait()
	})
	return c
}

func try(t *testing.T, c *cluster, sc scenario) {
	t.Helper()
	begun := time.Now()
	s := (*testEnv)(nil)
	t.Cleanup(func() { progress(sc, begun, s, t.Failed()) })
	s = newTestEnv(t, c, sc.name)
	sc.try(s)
}

func split(all []scenario, is func(scenario) bool) (those, others []scenario) {
	for _, sc := range all {
		if is(sc) {
			those = append(those, sc)
		} else {
			others = append(others, sc)
		}
	}
	return those, others
}

// A semaphore limits parallel scenarios and admits them in FIFO order, because go test resumes parallel subtests
// in any order.
type semaphore struct {
	free chan struct{}
	next chan struct{} // closed when the last queued caller has acquired its slot
}

func newSemaphore(n int) *semaphore {
	p := &semaphore{free: make(chan struct{}, n), next: make(chan struct{})}
	close(p.next)
	return p
}

// queue reserves the caller's place in the semaphore's FIFO order, and is not safe for concurrent use. The returned
// function blocks until it acquires a slot, and then returns a function that releases the slot.
func (p *semaphore) queue() (take func() (leave func())) {
	mine, next := p.next, make(chan struct{})
	p.next = next
	return func() func() {
		<-mine
		p.free <- struct{}{}
		close(next)
		return func() { <-p.free }
	}
}

// progress counts a completed scenario and prints its result.
func progress(sc scenario, begun time.Time, s *testEnv, fails bool) {
	printing.Lock()
	defer printing.Unlock()
	verdict := "PASS"
	if passed.Add(1); fails {
		passed.Add(-1)
		failed.Add(1)
		verdict = "FAIL"
		if s != nil {
			verdict += "  " + s.failed + "  (" + s.dir + "/timeline.txt)"
		}
	}
	fmt.Printf("%-56s %6.1f s  %s\n", sc.name, time.Since(begun).Seconds(), verdict)
}
