package logs

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/util/require"
)

// A fakeLog is a container log whose streams can be made to fail partway through.
type fakeLog struct {
	lines []string // each prefixed with a timestamp
	// drops lists how successive streams fail. Once the list is used up, streams deliver the whole log.
	drops []streamDrop
	// waitForLine blocks until the container has printed n lines, or returns false if it exits first. If this field is nil, reads never wait.
	waitForLine func(ctx context.Context, n int) bool
}

type streamDrop struct {
	after int // bytes delivered before the error; 0 makes opening the stream fail
	with  error
}

var errReset = errors.New("connection reset by peer")

func (p *fakeLog) open(ctx context.Context, of Part) (io.ReadCloser, error) {
	end := streamDrop{1 << 30, io.EOF}
	if len(p.drops) > 0 {
		end, p.drops = p.drops[0], p.drops[1:]
	}
	if end.after == 0 {
		return nil, end.with
	}
	printed := func(n int) bool { return !of.Follow || p.waitForLine == nil || p.waitForLine(ctx, n) }
	return io.NopCloser(&fakeStream{fakeLog: p, printed: printed, ctxErr: ctx.Err, since: of.Since, end: end}), nil
}

type fakeStream struct {
	*fakeLog

	printed func(n int) bool // waits until the container has printed n lines
	ctxErr  func() error     // returns the error of the reader's context
	since   time.Time
	end     streamDrop
	line    int
	rest    string
}

func (p *fakeStream) Read(into []byte) (int, error) {
	for p.rest == "" {
		if p.line == len(p.lines) || !p.printed(p.line+1) {
			return 0, cmp.Or(p.ctxErr(), io.EOF)
		}
		line := p.lines[p.line]
		p.line++
		if stamp, _, _ := strings.Cut(line, " "); p.since.IsZero() || !timeOf(stamp).Before(p.since) {
			p.rest = line
		}
	}
	if p.end.after == 0 {
		return 0, p.end.with
	}
	n := copy(into, p.rest[:min(len(p.rest), p.end.after)])
	p.rest, p.end.after = p.rest[n:], p.end.after-n
	return n, nil
}

func timeOf(stamp string) time.Time {
	at, err := time.Parse(time.RFC3339Nano, stamp)
	if err != nil {
		panic(err)
	}
	return at
}

func stamped(at time.Time, text string) string {
	return at.UTC().Format("2006-01-02T15:04:05.000000000Z07:00") + " " + text + "\n"
}

// numberedLog returns a log that prints "line 1", "line 2" and so on, at the given interval.
func numberedLog(lines int, every time.Duration) *fakeLog {
	begun := time.Now()
	p := &fakeLog{waitForLine: func(ctx context.Context, n int) bool {
		select {
		case <-time.After(time.Until(begun.Add(time.Duration(n-1) * every))):
			return true
		case <-ctx.Done():
			return false
		}
	}}
	for i := range lines {
		p.lines = append(p.lines, stamped(begun.Add(time.Duration(i)*every), fmt.Sprint("line ", i+1)))
	}
	return p
}

// wantNumberedLines checks that the output has each numbered line under label exactly once and in order.
func wantNumberedLines(t *testing.T, printed, label string, lines int) {
	t.Helper()
	var got, want []string
	for line := range strings.Lines(printed) {
		if strings.HasPrefix(line, "["+label+"]") {
			got = append(got, line)
		}
	}
	for i := range lines {
		want = append(want, fmt.Sprintf("[%s] line %d\n", label, i+1))
	}
	if !slices.Equal(got, want) {
		t.Errorf("unexpected lines for %s:\n%s", label, strings.Join(got, ""))
	}
}

// follow streams the logs of the run ci/build while scenario executes, and returns the output.
func follow(t *testing.T, s *fakeCluster, cfg Config, scenario func()) (printed string, err error) {
	t.Helper()
	var out bytes.Buffer
	var reading sync.WaitGroup
	cfg.Follow = true
	reading.Go(func() {
		err = Print(t.Context(), s, build, cfg, &out)
	})
	scenario()
	reading.Wait()
	return out.String(), err
}

// followed is like follow, and fails the test if Print returns an error.
func followed(t *testing.T, s *fakeCluster, cfg Config, scenario func()) string {
	t.Helper()
	printed, err := follow(t, s, cfg, scenario)
	require.NoError(t, err)
	return printed
}

