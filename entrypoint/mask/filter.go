package main

import (
	"errors"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// releaseDelay is how long a stream must be silent before it shows the few bytes that may start a secret.
	releaseDelay = 250 * time.Millisecond
	// refreshInterval limits how long a silent step goes without a look at its volumes. A value that is
	// replaced again before the step prints it must still be seen.
	refreshInterval = time.Second

	readSize    = 64 << 10  // the log's pipe takes this much without blocking, so the runtime reads it during the next scan
	pipeSize    = 256 << 10 // lets the command write during a scan
	maxPipeSize = 1 << 20   // the default fs.pipe-max-size
)

// An output is the command's stdout or stderr.
type output struct {
	stream
	journal  *journal
	fd       int // -1 after EOF
	log      *os.File
	lastRead time.Time
}

// openOutputs returns the command's outputs. It logs what a killed filter has left in their journals.
func openOutputs(known *secrets) ([]*output, error) {
	// If both pipes have data, stderr goes first, because `set -x` prints a command there before it runs.
	outputs := []*output{{fd: commandStderrFD, log: os.Stderr}, {fd: commandStdoutFD, log: os.Stdout}}
	for i, o := range outputs {
		if err := unix.SetNonblock(o.fd, true); err != nil {
			return nil, err
		}
		_, _ = unix.FcntlInt(uintptr(o.fd), unix.F_SETPIPE_SZ, pipeSize) // a failure only costs speed
		var n int
		o.journal = &known.backup.journals[i]
		if o.stream, n = o.journal.resume(); n > 0 {
			o.print(o.mask(known.matcher(), o.journal.chunk[:n], false))
		}
		o.journal.commit(&o.stream, readSize)
	}
	return outputs, nil
}

// filterOutput copies the command's output to the log until the entrypoint reports the step's end.
func filterOutput(outputs []*output, known *secrets) error {
	for {
		timeout := refreshInterval
		if outputs[0].canRelease() || outputs[1].canRelease() {
			timeout = releaseDelay
		}
		ready := []unix.PollFd{readable(outputs[0].fd), readable(outputs[1].fd), readable(unix.Stdin)}
		n, err := unix.Poll(ready, int(timeout.Milliseconds()))
		switch {
		case errors.Is(err, unix.EINTR):
			continue
		case err != nil:
			return os.NewSyscallError("poll", err)
		case ready[2].Revents != 0:
			return finish(outputs, known)
		case n == 0:
			err = known.refresh()
		}
		for i, o := range outputs {
			if ready[i].Revents != 0 && err == nil {
				_, err = o.copy(known)
			} else if o.canRelease() && time.Since(o.lastRead) >= releaseDelay {
				o.print(o.release())
				o.journal.commit(&o.stream, 0)
			}
		}
		if err != nil {
			return err
		}
	}
}

func readable(fd int) unix.PollFd { return unix.PollFd{Fd: int32(fd), Events: unix.POLLIN} }

// copy masks what one read returns. It reports 0 bytes if the pipe is empty or closed.
func (o *output) copy(known *secrets) (int, error) {
	if o.fd < 0 {
		return 0, nil
	}
	n, err := unix.Read(o.fd, o.journal.chunk[:])
	switch {
	case errors.Is(err, unix.EAGAIN):
		return 0, nil
	case err != nil:
		return 0, os.NewSyscallError("read", err)
	case n == 0:
		o.fd = -1
		return 0, nil
	}
	if err := known.refresh(); err != nil {
		return 0, err
	}
	o.print(o.mask(known.matcher(), o.journal.chunk[:n], false))
	o.journal.commit(&o.stream, n)
	o.lastRead = time.Now()
	return n, nil
}

// print ignores errors, because a closed log must not fail the step.
func (o *output) print(text []byte) {
	if len(text) > 0 {
		_, _ = o.log.Write(text)
	}
}

// finish copies the output that is left in the pipes.
func finish(outputs []*output, known *secrets) error {
	if err := known.refresh(); err != nil {
		return err
	}
	for _, o := range outputs {
		for left := maxPipeSize; left > 0; { // a background process could refill the pipe forever
			n, err := o.copy(known)
			if err != nil {
				return err
			}
			if n == 0 {
				break
			}
			left -= n
		}
		if len(o.held)+len(o.decorations.partial) > 0 {
			o.print(o.mask(known.matcher(), nil, true))
			o.journal.commit(&o.stream, 0)
		}
	}
	return nil
}
