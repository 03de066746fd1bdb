package apiserver_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"

	"millrace/test/simulation/apiserver"
)

// A connection that was accepted before shutdown may deliver a request afterwards.
func TestRequestAfterShutdownIsAborted(t *testing.T) {
	s := apiserver.New(apiserver.Config{})
	ctx, stop := context.WithCancel(t.Context())
	stop()
	if err := s.Run(ctx); err != nil {
		t.Fatal(err)
	}
	defer func() {
		if broken := recover(); broken != http.ErrAbortHandler { //nolint:errorlint // net/http compares this exact value
			t.Errorf("got the panic %v, want http.ErrAbortHandler", broken)
		}
	}()
	s.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "/version", nil))
	t.Error("the request was served after shutdown")
}
