package inspect

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/reconcile"
	"millrace/workqueue"
)

// Report explains why a key was reconciled and when it will be reconciled next.
type Report struct {
	Controller string    `json:"controller"`
	Key        string    `json:"key"`
	Now        time.Time `json:"now"`
	// Leads is true if this replica is the leader. The queues of other replicas are empty.
	Leads bool `json:"leads"`

	Object     *Object     `json:"object,omitempty"`
	Quarantine *Quarantine `json:"quarantine,omitempty"`
	Queue      Standing    `json:"queue"`
	Alarm      *Alarm      `json:"alarm,omitempty"`

	// Runs counts the reconciles since this replica started to record the key's history.
	Runs uint64 `json:"runs"`
	// PerMinute is the approximate recent reconcile rate.
	PerMinute float64 `json:"perMinute"`
	// Because holds the causes (triggering events) of the last completed reconcile.
	Because []Cause `json:"because,omitempty"`
	// Events is the history in time order. Lost counts the earlier events that were discarded.
	Events []Event `json:"events"`
	Lost   uint64  `json:"lost"`
}

// Object describes the key's object in the cache.
type Object struct {
	Resource        string `json:"resource"`
	Cached          bool   `json:"cached"`
	ResourceVersion string `json:"resourceVersion,omitempty"`
	UID             string `json:"uid,omitempty"`
	// Bytes is the object's size in the cache. Tier is "plain" (uncompressed) or "packed"
	// (compressed).
	Bytes int    `json:"bytes,omitempty"`
	Tier  string `json:"tier,omitempty"`
}

// Quarantine describes why an object's latest version is kept out of the cache.
type Quarantine struct {
	Resource        string    `json:"resource"`
	Key             string    `json:"key"`
	ResourceVersion string    `json:"resourceVersion,omitempty"`
	Since           time.Time `json:"since"`
	Next            time.Time `json:"next"`
	Attempts        int       `json:"attempts"`
	Error           string    `json:"error"`
}

// Standing is the state of a key in its queue.
type Standing struct {
	State string `json:"state"`
	// Ahead means that the key has high priority within its namespace.
	Ahead    bool `json:"ahead,omitempty"`
	Low      bool `json:"low,omitempty"`
	Failures int  `json:"failures,omitempty"`
	// Due is when a delay or a backoff ends.
	Due             time.Time `json:"due,omitzero"`
	ReadySince      time.Time `json:"readySince,omitzero"`
	ProcessingSince time.Time `json:"processingSince,omitzero"`
	// Next holds the causes of the key's next reconcile, and Running those of the current one.
	Next    []Cause `json:"next,omitempty"`
	Running []Cause `json:"running,omitempty"`
}

// Cause is the JSON form of workqueue.Cause.
type Cause struct {
	Source string    `json:"source,omitempty"`
	Event  string    `json:"event"`
	Name   string    `json:"name,omitempty"`
	OldRV  string    `json:"oldRV,omitempty"`
	NewRV  string    `json:"newRV,omitempty"`
	Count  int       `json:"count"`
	First  time.Time `json:"first"`
	Last   time.Time `json:"last"`
	Value  any       `json:"-"` // always nil; needed for the conversion to and from workqueue.Cause
}

func (c Cause) String() string { return workqueue.Cause(c).String() }

func convertCauses(list []workqueue.Cause) (causes []Cause) {
	for _, c := range list {
		c.First, c.Last, c.Value = c.First.UTC(), c.Last.UTC(), nil
		causes = append(causes, Cause(c))
	}
	return causes
}

// Values of Event.Stage.
const (
	stagePredicate = "predicate"
	stageQueue     = "queue"
	stageWorker    = "worker"
)

// Event is one entry in a key's history. Stage determines which fields are set.
type Event struct {
	Time  time.Time `json:"time"`
	Stage string    `json:"stage"`
	// Text summarizes the other fields on one line.
	Text string `json:"text"`

	// These fields are set if Stage is "predicate" or "queue". Received is when the process
	// received the watch event. Behind is how long the event then spent in the FIFO and the store.
	Cause    *Cause        `json:"cause,omitempty"`
	Received time.Time     `json:"received,omitzero"`
	Behind   time.Duration `json:"behindNanoseconds,omitempty"`
	// Predicate names the predicate that filtered the event out.
	Predicate string `json:"predicate,omitempty"`
	// These fields are set if Stage is "queue". They give the key's state change and when any delay
	// ends.
	From   string    `json:"from,omitempty"`
	To     string    `json:"to,omitempty"`
	Due    time.Time `json:"due,omitzero"`
	Urgent bool      `json:"urgent,omitempty"`
	Low    bool      `json:"low,omitempty"`

	// These fields are set if Stage is "worker". They give the queue latency, duration and result.
	Waited       time.Duration `json:"waitedNanoseconds,omitempty"`
	Took         time.Duration `json:"tookNanoseconds,omitempty"`
	Ended        time.Time     `json:"ended,omitzero"`
	Outcome      string        `json:"outcome,omitempty"`
	RequeueAfter time.Duration `json:"requeueAfterNanoseconds,omitempty"`
	Error        string        `json:"error,omitempty"`
}

