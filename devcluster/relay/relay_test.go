package main

import (
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"time"
)

// listen returns a listener on a free port of the loopback.
func listen(t *testing.T) *net.TCPListener {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	return l.(*net.TCPListener)
}

// dialViaRelay returns a client connection that the relay forwards to server.
func dialViaRelay(t *testing.T, server net.Listener) *net.TCPConn {
	t.Helper()
	dial, err := dialer("/proc/self/ns/net")
	if err != nil {
		t.Skip("entering a network namespace needs root: ", err)
	}
	front := listen(t)
	go func() {
		c, err := front.AcceptTCP()
		if err != nil {
			return
		}
		_ = forward(c, server.Addr().String(), dial)
	}()
	client, err := net.Dial("tcp", front.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	if err := client.SetDeadline(time.Now().Add(time.Minute)); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = client.Close() })
	return client.(*net.TCPConn)
}

// Clients such as kubectl exec close their sending side and then keep reading the response.
func TestHalfClosedClientStillReceivesResponse(t *testing.T) {
	server := listen(t)
	go func() {
		c, err := server.AcceptTCP()
		if err != nil {
			return
		}
		asked, _ := io.ReadAll(c)
		_, _ = c.Write(append([]byte("answer to "), asked...))
		_ = c.Close()
	}()
	client := dialViaRelay(t, server)
	if _, err := client.Write([]byte("question")); err != nil {
		t.Fatal(err)
	}
	if err := client.CloseWrite(); err != nil {
		t.Fatal(err)
	}
	got, err := io.ReadAll(client)
	if err != nil || string(got) != "answer to question" {
		t.Errorf("got %q and error %v", got, err)
	}
}

func TestClientIsDisconnectedWhenServerIsDown(t *testing.T) {
	server := listen(t)
	client := dialViaRelay(t, server)
	if err := server.Close(); err != nil {
		t.Fatal(err)
	}
	if got, err := io.ReadAll(client); len(got) > 0 || os.IsTimeout(err) {
		t.Errorf("got %q and error %v from a server that is gone", got, err)
	}
}

func TestServerResetDisconnectsIdleClient(t *testing.T) {
	server := listen(t)
	accepted := make(chan *net.TCPConn)
	go func() {
		c, err := server.AcceptTCP()
		if err != nil {
			return
		}
		accepted <- c
	}()
	client := dialViaRelay(t, server)
	c := <-accepted
	if err := c.SetLinger(0); err != nil { // Close then resets the connection, as if the server had been killed
		t.Fatal(err)
	}
	if err := c.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := client.Read(make([]byte, 1)); err == nil {
		t.Error("read something from a server that is gone")
	} else if timeout, ok := errors.AsType[net.Error](err); ok && timeout.Timeout() {
		t.Error("the read timed out, want a closed connection")
	}
}
