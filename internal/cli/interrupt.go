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

// An interruptedError means that the command has cleaned up after a signal. It selects the exit code.
type interruptedError struct{ signal syscall.Signal }

func (e interruptedError) Error() string { return "interrupted: " + e.signal.String() }

// interruption returns the error for a cancelled context of interruptContext.
func interruption(ctx context.Context) error {
	if cause, ok := errors.AsType[interruptedError](context.Cause(ctx)); ok {
		return cause
	}
	return interruptedError{syscall.SIGINT}
}

// interruptContext is like signalContext, but also cancels the context when the terminal or the output pipe closes.
// Neither event counts as the second signal that forces an exit, because a closing terminal sends several SIGHUPs.
func interruptContext(c *cobra.Command) (_ context.Context, stop func()) {
	signalled, stopSignals := signalContext(c.Context())
	ctx, cancel := context.WithCancelCause(signalled)
	hangups, pipes := make(chan os.Signal, 1), make(chan os.Signal, 1)
	if !signal.Ignored(syscall.SIGHUP) { // under nohup, SIGHUP must stay ignored
		signal.Notify(hangups, syscall.SIGHUP)
	}
	// With this, a write to a closed pipe returns an error instead of ending the process. The signal itself is not
	// read, because a dropped network connection raises it too.
	signal.Notify(pipes, syscall.SIGPIPE)
	go func() {
		select {
		case <-hangups:
			cancel(interruptedError{syscall.SIGHUP})
		case <-ctx.Done():
		}
	}()
	watch := func(w io.Writer) io.Writer {
		if isTerminal(w) { // callers need the *os.File, for its size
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

// A pipeWriter cancels the command when the reader of its output has gone.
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
