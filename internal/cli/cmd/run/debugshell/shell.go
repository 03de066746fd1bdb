// Package debugshell opens a shell in each step that --debug has paused.
package debugshell

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/term"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/tools/remotecommand"
	"k8s.io/client-go/util/exec"

	"millrace/crds"
	"millrace/internal/base/kubetext"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/command"
	"millrace/internal/cli/logs"
	"millrace/internal/formats/steplog"
)

// A Shell opens the shells of one run, one at a time.
type Shell struct {
	*cluster.Client
	command.Streams

	screen sync.Mutex // guards the terminal: held while a shell is open, and during each log write
	keys   *keyboard
	paused map[cluster.Container]bool // the steps for which a shell was already opened; guarded by screen
}

// New returns a Shell. streams.In must be a terminal.
func New(client *cluster.Client, streams command.Streams) *Shell {
	return &Shell{Client: client, Streams: streams, keys: &keyboard{in: streams.In}, paused: map[cluster.Container]bool{}}
}

// WatchLogs wraps source so that a shell opens whenever a step's log shows that the step has paused.
func (s *Shell) WatchLogs(source logs.Cluster) logs.Cluster { return pauseWatcher{source, s} }

// Share wraps w so that writes block while a debug shell is open. This keeps other tasks' logs from appearing in the shell.
func (s *Shell) Share(w io.Writer) io.Writer { return sharedWriter{w, &s.screen} }

type sharedWriter struct {
	w    io.Writer
	lock sync.Locker
}

func (s sharedWriter) Write(p []byte) (int, error) {
	s.lock.Lock()
	defer s.lock.Unlock()
	return s.w.Write(p)
}

type pauseWatcher struct {
	logs.Cluster

	shell *Shell
}

func (w pauseWatcher) Log(ctx context.Context, pod types.NamespacedName, name string, of logs.Part) (io.ReadCloser, error) {
	stream, err := w.Cluster.Log(ctx, pod, name, of)
	if err != nil {
		return nil, err
	}
	return newPauseReader(stream, func() { w.shell.debug(ctx, cluster.Container{Pod: pod.Name, Name: name}) }), nil
}

// The container runtime copies stdout and stderr separately, so the pause message can overtake a step's last lines. Those lines count as
// complete once the log has been quiet for lateLinesQuiet. The two limits apply if a background process keeps printing.
const (
	lateLinesQuiet    = 500 * time.Millisecond
	maxLateLinesWait  = 3 * time.Second
	maxLateLinesBytes = 4 << 20
)

// A pauseReader watches a log for a line that contains logs.PauseMessage, and moves it behind the lines that it has overtaken. It lets
// the caller read all of them, and calls onPause in the next Read.
type pauseReader struct {
	io.Closer

	log      *bufio.Reader
	onPause  func()
	unread   logLine      // what Read returns next
	paused   bool         // whether unread ends with the pause message
	inFlight chan logLine // receives the next line, if a read of log has started
}

// A logLine is a result of bufio.Reader.ReadBytes.
type logLine struct {
	text []byte
	err  error
}

func newPauseReader(log io.ReadCloser, onPause func()) *pauseReader {
	return &pauseReader{Closer: log, log: bufio.NewReader(log), onPause: onPause}
}

func (r *pauseReader) Read(p []byte) (int, error) {
	if len(r.unread.text) == 0 && r.unread.err == nil {
		if r.paused {
			r.onPause()
		}
		r.unread = r.nextLine()
		if r.paused = r.unread.err == nil && bytes.Contains(r.unread.text, []byte(logs.PauseMessage)); r.paused {
			r.unread.text = append(r.lateLines(), r.unread.text...)
		}
	}
	n := copy(p, r.unread.text)
	if r.unread.text = r.unread.text[n:]; len(r.unread.text) > 0 {
		return n, nil
	}
	return n, r.unread.err
}

func (r *pauseReader) nextLine() logLine {
	if next := r.inFlight; next != nil {
		r.inFlight = nil
		return <-next
	}
	text, err := r.log.ReadBytes('\n')
	return logLine{text, err}
}

// lateLines returns the whole lines that arrive until the log is quiet.
func (r *pauseReader) lateLines() (text []byte) {
	for start := time.Now(); time.Since(start) < maxLateLinesWait && len(text) < maxLateLinesBytes; r.inFlight = nil {
		next := make(chan logLine, 1)
		r.inFlight = next
		go func() { // Close ends the read
			text, err := r.log.ReadBytes('\n')
			next <- logLine{text, err}
		}()
		select {
		case <-time.After(lateLinesQuiet):
			return text
		case line := <-next:
			if line.err != nil {
				next <- line // leave it for nextLine
				return text
			}
			text = append(text, line.text...)
		}
	}
	return text
}

