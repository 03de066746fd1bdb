//go:build e2e

package e2efaults

import (
	"errors"
	"net"
	"os"
	"strings"
	"time"
)

// metricsUnread checks that scrapes and runs still work while many clients request /metrics and never read the responses.
func metricsUnread(s *testEnv) {
	s.start()
	s.eventually("a scrape to complete before the controller drops a stalled client", s.scrapeOvertakesStalledClient)
	defer s.openUnread()()
	s.create("a", sleeps(2))
	s.succeeds("a")
	_, err := s.fetch("/metrics")
	s.must(err)
}

// scrapeOvertakesStalledClient reports whether a scrape of /metrics completes before the controller drops a stalled client, which is
// one that reads no responses. On a busy machine the result can be false by chance, so the caller retries.
func (s *testEnv) scrapeOvertakesStalledClient() bool {
	conn, err := net.Dial("tcp", s.address)
	s.must(err)
	defer conn.Close()
	oldest := stallingClient{conn: conn}
	for !oldest.stalled() {
		if oldest.dropped {
			return false
		}
	}
	defer s.openUnread()()
	_, err = s.fetch("/metrics")
	s.must(err)
	return oldest.stalled()
}

// openUnread opens 100 connections that each request /metrics 20 times and read nothing.
func (s *testEnv) openUnread() (closeAll func()) {
	requests := []byte(strings.Repeat("GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n", 20))
	conns := make([]net.Conn, 100)
	for i := range conns {
		conn, err := net.Dial("tcp", s.address)
		s.must(err)
		conns[i] = conn
		_, err = conn.Write(requests)
		s.must(err)
	}
	return func() {
		for _, conn := range conns {
			s.must(conn.Close())
		}
	}
}

// A stallingClient sends requests and reads no response. Once the responses fill the socket's buffers, the server blocks and stops reading.
type stallingClient struct {
	conn    net.Conn
	unsent  []byte // the rest of the current request
	dropped bool   // the server has closed the connection
}

// stalled tries to send more request bytes. It returns true if the connection is still open, but no byte could be sent for a second.
func (c *stallingClient) stalled() bool {
	if len(c.unsent) == 0 { // Pad the request, so that the server frees a noticeable amount of buffer space whenever it reads one.
		c.unsent = []byte("GET /metrics HTTP/1.1\r\nHost: x\r\nPadding: " + strings.Repeat("x", 12<<10) + "\r\n\r\n")
	}
	_ = c.conn.SetWriteDeadline(time.Now().Add(time.Second)) // if this fails, so does Write
	n, err := c.conn.Write(c.unsent)
	c.unsent = c.unsent[n:]
	blocked := errors.Is(err, os.ErrDeadlineExceeded)
	c.dropped = err != nil && !blocked
	return blocked && n == 0
}
