package cli

import (
	"context"
	"errors"
	"io"
	"os"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"
)

// An interruptedError means that a signal interrupted the command, and that cleanup is done. The signal determines the exit code.
type interruptedError struct{ signal syscall.Signal }

func (e interruptedError) Error() string { return "interrupted: " + e.signal.String() }

// interruption returns the interruptedError that cancelled ctx. If something else cancelled ctx, it returns an interruptedError for SIGINT.
func interruption(ctx context.Context) error {
	if cause, ok := errors.AsType[interruptedError](context.Cause(ctx)); ok {
		return cause
	}
	return interruptedError{syscall.SIGINT}
}

// interruptContext is like signalContext, but also cancels the context when the terminal or the output pipe closes. A second Ctrl-C
// exits the process at once, but a second SIGHUP does not, because a closing terminal sends several.
func interruptContext(c *cobra.Command) (_ context.Context, stop func()) {
	signalled, stopSignals := signalContext(c.Context())
	ctx, cancel := context.WithCancelCause(signalled)
	hangups, pipes := make(chan os.Signal, 1), make(chan os.Signal, 1)
	if !signal.Ignored(syscall.SIGHUP) { // under nohup, SIGHUP must stay ignored
		signal.Notify(hangups, syscall.SIGHUP)
	}
	// Subscribing to SIGPIPE makes a write to a closed pipe return an error instead of killing the process. pipeWriter handles that error.
	// The signal itself must not cancel the command, because a dropped network connection also raises it. So the channel is never read.
	signal.Notify(pipes, syscall.SIGPIPE)
	go func() {
		select {
		case <-hangups:
			cancel(interruptedError{syscall.SIGHUP})
		case <-ctx.Done():
		}
	}()
	watch := func(w io.Writer) io.Writer {
		if isTerminal(w) { // do not wrap a terminal: callers need its *os.File to get the window size
			return w
		}
		return pipeWriter{w, cancel}
	}
	c.SetOut(watch(c.OutOrStdout()))
	c.SetErr(watch(c.ErrOrStderr()))
	return ctx, func() {
		signal.Stop(hangups)
		signal.Stop(pipes)
		cancel(nil)
		stopSignals()
	}
}

// A pipeWriter cancels the command's context when a write fails because the pipe is closed.
type pipeWriter struct {
	w      io.Writer
	cancel context.CancelCauseFunc
}

func (p pipeWriter) Write(text []byte) (int, error) {
	n, err := p.w.Write(text)
	if errors.Is(err, syscall.EPIPE) {
		p.cancel(interruptedError{syscall.SIGPIPE})
	}
	return n, err
}
