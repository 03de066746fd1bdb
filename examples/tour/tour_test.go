package main

import (
	"bufio"
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"millrace/test/stagetest"
	"millrace/test/util/require"
	"millrace/test/util/transcript"
)

// life.txt holds the tour's commands and their expected output. Run the test with -rewrite to update it.
func TestScriptMatchesGoldenOutput(t *testing.T) {
	transcript.Run(t, "life.txt", func(t *testing.T) transcript.Player {
		t.Helper()
		var w *stagetest.World
		w = stagetest.New(func() { pollUntil(t.Context(), w.CaughtUp); synctest.Wait() })
		return w.Start(t)
	})
}

func TestEveryStageHasASceneAndEverySceneAStage(t *testing.T) {
	scenes, err := parseScript(tourScript)
	require.NoError(t, err)
	unexplained := stages()
	for _, s := range scenes {
		if s.stage() == "" {
			t.Errorf("the narration %q does not start with one of %q", s.narration, stages())
		}
		unexplained = slices.DeleteFunc(unexplained, func(name string) bool { return name == s.stage() })
	}
	if len(unexplained) > 0 {
		t.Errorf("no scene explains %q", unexplained)
	}
}

// The tour command waits for the informers by polling, not with synctest.Wait. It must still print the output recorded in life.txt.
func TestTourPrintsGoldenOutput(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		got, written := played(t, tourScript), goldenText(t)
		if got != written {
			t.Errorf("got:\n%s\nwant:\n%s", got, written)
		}
	})
}

// After a long watch, a reflector would relist without a backoff, and the tour could not stop at the 410.
func TestSlowReaderSeesTheSameTour(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		stdin := &enterReader{out: &out, delay: 10 * time.Minute}
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Hour)
		defer cancel()
		require.NoError(t, (terminalPlayer{out: &out, stdin: bufio.NewReader(stdin)}).play(ctx, tourScript))
		require.Equal(t, words(strings.ReplaceAll(out.String(), "Enter ↵ ", "")), goldenText(t))
	})
}

// This test uses the real clock. It stops before the script's "server down" command, because the reflector's backoff would make the output timing-dependent.
func TestTourOnRealClockMatchesGoldenFileUpToServerOutage(t *testing.T) {
	begins, _, away := strings.Cut(tourScript, "server down\n----\n")
	begins = begins[:strings.LastIndex(begins, "\n\n")]
	if got := played(t, begins); !away || !strings.HasPrefix(goldenText(t), got) {
		t.Errorf("got:\n%s\nwant a prefix of:\n%s", got, goldenText(t))
	}
}

// played runs a tour script as the tour command does, and returns its normalized output.
func played(t *testing.T, script string) string {
	t.Helper()
	var out strings.Builder
	require.NoError(t, (terminalPlayer{out: &out}).play(t.Context(), script))
	return words(out.String())
}

// goldenText returns the normalized contents of life.txt.
func goldenText(t *testing.T) string {
	t.Helper()
	return words(require.ReadFile(t, "life.txt"))
}

// The reflector keeps retrying while the API server is down. If the tour paused then, its output would depend on the length of the pause.
func TestInteractiveTourDoesNotWaitForEnterWhileServerIsDown(t *testing.T) {
	var out strings.Builder
	stdin := &enterReader{out: &out}
	require.NoError(t, (terminalPlayer{out: &out, stdin: bufio.NewReaderSize(stdin, 16)}).play(t.Context(), tourScript))
	for _, seen := range stdin.seen {
		if strings.Contains(seen[strings.LastIndex(seen, "›"):], "server down") {
			t.Error("step mode paused while the server was down")
		}
	}
	scenes, err := parseScript(tourScript)
	require.NoError(t, err)
	if n := len(stdin.seen); n < 10 || n >= len(scenes)-1 {
		t.Errorf("it stopped %d times in %d scenes", n, len(scenes))
	}
}

// enterReader is a fake stdin. At each prompt, it records the output so far and presses Enter.
type enterReader struct {
	out   *strings.Builder
	seen  []string
	delay time.Duration
}

func (r *enterReader) Read(p []byte) (int, error) {
	r.seen = append(r.seen, r.out.String())
	time.Sleep(r.delay)
	p[0] = '\n'
	return 1, nil
}

// words removes the markers and whitespace that differ between the script file and the terminal output.
func words(script string) string {
	script = strings.NewReplacer("# ", "", "› ", "", "----\n", "").Replace(script)
	return strings.Join(strings.Fields(script), " ")
}

func TestInvalidScriptIsRejected(t *testing.T) {
	for _, script := range []string{"", "# only words\n", "show queue=(a\n----\n"} {
		if _, err := parseScript(script); err == nil {
			t.Errorf("got no error for %q", script)
		}
	}
	if err := (terminalPlayer{out: new(strings.Builder)}).play(t.Context(), "dance taskrun/a\n----\n"); err == nil ||
		!strings.Contains(err.Error(), `no command "dance"`) {
		t.Errorf("%v", err)
	}
}
