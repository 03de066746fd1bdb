package lab

import (
	"errors"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"millrace/test/simulation/apiserver"
)

// Hold delays requests, such as "list pods", or watch events, such as "event pods", until
// release is called.
func (l *Lab) Hold(what string) (release func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	released := make(chan struct{})
	l.held[what] = released
	return func() { close(released) }
}

// Reject makes the next n requests of one kind, such as "create configmaps", fail with 403.
func (l *Lab) Reject(what string, n int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.rejects[what] = n
}

// Compact discards the server's history, so a watch from an older version gets 410 Gone.
func (l *Lab) Compact() {
	l.Printf("server: discards its history")
	l.Server.Compact()
}

// faults applies a Lab's faults to the server's requests and events.
type faults struct{ lab *Lab }

func (f faults) Request(r apiserver.Request) apiserver.Verdict {
	what := strings.TrimSuffix(r.Verb+" "+r.Resource+"/"+r.Subresource, "/")
	f.awaitRelease(what)
	f.lab.mu.Lock()
	defer f.lab.mu.Unlock()
	if f.lab.rejects[what] == 0 {
		return apiserver.Verdict{}
	}
	f.lab.rejects[what]--
	return apiserver.Verdict{Reject: apierrors.NewForbidden(schema.GroupResource{Resource: r.Resource}, r.Key.Name, errors.New("exceeded quota"))}
}

func (f faults) Event(e apiserver.Event) apiserver.EventVerdict {
	f.awaitRelease("event " + e.Watch.Resource)
	return apiserver.EventVerdict{}
}

func (f faults) awaitRelease(what string) {
	f.lab.mu.Lock()
	released := f.lab.held[what]
	f.lab.mu.Unlock()
	if released != nil {
		select {
		case <-released:
		case <-f.lab.done:
		}
	}
}
