package command

import (
	"bufio"
	"context"
	"errors"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"k8s.io/klog/v2"

	"millrace/internal/cli/terminal"
)

// duplicateWindow is how long after the first signal another one counts as the same. For example, GNU timeout sends its signal to the
// command, and then to the command's process group.
const duplicateWindow = 500 * time.Millisecond

// SignalContext returns a context that the first SIGINT or SIGTERM cancels. A later SIGINT or SIGTERM exits the process, and is logged to the
// logger of ctx. If that were left to the Go runtime, PID 1 would exit with the code of a UsageError.
func SignalContext(ctx context.Context) (_ context.Context, stop func()) {
	return signalContext(ctx, func(s os.Signal) {
		klog.FromContext(ctx).Info("Received a second signal during shutdown; exiting immediately", "signal", s.String())
		klog.Flush()
	})
}

// signalContext is SignalContext with a function that announces the exit, and with other signals that also cancel the context.
func signalContext(ctx context.Context, announceExit func(os.Signal), others ...os.Signal) (_ context.Context, stop func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	signals := make(chan os.Signal, 4)
	signal.Notify(signals, append(others, os.Interrupt, syscall.SIGTERM)...)
	go handleSignals(signals, cancel, func(s syscall.Signal) {
		runBriefly(func() { announceExit(s) })
		os.Exit(ExitCode(InterruptedError{Signal: s}))
	})
	return ctx, func() {
		signal.Stop(signals)
		close(signals)
		cancel(nil)
	}
}

// CatchSignals is like SignalContext, but also cancels the context when the terminal closes, or a pipe behind the returned streams.
func (s Streams) CatchSignals(ctx context.Context) (_ context.Context, _ Streams, stop func()) {
	var hangup []os.Signal
	if !signal.Ignored(syscall.SIGHUP) { // under nohup, SIGHUP must stay ignored
		hangup = append(hangup, syscall.SIGHUP)
	}
	original := s
	ctx, stopSignals := signalContext(ctx, func(os.Signal) {
		original.Println("millrace: interrupted again, so exiting without cleaning up; to find a run that is still running, use millrace list")
	}, hangup...)
	ctx, cancel := context.WithCancelCause(ctx)
	// Subscribing to SIGPIPE makes a write to a closed pipe return an error instead of killing the process. pipeWriter handles that error.
	// The signal itself must not cancel the command, because a dropped network connection also raises it. So the channel is never read.
	pipes := make(chan os.Signal, 1)
	signal.Notify(pipes, syscall.SIGPIPE)
	for _, w := range []*io.Writer{&s.Out, &s.Err} {
		if !IsTerminal(*w) { // callers need a terminal's *os.File to get the window size
			*w = pipeWriter{*w, cancel}
		}
	}
	return ctx, s, func() {
		stopSignals()
		signal.Stop(pipes)
		cancel(nil)
	}
}

// Interruption returns the InterruptedError that cancelled ctx. If something else cancelled ctx, it returns an InterruptedError for SIGINT.
func Interruption(ctx context.Context) error {
	if cause, ok := errors.AsType[InterruptedError](context.Cause(ctx)); ok {
		return cause
	}
	return InterruptedError{Signal: syscall.SIGINT}
}

func handleSignals(signals <-chan os.Signal, cancel context.CancelCauseFunc, exit func(syscall.Signal)) {
	onNext, first := make(chan func(), 1), time.Time{}
	for s := range signals {
		switch number, _ := s.(syscall.Signal); {
		case number == syscall.SIGHUP: // a closing terminal sends several
			cancel(InterruptedError{Signal: number})
		case !first.IsZero():
			select {
			case handle := <-onNext:
				handle()
			default:
				if time.Since(first) >= duplicateWindow {
					exit(number)
				}
			}
		case number == syscall.SIGINT:
			first = time.Now()
			cancel(InterruptedError{number, onNext})
		default:
			first = time.Now()
			cancel(InterruptedError{Signal: syscall.SIGINT}) // one SIGTERM has the exit code of Ctrl-C
		}
	}
}

// ConfirmAfterInterrupt asks a question, if Ctrl-C cancelled ctx and the user is at a terminal. It reports whether the answer was yes.
// Another Ctrl-C means no.
func (s Streams) ConfirmAfterInterrupt(ctx context.Context, question string) bool {
	interrupt, _ := errors.AsType[InterruptedError](context.Cause(ctx))
	in := s.Keyboard()
	if interrupt.onNext == nil || in == nil {
		return false
	}
	if canAsk := IsTerminal(s.Err) && !terminal.InBackground(in); !canAsk {
		return false
	}
	answer := make(chan string, 2)
	interrupt.onNext <- func() { answer <- "" }
	s.Printf("\n%s [y/N] ", question)
	go func() { // a terminal read cannot be cancelled, but the process is about to exit
		line, _ := bufio.NewReader(in).ReadString('\n') // a closed terminal means no
		answer <- line
	}()
	word := strings.ToLower(strings.TrimSpace(<-answer))
	select {
	case <-interrupt.onNext:
	default:
	}
	return word == "y" || word == "yes"
}

// A pipeWriter cancels the command's context when a write fails because the pipe is closed.
type pipeWriter struct {
	w      io.Writer
	cancel context.CancelCauseFunc
}

func (p pipeWriter) Write(text []byte) (int, error) {
	n, err := p.w.Write(text)
	if errors.Is(err, syscall.EPIPE) {
		p.cancel(InterruptedError{Signal: syscall.SIGPIPE})
	}
	return n, err
}

// runBriefly waits at most a second for write, which blocks if nothing reads stderr.
func runBriefly(write func()) {
	written := make(chan struct{})
	go func() {
		defer close(written)
		write()
	}()
	select {
	case <-written:
	case <-time.After(time.Second):
	}
}