func (s *fakeCluster) succeed(name string, steps ...string) {
	s.change(func() {
		s.taskRuns[name] = withCondition(withTerminated(run(name, steps...), steps...), corev1.ConditionTrue, "Succeeded", "")
	})
}

// Despite dropped connections and an API outage, each log line and the outage notice must be printed exactly once.
func TestDroppedLogResumesWithoutDuplicates(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFakeCluster()
		s.taskRuns["build"] = run("build", "s")
		log := numberedLog(200, 300*time.Millisecond)
		log.drops = []streamDrop{{1234, io.ErrUnexpectedEOF}, {0, errReset}, {0, errReset},
			{0, apierrors.NewInternalError(errReset)}, {7, errReset}, {2000, errReset}}
		s.fakeLogs["build-pod/step-s"] = log
		printed := followed(t, s, Config{}, func() {
			time.Sleep(70 * time.Second)
			s.succeed("build", "s")
		})
		wantNumberedLines(t, printed, "s", 200)
		if strings.Count(printed, "\n-- no response from the API server; retrying for up to 5m (connection reset by peer)\n") != 1 {
			t.Errorf("want exactly one outage notice:\n%s", printed)
		}
	})
}

// stdout and stderr are timestamped separately, so a line can be older than the one before it. Resuming must not skip it.
func TestOutOfOrderLineIsNotLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFakeCluster()
		six := time.Date(2026, 1, 2, 3, 4, 6, 0, time.UTC)
		first := stamped(six.Add(time.Microsecond), "line 1")
		late, next := stamped(six.Add(-time.Microsecond), "line 2"), stamped(six.Add(time.Second), "line 3")
		s.fakeLogs["build-pod/step-s"] = &fakeLog{lines: []string{first, late, next}, drops: []streamDrop{{len(first), errReset}}}
		s.succeed("build", "s")
		wantNumberedLines(t, printed(t, s, Config{Follow: true}), "s", 3)
	})
}

// EOF does not prove that the step has finished: an API server that shuts down gracefully also closes the stream cleanly.
func TestLogResumesAfterEarlyEOF(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFakeCluster()
		s.taskRuns["build"] = run("build", "s", "after")
		log := numberedLog(50, time.Second)
		log.drops = []streamDrop{{100, io.EOF}, {100, io.EOF}, {900, io.EOF}}
		s.fakeLogs["build-pod/step-s"], s.fakeLogs["build-pod/step-after"] = log, numberedLog(3, 30*time.Second)
		printed := followed(t, s, Config{}, func() {
			time.Sleep(61 * time.Second)
			s.change(func() { s.taskRuns["build"] = withTerminated(run("build", "s", "after"), "s") })
			time.Sleep(time.Minute)
			s.succeed("build", "s", "after")
		})
		wantNumberedLines(t, printed, "s", 50)
		wantNumberedLines(t, printed, "after", 3)
		if strings.Index(printed, "[after]") < strings.LastIndex(printed, "[s]") {
			t.Errorf("the second step was printed before the first had finished:\n%s", printed)
		}
	})
}

// When a node is lost mid-step, the API server ends the log with a normal EOF. The user must be warned of missing output.
func TestLogIsReportedAsIncompleteIfTheNodeIsLostDuringAStep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFakeCluster()
		s.taskRuns["build"] = run("build", "s", "after")
		log := numberedLog(50, time.Second)
		log.drops = append([]streamDrop{{len(log.lines[0]) * 7, io.EOF}, {0, apierrors.NewInternalError(errReset)}},
			slices.Repeat([]streamDrop{{0, apierrors.NewNotFound(corev1.Resource("pods"), "build-pod")}}, 9)...)
		s.fakeLogs["build-pod/step-s"] = log
		printed, err := follow(t, s, Config{}, func() {
			time.Sleep(time.Minute)
			s.change(func() {
				s.taskRuns["build"] = withCondition(run("build", "s", "after"), corev1.ConditionFalse, "PodEvicted", "the pod was deleted")
			})
		})
		wantNumberedLines(t, printed, "s", 7)
		const want = "read the log of step s in TaskRun ci/build: output may be incomplete: pod build-pod is gone\n" +
			"read the log of step after in TaskRun ci/build: pod build-pod is gone"
		if err == nil || err.Error() != want {
			t.Errorf("%v\nwant\n%s", err, want)
		}
	})
}

