package command

import (
	"errors"
	"fmt"
	"syscall"
)

// A UsageError reports an invalid invocation. Its message points to the command's help.
type UsageError struct{ Err error }

func (e UsageError) Error() string { return e.Err.Error() }
func (e UsageError) Unwrap() error { return e.Err }

// Usagef formats a UsageError as fmt.Errorf does. Use it for a wrong flag or argument, and InputError for a wrong file.
func Usagef(format string, args ...any) error { return UsageError{fmt.Errorf(format, args...)} }

// An InputError reports a problem in the user's files. It has the exit code of a UsageError.
type InputError struct{ Err error }

func (e InputError) Error() string { return e.Err.Error() }
func (e InputError) Unwrap() error { return e.Err }

// ErrReported means that the command has failed, and has already printed or logged why.
var ErrReported = errors.New("already reported")

// An InterruptedError means that a signal interrupted the command, and that cleanup is done.
type InterruptedError struct {
	Signal syscall.Signal

	// onNext is set for Ctrl-C. It holds the function to call for the next signal. If it is empty, that signal exits the process.
	onNext chan func()
}

func (e InterruptedError) Error() string { return "interrupted: " + e.Signal.String() }

// ExitCode returns the exit code for a command's result.
func ExitCode(err error) int {
	switch interrupted, ok := errors.AsType[InterruptedError](err); {
	case err == nil:
		return 0
	case ok:
		return 128 + int(interrupted.Signal)
	case errors.As(err, new(UsageError)), errors.As(err, new(InputError)):
		return 2
	default:
		return 1
	}
}
