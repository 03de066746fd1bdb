package faultproxy

import (
	"errors"
	"net"
	"syscall"
	"testing"
)

func TestPortStaysReservedWhileConnectionsAreRefused(t *testing.T) {
	listen := func() net.Listener {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		return l
	}
	d, elsewhere := newFaultListener(listen()), listen()
	defer d.Close()
	defer elsewhere.Close()
	for range 3 {
		if err := d.shut(); err != nil {
			t.Fatal(err)
		}
		if _, err := net.Dial("tcp", d.address); !errors.Is(err, syscall.ECONNREFUSED) {
			t.Errorf("dial the shut listener: got %v, want ECONNREFUSED", err)
		}
		with := net.Dialer{LocalAddr: d.Addr()}
		if _, err := with.Dial("tcp", elsewhere.Addr().String()); !errors.Is(err, syscall.EADDRINUSE) {
			t.Errorf("dial from the reserved port: got %v, want EADDRINUSE", err)
		}
		if err := d.open(); err != nil {
			t.Fatal(err)
		}
		c, err := net.Dial("tcp", d.address)
		if err != nil {
			t.Fatal(err)
		}
		c.Close() //nolint:errcheck // the connection carried no data, so a close error is harmless
	}
}