// A proxy may close idle log streams immediately. The client must back off after at most two reconnects that return no new output.
func TestLogClientBacksOffIfStreamsKeepClosingWithoutOutput(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFakeCluster()
		s.taskRuns["build"] = run("build", "s")
		const often = 10 * time.Millisecond
		begun, log := time.Now(), numberedLog(6000, often)
		log.drops = slices.Repeat([]streamDrop{{1 << 30, io.EOF}}, 10_000)
		log.waitForLine = func(_ context.Context, n int) bool {
			if time.Since(begun) >= time.Duration(n-1)*often {
				return true
			}
			time.Sleep(often) // Simulate network latency.
			return false
		}
		s.fakeLogs["build-pod/step-s"] = log
		printed := followed(t, s, Config{}, func() {
			time.Sleep(time.Minute)
			s.change(func() {
				if asked := 10_000 - len(log.drops); asked > 2*60*2+2 {
					t.Errorf("asked %d times in a minute", asked)
				}
			})
			s.succeed("build", "s")
		})
		wantNumberedLines(t, printed, "s", 6000)
	})
}

// An unterminated last line is buffered until the step finishes. If the pod is deleted by then, the buffered text is printed.
// A warning about missing output follows, unless a second request had already confirmed the end of the log.
func TestPartialLineIsPrintedWhenPodIsDeleted(t *testing.T) {
	noPod := apierrors.NewNotFound(corev1.Resource("pods"), "build-pod")
	at := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	one, two := stamped(at, "one"), strings.TrimSuffix(stamped(at, "two"), "\n")
	for name, c := range map[string]struct {
		lines []string
		drops []streamDrop
		want  []string
		more  bool // whether to expect a warning that output may be missing
	}{
		"unterminated last line":   {[]string{one, two}, []streamDrop{{1000, io.EOF}, {1000, io.EOF}}, []string{"[s] one", "[s] two"}, false},
		"single unterminated line": {[]string{two}, []streamDrop{{1000, io.EOF}, {1000, io.EOF}}, []string{"[s] two"}, false},
		"there is no line":         {nil, []streamDrop{{1000, io.EOF}, {1000, io.EOF}}, []string{"-- TaskRun ci/build has no log: Succeeded"}, false},
		"dropped in the last line": {[]string{one, two}, []streamDrop{{len(one+two) - 1, errReset}},
			[]string{"[s] one", "[s] tw"}, true},
		"dropped in the last line, and then before it": {[]string{one, two}, []streamDrop{{len(one+two) - 1, errReset}, {len(one) - 1, errReset}},
			[]string{"[s] one", "-- no response from the API server; retrying for up to 5m (connection reset by peer)", "[s] tw"}, true},
		"dropped in the last line, and then sooner in it": {[]string{one, two}, []streamDrop{{len(one+two) - 1, errReset}, {len(one+two) - 2, errReset}},
			[]string{"[s] one", "-- no response from the API server; retrying for up to 5m (connection reset by peer)", "[s] tw"}, true},
		"dropped in a timestamp": {[]string{one, two}, []streamDrop{{len(one) + 9, errReset}},
			[]string{"[s] one"}, true},
		"EOF, then pod not found": {[]string{one, two}, []streamDrop{{1000, io.EOF}}, []string{"[s] one", "[s] two"}, true},
		"EOF, then more output":   {[]string{one, two}, []streamDrop{{len(one), io.EOF}, {1000, io.EOF}}, []string{"[s] one", "[s] two"}, true},
		"log removed before the pod": {[]string{one, two}, []streamDrop{{1000, errReset}, {0, apierrors.NewBadRequest("not available")}},
			[]string{"[s] one", "[s] two"}, true},
	} {
		for only, end := range map[string]func(*fakeCluster){
			"run completed": func(s *fakeCluster) { s.succeed("build", "s") },
			"step completed": func(s *fakeCluster) {
				s.change(func() { s.taskRuns["build"] = withTerminated(run("build", "s"), "s") })
			},
		} {
			t.Run(name+", "+only, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					s := newFakeCluster()
					s.taskRuns["build"] = run("build", "s")
					s.fakeLogs["build-pod/step-s"] = &fakeLog{lines: c.lines,
						drops: append(slices.Clone(c.drops), slices.Repeat([]streamDrop{{0, noPod}}, 9)...)}
					got, err := follow(t, s, Config{}, func() {
						time.Sleep(time.Minute)
						end(s)
						time.Sleep(time.Minute)
						s.succeed("build", "s")
					})
					if (err != nil) != c.more || c.more &&
						err.Error() != "read the log of step s in TaskRun ci/build: output may be incomplete: pod build-pod is gone" {
						t.Error(err)
					}
					wantLines(t, got+"--\n", append(c.want, "--")...)
				})
			})
		}
	}
}

