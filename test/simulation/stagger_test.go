package simulation

import (
	"context"
	"io"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/klog/v2"
)

func TestSimulatedRequestLatencyIsEqualForSameCallerAndDiffersBetweenCallers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		next := &failingTransport{err: io.EOF}
		delay := func(ctx context.Context, key string) time.Duration {
			ctx = withCallers(ctx)
			ctx = klog.NewContext(ctx, klog.FromContext(ctx).WithValues("key", key))
			req, _ := http.NewRequestWithContext(ctx, http.MethodGet, "http://apiserver/api/v1/pods", nil)
			start := time.Now()
			if resp, err := (staggered{next, 7}).RoundTrip(req); err == nil {
				_ = resp.Body.Close()
			}
			return time.Since(start)
		}
		if a, again, b := delay(t.Context(), "a"), delay(t.Context(), "a"), delay(t.Context(), "b"); a != again || a == b {
			t.Errorf("caller a waited %v and %v, and caller b %v; want one delay for each caller", a, again, b)
		}
		ctx, cancel := context.WithCancel(t.Context())
		go cancel()
		if delay(ctx, "a"); next.sent != 3 {
			t.Errorf("%d requests were sent, want only the 3 that were not cancelled", next.sent)
		}
	})
}
