package cli

import (
	"bufio"
	"context"
	"errors"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"millrace/internal/cli/live"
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

// A ctrlCError is the interruptedError for Ctrl-C.
type ctrlCError struct {
	interruptedError

	// onNext holds the function to call for the next signal. If it is empty, that signal exits the process.
	onNext chan func()
}

func (e ctrlCError) Unwrap() error { return e.interruptedError }

// interruptContext is like signalContext, but also cancels the context when the terminal or the output pipe closes. A second Ctrl-C
// exits the process at once, but a second SIGHUP does not, because a closing terminal sends several.
func interruptContext(c *cobra.Command) (_ context.Context, stop func()) {
	ctx, cancel := context.WithCancelCause(c.Context())
	signals, pipes := make(chan os.Signal, 4), make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	if !signal.Ignored(syscall.SIGHUP) { // under nohup, SIGHUP must stay ignored
		signal.Notify(signals, syscall.SIGHUP)
	}
	// Subscribing to SIGPIPE makes a write to a closed pipe return an error instead of killing the process. pipeWriter handles that error.
	// The signal itself must not cancel the command, because a dropped network connection also raises it. So the channel is never read.
	signal.Notify(pipes, syscall.SIGPIPE)
	go handleSignals(signals, cancel)
	watch := func(w io.Writer) io.Writer {
		if isTerminal(w) { // do not wrap a terminal: callers need its *os.File to get the window size
			return w
		}
		return pipeWriter{w, cancel}
	}
	c.SetOut(watch(c.OutOrStdout()))
	c.SetErr(watch(c.ErrOrStderr()))
	return ctx, func() {
		signal.Stop(signals)
		signal.Stop(pipes)
		close(signals)
		cancel(nil)
	}
}

func handleSignals(signals <-chan os.Signal, cancel context.CancelCauseFunc) {
	onNext, interrupted := make(chan func(), 1), false
	for s := range signals {
		switch number, _ := s.(syscall.Signal); {
		case number == syscall.SIGHUP:
			cancel(interruptedError{number})
		case interrupted:
			select {
			case handle := <-onNext:
				handle()
			default:
				logForcedExit(s)
				os.Exit(exitSignalBase + int(number))
			}
		case number == syscall.SIGINT:
			interrupted = true
			cancel(ctrlCError{interruptedError{number}, onNext})
		default:
			interrupted = true
			cancel(interruptedError{syscall.SIGINT}) // one SIGTERM has the exit code of Ctrl-C
		}
	}
}

// confirmAfterInterrupt asks a question, if Ctrl-C cancelled ctx and the user is at a terminal. It reports whether the answer was yes.
// Another Ctrl-C means no.
func confirmAfterInterrupt(ctx context.Context, c *cobra.Command, question string) bool {
	interrupt, pressed := errors.AsType[ctrlCError](context.Cause(ctx))
	in, ok := c.InOrStdin().(*os.File)
	if !pressed || !ok || !isTerminal(in) || !isTerminal(c.ErrOrStderr()) || live.InBackground(in) {
		return false
	}
	answer := make(chan string, 2)
	interrupt.onNext <- func() { answer <- "" }
	c.PrintErrf("\n%s [y/N] ", question)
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
		p.cancel(interruptedError{syscall.SIGPIPE})
	}
	return n, err
}
