package reflector

import (
	"testing"
	"testing/synctest"
	"time"

	"millrace/wire"
)

func TestServerFailuresDoNotFailLivenessCheck(t *testing.T) {
	for name, m := range blockingPoints() {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := serve(t, m.script)
				s.dialBlocks, s.most = m.dialBlocks, m.requests
				s.begin(m.cfg)
				for range 360 {
					s.pass(10 * time.Second)
					if err := s.r.Stuck(); err != nil {
						t.Fatal(err)
					}
				}
				s.end()
			})
		})
	}
}

// blockingSink blocks in Update until unblock is closed.
type blockingSink struct {
	*scenario

	unblock chan struct{}
}

func (w blockingSink) Update(o *wire.Object) error { <-w.unblock; return w.scenario.Update(o) }

func TestBlockedSinkFailsLivenessCheck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		// The pause lets the reflector's refetch goroutine go idle before the event arrives. Otherwise that goroutine could wait for a mutex that
		// the reflector holds while the sink blocks. The synctest clock does not advance while a goroutine waits for a mutex.
		s := serve(t, []response{synced("9", pause(time.Second), event("MODIFIED", pod("a", "10")), open)})
		w := blockingSink{s, make(chan struct{})}
		s.beginWith(w, Config{})
		s.pass(10 * time.Minute)
		if err := s.r.Stuck(); err != nil {
			t.Errorf("after ten minutes: %v", err)
		}
		s.pass(2 * time.Minute)
		if err := s.r.Stuck(); err == nil {
			t.Error("Stuck = nil after the sink blocked for twelve minutes, want an error")
		}
		close(w.unblock)
		s.end()
		if err := s.r.Stuck(); err != nil {
			t.Errorf("after the end: %v", err)
		}
	})
}
