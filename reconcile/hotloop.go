package reconcile

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"

	"millrace/workqueue"
)

// A key is in a hot loop if its reconciles keep triggering each other, through RequeueAfter or
// their own writes. They are not retries, so no backoff slows them down. After
// hotLoopThreshold such reconciles, less than hotLoopInterval apart on average, the pool delays the
// key exponentially. hotLoopMaxDelay is short because real changes to the object wait for the delay
// too.
const (
	hotLoopThreshold = 10
	hotLoopInterval  = time.Second
	hotLoopBaseDelay = 100 * time.Millisecond
	hotLoopMaxDelay  = 30 * time.Second
)

// After panicThreshold consecutive panics, a key gets a much longer exponential backoff.
const (
	panicThreshold = 3
	panicBaseDelay = time.Minute
	panicMaxDelay  = 1000 * time.Second
)

// AlarmKind is the reason why a key is throttled.
type AlarmKind string

// The kinds of alarm.
const (
	// HotLoop means that the key keeps triggering its own reconciles.
	HotLoop AlarmKind = "hot loop"
	// Poison means that every reconcile of the key panics.
	Poison AlarmKind = "panics"
)

// Alarm describes a key that the pool throttles and that needs an operator's attention.
type Alarm struct {
	Key  types.NamespacedName
	Kind AlarmKind
	// Since is when the first looping or panicking reconcile completed. Runs counts those
	// reconciles.
	Since time.Time
	Runs  int
	// Delay is the most recent throttling delay, and Until is when it ends.
	Delay time.Duration
	Until time.Time
	// Err is the last panic, or nil for a hot loop.
	Err error
}

// hotLoopDetector tracks the keys that trigger themselves or panic repeatedly.
type hotLoopDetector struct {
	mu                   sync.Mutex
	streaks              map[types.NamespacedName]*reconcileStreak
	streakPruneThreshold int // len(streaks) at which expired streaks are next deleted
	throttleCount        uint64
}

// reconcileStreak counts the consecutive self-triggered or panicking reconciles of one key.
type reconcileStreak struct {
	selfTriggeredCount, panicCount int
	startedAt, lastReconcileAt     time.Time
	throttleDelay                  time.Duration // zero if the key is not throttled
	lastPanic                      error
}

// minStreakPruneThreshold is how large hotLoopDetector.streaks must grow before expired streaks are
// deleted. Most expired streaks belong to deleted objects.
const minStreakPruneThreshold = 1024

func (l *hotLoopDetector) getOrCreateStreakLocked(key types.NamespacedName, now time.Time) *reconcileStreak {
	s := l.streaks[key]
	if s != nil {
		return s
	}
	if l.streaks == nil {
		l.streaks = map[types.NamespacedName]*reconcileStreak{}
	}
	if len(l.streaks) >= max(l.streakPruneThreshold, minStreakPruneThreshold) {
		maps.DeleteFunc(l.streaks, func(_ types.NamespacedName, s *reconcileStreak) bool { return s.expired(now) })
		l.streakPruneThreshold = 2 * len(l.streaks)
	}
	s = &reconcileStreak{startedAt: now}
	l.streaks[key] = s
	return s
}

// expired reports whether the key has been inactive long enough to discard the streak.
func (s *reconcileStreak) expired(now time.Time) bool {
	idle := now.Sub(s.lastReconcileAt)
	return idle > 2*panicMaxDelay || s.throttleDelay == 0 && idle > hotLoopThreshold*hotLoopInterval
}

// recordReconcile counts a reconcile and returns the throttling delay, or zero if the key is not in
// a hot loop.
func (l *hotLoopDetector) recordReconcile(key types.NamespacedName, selfTriggered bool, now time.Time) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !selfTriggered {
		delete(l.streaks, key)
		return 0
	}
	s := l.getOrCreateStreakLocked(key, now)
	s.selfTriggeredCount, s.panicCount, s.lastReconcileAt, s.lastPanic = s.selfTriggeredCount+1, 0, now, nil
	if s.selfTriggeredCount < hotLoopThreshold || s.throttleDelay == 0 && now.Sub(s.startedAt) >= time.Duration(s.selfTriggeredCount-1)*hotLoopInterval {
		return 0
	}
	s.throttleDelay = min(max(2*s.throttleDelay, hotLoopBaseDelay), hotLoopMaxDelay)
	return s.throttleDelay
}

