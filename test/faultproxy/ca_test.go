package faultproxy_test

import (
	"strings"
	"testing"
	"time"

	"millrace/test/faultproxy"
)

// The client rejects an expired certificate and one from an unknown CA, and connects again once the proxy serves a valid one.
func TestNewConnectionsUseTheRotatedCertificate(t *testing.T) {
	w := newFixture(t)
	unknownCA, err := faultproxy.NewCA()
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		of    *faultproxy.CA
		until time.Duration
		want  string // part of the expected error, or empty for success
	}{
		{w.CA(), -time.Minute, "certificate has expired"},
		{w.CA(), time.Hour, ""},
		{unknownCA, time.Hour, "unknown authority"},
		{w.CA(), time.Hour, ""},
	} {
		if err := w.Present(c.of, time.Now().Add(c.until)); err != nil {
			t.Fatal(err)
		}
		w.client.CloseIdleConnections()
		code, text := w.send("GET", pods+"/a", "")
		if c.want == "" && code != 200 || !strings.Contains(text, c.want) {
			t.Errorf("certificate valid for %s (trusted CA: %t): got %d %s, want %q", c.until, c.of == w.CA(), code, text, c.want)
		}
	}
}
