package simulation

import (
	"cmp"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// A Trace records the controller's writes and the watch events that it received. Systematic derives plans from it.
type Trace struct {
	Writes     []Write    // in the order that the server received them; a Plan refers to them by 1-based position
	Deliveries []Delivery // in order of delivery, without the initial events of watches

	changes []changed
	runs    map[object][]object // the TaskRuns and PipelineRuns that each object relates to
}

type object struct {
	resource string
	key      types.NamespacedName
}

// Write is one write of a controller process, whether it was committed or not.
type Write struct {
	Actor string
	At    time.Time // when the server received it

	object  object
	creates bool
}

// changed records when an object was modified.
type changed struct {
	object object
	at     time.Time
}

// Delivery is one change that a watch delivered to a controller process.
type Delivery struct {
	Change

	Actor string
	At    time.Time
}

func newTrace() *Trace { return &Trace{runs: map[object][]object{}} }

// wrote records a write that the server received.
func (t *Trace) wrote(r apiserver.Request, at time.Time) {
	t.Writes = append(t.Writes, Write{r.Actor, at, object{r.Resource, r.Key}, r.Verb == "create"})
}

// seeEvent records a delivered watch event.
func (t *Trace) seeEvent(e apiserver.Event, c Change, at time.Time) {
	if !e.Initial && c.Nth > 0 {
		t.Deliveries = append(t.Deliveries, Delivery{c, e.Watch.Actor, at})
	}
}

// changed records a change to an object, and links the object to the runs that it affects. A run affects itself, an owned object affects its
// owner, and a Task, Pipeline or ServiceAccount affects the runs that reference it.
func (t *Trace) changed(e apiserver.Exchange) {
	o := object{e.Resource, e.Key}
	if e.Committed() {
		t.changes = append(t.changes, changed{o, e.At})
	}
	if e.After == nil {
		return
	}
	if owner := metav1.GetControllerOf(e.After); owner != nil && owner.Kind == "PipelineRun" {
		t.concerns(o, t.of(e, "pipelineruns", owner.Name))
	} else if owner != nil && owner.Kind == "TaskRun" {
		t.concerns(o, t.of(e, "taskruns", owner.Name))
	}
	switch e.Resource {
	case "taskruns":
		run := apiserver.As[crds.TaskRun](e.After)
		t.concerns(o, o)
		t.concerns(t.of(e, "serviceaccounts", cmp.Or(run.Spec.ServiceAccountName, "default")), o)
		if ref := run.Spec.TaskRef; ref != nil {
			t.concerns(t.of(e, "tasks", ref.Name), o)
		}
	case "pipelineruns":
		run := apiserver.As[crds.PipelineRun](e.After)
		t.concerns(o, o)
		if ref := run.Spec.PipelineRef; ref != nil {
			t.concerns(t.of(e, "pipelines", ref.Name), o)
		}
	}
}

// of returns the key of the named object in the same namespace as the API call e.
func (t *Trace) of(e apiserver.Exchange, resource, name string) object {
	return object{resource, types.NamespacedName{Namespace: e.Key.Namespace, Name: name}}
}

func (t *Trace) concerns(o, run object) {
	if !slices.Contains(t.runs[o], run) {
		t.runs[o] = append(t.runs[o], run)
	}
}

// between counts the changes to a resource in the given time range, considering only objects that relate to the same run as the given write.
func (t *Trace) between(from, to time.Time, w Write, resource string) (n int) {
	for _, c := range t.changes {
		if c.object.resource == resource && c.at.After(from) && c.at.Before(to) && t.related(w, c.object) {
			n++
		}
	}
	return n
}

// before returns the watch events that may have caused a write: the events about the same run that the controller received before writing.
func (t *Trace) before(w Write) []Delivery {
	var told []Delivery
	for _, c := range t.Deliveries {
		if c.Actor == w.Actor && c.At.Before(w.At) && t.related(w, object{c.Resource, c.Key}) {
			told = append(told, c)
		}
	}
	return told
}

// related reports whether the object and the API write concern the same run. The creation of a TaskRun also concerns the parent PipelineRun.
// An update of a TaskRun concerns only that TaskRun, because the TaskRun reconciler does not read sibling TaskRuns.
func (t *Trace) related(w Write, o object) bool {
	runs := t.runs[w.object]
	if w.object.resource == "taskruns" && !w.creates {
		runs = []object{w.object}
	}
	return slices.ContainsFunc(runs, func(run object) bool { return slices.Contains(t.runs[o], run) })
}

// numbering assigns consecutive numbers to the changes of each object, so that a Plan can refer to them.
type numbering struct {
	count map[object]int
	nth   map[version]int
}

// A version identifies one resourceVersion of an object, or the object's deletion.
type version struct {
	object
	uid     types.UID
	version uint64 // the resourceVersion, or 0 for the object's deletion
}

func newNumbering() numbering { return numbering{count: map[object]int{}, nth: map[version]int{}} }

// see assigns the next number to the object change that an API call committed, if any.
func (c numbering) see(e apiserver.Exchange) (Change, bool) {
	if !e.Committed() {
		return Change{}, false
	}
	o := object{e.Resource, e.Key}
	c.count[o]++
	v := version{object: o}
	if e.After != nil {
		v.uid, v.version = e.After.GetUID(), e.After.Version()
	} else {
		v.uid = e.Before.GetUID()
	}
	c.nth[v] = c.count[o]
	return Change{o.resource, o.key, c.count[o]}, true
}

// of returns the change that a watch event carries.
func (c numbering) of(e apiserver.Event) Change {
	key := e.Object.Key()
	v := version{object{e.Watch.Resource, key}, e.Object.GetUID(), e.Object.Version()}
	if e.Type == "DELETED" && c.nth[v] == 0 { // a real deletion, not an update that made the object stop matching the watch's selector
		v.version = 0
	}
	return Change{e.Watch.Resource, key, c.nth[v]}
}
