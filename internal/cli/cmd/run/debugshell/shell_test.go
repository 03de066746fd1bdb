package debugshell

import (
	"bufio"
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/remotecommand"

	"millrace/internal/cli/cluster"
	"millrace/internal/cli/command"
	"millrace/internal/cli/logs"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/testserver"
)

func TestShellOpensOnceAfterAllOutputOfTheStep(t *testing.T) {
	const pause, shell, gap = "T no newline" + logs.PauseMessage + " after exit code 2\n", "SHELL\n", 400 * time.Millisecond
	for name, c := range map[string]struct {
		writes []string // each is followed by gap
		want   string
	}{
		"in order":       {[]string{"T FAIL\n" + pause, "", "T resumed\n"}, "T FAIL\n" + pause + shell + "T resumed\n"},
		"overtaken":      {[]string{pause + "T 1\n", "T 2\nT FA", "IL\n", "", "T resumed\n"}, "T 1\nT 2\nT FAIL\n" + pause + shell + "T resumed\n"},
		"dropped stream": {[]string{pause + "T 1\nT par"}, "T 1\n" + pause + shell + "T par"},
		"never quiet": {
			strings.SplitAfter(pause+strings.Repeat("T tick\n", 10), "\n"),
			strings.Repeat("T tick\n", 8) + pause + shell + strings.Repeat("T tick\n", 2),
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			stream, container := io.Pipe()
			go func() {
				defer container.Close()
				for _, text := range c.writes {
					_, _ = io.WriteString(container, text)
					time.Sleep(gap)
				}
			}()
			var screen strings.Builder
			log := bufio.NewReader(iotest.HalfReader(newPauseReader(stream, func() { screen.WriteString(shell) })))
			for err := error(nil); err == nil; {
				var line string
				line, err = log.ReadString('\n')
				screen.WriteString(line)
			}
			if screen.String() != c.want {
				t.Errorf("%s: got\n%s\nwant\n%s", name, &screen, c.want)
			}
		})
	}
}

func TestOnlyARunningContainerMayStillBePaused(t *testing.T) {
	for _, tc := range []struct {
		failure, state string
		warns          bool
	}{
		{`unable to upgrade connection: container not found ("step-s")`, "running", false},
		{"command terminated with exit code 137", "terminated", false},
		{"connection reset", "running", true},
	} {
		synctest.Test(t, func(t *testing.T) {
			var stderr strings.Builder
			server := testserver.Start(t, apiserver.Config{})
			server.Apply("pods/ci/p", `status: {containerStatuses: [{name: step-s, state: {`+tc.state+`: {}}}]}`)
			s := New(&cluster.Client{API: typedcorev1.NewForConfigOrDie(server.Config()).RESTClient(), Namespace: "ci"}, command.Streams{Err: &stderr})
			s.Exec = func(context.Context, cluster.Container, remotecommand.StreamOptions, ...string) error {
				return errors.New(tc.failure)
			}
			s.debug(t.Context(), cluster.Container{Pod: "p", Name: "step-s"})
			want := ""
			if tc.warns {
				want = "millrace: warning: the step may still be paused: connection reset\nTo let it fail:\n" +
					"  kubectl exec p -n ci -c step-s -- /tekton/bin/local fail\n"
			}
			if stderr.String() != want {
				t.Errorf("%s: got %q, want %q", tc.failure, &stderr, want)
			}
		})
	}
}

func TestOnlyYesContinuesAFailedStep(t *testing.T) {
	for typed, want := range map[string]string{"y\n": "continue", "Yes\r": "continue", "\n": "fail", "n\n": "fail", "yy\n": "fail", "": "fail"} {
		s := New(nil, command.Streams{Err: io.Discard, In: io.MultiReader(strings.NewReader(typed), iotest.ErrReader(io.ErrClosedPipe))})
		if got := s.askToContinue(t.Context()); got != want {
			t.Errorf("%q: got %s, want %s", typed, got, want)
		}
	}
}
