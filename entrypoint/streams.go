package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"millrace/internal/formats/podflag"
)

// outputCopies names the files that get a copy of the command's output, in addition to the log.
type outputCopies struct {
	stdoutPath, stderrPath string
	gracePeriod            time.Duration // how long to wait for output from background processes
	results                *resultStore  // decides which symlinks may be followed, because a copy may be a result
}

func (c *outputCopies) addFlags(f podflag.Set) {
	f.StringVar(&c.stdoutPath, podflag.StdoutPath, "", "`file` that gets a copy of standard output")
	f.StringVar(&c.stderrPath, podflag.StderrPath, "", "`file` that gets a copy of standard error")
	f.DurationVar(&c.gracePeriod, podflag.OutputGrace, 30*time.Second, "how long to copy the output of background processes after the command exits")
}

type outputStreams struct {
	stdout, stderr *outputTee // nil if the stream is not copied to a file
}

func (c *outputCopies) open() (out outputStreams, err error) {
	if c.stdoutPath != "" {
		if out.stdout, err = c.openTee(os.Stdout, c.stdoutPath); err != nil {
			return out, fmt.Errorf("copying standard output to %s: %w", c.stdoutPath, err)
		}
	}
	if c.stderrPath != "" {
		if out.stderr, err = c.openTee(os.Stderr, c.stderrPath); err != nil {
			return out, fmt.Errorf("copying standard error to %s: %w", c.stderrPath, err)
		}
	}
	return out, nil
}

// awaitClosed waits until the command's background processes close stdout and stderr. A daemon
// never closes them, so the wait also ends after the grace period or on a signal.
func (s outputStreams) awaitClosed(grace time.Duration, signals <-chan os.Signal) (signalled bool) {
	deadline := time.After(grace)
	for _, t := range []*outputTee{s.stdout, s.stderr} {
		if t == nil {
			continue
		}
		select {
		case err := <-t.copyErr:
			t.copyErr <- err // put the error back for finishCopy to receive
		case <-signals:
			return true
		case <-deadline:
			logf("a background process still holds the output open after %v, so %s may be incomplete; wait for the process or redirect its output",
				grace, t.path)
			return false
		}
	}
	return false
}

// childFDs returns the command's stdin, stdout and stderr.
func (s outputStreams) childFDs() []uintptr {
	files := []uintptr{0, 1, 2}
	if s.stdout != nil {
		files[1] = s.stdout.childFD
	}
	if s.stderr != nil {
		files[2] = s.stderr.childFD
	}
	return files
}

func (s outputStreams) closeWriteEnds() {
	s.stdout.closeWriteEnd()
	s.stderr.closeWriteEnd()
}

// finishCopy waits until the command's output has been copied.
func (s outputStreams) finishCopy() error {
	return errors.Join(s.stdout.finishCopy(), s.stderr.finishCopy())
}

// An outputTee copies stdout or stderr to the log and a file, in a goroutine that runs from openTee
// to finishCopy. A nil outputTee does nothing.
type outputTee struct {
	path     string
	readEnd  *os.File
	writeEnd *os.File
	childFD  uintptr
	copyErr  chan error
}

func (c *outputCopies) openTee(log *os.File, path string) (*outputTee, error) {
	path, err := c.results.resolveLink(path)
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return nil, err
	}
	// Append, so that streams and steps can share a file. An earlier step may have left a symlink
	// or a named pipe at this path.
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND|syscall.O_NOFOLLOW|syscall.O_NONBLOCK, 0o644)
	if err != nil {
		return nil, err
	}
	t := &outputTee{path: path, copyErr: make(chan error, 1)}
	if t.readEnd, t.writeEnd, err = os.Pipe(); err != nil {
		return nil, err
	}
	t.childFD = t.writeEnd.Fd() // Fd puts the pipe in blocking mode, as commands expect
	go func() { t.copyErr <- t.copy(log, file) }()
	return t, nil
}

// closeWriteEnd closes this process's copy of the pipe's write end, so the reader can reach EOF.
func (t *outputTee) closeWriteEnd() {
	if t != nil {
		_ = t.writeEnd.Close() // ignore the error, because this process never writes to the pipe
	}
}

// finishCopy copies the output left in the pipe and stops the tee. It does not wait for EOF, because a
// background process may keep the pipe open.
func (t *outputTee) finishCopy() error {
	if t == nil {
		return nil
	}
	_ = t.readEnd.SetReadDeadline(time.Now()) // fails if the copy has already finished
	if err := <-t.copyErr; err != nil {
		return fmt.Errorf("copying output to %s: %w", t.path, err)
	}
	return nil
}

// copy copies the pipe to the log and the file. It continues after a file error, so that the log is
// complete and the command never blocks.
func (t *outputTee) copy(log io.Writer, file *os.File) error {
	defer t.readEnd.Close()
	var writeErr error
	emit := func(p []byte) {
		_, _ = log.Write(p) // a closed log must not stop the copy to the file
		if writeErr == nil {
			_, writeErr = file.Write(p)
		}
	}
	buffer := make([]byte, 32<<10)
	for {
		n, err := t.readEnd.Read(buffer)
		emit(buffer[:n])
		if errors.Is(err, os.ErrDeadlineExceeded) {
			err = drainPipe(t.readEnd, buffer, emit)
		}
		if err != nil {
			return errors.Join(writeErr, file.Close())
		}
	}
}

// maxPipeSize is the default fs.pipe-max-size, the largest pipe buffer for unprivileged users.
const maxPipeSize = 1 << 20

// drainPipe reads a pipe without blocking. It stops after maxPipeSize bytes, because a background
// process could refill the pipe forever. An expired deadline fails every read, so it is cleared
// first.
func drainPipe(pipe *os.File, buffer []byte, emit func([]byte)) error {
	if err := pipe.SetReadDeadline(time.Time{}); err != nil {
		return err
	}
	raw, err := pipe.SyscallConn()
	if err != nil {
		return err
	}
	if err := raw.Read(func(fd uintptr) bool {
		for left := maxPipeSize; left > 0; {
			n, err := syscall.Read(int(fd), buffer)
			if err == syscall.EINTR {
				continue
			}
			if n <= 0 {
				return true
			}
			emit(buffer[:n])
			left -= n
		}
		return true
	}); err != nil {
		return err
	}
	return io.EOF
}
