package reflector

import (
	"context"
	"sync"
	"time"
)

// RecoverySignal is shared by the clients of one API server. After an outage, the first
// successful request ends the backoff of every reflector. The zero value is valid, and a RecoverySignal is
// safe for concurrent use.
type RecoverySignal struct {
	mu        sync.Mutex
	recovered chan struct{} // closed by the next Notify; nil if there are no waiters
}

// Notify signals that a request succeeded. It is cheap, and does nothing on a nil RecoverySignal.
func (s *RecoverySignal) Notify() {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.recovered != nil {
		close(s.recovered)
		s.recovered = nil
	}
}

func (s *RecoverySignal) wait() <-chan struct{} {
	if s == nil {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.recovered == nil {
		s.recovered = make(chan struct{})
	}
	return s.recovered
}

// sleep waits for the delay, or until the RecoverySignal signals that the server has recovered.
func (r *Reflector) sleep(ctx context.Context, m loopState, delay time.Duration) requestResult {
	timer := time.NewTimer(delay)
	defer timer.Stop()
	var recovered <-chan struct{}
	if m.canInterruptBackoff(time.Now(), r.cfg.Backoff.Max) {
		recovered = r.cfg.Recovery.wait()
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

// canInterruptBackoff reports whether Config.Recovery may end this backoff early. It may do so only
// during an outage, and at most once per maxBackoff. Otherwise, if only this resource were failing,
// successful requests for other resources would keep ending its backoff.
func (m loopState) canInterruptBackoff(now time.Time, maxBackoff time.Duration) bool {
	return m.backoff.inOutage && now.Sub(m.backoff.interruptedAt) >= maxBackoff
}
