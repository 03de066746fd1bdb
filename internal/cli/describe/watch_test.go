package describe

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// watch runs `describe --watch` on the PipelineRun "run". Between polls, watch advances the clock 10s and calls the next function in events.
func (c *cluster) watch(opts Options, screen Screen, events ...func()) (out, errOut string, err error) {
	client, err := newClient(c.config, DefaultLogLines)
	if err != nil {
		c.t.Fatal(err)
	}
	var stdout, stderr strings.Builder
	polls := 0
	w := &watcher{client: client, opts: opts, screen: screen, out: &stdout, errOut: &stderr, now: func() time.Time { return at(10 * polls).Time }}
	w.sleep = func(context.Context, time.Duration) error {
		c.mu.Lock()
		defer c.mu.Unlock()
		if polls++; polls > len(events) {
			return context.Canceled
		}
		events[polls-1]()
		return nil
	}
	err = w.run(c.t.Context(), Target{Namespace: "ci", Name: "run"})
	return stdout.String(), stderr.String(), err
}

// progressing returns a cluster with a running PipelineRun, and the updates that complete it. One update is a no-op.
func progressing(t *testing.T) (*cluster, []func()) {
	t.Helper()
	c := newCluster(t)
	p := c.pipelineRun("run", `{tasks: [{name: a}, {name: b}, {name: c}, {name: d}, {name: e}, {name: f}], finally: [{name: last}]}`)
	for _, name := range []string{"a", "b", "c", "d", "e"} {
		p.task(name, 0).scheduled(0).ran(0, 0, 0)
	}
	f := p.task("f", 0).scheduled(0)
	var last *taskFixture
	return c, []func(){
		func() { f.running(5) },
		func() {},
		func() { f.ran(5, 25, 1); last = p.task("last", 25).scheduled(25) },
		func() { last.ran(32, 35, 0); p.complete(35, "False", "Failed", "") },
	}
}

func TestWatchPrintsChangesAndThenASummaryWhenOutputIsNotATerminal(t *testing.T) {
	c, events := progressing(t)
	out, _, err := c.watch(Options{Width: 90}, nil, events...)
	if err != nil || len(c.logRequests) != 1 {
		t.Errorf("got %v and %d log requests, want one", err, len(c.logRequests))
	}
	compareGolden(t, "watch.txt", out)
	if out, _, err := c.watch(Options{Width: 90}, nil); err != nil || out != c.text("run", 100) {
		t.Errorf("a completed run: got %v and\n%s", err, out)
	}
}

func TestWatchPrintsOneJSONLinePerChange(t *testing.T) {
	c, events := progressing(t)
	out, _, err := c.watch(Options{JSON: true}, nil, events...)
	var got []string
	for line := range strings.Lines(out) {
		var s Summary
		if err := json.Unmarshal([]byte(line), &s); err != nil {
			t.Fatal(err)
		}
		got = append(got, fmt.Sprint(s.Tasks[5].State, " ", s.Done))
	}
	if want := []string{"starting false", "running false", "failed false", "failed true"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q and %v, want %q", got, err, want)
	}
}

func TestWatchRedrawsInPlaceOnASmallTerminal(t *testing.T) {
	for _, width := range []int{40, 90} {
		const height = 9
		c, events := progressing(t)
		out, _, err := c.watch(Options{}, func() (int, int) { return width, height }, events...)
		erase := regexp.MustCompile("\r\x1b\\[(\\d+)A\x1b\\[J")
		frames, moves := erase.Split(out, -1), erase.FindAllStringSubmatch(out, -1)
		if err != nil || len(frames) != 5 {
			t.Fatalf("got %d frames and %v", len(frames), err)
		}
		for i, move := range moves {
			if n := strings.Count(frames[i], "\n"); n >= height || move[1] != strconv.Itoa(n) || !strings.Contains(frames[i], "─ f ") {
				t.Errorf("the cursor moves up %s lines after this frame, which must fit and show task f:\n%s", move[1], frames[i])
			}
		}
		if width == 90 && (frames[4] != c.text("run", 100) || !strings.Contains(frames[1], "not shown: 5 succeeded")) {
			t.Errorf("got the frames\n%s", strings.Join(frames, "\n"))
		}
	}
}

func TestWatchRetriesDuringAShortAPIOutage(t *testing.T) {
	c, events := progressing(t)
	outage := []func(){func() { c.errors["taskruns"] = apierrors.NewServiceUnavailable("restarting") }, func() {}, func() { clear(c.errors) }}
	out, errOut, err := c.watch(Options{}, nil, append(outage, events...)...)
	if err != nil || errOut != "millrace: list taskruns in namespace ci: restarting; retrying\n" || !strings.Contains(out, "failed after 35s") {
		t.Errorf("got %v, %q and\n%s", err, errOut, out)
	}

	c, _ = progressing(t)
	if _, _, err := c.watch(Options{}, nil, slices.Repeat(outage[:1], 40)...); !apierrors.IsServiceUnavailable(err) {
		t.Errorf("an outage of 400 s: got %v", err)
	}
}

func TestWatchEndsWhenTheRunIsDeletedOrReplaced(t *testing.T) {
	for _, change := range []func(*cluster){
		func(c *cluster) { clear(c.objects) },
		func(c *cluster) { c.objects["pipelineruns"][0].SetUID("new") },
	} {
		c, _ := progressing(t)
		if _, _, err := c.watch(Options{}, nil, func() { change(c) }); fmt.Sprint(err) != "PipelineRun ci/run was deleted before it completed" {
			t.Errorf("got %v", err)
		}
	}
}
