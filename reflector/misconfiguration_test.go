package reflector

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"millrace/wire"
)

// Guarantee 15: a misconfigured Kind stops the reflector, but a single object of an unexpected kind does not.
func TestFirstObjectOfWrongKindDoesNotStopReflector(t *testing.T) {
	configMap := strings.Replace(pod("a", "5"), `"Pod"`, `"ConfigMap"`, 1)
	runScenario(t, Config{Kind: "Pod"}, []response{{event("ADDED", configMap), open}, {list("9", "", configMap, pod("b", "6"))}}, func(s *scenario) {
		s.after(0, `
			0s WATCHLIST
			0s begin
			0s abort
			0s LIST
			0s begin
			0s item b@6
			0s refused a
			0s quarantined a
			0s keep a
			0s commit 9
			0s WATCH rv=9
		`)
	})
}

// Guarantee 15: the check of Config.Kind must accept a CRD with an unusual listKind, such as Foos instead of FooList.
func TestConfiguredKindIsCheckedByDiscoveryWhenCRDHasCustomListKind(t *testing.T) {
	discovery := response{send(`{"resources":[{"name":"pods/status","kind":"Other"},{"name":"pods","kind":"Foo"}]}`)}
	notFound, unavailable := response{fail(404, status(404, "NotFound", "", ""))}, response{fail(503, status(503, "ServiceUnavailable", "", ""))}
	for _, c := range []struct {
		kind, listKind string
		discovery      response
		want           State
	}{
		{"Foo", "FooItemList", discovery, Watching},
		{"Foo", "Foos", discovery, Watching},
		{"Fo", "Foos", discovery, Stopped},
		{"Fo", "FooList", notFound, Stopped},
		{"Foo", "Foos", notFound, Watching},
		{"Foo", "FooItemList", unavailable, BackingOff},
	} {
		synctest.Test(t, func(t *testing.T) {
			page := send(`{"apiVersion":"example.com/v1","items":[],"kind":"` + c.listKind + `","metadata":{"resourceVersion":"9"}}`)
			s := serve(t, []response{{page}, c.discovery})
			s.begin(Config{Kind: c.kind, PagedListOnly: true})
			s.pass(0)
			got := s.r.State()
			s.stop()
			if err := <-s.stopped; got != c.want || errors.Is(err, wire.ErrWrongKind) != (c.want == Stopped) {
				t.Errorf("Kind %s, listKind %s: state %v, error %v; want state %v", c.kind, c.listKind, got, err, c.want)
			}
		})
	}
}

// If etcd lacks watch progress notifications, Kubernetes 1.34 rejects a streaming list with the message in the constant unsupported.
func TestUnsupportedStreamingListFallsBackToPagingWithoutBackoff(t *testing.T) {
	const unsupported = "a watch stream was requested by the client but the required storage feature RequestWatchProgress is disabled"
	for message, end := range map[string]string{
		unsupported:                     "0s LIST\n0s begin\n0s commit 9\n0s WATCH rv=9",
		"etcdserver: request timed out": "0s failed 1, wait 800ms\n800ms LIST\n800ms begin\n800ms commit 9\n800ms WATCH rv=9",
	} {
		runScenario(t, Config{}, []response{{event("ERROR", status(500, "InternalError", message, ""))}, {list("9", "")}}, func(s *scenario) {
			s.after(time.Second, "0s WATCHLIST\n0s begin\n0s abort\n"+end)
		})
	}
}
