package reflector

import (
	"context"
	"sync"
	"time"
)

// Pulse is a recovery signal shared by the clients of one API server. After an outage, the first
// successful request ends the backoff of every reflector. The zero value is valid, and a Pulse is
// safe for concurrent use.
type Pulse struct {
	mu        sync.Mutex
	recovered chan struct{} // closed by the next Beat; nil if there are no waiters
}

// Beat signals that a request succeeded. It is cheap, and does nothing on a nil Pulse.
func (p *Pulse) Beat() {
	if p == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.recovered != nil {
		close(p.recovered)
		p.recovered = nil
	}
}

func (p *Pulse) recoverySignal() <-chan struct{} {
	if p == nil {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.recovered == nil {
		p.recovered = make(chan struct{})
	}
	return p.recovered
}

// sleep waits for the delay, or until the Pulse signals that the server has recovered.
func (r *Reflector) sleep(ctx context.Context, m loopState, delay time.Duration) stepResult {
	timer := time.NewTimer(delay)
	defer timer.Stop()
	var recovered <-chan struct{}
	if m.canWakeEarly(time.Now(), r.cfg.Backoff.Max) {
		recovered = r.cfg.Pulse.recoverySignal()
	}
	select {
	case <-timer.C:
		return stepResult{reason: endComplete}
	case <-recovered:
		return stepResult{reason: endComplete, earlyWakeAt: time.Now()}
	case <-ctx.Done():
		return stepResult{reason: endStopped}
	}
}

// canWakeEarly reports whether another client's success may end this backoff. That is allowed only
// during an outage, and only once per maxBackoff. The limit lets delays keep growing if the server
// fails only for this resource.
func (m loopState) canWakeEarly(now time.Time, maxBackoff time.Duration) bool {
	return m.inOutage && now.Sub(m.lastEarlyWake) >= maxBackoff
}
