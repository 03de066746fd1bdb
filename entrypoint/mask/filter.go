package main

import (
	"encoding/json"
	"errors"
	"fmt"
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
	fd       int // -1 after EOF
	log      *os.File
	lastRead time.Time
}

// filterOutput copies the command's output to the log until the entrypoint sends the results.
// It returns the secrets in those results.
func filterOutput(known *secrets) (inResults []string, _ error) {
	// If both pipes have data, stderr goes first, because `set -x` prints a command there before it runs.
	outputs := []*output{{fd: commandStderrFD, log: os.Stderr}, {fd: commandStdoutFD, log: os.Stdout}}
	for _, o := range outputs {
		if err := unix.SetNonblock(o.fd, true); err != nil {
			return nil, err
		}
		_, _ = unix.FcntlInt(uintptr(o.fd), unix.F_SETPIPE_SZ, pipeSize) // a failure only costs speed
	}
	buffer := make([]byte, readSize)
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
			return nil, os.NewSyscallError("poll", err)
		case ready[2].Revents != 0:
			return finish(outputs, buffer, known)
		case n == 0:
			err = known.refresh()
		}
		for i, o := range outputs {
			if ready[i].Revents != 0 && err == nil {
				_, err = o.copy(buffer, known)
			} else if o.canRelease() && time.Since(o.lastRead) >= releaseDelay {
				o.print(o.release())
			}
		}
		if err != nil {
			return nil, err
		}
	}
}

func readable(fd int) unix.PollFd { return unix.PollFd{Fd: int32(fd), Events: unix.POLLIN} }

// copy masks what one read returns. It reports 0 bytes if the pipe is empty or closed.
func (o *output) copy(buffer []byte, known *secrets) (int, error) {
	if o.fd < 0 {
		return 0, nil
	}
	n, err := unix.Read(o.fd, buffer)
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
	o.print(o.mask(known.matcher(), buffer[:n], false))
	o.lastRead = time.Now()
	return n, nil
}

// print ignores errors, because a closed log must not fail the step.
func (o *output) print(text []byte) {
	if len(text) > 0 {
		_, _ = o.log.Write(text)
	}
}

// finish copies the output that is left in the pipes, and returns the secrets in the results.
func finish(outputs []*output, buffer []byte, known *secrets) ([]string, error) {
	var results []result
	if err := json.NewDecoder(os.Stdin).Decode(&results); err != nil {
		return nil, fmt.Errorf("reading the step's results: %w", err)
	}
	if err := known.refresh(); err != nil {
		return nil, err
	}
	for _, o := range outputs {
		for left := maxPipeSize; left > 0; { // a background process could refill the pipe forever
			n, err := o.copy(buffer, known)
			if err != nil {
				return nil, err
			}
			if n == 0 {
				break
			}
			left -= n
		}
		if len(o.held)+len(o.decorations.partial) > 0 {
			o.print(o.mask(known.matcher(), nil, true))
		}
	}
	return secretsIn(results, known), nil
}
