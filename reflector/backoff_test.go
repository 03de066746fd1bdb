package reflector

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"
)

func TestBackoffDoublesToItsLimit(t *testing.T) {
	b := Backoff{}.withDefaults()
	random := rand.New(zero{})
	for failures, want := range map[int]time.Duration{
		1: 800 * time.Millisecond, 2: 1600 * time.Millisecond, 3: 3200 * time.Millisecond,
		5: 12800 * time.Millisecond, 6: 15 * time.Second, 60: 15 * time.Second, 1 << 20: 15 * time.Second,
	} {
		if got := b.delay(failures, 0, random); got != want {
			t.Errorf("after %d failures %v, want %v", failures, got, want)
		}
	}
}

// For any configuration and failure count, the delay is between min(Base, Max/2) and Max, and never below the
// server's Retry-After.
func TestBackoffStaysWithinItsBounds(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 20_000 {
		b := Backoff{
			Base: time.Duration(random.Int64N(int64(time.Minute))),
			Max:  time.Duration(random.Int64N(int64(time.Hour))),
		}.withDefaults()
		failures := 1 + int(random.ExpFloat64()*100)
		serverDelay := time.Duration(random.Int64N(int64(time.Minute)))
		if got := b.delay(failures, 0, random); got < min(b.Base, b.Max/2) || got > max(b.Max, 2) {
			t.Fatalf("%+v after %d failures: %v", b, failures, got)
		}
		if got := b.delay(failures, serverDelay, random); got < serverDelay || got > max(serverDelay, b.Max)+b.Max {
			t.Fatalf("%+v after %d failures, asked for %v: %v", b, failures, serverDelay, got)
		}
	}
	extreme := Backoff{Base: 1, Max: math.MaxInt64}
	if got := extreme.delay(math.MaxInt32, 0, random); got <= 0 {
		t.Fatalf("overflow: %v", got)
	}
}

// Jitter spreads a delay d over [d, 2d), so clients that failed together do not retry together.
func TestBackoffIsJittered(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	b := Backoff{}.withDefaults()
	low, high := time.Hour, time.Duration(0)
	for range 1000 {
		d := b.delay(3, 0, random)
		low, high = min(low, d), max(high, d)
	}
	if low < 3200*time.Millisecond || low > 3300*time.Millisecond || high < 6300*time.Millisecond || high >= 6400*time.Millisecond {
		t.Errorf("pauses lie between %v and %v", low, high)
	}
}