// Values of Event.Outcome in addition to those of reconcile.Outcome.
const (
	outcomeInFlight   = "at work"
	outcomeStaleCache = "not reconciled: a cache was behind the key's own writes"
)

func (a *enqueueRecord) toEvent() Event {
	cause := Cause(a.Cause)
	cause.First, cause.Last = fromUnixNano(a.firstRecordedAt), cause.Last.UTC()
	e := Event{Time: cause.First, Stage: stageQueue, Cause: &cause, Received: a.Cause.First.UTC(), Due: a.Due.UTC(), Urgent: a.Urgent, Low: a.Low}
	if !e.Received.IsZero() {
		e.Behind = e.Time.Sub(e.Received)
	}
	if a.droppedByPredicate != "" {
		e.Stage, e.Predicate = stagePredicate, a.droppedByPredicate
		return e
	}
	e.From, e.To = a.From.String(), a.To.String()
	return e
}

func (r *reconcileRecord) toEvent() Event {
	e := Event{Time: fromUnixNano(r.startedAt), Stage: stageWorker, Waited: r.queueLatency, Took: r.duration,
		Ended: fromUnixNano(r.completedAt), RequeueAfter: r.requeueAfter, Error: r.err}
	switch {
	case r.completedAt == 0:
		e.Outcome = outcomeInFlight
	case r.postponedByStaleCache:
		e.Outcome = outcomeStaleCache
	case r.panicked:
		e.Outcome = "panic"
	default:
		e.Outcome = string(r.outcome)
	}
	return e
}

func fromUnixNano(ns int64) time.Time {
	if ns == 0 {
		return time.Time{}
	}
	return time.Unix(0, ns).UTC()
}

// Explain returns the report for one key. It returns false if the key is not in the cache, the
// quarantine, the queue or the history.
func (i *Inspector) Explain(c *Controller, key types.NamespacedName) (Report, bool) {
	now := time.Now().UTC()
	r := Report{Controller: c.name, Key: key.String(), Now: now, Leads: i.isLeader(), Events: []Event{},
		Queue: Standing{State: workqueue.Idle.String()}}
	r.Object, r.Quarantine = i.lookupObject(c.resource, key)
	queue, pool := c.queueAndPool()
	if queue != nil {
		r.Queue = queueStateFromExplanation(queue.Explain(key))
	}
	if pool != nil {
		r.Alarm = findAlarm(pool.Alarms(), key)
	}
	hasHistory := c.fillHistory(key, now, &r)
	return r, hasHistory || r.Object.Cached || r.Quarantine != nil || r.Queue.State != workqueue.Idle.String()
}

// lookupObject returns the object's cache status, and its quarantine record if its latest version
// was rejected.
func (i *Inspector) lookupObject(resource string, key types.NamespacedName) (*Object, *Quarantine) {
	o := &Object{Resource: resource}
	r, ok := i.findResource(resource)
	if !ok {
		return o, nil
	}
	stages := r.stages.Load()
	if g, ok := stages.store.Metadata(key); ok {
		o.Cached, o.ResourceVersion, o.UID, o.Tier = true, g.ResourceVersion(), string(g.UID()), "plain"
		bytes, packed := g.Size()
		if o.Bytes = bytes; packed {
			o.Tier = "packed"
		}
	}
	for _, q := range stages.reflector.Quarantine() {
		if q.Key == key {
			return o, newQuarantine(resource, q)
		}
	}
	return o, nil
}

func queueStateFromExplanation(x workqueue.Explanation) Standing {
	return Standing{
		State: x.State.String(), Ahead: x.Ahead, Low: x.Low, Failures: x.Failures,
		Due: x.Due.UTC(), ReadySince: x.ReadySince.UTC(), ProcessingSince: x.ProcessingSince.UTC(),
		Next: convertCauses(x.Causes), Running: convertCauses(x.Running),
	}
}

func findAlarm(alarms []reconcile.Alarm, key types.NamespacedName) *Alarm {
	i := slices.IndexFunc(alarms, func(a reconcile.Alarm) bool { return a.Key == key })
	if i < 0 {
		return nil
	}
	a := newAlarm(alarms[i])
	return &a
}

// fillHistory copies the key's history into r and reports whether the key has a history.
func (c *Controller) fillHistory(key types.NamespacedName, now time.Time, r *Report) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	h := c.histories[key]
	if h == nil {
		return false
	}
	r.Runs, r.Lost = h.reconcileCount, h.enqueues.overwrittenCount+h.reconciles.overwrittenCount
	r.PerMinute = h.reconcileRateAt(now.UnixNano()) * float64(time.Minute) / float64(rateWindow)
	r.Because = convertCauses(h.lastReconcileCauses)
	for i := range h.enqueues.size {
		r.Events = append(r.Events, h.enqueues.at(i).toEvent())
	}
	for i := range h.reconciles.size {
		r.Events = append(r.Events, h.reconciles.at(i).toEvent())
	}
	for i := range r.Events {
		r.Events[i].Text = r.Events[i].summary()
	}
	// The stable sort keeps an enqueue before a reconcile that has the same timestamp.
	slices.SortStableFunc(r.Events, func(a, b Event) int { return a.Time.Compare(b.Time) })
	return true
}
