package leader

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/types"
	coordination "k8s.io/client-go/kubernetes/typed/coordination/v1"

	"millrace/test/simulation/apiserver"
	"millrace/test/util/testserver"
)

// watches matches the watches of Leases, because the elector names the Lease in the path of each GET.
const watches = "^GET .*/leases$"

func startServer(t *testing.T) *testserver.Server {
	t.Helper()
	server := testserver.Start(t, apiserver.Config{})
	server.Apply("namespaces/" + defaultConfig(t).Namespace)
	return server
}

// lead runs a replica that works for the given time after it is elected. It returns when the replica has released the Lease.
func lead(t *testing.T, server *testserver.Server, name string, term time.Duration) (began time.Time) {
	t.Helper()
	cfg := defaultConfig(t)
	lock, err := NewLock(types.NamespacedName{Namespace: cfg.Namespace, Name: LeaseName}, name, coordination.NewForConfigOrDie(server.Config()))
	if err == nil {
		err = Run(t.Context(), timingOf(cfg), lock, func(context.Context) error {
			began = time.Now()
			time.Sleep(term)
			return nil
		}, func(error) {})
	}
	if err != nil {
		t.Errorf("replica %s: %v", name, err)
	}
	return began
}

// handOver lets a replica lead until the middle of the second watch period, and returns how long its standby then takes to begin.
func handOver(t *testing.T, server *testserver.Server) time.Duration {
	t.Helper()
	began := make(chan time.Time)
	time.AfterFunc(time.Second, func() { began <- lead(t, server, "b", time.Minute) })
	lead(t, server, "a", 3*watchPeriod/2)
	released := time.Now()
	return (<-began).Sub(released)
}

func countWatches(server *testserver.Server) int {
	return len(slices.DeleteFunc(server.TakeRequests(), func(r string) bool { return !strings.Contains(r, "watch=true") }))
}

func TestStandbyTakesOverWhenTheLeaseIsReleased(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := startServer(t)
		if waited := handOver(t, server); waited != 0 {
			t.Errorf("the standby began %s after the release, want 0s", waited)
		}
		if n := countWatches(server); n != 2 {
			t.Errorf("got %d watches, want only the standby's two", n)
		}
	})
}

func TestStandbyReplacesABrokenWatch(t *testing.T) {
	for name, broken := range map[string]http.HandlerFunc{
		"closed": func(http.ResponseWriter, *http.Request) {},
		"silent": func(w http.ResponseWriter, r *http.Request) {
			_ = http.NewResponseController(w).Flush()
			<-r.Context().Done()
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				server := startServer(t)
				time.AfterFunc(10*time.Second, server.Handle(watches, broken))
				if waited := handOver(t, server); waited != 0 {
					t.Errorf("the standby began %s after the release, want 0s", waited)
				}
			})
		})
	}
}

// The Role of release 0.6.0 does not allow the watch.
func TestStandbyPollsIfItMayNotWatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := startServer(t)
		server.Forbid(watches)
		if waited := handOver(t, server); waited < 0 || waited > 2200*time.Millisecond {
			t.Errorf("the standby began %s after the release, want 2.2 retry periods at most", waited)
		}
		if n := countWatches(server); n != 2 {
			t.Errorf("got %d watches, want one in each of two watch periods", n)
		}
	})
}

// The standby's poll can see the release first. The watch event then interrupts the request that acquires the Lease.
func TestLateWatchEventDoesNotCostTheLease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := startServer(t)
		acquired := make(chan struct{})
		server.Handle(watches, func(w http.ResponseWriter, _ *http.Request) {
			const event = `{"type": "MODIFIED", "object": {"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "spec": {"holderIdentity": %q}}}`
			w.Header().Set("Content-Type", "application/json")
			_, _ = fmt.Fprintf(w, event, "a")
			<-acquired
			_, _ = fmt.Fprintf(w, event, "")
		})
		began := make(chan time.Time)
		time.AfterFunc(time.Second, func() { began <- lead(t, server, "b", time.Minute) })
		lead(t, server, "a", watchPeriod/2)

		var interrupted atomic.Bool
		server.Handle("^PUT ", func(w http.ResponseWriter, r *http.Request) {
			if interrupted.Swap(true) {
				server.Model.ServeHTTP(w, r)
				return
			}
			response := httptest.NewRecorder()
			server.Model.ServeHTTP(response, r)
			if response.Code != http.StatusOK {
				t.Errorf("acquiring the Lease: %s", response.Body)
			}
			close(acquired)
			<-r.Context().Done()
		})
		<-acquired
		stored := time.Now()
		if waited := (<-began).Sub(stored); waited != 0 {
			t.Errorf("the standby began %s after it had acquired the Lease, want 0s", waited)
		}
	})
}
