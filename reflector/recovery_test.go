package reflector

import (
	"testing"
	"testing/synctest"
	"time"
)

// Guarantee 14: after an outage, the first reflector to reach the API server signals the others, which retry without finishing their backoff.
func TestBackoffEndsEarlyWhenAnotherReflectorReachesAPIServer(t *testing.T) {
	signal := &RecoverySignal{}
	runScenario(t, Config{Recovery: signal}, []response{healthyMinute(reset), {open}}, func(s *scenario) {
		s.pass(30 * time.Second)
		s.network.SetDown(true)
		s.pass(60 * time.Second)
		s.after(9*time.Second+800*time.Millisecond, `
			1m39.8s connection refused
			1m39.8s failed 7, wait 15s
		`)
		s.network.SetDown(false)
		s.pass(3 * time.Second)
		heard := signal.wait()
		signal.Notify() // simulates another reflector reaching the server
		s.after(0, `1m42.8s WATCH rv=15`)
		<-heard
		s.wantLastError("")
	})
}

func TestSuccessfulRequestNotifiesOtherReflectorsThatServerIsBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		signal := &RecoverySignal{}
		s := serve(t, []response{broken, {fail(403, status(403, "Forbidden", "no", ""))}, synced("9", open)})
		s.begin(Config{Recovery: signal})
		heard := signal.wait()
		s.pass(time.Second)
		select {
		case <-heard:
			t.Error("recovery was signalled before any request succeeded")
		default:
		}
		s.pass(10 * time.Second)
		<-heard
		s.end()
	})
}

// Guarantee 14: a reflector retries early when another reflector reaches the API server. That must not cause a hot loop if the
// others keep succeeding while this one keeps failing.
func TestFailingReflectorDoesNotHotLoopWhileOtherReflectorsSucceed(t *testing.T) {
	signal := &RecoverySignal{}
	runScenario(t, Config{Recovery: signal}, []response{{hang}}, func(s *scenario) {
		s.network.SetDown(true)
		dials := func() int {
			s.mu.Lock()
			defer s.mu.Unlock()
			return s.dials
		}
		for range 3000 {
			time.Sleep(100 * time.Millisecond)
			signal.Notify()
		}
		s.forget()
		// Allow six attempts while the backoff grows, then one every 15 s, plus one early retry every 30 s.
		if got := dials(); got < 20 || got > 6+20+11 {
			s.t.Errorf("%d attempts in five minutes, want 20 to 37", got)
		}
		s.network.SetDown(false)
		s.pass(time.Minute)
	})
}

func TestBackoffAfter4xxOrRetryAfterContinuesWhenOtherReflectorsSucceed(t *testing.T) {
	for name, first := range map[string]response{
		"Retry-After": {fail(503, status(503, "ServiceUnavailable", "", `{"retryAfterSeconds":5}`))},
		"denied":      {fail(403, status(403, "Forbidden", "no", ""))},
		"missing":     resourceNotFound,
	} {
		t.Run(name, func(t *testing.T) {
			signal := &RecoverySignal{}
			runScenario(t, Config{Recovery: signal, Backoff: Backoff{Base: 5 * time.Second}}, []response{first, {open}}, func(s *scenario) {
				s.pass(time.Second)
				signal.Notify()
				s.pass(3999 * time.Millisecond)
				s.wantRequests(1)
				s.pass(time.Second)
			})
		})
	}
}
