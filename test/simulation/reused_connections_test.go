package simulation

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"testing"

	"millrace/test/simulation/schedule"
)

// failingTransport counts requests and fails each of them.
type failingTransport struct {
	err  error
	sent int
}

func (t *failingTransport) RoundTrip(*http.Request) (*http.Response, error) {
	t.sent++
	return nil, t.err
}

// About half of the failed GETs must be retried, and the seed must determine which. Write requests and dial errors must never be retried.
func TestFailedGetOnReusedConnectionIsRetried(t *testing.T) {
	const requests = 200
	sent := func(method string, err error) (each [requests]int) {
		next := &failingTransport{err: err}
		o := newReusedConnections(next, schedule.Seed(7), "millrace-0.1")
		for i := range requests {
			req, _ := http.NewRequestWithContext(t.Context(), method, fmt.Sprint("http://apiserver/api/v1/pods/", i%20), nil)
			if resp, got := o.RoundTrip(req); got == nil {
				_ = resp.Body.Close()
				t.Fatal("no error")
			}
			each[i], next.sent = next.sent, 0
		}
		return each
	}
	twice := func(each [requests]int) (n int) {
		for _, sent := range each {
			n += sent - 1
		}
		return n
	}
	lost := errors.New("EOF")
	reads := sent(http.MethodGet, lost)
	if n := twice(reads); n < requests/3 || n > 2*requests/3 {
		t.Errorf("%d of %d reads are sent twice", n, requests)
	}
	if reads != sent(http.MethodGet, lost) {
		t.Error("the same seed retried different reads")
	}
	if n := twice(sent(http.MethodPatch, lost)); n != 0 {
		t.Errorf("%d writes are sent twice", n)
	}
	refused := &net.OpError{Op: "dial", Err: os.ErrDeadlineExceeded}
	if n := twice(sent(http.MethodGet, refused)); n != 0 {
		t.Errorf("%d reads were retried after a dial error, want 0", n)
	}
}