func TestPartialLineIsPrintedWhenTheLogConnectionIsReset(t *testing.T) {
	at := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	s := newFakeCluster()
	s.taskRuns["build"] = run("build", "s")
	s.fakeLogs["build-pod/step-s"] = &fakeLog{lines: []string{stamped(at, "one"), stamped(at, "two")},
		drops: []streamDrop{{len(stamped(at, "one")+stamped(at, "two")) - 2, errReset}}}
	var out strings.Builder
	err := Print(t.Context(), s, build, Config{}, &out)
	if !errors.Is(err, errReset) {
		t.Error(err)
	}
	wantLines(t, out.String(), "[s] one", "[s] tw")
}

// pipelineOf stores the PipelineRun ci/build with the given running tasks, each of which has one step named "s".
func pipelineOf(s *fakeCluster, tasks ...string) {
	r := &crds.PipelineRun{}
	for _, name := range tasks {
		s.taskRuns["build-"+name] = run("build-"+name, "s")
		child := crds.ChildStatusReference{Kind: crds.KindTaskRun, Name: "build-" + name, PipelineTaskName: name}
		r.Status.ChildReferences = append(r.Status.ChildReferences, child)
	}
	s.pipelines["build"] = r
}

func TestUnreadableLogOfOneTaskDoesNotStopLogsOfOtherTasks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFakeCluster()
		pipelineOf(s, "left", "right")
		s.fakeLogs["build-left-pod/step-s"] = &fakeLog{drops: slices.Repeat([]streamDrop{{0, errReset}}, 1000)}
		s.fakeLogs["build-right-pod/step-s"] = numberedLog(600, time.Second)
		begun := time.Now()
		printed, err := follow(t, s, Config{}, func() {
			time.Sleep(11 * time.Minute)
			s.succeed("build-left", "s")
			s.succeed("build-right", "s")
			s.change(func() {
				over := *s.pipelines["build"]
				done(&over.Status.Conditions, corev1.ConditionTrue, "Succeeded", "")
				s.pipelines["build"] = &over
			})
		})
		wantNumberedLines(t, printed, "right : s", 600)
		if err == nil || err.Error() != "read the log of step s in TaskRun ci/build-left: gave up after 5m0s: connection reset by peer" {
			t.Error(err)
		}
		if took := time.Since(begun); took > 12*time.Minute {
			t.Errorf("it took %s", took)
		}
	})
}

func TestDroppedWatchIsRestarted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFakeCluster()
		pipelineOf(s)
		s.watchErrors = []error{errReset, apierrors.NewServiceUnavailable("it is started"), nil, apierrors.NewUnauthorized("it has expired")}
		printed := followed(t, s, Config{}, func() {
			time.Sleep(time.Minute)
			s.change(func() {
				pipelineOf(s, "late")
				s.fakeLogs["build-late-pod/step-s"] = numberedLog(3, 0)
			})
			time.Sleep(time.Minute)
			s.succeed("build-late", "s")
			s.change(func() {
				done(&s.pipelines["build"].Status.Conditions, corev1.ConditionTrue, "Succeeded", "")
			})
		})
		wantNumberedLines(t, printed, "late : s", 3)
	})
}

// hanging returns a log whose stream blocks without output until it is cancelled.
func hanging() *fakeLog {
	return &fakeLog{lines: []string{stamped(time.Now(), "")}, waitForLine: func(ctx context.Context, _ int) bool {
		<-ctx.Done()
		return false
	}}
}

