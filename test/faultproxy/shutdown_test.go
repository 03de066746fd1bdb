package faultproxy

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

// A connection that was accepted before shutdown can still deliver a request afterwards.
func TestProxyAbortsRequestsAfterShutdown(t *testing.T) {
	p := &Proxy{changed: make(chan struct{})}
	p.note(func() { p.over = true })
	defer func() {
		if broken := recover(); broken != http.ErrAbortHandler { //nolint:errorlint // net/http compares this exact value
			t.Errorf("got panic %v, want http.ErrAbortHandler", broken)
		}
		p.serving.Wait()
	}()
	p.serve(httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "/", nil))
	t.Error("the request was served after shutdown")
}
