package main

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"millrace/test/util/golden"
	"millrace/test/util/require"
)

// Each tutorial chapter's output must match its output.txt, on both the real and the fake clock. The fake clock advances only when every
// goroutine is blocked, which proves that the failure that a chapter demonstrates is not caused by a slow machine.
func TestChapterOutputMatchesGoldenFile(t *testing.T) {
	for i := range chapters() {
		number := strconv.Itoa(i + 1)
		check := func(t *testing.T) {
			t.Helper()
			golden.Compare(t, "ch"+number+"/output.txt", output(t, number))
		}
		t.Run(number+"/fake clock", func(t *testing.T) { synctest.Test(t, check) })
		t.Run(number+"/real clock", check)
	}
}

func TestEachChapterShowsAFailureAndItsFix(t *testing.T) {
	// Each chapter runs a broken scenario and then a fixed one. These are the last lines that the scenarios must print.
	for number, want := range map[string][]string{
		"1": {"poll: downloads web at 1001", "handler: DELETED job at 1004"},
		"2": {"cache: [job web]", "cache: [web]"},
		"3": {"events read while blocked: 0; lists: 2", "events read while blocked: 1; lists: 1"},
		"4": {"ConfigMap: v1", "ConfigMap: v2"},
		"6": {"children: 2", "children: 1", "children: 2", "children: 1"},
		"7": {"deletion of job reported: false", "deletion of job reported: true"},
	} {
		synctest.Test(t, func(t *testing.T) {
			var got []string
			for _, scenario := range strings.Split(strings.TrimSpace(output(t, number)), "\n\n")[1:] {
				got = append(got, strings.TrimSpace(scenario[strings.LastIndex(scenario, "\n"):]))
			}
			if !slices.Equal(got, want) {
				t.Errorf("chapter %s ends its scenarios with %q, want %q", number, got, want)
			}
		})
	}
}

func TestRetryChapterShowsImmediateRetriesAndThenBackoff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		out := &attempts{start: time.Now()}
		require.NoError(t, run(t.Context(), out, "5"))
		if got, want := fmt.Sprint(out.times), "[0s 0s 0s 0s 0s 5ms 15ms 35ms]"; got != want {
			t.Errorf("attempts at %s, want %s", got, want)
		}
	})
}

// attempts is a writer that receives a chapter's output and records when each reconcile attempt is printed.
type attempts struct {
	start time.Time
	times []time.Duration
}

func (a *attempts) Write(line []byte) (int, error) {
	if bytes.Contains(line, []byte("reconcile:")) {
		a.times = append(a.times, time.Since(a.start))
	}
	return len(line), nil
}

func TestUnknownChapterIsRejected(t *testing.T) {
	for _, number := range []string{"0", "8", "one", "1 2"} {
		want := fmt.Sprintf("there is no chapter %q; set CHAPTER to a number from 1 to 7", number)
		if err := run(t.Context(), io.Discard, number); err == nil || err.Error() != want {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

// The tests in test/lint compare each code block in the docs with the file that it quotes. They can do so only if the block names that file.
func TestEveryTutorialCodeBlockNamesItsSourceFile(t *testing.T) {
	for i, block := range strings.Split(require.ReadFile(t, "../../docs/learn/course.md"), "```") {
		info, _, _ := strings.Cut(block, "\n")
		if i%2 == 1 && info != "sh" && !strings.Contains(info, " examples/learn/") {
			t.Errorf("this block names no file:\n%s", block)
		}
	}
}

func output(t *testing.T, number string) string {
	t.Helper()
	var out strings.Builder
	require.NoError(t, run(t.Context(), &out, number))
	return strings.TrimSuffix(out.String(), "\n")
}