// recordPanic counts a panic and returns the minimum backoff for the key.
func (l *hotLoopDetector) recordPanic(key types.NamespacedName, err error, now time.Time) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	s := l.getOrCreateStreakLocked(key, now)
	if s.panicCount == 0 {
		*s = reconcileStreak{startedAt: now}
	}
	s.panicCount, s.lastReconcileAt, s.lastPanic = s.panicCount+1, now, err
	if s.panicCount < panicThreshold {
		return 0
	}
	s.throttleDelay = min(max(2*s.throttleDelay, panicBaseDelay), panicMaxDelay)
	return s.throttleDelay
}

func (l *hotLoopDetector) forget(key types.NamespacedName) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.streaks, key)
}

func (l *hotLoopDetector) countThrottle() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.throttleCount++
}

func (l *hotLoopDetector) alarms() []Alarm {
	l.mu.Lock()
	defer l.mu.Unlock()
	var alarms []Alarm
	for key, s := range l.streaks {
		if s.throttleDelay == 0 {
			continue
		}
		a := Alarm{
			Key: key, Kind: HotLoop, Since: s.startedAt, Runs: s.selfTriggeredCount,
			Delay: s.throttleDelay, Until: s.lastReconcileAt.Add(s.throttleDelay), Err: s.lastPanic,
		}
		if s.panicCount > 0 {
			a.Kind, a.Runs = Poison, s.panicCount
		}
		alarms = append(alarms, a)
	}
	slices.SortFunc(alarms, func(a, b Alarm) int {
		return cmp.Or(a.Since.Compare(b.Since), cmp.Compare(a.Key.Namespace, b.Key.Namespace), cmp.Compare(a.Key.Name, b.Key.Name))
	})
	return alarms
}

// Alarms returns the keys that are throttled for a hot loop or repeated panics, oldest first. It is
// safe for concurrent use.
func (p *Pool) Alarms() []Alarm { return p.hotLoopDetector.alarms() }

// Damped returns how many times the pool has throttled a key in a hot loop.
func (p *Pool) Damped() uint64 {
	p.hotLoopDetector.mu.Lock()
	defer p.hotLoopDetector.mu.Unlock()
	return p.hotLoopDetector.throttleCount
}

// isSelfTriggered reports whether the key was enqueued only by its previous reconcile, through a
// requeue or a write. Retries after an error do not count, because they already back off.
func (p *Pool) isSelfTriggered(causes []workqueue.Cause, ownWrites []string) bool {
	for _, c := range causes {
		requeued := c.Source == p.name && (c.Event == eventRequeueAfter || c.Event == eventThrottled)
		if !requeued && !isOwnWrite(c, ownWrites) {
			return false
		}
	}
	return len(causes) > 0
}

func isOwnWrite(c workqueue.Cause, ownWrites []string) bool {
	return c.NewRV != "" && c.Count <= len(ownWrites) && slices.Contains(ownWrites, c.NewRV)
}

// throttleHotLoop delays the key if it is in a hot loop, and reports whether it did.
func (p *Pool) throttleHotLoop(log klog.Logger, done Reconciled, selfTriggered bool) bool {
	panicErr := (*PanicError)(nil)
	switch {
	case errors.As(done.Err, &panicErr): // retryAfterError applies a separate backoff to panics.
		return false
	case done.Outcome == RequeuedAfter, (done.Outcome == Succeeded || done.Outcome == FailedForGood) && p.cfg.Gate.hasRecentWrites(done.Key):
	default:
		p.hotLoopDetector.forget(done.Key)
		return false
	}
	delay := p.hotLoopDetector.recordReconcile(done.Key, selfTriggered, time.Now())
	if delay <= done.Result.RequeueAfter || delay == 0 {
		return false
	}
	p.queue.Forget(done.Key)
	p.queue.HoldBack(done.Key, delay, p.newCause(eventThrottled))
	p.hotLoopDetector.countThrottle()
	log.Info("Hot loop detected; throttling the key", "delay", delay, "causes", formatCauses(done.Causes), "result", done.Result)
	return true
}

// Values of Cause.Event for a key that enqueues itself.
const (
	eventRequeueAfter = "requeue-after"
	eventThrottled    = "held-back"
)
