package simulation

import (
	"math/bits"
	"net/http"
	"regexp"
	"time"
)

// tektonObject matches the URL path of a single run, definition or ResolutionRequest.
var tektonObject = regexp.MustCompile(`^/apis/(resolution\.)?tekton\.dev/[^/]+/namespaces/[^/]+/[^/]+/[^/]+$`)

// refusedReads fills in outage.reads. The API server cannot, because it never sees a request whose connection was refused.
type refusedReads struct {
	next  http.RoundTripper
	world *World
	actor string
}

func (r refusedReads) RoundTrip(req *http.Request) (*http.Response, error) {
	resp, err := r.next.RoundTrip(req)
	if neverSent(err) && req.Method == http.MethodGet && tektonObject.MatchString(req.URL.Path) {
		r.world.record(func(f *Facts) {
			if r.world.downs > 0 {
				f.outages[len(f.outages)-1].reads[r.actor+req.URL.Path]++
			}
		})
	}
	return resp, err
}

// readsWithinBackoff counts the reads that a backoff explains. A worker begins each retry with a read, and each key's delay doubles from 5 ms.
func (o outage) readsWithinBackoff() (n int) {
	attempts := bits.Len64(uint64(o.length()/(5*time.Millisecond)) + 1)
	for _, reads := range o.reads {
		n += min(reads, attempts)
	}
	return n
}
