package egress

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"millrace/internal/network/plainhttp"
)

func TestLoginGoesOverPlainHTTPOnlyToAListedHost(t *testing.T) {
	var requests atomic.Int32
	plain := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { requests.Add(1) }))
	defer plain.Close()
	secure := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		http.Redirect(w, r, plain.URL+"?"+r.URL.RawQuery, http.StatusTemporaryRedirect)
	}))
	defer secure.Close()
	host := plain.Listener.Addr().String()
	for name, c := range map[string]struct {
		listed, url, authorization string
		blocked                    bool
	}{
		"no login":                       {url: plain.URL},
		"a header":                       {url: plain.URL, authorization: "Bearer canary", blocked: true},
		"a password in the URL":          {url: "http://me:canary@" + host, blocked: true},
		"a token in the query":           {url: plain.URL + "?ref=main&private_token=canary", blocked: true},
		"a redirect that keeps a token":  {url: secure.URL + "?token=canary", blocked: true},
		"a redirect that drops a header": {url: secure.URL, authorization: "Bearer canary"},
		"a listed host":                  {listed: host, url: plain.URL, authorization: "Bearer canary"},
	} {
		policy, _ := plainhttp.Parse(c.listed)
		guard := LoginGuard{Next: secure.Client().Transport, PlainHTTP: func() plainhttp.Policy { return policy }}
		requests.Store(0)
		_, err := Client{Transport: guard, Authorization: c.authorization}.Get(t.Context(), c.url, 1)
		if text := fmt.Sprint(err); errors.Is(err, ErrPlainHTTP) != c.blocked || (requests.Load() == 0) != c.blocked ||
			strings.Contains(text, "canary") || strings.HasSuffix(text, `workspace-plain-http: "`+host+`"`) != c.blocked {
			t.Errorf("%s: got %v after %d requests", name, err, requests.Load())
		}
	}
}
