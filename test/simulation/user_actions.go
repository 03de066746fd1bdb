package simulation

import (
	"fmt"
	"time"

	"millrace/test/simulation/apiserver"
)

// A UserAction is one API write by a user.
type UserAction struct {
	At        time.Duration // since the start of the simulation
	Verb      string        // create, update, patch, delete
	Resource  string
	Namespace string
	Name      string
	Body      []byte // JSON of the created or updated object, or the patch
	Expect    Expect // the expected outcome, if the action creates a run
}

// UserActions simulates a workload with no controller running and returns the users' API writes, so that a test can replay them on a real cluster.
// Injected rejections and restarts are omitted. A workload with several replicas or pod faults is an error. Call it in a testing/synctest bubble.
func UserActions(p Plan) ([]UserAction, error) {
	p.Chaos, p.Crash, p.StaleRestart, p.MissedEvent = 0, nil, nil, nil
	w := newWorld(p, Config{Invariants: []Invariant{}})
	if w.workload.Replicas > 1 || len(w.workload.PodFaults) > 0 {
		return nil, fmt.Errorf("workload %q needs several replicas or pod faults, which user actions cannot reproduce", p.Workload)
	}
	var actions []UserAction
	w.listen(func(e apiserver.Exchange) {
		if e.Actor == "user" && e.Committed() {
			actions = append(actions, actionOf(e, w.now()))
		}
	})
	stop := w.startCluster()
	w.workload.Users(w)
	sleep(w.workload.Duration)
	stop()
	return actions, nil
}

func actionOf(e apiserver.Exchange, at time.Duration) UserAction {
	d := UserAction{At: at, Verb: e.Verb, Resource: e.Resource, Namespace: e.Key.Namespace, Name: e.Key.Name, Body: e.Body}
	if e.Verb == "create" || e.Verb == "update" {
		d.Body = e.After.JSON()
	}
	if e.Verb == "create" {
		d.Expect = expectation(e.After)
	}
	return d
}
