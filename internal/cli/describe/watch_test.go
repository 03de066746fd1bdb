package describe

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"millrace/crds"
	"millrace/test/util/golden"
	"millrace/test/util/require"
)

// watch runs `describe --watch` on the PipelineRun "run". Between polls, watch advances the clock 10s and calls the next function in events.
func (c *fakeCluster) watch(opts Options, screen Screen, events ...func()) (out, errOut string, err error) {
	client := newClient(c.store(), DefaultLogLines)
	var stdout, stderr strings.Builder
	polls := 0
	w := &watcher{client: client, opts: opts, screen: screen, out: &stdout, errOut: &stderr, display: display{out: &stdout}}
	w.now = func() time.Time { return at(10 * polls).Time }
	w.sleep = func(context.Context, time.Duration) error {
		if polls++; polls > len(events) {
			return context.Canceled
		}
		events[polls-1]()
		c.store()
		return nil
	}
	err = w.run(c.t.Context(), Target{Namespace: "ci", Name: "run"})
	return stdout.String(), stderr.String(), err
}

// progressing returns a cluster with a running PipelineRun, and the updates that complete it. One update is a no-op.
func progressing(t *testing.T) (*fakeCluster, []func()) {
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

// outage returns callbacks to run one per poll. The first makes every TaskRun list request fail. The last ends the outage, after the given number of polls.
func (c *fakeCluster) outage(polls int) []func() {
	var restore func()
	events := slices.Repeat([]func(){func() {}}, polls)
	events[0] = func() { restore = c.Fail("/taskruns$", apierrors.NewServiceUnavailable("restarting")) }
	return append(events, func() { restore() })
}

func TestWatchPrintsChangesAndThenASummaryWhenOutputIsNotATerminal(t *testing.T) {
	c, events := progressing(t)
	out, _, err := c.watch(Options{Width: 90}, nil, events...)
	if _, logRequests := c.takeRequests(); err != nil || len(logRequests) != 1 {
		t.Errorf("got %v and %d log requests, want one", err, len(logRequests))
	}
	golden.Compare(t, "testdata/watch.txt", out)
	if out, _, err := c.watch(Options{Width: 90}, nil); err != nil || out != c.text("run", 100) {
		t.Errorf("a completed run: got %v and\n%s", err, out)
	}
}

func TestWatchPrintsOneJSONLinePerChange(t *testing.T) {
	c, events := progressing(t)
	out, _, err := c.watch(Options{Format: "json"}, nil, events...)
	var got []string
	for line := range strings.Lines(out) {
		var s Summary
		require.NoError(t, json.Unmarshal([]byte(line), &s))
		got = append(got, fmt.Sprint(s.Tasks[5].State, " ", s.Done))
	}
	if want := []string{"starting false", "running false", "failed false", "failed true"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q and %v, want %q", got, err, want)
	}
}

// splitScreens returns the frames that out draws on the alternate screen, and the text that remains on the main screen.
func splitScreens(t *testing.T, out string) (frames []string, main string) {
	t.Helper()
	for {
		before, rest, entered := strings.Cut(out, "\x1b[?1049h")
		if main += before; !entered {
			break
		}
		alternate, after, left := strings.Cut(rest, "\x1b[?1049l")
		if out = after; !left {
			t.Fatalf("the terminal stays on the alternate screen: %q", rest)
		}
		for _, frame := range strings.Split(alternate, "\x1b[H")[1:] {
			frame, erased := strings.CutSuffix(frame, "\x1b[J")
			if !erased || strings.Count(frame, "\x1b[2K") != strings.Count(frame, "\n") {
				t.Errorf("the frame does not erase the previous one line by line: %q", frame)
			}
			frames = append(frames, strings.ReplaceAll(frame, "\x1b[2K", ""))
		}
	}
	if text := main + strings.Join(frames, ""); strings.Contains(text, "\x1b") {
		t.Errorf("unexpected control sequence in %q", text)
	}
	return frames, main
}

func TestWatchRedrawsInPlaceOnASmallTerminal(t *testing.T) {
	for _, width := range []int{40, 90} {
		const height = 9
		c, events := progressing(t)
		out, _, err := c.watch(Options{}, func() (int, int) { return width, height }, events...)
		frames, main := splitScreens(t, out)
		if err != nil || len(frames) != 4 {
			t.Fatalf("got %d frames and %v", len(frames), err)
		}
		for _, frame := range frames {
			if strings.Count(frame, "\n") >= height || !strings.Contains(frame, "─ f ") {
				t.Errorf("this frame must fit and show task f:\n%s", frame)
			}
		}
		if width == 90 && (main != c.text("run", 100) || !strings.Contains(frames[1], "not shown: 5 succeeded")) {
			t.Errorf("got the frames\n%s\nand then\n%s", strings.Join(frames, "\n"), main)
		}
	}
}

func TestWatchOfATallRunLeavesOnlyItsLastFrameOnTheMainScreen(t *testing.T) {
	for want, last := range map[string]func(*fakeCluster){
		"context canceled": func(*fakeCluster) {},
		"PipelineRun ci/run was deleted before it completed": func(c *fakeCluster) { clear(c.objects) },
	} {
		c := newCluster(t)
		p := c.pipelineRun("run", `{}`)
		for i := range 24 {
			name := fmt.Sprint("t", i+1)
			p.Status.PipelineSpec.Tasks = append(p.Status.PipelineSpec.Tasks, crds.PipelineTask{Name: name})
			p.custom(name, 0)
		}
		out, _, err := c.watch(Options{}, func() (int, int) { return 80, 24 }, func() {}, func() {}, func() { last(c) })
		frames, main := splitScreens(t, out)
		if fmt.Sprint(err) != want || len(frames) < 3 || main != frames[len(frames)-1] || strings.Count(main, "\n") != 23 {
			t.Errorf("got %v, want %s; after %d frames, the main screen has\n%s", err, want, len(frames), main)
		}
	}
}

func TestWatchReportsAnOutageOnTheMainScreen(t *testing.T) {
	c, events := progressing(t)
	out, errOut, err := c.watch(Options{}, func() (int, int) { return 90, 24 }, append(c.outage(1), events...)...)
	if _, main := splitScreens(t, out); err != nil || strings.Count(out, "\x1b[?1049l") != 2 || main != c.text("run", 100) || errOut == "" {
		t.Errorf("got %v, %q and %q", err, errOut, out)
	}
}

func TestWatchOfACompletedRunStaysOnTheMainScreen(t *testing.T) {
	c := scenario(t, "failed")
	if out, _, err := c.watch(Options{}, func() (int, int) { return 90, 24 }); err != nil || out != c.text("run", 100) {
		t.Errorf("got %v and %q", err, out)
	}
}

func TestWatchRetriesDuringAShortAPIOutage(t *testing.T) {
	c, events := progressing(t)
	out, errOut, err := c.watch(Options{}, nil, append(c.outage(2), events...)...)
	if err != nil || errOut != "millrace: list taskruns in namespace ci: restarting; retrying\n" || !strings.Contains(out, "failed after 35s") {
		t.Errorf("got %v, %q and\n%s", err, errOut, out)
	}

	c, _ = progressing(t)
	if _, _, err := c.watch(Options{}, nil, c.outage(40)...); !apierrors.IsServiceUnavailable(err) {
		t.Errorf("an outage of 400 s: got %v, want the server's 503", err)
	}
}

func TestWatchEndsWhenTheRunIsDeletedOrReplaced(t *testing.T) {
	for _, change := range []func(*fakeCluster){
		func(c *fakeCluster) { clear(c.objects) },
		func(c *fakeCluster) { c.objects["pipelineruns"][0].SetUID("new") },
	} {
		c, _ := progressing(t)
		if _, _, err := c.watch(Options{}, nil, func() { change(c) }); fmt.Sprint(err) != "PipelineRun ci/run was deleted before it completed" {
			t.Errorf("got %v, want an error that the run was deleted", err)
		}
	}
}
