package main

import (
	"strconv"
	"syscall"
	"unsafe"
)

// openTerminalLike returns the two ends of a new pseudo-terminal, if fd is a terminal. A sidecar with "tty: true" expects one, and would
// buffer its output to a pipe. The new terminal does not change the output, because fd does that.
func openTerminalLike(fd int) (ends [2]int, ok bool) {
	var settings syscall.Termios
	var size [4]uint16
	if !ioctl(fd, syscall.TCGETS, &settings) || !ioctl(fd, syscall.TIOCGWINSZ, &size) {
		return ends, false
	}
	const flags = syscall.O_RDWR | syscall.O_NOCTTY | syscall.O_CLOEXEC
	var err error
	var unlocked, number uint32
	if ends[0], err = syscall.Open("/dev/ptmx", flags, 0); err != nil {
		return ends, false
	}
	if !ioctl(ends[0], syscall.TIOCSPTLCK, &unlocked) || !ioctl(ends[0], syscall.TIOCGPTN, &number) {
		return ends, false
	}
	ends[1], err = syscall.Open("/dev/pts/"+strconv.Itoa(int(number)), flags, 0)
	settings.Oflag &^= syscall.OPOST
	return ends, err == nil && ioctl(ends[1], syscall.TCSETS, &settings) && ioctl(ends[1], syscall.TIOCSWINSZ, &size)
}

func ioctl[T any](fd int, request uintptr, argument *T) (ok bool) {
	_, _, errno := syscall.Syscall(syscall.SYS_IOCTL, uintptr(fd), request, uintptr(unsafe.Pointer(argument))) //nolint:gosec // the type fits the request
	return errno == 0
}
