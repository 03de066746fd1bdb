package apiserver

import "sync"

// inFlight counts running HTTP handlers and rejects new ones after shutdown. A plain WaitGroup is not enough: an open connection
// can deliver a request after shutdown, and that handler's Add would race with the Wait in Server.Run.
type inFlight struct {
	mu       sync.Mutex
	over     bool // no new handler may start
	handlers sync.WaitGroup
}

// enter registers a handler, or returns false after shutdown. A registered handler must call leave.
func (a *inFlight) enter() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if !a.over {
		a.handlers.Add(1)
	}
	return !a.over
}

func (a *inFlight) leave() { a.handlers.Done() }

// end rejects new handlers and waits for the running ones.
func (a *inFlight) end() {
	a.mu.Lock()
	a.over = true
	a.mu.Unlock()
	a.handlers.Wait()
}