// debug opens a shell in a paused step, and then resumes the step as the user decides.
func (s *Shell) debug(ctx context.Context, c cluster.Container) {
	s.screen.Lock()
	defer s.screen.Unlock()
	kubectl := c.Pod + " " + s.ScopeFlags()
	// Open at most one shell per step. The pause message can appear again if the step prints it, or if the log stream reconnects.
	if s.paused[c] {
		return
	}
	paused, err := s.callIfPaused(ctx, c, "paused")
	if paused {
		s.paused[c] = true
		s.Printf("-- Opening a shell in step %s of pod %s. Other logs resume when you leave it.\n", strings.TrimPrefix(c.Name, "step-"), c.Pod)
		advice := fmt.Sprintf("This image has no shell. While the step is paused, run this in another terminal:\n"+
			"  kubectl debug -it %s --target=%s --image=busybox\nThe step's files are then under /proc/1/root.", kubectl, c.Name)
		if err := s.openShell(ctx, c, advice); err != nil && !errors.As(err, new(exec.ExitError)) && ctx.Err() == nil {
			s.Printf("millrace: warning: the shell failed: %v\n", err)
		}
		_, err = s.callIfPaused(ctx, c, s.askToContinue(ctx))
	}
	if err != nil && ctx.Err() == nil {
		s.Printf("millrace: warning: the step may still be paused: %v\nTo let it fail:\n  kubectl exec %s -c %s -- %s fail\n",
			err, kubectl, c.Name, crds.PathLocalHelper)
	}
}

// callIfPaused runs a helper subcommand ("paused", "continue" or "fail") in container c, and reports whether the step was paused. An exited container
// counts as not paused. A failed call is retried for up to 15 seconds, because the container may have exited before the pod's status shows it.
func (s *Shell) callIfPaused(ctx context.Context, c cluster.Container, command string) (paused bool, err error) {
	_ = wait.PollUntilContextTimeout(ctx, 250*time.Millisecond, 15*time.Second, true, func(context.Context) (bool, error) {
		err = s.Call(ctx, c, nil, nil, command)
		if paused = err == nil; err != nil && (isNotPaused(err) || s.hasEnded(ctx, c)) {
			err = nil
		}
		return err == nil || apierrors.IsForbidden(err), nil
	})
	return paused, err
}

// isNotPaused reports whether a call failed because the step has resumed or ended.
func isNotPaused(err error) bool {
	return strings.Contains(err.Error(), steplog.NotPaused) || kubetext.IsExecTargetGone(err)
}

func (s *Shell) hasEnded(ctx context.Context, c cluster.Container) bool {
	pod, err := cluster.Get[corev1.Pod](ctx, s.Client, "pods", c.Pod)
	return apierrors.IsNotFound(err) || err == nil && slices.ContainsFunc(pod.Status.ContainerStatuses, func(status corev1.ContainerStatus) bool {
		return status.Name == c.Name && status.State.Terminated != nil
	})
}

func (s *Shell) openShell(ctx context.Context, c cluster.Container, advice string) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	fd := int(s.Keyboard().Fd())
	cooked, err := term.MakeRaw(fd)
	if err != nil {
		return err
	}
	defer func() { _ = term.Restore(fd, cooked) }()
	return s.Exec(ctx, c, remotecommand.StreamOptions{
		Stdin: s.keys.reader(ctx.Done()), Stdout: s.Out, Tty: true, TerminalSizeQueue: &sizePoller{fd: fd, done: ctx.Done()},
	}, "shell", advice)
}

// askToContinue asks the user whether the paused step should succeed, and returns the command "continue" or "fail". The shell's
// exit code cannot decide this, because it only reflects the last command typed.
func (s *Shell) askToContinue(ctx context.Context) string {
	s.Printf("Continue as if the step had succeeded? [y/N] ")
	var answer []byte
	for keys, key := s.keys.reader(ctx.Done()), []byte{0}; key[0] != '\n' && key[0] != '\r'; answer = append(answer, key[0]) {
		if _, err := keys.Read(key); err != nil || key[0] == endOfInput {
			s.Printf("\n")
			return "fail"
		}
	}
	if word := strings.ToLower(strings.TrimSpace(string(answer))); word == "y" || word == "yes" {
		return "continue"
	}
	return "fail"
}

// A sizePoller reports the terminal's size and its changes. Polling works on every operating system.
type sizePoller struct {
	fd   int
	done <-chan struct{}
	last remotecommand.TerminalSize
}

func (p *sizePoller) Next() *remotecommand.TerminalSize {
	for {
		width, height, err := term.GetSize(p.fd)
		if size := (remotecommand.TerminalSize{Width: uint16(width), Height: uint16(height)}); err == nil && size != p.last {
			p.last = size
			return &size
		}
		select {
		case <-p.done:
			return nil
		case <-time.After(250 * time.Millisecond):
		}
	}
}
