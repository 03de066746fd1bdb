package reflector

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"millrace/wire"
)

// Guarantee 15: only the resource's kind can end Run, not the kind of one object.
func TestFirstObjectOfWrongKindDoesNotEndRun(t *testing.T) {
	configMap := strings.Replace(pod("a", "5"), `"Pod"`, `"ConfigMap"`, 1)
	tell(t, Config{Kind: "Pod"}, []answer{{event("ADDED", configMap), open}, {list("9", "", configMap, pod("b", "6"))}}, func(s *story) {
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

// Guarantee 15: a CRD's listKind need not be its kind plus "List".
func TestCustomListKindIsResolvedByDiscovery(t *testing.T) {
	discovery := answer{send(`{"resources":[{"name":"pods/status","kind":"Other"},{"name":"pods","kind":"Foo"}]}`)}
	notFound, unavailable := answer{fail(404, status(404, "NotFound", "", ""))}, answer{fail(503, status(503, "ServiceUnavailable", "", ""))}
	for _, c := range []struct {
		kind, listKind string
		discovery      answer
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
			s := serve(t, []answer{{page}, c.discovery})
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

// The message is that of Kubernetes 1.34 with an etcd that lacks progress notifications.
func TestStorageWithoutStreamingListsFallsBackWithoutBackoff(t *testing.T) {
	const unsupported = "a watch stream was requested by the client but the required storage feature RequestWatchProgress is disabled"
	for message, end := range map[string]string{
		unsupported:                     "0s LIST\n0s begin\n0s commit 9\n0s WATCH rv=9",
		"etcdserver: request timed out": "0s failed 1, wait 800ms\n800ms LIST\n800ms begin\n800ms commit 9\n800ms WATCH rv=9",
	} {
		tell(t, Config{}, []answer{{event("ERROR", status(500, "InternalError", message, ""))}, {list("9", "")}}, func(s *story) {
			s.after(time.Second, "0s WATCHLIST\n0s begin\n0s abort\n"+end)
		})
	}
}
