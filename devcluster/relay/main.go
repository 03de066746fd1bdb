// Command relay forwards TCP connections between network namespaces: it
// listens where it was started and dials in another one.
//
//	this machine                     │  the node's network namespace
//	127.0.0.1:PORT ──▶ relay ────────┼──▶ 127.0.0.1:6443 kube-apiserver
//
// It exposes a devcluster's API server, which runs in the node's network namespace, on the host's loopback only.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"runtime"

	"golang.org/x/sys/unix"
)

func main() {
	listen := flag.String("listen", "", "`address` to listen on, in the current network namespace")
	to := flag.String("to", "", "`address` to dial")
	netns := flag.String("netns", "", "`file` of the network namespace to dial in; default: this one")
	flag.Parse()
	log.Fatal("relay: ", run(*listen, *to, *netns))
}

func run(listen, to, netns string) error {
	l, err := new(net.ListenConfig).Listen(context.Background(), "tcp", listen)
	if err != nil {
		return err
	}
	dial, err := dialer(netns)
	if err != nil {
		return err
	}
	for {
		c, err := l.Accept()
		if err != nil {
			return err
		}
		go func() {
			if err := forward(c.(*net.TCPConn), to, dial); err != nil { //nolint:forcetypeassert // the listener is TCP
				log.Print("relay: ", err)
			}
		}()
	}
}

// forward dials the address and copies data to and from c. It closes both connections when both directions are done.
func forward(c *net.TCPConn, to string, dial func(string) (net.Conn, error)) error {
	defer c.Close()
	d, err := dial(to)
	if err != nil {
		return err
	}
	defer d.Close()
	server := d.(*net.TCPConn) //nolint:forcetypeassert // dial uses TCP
	back := make(chan struct{})
	go func() {
		defer close(back)
		pipe(c, server)
	}()
	pipe(server, c)
	<-back
	return nil
}

// pipe copies until EOF and then half-closes the destination. On an error it
// closes both connections, which also stops the opposite direction.
func pipe(to, from *net.TCPConn) {
	if _, err := io.Copy(to, from); err != nil {
		_ = to.Close()
		_ = from.Close()
		return
	}
	_ = to.CloseWrite()
}

// dialer returns a function that dials in the network namespace. Namespaces apply per thread,
// so one goroutine, locked to its thread for the life of the program, does all the dialing.
func dialer(netns string) (func(string) (net.Conn, error), error) {
	if netns == "" {
		return func(to string) (net.Conn, error) { return new(net.Dialer).DialContext(context.Background(), "tcp", to) }, nil
	}
	type answer struct {
		conn net.Conn
		err  error
	}
	requests, answers, entered := make(chan string), make(chan answer), make(chan error)
	go func() {
		runtime.LockOSThread()
		entered <- enter(netns)
		for to := range requests {
			c, err := new(net.Dialer).DialContext(context.Background(), "tcp", to)
			answers <- answer{c, err}
		}
	}()
	if err := <-entered; err != nil {
		return nil, err
	}
	turn := make(chan struct{}, 1)
	return func(to string) (net.Conn, error) {
		turn <- struct{}{}
		defer func() { <-turn }()
		requests <- to
		a := <-answers
		return a.conn, a.err
	}, nil
}

func enter(netns string) error {
	f, err := os.Open(netns)
	if err != nil {
		return err
	}
	defer f.Close()
	if err := unix.Setns(int(f.Fd()), unix.CLONE_NEWNET); err != nil {
		return fmt.Errorf("entering %s: %w", netns, err)
	}
	return nil
}
