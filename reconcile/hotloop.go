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

// A key is in a hot loop if it keeps triggering itself, through RequeueAfter or its own writes. The
// rate limiter does not see this, because nothing fails. After hotLoopThreshold such reconciles,
// less than hotLoopInterval apart on average, the pool throttles the key with an exponential delay.
// The maximum is low because non-urgent events also wait.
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
	// Since is when the first of the consecutive reconciles completed. Runs counts them.
	Since time.Time
	Runs  int
	// Delay is the most recent throttling delay, and Until is when it ends.
	Delay time.Duration
	Until time.Time
	// Err is the last panic, or nil for a hot loop.
	Err error
}

// loopDetector tracks the keys that trigger themselves or panic repeatedly.
type loopDetector struct {
	mu            sync.Mutex
	streaks       map[types.NamespacedName]*streak
	pruneAt       int // map size at which expired streaks are deleted
	throttleCount uint64
}

// streak counts the consecutive self-triggered or panicking reconciles of one key.
type streak struct {
	selfTriggered, panics    int
	startedAt, lastReconcile time.Time
	delay                    time.Duration // zero if the key is not throttled
	lastPanic                error
}

// minPruneSize is the smallest map size at which expired streaks are deleted. Most of them belong
// to deleted objects.
const minPruneSize = 1024

func (l *loopDetector) streakLocked(key types.NamespacedName, now time.Time) *streak {
	s := l.streaks[key]
	if s != nil {
		return s
	}
	if l.streaks == nil {
		l.streaks = map[types.NamespacedName]*streak{}
	}
	if len(l.streaks) >= max(l.pruneAt, minPruneSize) {
		maps.DeleteFunc(l.streaks, func(_ types.NamespacedName, s *streak) bool { return s.expired(now) })
		l.pruneAt = 2 * len(l.streaks)
	}
	s = &streak{startedAt: now}
	l.streaks[key] = s
	return s
}

// expired reports whether the key has been inactive long enough to discard the streak.
func (s *streak) expired(now time.Time) bool {
	idle := now.Sub(s.lastReconcile)
	return idle > 2*panicMaxDelay || s.delay == 0 && idle > hotLoopThreshold*hotLoopInterval
}

// recordReconcile counts a reconcile and returns the throttling delay, or zero if the key is not in
// a hot loop.
func (l *loopDetector) recordReconcile(key types.NamespacedName, selfTriggered bool, now time.Time) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !selfTriggered {
		delete(l.streaks, key)
		return 0
	}
	s := l.streakLocked(key, now)
	s.selfTriggered, s.panics, s.lastReconcile, s.lastPanic = s.selfTriggered+1, 0, now, nil
	if s.selfTriggered < hotLoopThreshold || s.delay == 0 && now.Sub(s.startedAt) >= time.Duration(s.selfTriggered-1)*hotLoopInterval {
		return 0
	}
	s.delay = min(max(2*s.delay, hotLoopBaseDelay), hotLoopMaxDelay)
	return s.delay
}

// recordPanic counts a panic and returns the minimum backoff for the key.
func (l *loopDetector) recordPanic(key types.NamespacedName, err error, now time.Time) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	s := l.streakLocked(key, now)
	if s.panics == 0 {
		*s = streak{startedAt: now}
	}
	s.panics, s.lastReconcile, s.lastPanic = s.panics+1, now, err
	if s.panics < panicThreshold {
		return 0
	}
	s.delay = min(max(2*s.delay, panicBaseDelay), panicMaxDelay)
	return s.delay
}

func (l *loopDetector) forget(key types.NamespacedName) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.streaks, key)
}

func (l *loopDetector) countThrottle() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.throttleCount++
}

func (l *loopDetector) alarms() []Alarm {
	l.mu.Lock()
	defer l.mu.Unlock()
	var alarms []Alarm
	for key, s := range l.streaks {
		if s.delay == 0 {
			continue
		}
		a := Alarm{Key: key, Kind: HotLoop, Since: s.startedAt, Runs: s.selfTriggered, Delay: s.delay, Until: s.lastReconcile.Add(s.delay), Err: s.lastPanic}
		if s.panics > 0 {
			a.Kind, a.Runs = Poison, s.panics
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
func (p *Pool) Alarms() []Alarm { return p.loopDetector.alarms() }

// Damped returns how many times the pool has throttled a key in a hot loop.
func (p *Pool) Damped() uint64 {
	p.loopDetector.mu.Lock()
	defer p.loopDetector.mu.Unlock()
	return p.loopDetector.throttleCount
}

// isSelfTriggered reports whether every cause is a requeue or a write from the key's previous
// reconcile. Retries do not count, because they already back off.
func (p *Pool) isSelfTriggered(causes []workqueue.Cause, ownWrites []string) bool {
	for _, c := range causes {
		requeued := c.Source == p.name && (c.Event == eventRequeueAfter || c.Event == eventHeldBack)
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
	case errors.As(done.Err, &panicErr): // retryAfterError counts panics.
		return false
	case done.Outcome == RequeuedAfter, done.Outcome == Succeeded && p.cfg.Gate.hasRecentWrites(done.Key):
	default:
		p.loopDetector.forget(done.Key)
		return false
	}
	delay := p.loopDetector.recordReconcile(done.Key, selfTriggered, time.Now())
	if delay <= done.Result.RequeueAfter || delay == 0 {
		return false
	}
	p.queue.Forget(done.Key)
	p.queue.HoldBack(done.Key, delay, p.cause(eventHeldBack))
	p.loopDetector.countThrottle()
	log.Info("Hot loop detected; throttling the key", "delay", delay, "causes", formatCauses(done.Causes), "result", done.Result)
	return true
}

// Cause events for a key that enqueues itself.
const (
	eventRequeueAfter = "requeue-after"
	eventHeldBack     = "held-back"
)
