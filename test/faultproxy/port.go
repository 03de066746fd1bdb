package faultproxy

import (
	"errors"
	"fmt"
	"net"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// A port is a socket that is bound but not listening. Connections to it are refused, and the kernel cannot give
// its number to another listener or outgoing connection before the proxy needs it again.
type port int

// noPort means that no port is reserved.
const noPort port = -1

// reservePort closes a listener but keeps its port bound.
func reservePort(l net.Listener) (port, error) {
	fd, err := bindSamePort(l)
	if err = errors.Join(err, l.Close()); err != nil {
		fd.release()
		return noPort, fmt.Errorf("reserve the port of %s: %w", l.Addr(), err)
	}
	return fd, nil
}

// bindSamePort binds a second socket to a listener's port.
func bindSamePort(l net.Listener) (port, error) {
	at, ok := l.Addr().(*net.TCPAddr)
	listening, can := l.(syscall.Conn)
	if !ok || !can || at.IP.To4() == nil {
		return noPort, fmt.Errorf("got a %T, want an IPv4 TCP listener", l)
	}
	raw, err := listening.SyscallConn()
	if err != nil {
		return noPort, err
	}
	var shared error
	if err := raw.Control(func(fd uintptr) { shared = allowReuse(int(fd)) }); err != nil || shared != nil {
		return noPort, errors.Join(err, shared)
	}
	fd, err := unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, 0)
	if err != nil {
		return noPort, os.NewSyscallError("socket", err)
	}
	if err := allowReuse(fd); err != nil {
		return port(fd), err
	}
	return port(fd), os.NewSyscallError("bind", unix.Bind(fd, &unix.SockaddrInet4{Addr: [4]byte(at.IP.To4()), Port: at.Port}))
}

// allowReuse lets a socket share its port with connections in TIME_WAIT, and with other sockets on which allowReuse was called.
func allowReuse(fd int) error {
	return os.NewSyscallError("setsockopt", errors.Join(
		unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_REUSEADDR, 1),
		unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_REUSEPORT, 1)))
}

// listen turns the reserved port into a listener. The caller must not use p afterwards.
func (p port) listen() (net.Listener, error) {
	file := os.NewFile(uintptr(p), "port")
	defer file.Close() // FileListener duplicates the descriptor
	if err := unix.Listen(int(p), syscall.SOMAXCONN); err != nil {
		return nil, os.NewSyscallError("listen", err)
	}
	return net.FileListener(file)
}

func (p port) release() {
	unix.Close(int(p)) //nolint:errcheck // the socket carried no data, so a close error is harmless
}