func TestForbiddenErrorStopsAllLogStreams(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFakeCluster()
		pipelineOf(s, "left", "right")
		_, forbidden := forbiddenLogs{}.Log(t.Context(), types.NamespacedName{}, "", Part{})
		s.fakeLogs["build-left-pod/step-s"], s.fakeLogs["build-right-pod/step-s"] = hanging(), &fakeLog{drops: []streamDrop{{0, forbidden}}}
		if _, err := follow(t, s, Config{}, func() {}); !apierrors.IsForbidden(err) || strings.Count(err.Error(), "forbidden") != 1 {
			t.Error(err)
		}
	})
}

// brokenWriter fails every write, like a closed pipe.
type brokenWriter struct{}

var errBrokenPipe = errors.New("broken pipe")

func (brokenWriter) Write([]byte) (int, error) { return 0, errBrokenPipe }

func TestWriteErrorStopsAllStreams(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFakeCluster()
		pipelineOf(s, "left", "right")
		s.fakeLogs["build-left-pod/step-s"], s.fakeLogs["build-right-pod/step-s"] = hanging(), numberedLog(3, time.Second)
		err := Print(t.Context(), s, build, Config{Follow: true}, brokenWriter{})
		if !errors.Is(err, errBrokenPipe) {
			t.Error(err)
		}
	})
}

// The test sidecar restarts once, which closes its log stream, and keeps running after the steps have finished.
func TestSidecarsStreamAlongsideSteps(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFakeCluster()
		with := func(steps ...string) *crds.TaskRun {
			r := withTerminated(run("build", "s"), steps...)
			r.Status.TaskSpec.Sidecars = []crds.Sidecar{{Name: "db"}, {}}
			return r
		}
		s.taskRuns["build"] = with()
		s.fakeLogs["build-pod/step-s"] = numberedLog(10, time.Second)
		db := numberedLog(12, time.Second)
		db.drops = []streamDrop{{200, io.EOF}}
		s.fakeLogs["build-pod/sidecar-db"], s.fakeLogs["build-pod/sidecar-unnamed-1"] = db, numberedLog(1, 0)
		printed := followed(t, s, Config{Sidecars: true}, func() {
			time.Sleep(15 * time.Second)
			s.change(func() {
				s.taskRuns["build"] = withCondition(with("s"), corev1.ConditionTrue, "Succeeded", "")
			})
		})
		wantNumberedLines(t, printed, "s", 10)
		wantNumberedLines(t, printed, "sidecar-db", 12)
		wantNumberedLines(t, printed, "sidecar-unnamed-1", 1)
		if printed, _ = follow(t, s, Config{}, func() {}); strings.Contains(printed, "sidecar") {
			t.Errorf("sidecar logs were printed without Config.Sidecars:\n%s", printed)
		}
	})
}

// The goroutine for step logs refreshes the TaskRun while the goroutines for sidecar logs read it. Run with -race to detect unsafe sharing.
func TestSidecarAndStepLogStreamsDoNotRace(t *testing.T) {
	for range 20 {
		s := newFakeCluster()
		r := withTerminated(run("build", "s"), "s")
		r.Status.TaskSpec.Sidecars = []crds.Sidecar{{Name: "db"}, {Name: "cache"}}
		done(&r.Status.Conditions, corev1.ConditionTrue, "Succeeded", "")
		s.taskRuns["build"] = r
		for _, name := range []string{"step-s", "sidecar-db", "sidecar-cache"} {
			s.logs["build-pod/"+name] = strings.NewReader(name + "\n")
		}
		got := strings.SplitAfter(printed(t, s, Config{Follow: true, Sidecars: true}), "\n")
		slices.Sort(got)
		wantLines(t, strings.Join(got, ""), "[s] step-s", "[sidecar-cache] sidecar-cache", "[sidecar-db] sidecar-db")
	}
}

func TestSidecarLogsArePrintedLastWithoutFollow(t *testing.T) {
	s := newFakeCluster()
	r := run("build", "s")
	r.Status.TaskSpec.Sidecars = []crds.Sidecar{{Name: "db"}}
	s.taskRuns["build"] = r
	s.logs["build-pod/step-s"], s.logs["build-pod/sidecar-db"] = strings.NewReader("1\n"), strings.NewReader("2\n")
	wantLines(t, printed(t, s, Config{Sidecars: true}), "[s] 1", "[sidecar-db] 2")
}

