package imagelookup

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/internal/base/imageconfig"
	"millrace/test/util/fixture"
)

// slowRegistry serves a fakeRegistry in memory, with token authentication and blob redirects.
type slowRegistry struct {
	fakeRegistry *fakeRegistry
	delay        time.Duration // added to each request
}

func (s slowRegistry) RoundTrip(req *http.Request) (*http.Response, error) {
	select {
	case <-time.After(s.delay):
	case <-req.Context().Done():
		return nil, req.Context().Err()
	}
	w := httptest.NewRecorder()
	switch {
	case req.URL.Path == "/token":
		_, _ = w.WriteString(`{"token":"t"}`)
	case req.Header.Get("Authorization") == "":
		w.Header().Set("WWW-Authenticate", `Bearer realm="https://registry.test/token",service="test"`)
		w.WriteHeader(http.StatusUnauthorized)
	case strings.Contains(req.URL.Path, "/blobs/") && req.URL.RawQuery == "":
		http.Redirect(w, req, req.URL.String()+"?redirected", http.StatusTemporaryRedirect)
	default:
		s.fakeRegistry.Config.Handler.ServeHTTP(w, req)
	}
	resp := w.Result()
	resp.Request = req
	return resp, nil
}

func TestSlowLookupContinuesBetweenReconciles(t *testing.T) {
	s := newFakeRegistry(t)
	s.pushIndex(t, "app:1", []string{"/app"})
	synctest.Test(t, func(t *testing.T) {
		r, start := fixture.Must(NewRegistry(RegistryConfig{Transport: slowRegistry{s, time.Second}})), time.Now()
		lookUp := func(run types.UID) (imageconfig.Image, error) {
			return r.Entrypoint(context.WithValue(t.Context(), runUIDContextKey{}, run), "registry.test/app:1", nil)
		}
		if _, err := lookUp("first"); !errors.Is(err, errLookupPending) || time.Since(start) != maxLookupWait {
			t.Fatalf("got %v after %s, want a pending lookup", err, time.Since(start))
		}
		for range 2 { // a finished lookup must stay cached, because a run that waits for other images asks for it again
			if got, err := lookUp("first"); !slices.Equal(got.Entrypoint, []string{"/app"}) || time.Since(start) != 6*time.Second {
				t.Errorf("got %+v, %v after %s", got, err, time.Since(start))
			}
		}
		s.status = http.StatusNotFound
		if _, err := lookUp("second"); !errors.Is(err, imageconfig.ErrNoImage) {
			t.Errorf("another run got %v, want the registry's new answer", err)
		}
		time.Sleep(lookupRetention)
		r.slowLookups.mu.Lock()
		defer r.slowLookups.mu.Unlock()
		if len(r.slowLookups.lookups) > 0 {
			t.Errorf("%d lookups are kept when idle", len(r.slowLookups.lookups))
		}
	})
}

func TestHangingLookupTimesOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, start := fixture.Must(NewRegistry(RegistryConfig{Transport: slowRegistry{delay: time.Hour}})), time.Now()
		err := errLookupPending
		for errors.Is(err, errLookupPending) {
			_, err = r.Entrypoint(t.Context(), "registry.test/app:1", nil)
		}
		if !errors.Is(err, context.DeadlineExceeded) || errors.Is(err, imageconfig.ErrNoImage) || time.Since(start) != lookupTimeout {
			t.Errorf("got %v after %s, want a transient error", err, time.Since(start))
		}
	})
}
