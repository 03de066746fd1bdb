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
func (r *Reflector) sleep(ctx context.Context, m loopState, delay time.Duration) requestResult {
	timer := time.NewTimer(delay)
	defer timer.Stop()
	var recovered <-chan struct{}
	if m.canInterruptBackoff(time.Now(), r.cfg.Backoff.Max) {
		recovered = r.cfg.Pulse.recoverySignal()
	}
	select {
	case <-timer.C:
		return requestResult{reason: endComplete}
	case <-recovered:
		return requestResult{reason: endComplete, backoffInterruptedAt: time.Now()}
	case <-ctx.Done():
		return requestResult{reason: endStopped}
	}
}

// canInterruptBackoff reports whether Config.Pulse may end this backoff early. It may do so only
// during an outage, and at most once per maxBackoff. Otherwise, if only this resource were failing,
// successful requests for other resources would keep ending its backoff.
func (m loopState) canInterruptBackoff(now time.Time, maxBackoff time.Duration) bool {
	return m.backoff.inOutage && now.Sub(m.backoff.interruptedAt) >= maxBackoff
}