// Container names are truncated to 63 characters, so the log request must use the truncated name.
func TestLogRequestUsesTruncatedContainerNameForALongStepName(t *testing.T) {
	s := newFakeCluster()
	long := strings.Repeat("x", 57) + "-abcde"
	s.taskRuns["build"] = withCondition(run("build", long), corev1.ConditionTrue, "Succeeded", "")
	s.logs["build-pod/step-"+strings.Repeat("x", 57)] = strings.NewReader("here\n")
	wantLines(t, printed(t, s, Config{}), "["+long+"] here")
}

func TestOnlyTheFailureReasonIsPrintedForARunThatFailedWithoutAPod(t *testing.T) {
	s := newFakeCluster()
	r := run("build", "a", "b")
	r.Status.PodName = ""
	done(&r.Status.Conditions, corev1.ConditionFalse, "CouldntGetTask", "no")
	s.taskRuns["build"] = r
	wantLines(t, printed(t, s, Config{Follow: true}), "-- TaskRun ci/build has failed: CouldntGetTask: no")
}

// FuzzDroppedLogStream checks that each log line is printed exactly once and in order, wherever the stream is dropped.
// Timestamps may repeat or go back by up to a second.
func FuzzDroppedLogStream(f *testing.F) {
	f.Add([]byte("\x00\x01\x02\x03\x04\x04\x03\x00\x02\x02"), []byte("\x20\x41\x60\x05"))
	f.Add(bytes.Repeat([]byte{1, 2, 0, 3}, 30), bytes.Repeat([]byte{200, 31, 77}, 20))
	f.Add(bytes.Repeat([]byte{2, 5, 13, 5}, 30), bytes.Repeat([]byte{27, 31, 45}, 20))
	f.Fuzz(func(t *testing.T, steps, drops []byte) {
		steps, drops = steps[:min(len(steps), 300)], drops[:min(len(drops), 60)] // Longer inputs add no coverage.
		at, log, want := time.Date(2026, 1, 2, 3, 4, 5, 999_999_000, time.UTC), &fakeLog{}, ""
		latest := at
		for i, step := range steps {
			at = at.Add([]time.Duration{0, time.Nanosecond, 400 * time.Millisecond, 1300 * time.Millisecond, -time.Nanosecond, -700 * time.Millisecond}[step%6])
			if most := latest.Add(-time.Second); at.Before(most) {
				at = most
			}
			if at.After(latest) {
				latest = at
			}
			text := []string{"", "same", fmt.Sprint("line ", i)}[step/6%3]
			log.lines = append(log.lines, stamped(at, text))
			want += "[s] " + text + "\n"
		}
		if n := len(steps); n%2 == 1 {
			log.lines[n-1] = strings.TrimSuffix(log.lines[n-1], "\n")
		}
		for _, b := range drops {
			log.drops = append(log.drops, streamDrop{1 + int(b>>1)*3, []error{io.EOF, errReset}[b&1]})
		}
		s := newFakeCluster()
		s.fakeLogs["p/c"] = log
		var out strings.Builder
		p := &logPrinter{Cluster: s, writer: &lineWriter{out: &out}, cancel: func(err error) { t.Error(err) }}
		from := logPosition{}
		write, _ := p.openStep("t", "s")
		for range drops {
			if _, err := p.streamLog(t.Context(), types.NamespacedName{Name: "p"}, "c", write, &from, true); err != nil && !errors.Is(err, errReset) {
				t.Fatal(err)
			}
			was := from // Any buffered partial line must be a prefix of the next expected line.
			if rest := was.takePartial(); rest != "" && !strings.HasPrefix(want, out.String()+"[s] "+rest) {
				t.Fatalf("printed\n%swould be\n[s] %s\nwant\n%s", out.String(), rest, want)
			}
		}
		if _, err := p.streamLog(t.Context(), types.NamespacedName{Name: "p"}, "c", write, &from, false); err != nil || out.String() != want {
			t.Errorf("%v, printed\n%swant\n%s", err, out.String(), want)
		}
	})
}
