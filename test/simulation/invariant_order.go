package simulation

import (
	"cmp"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// oldestStartsFirst checks invariant I17b: the runs of a concurrency group start in creation order. It compares only runs of the same kind that were
// created in different seconds, because watches of different kinds are unordered and a restart loses sub-second order. It skips groups with a limit
// above 1, where runs that are admitted together start in any order.
func oldestStartsFirst(_ *Facts, report report) Check {
	o := startOrder{newest: map[[2]string]start{}, settled: map[types.UID]bool{}, arrived: map[arrival]time.Time{}}
	return Check{
		OnExchange: func(e apiserver.Exchange) { o.see(e, report) },
		OnEvent: func(e apiserver.Event) {
			if e.Type == "BOOKMARK" || e.Object == nil {
				return
			}
			if key := (arrival{e.Watch.Actor, e.Object.GetUID()}); o.arrived[key].IsZero() {
				o.arrived[key] = time.Now()
			}
		},
	}
}

type startOrder struct {
	newest  map[[2]string]start   // the newest started run, by resource and group
	settled map[types.UID]bool    // runs that have started, or left the queue because their labels were removed
	arrived map[arrival]time.Time // when each controller process first received an uncorrupted watch event for each run
}

type arrival struct {
	actor string
	run   types.UID
}

type start struct {
	groupRun

	actor string
}

func (o startOrder) see(e apiserver.Exchange, report report) {
	run := asGroupRun(e.Resource, e.After)
	if !e.Committed() || run.group == "" || o.settled[run.GetUID()] {
		return
	}
	if e.Before != nil && len(e.Before.GetLabels()) > 0 && len(run.GetLabels()) == 0 {
		o.settled[run.GetUID()] = true
	}
	if !run.running || cmp.Or(run.GetAnnotations()[crds.AnnotationConcurrencyLimit], "1") != "1" {
		return
	}
	o.settled[run.GetUID()] = true
	key := [2]string{e.Resource, run.group}
	if last := o.newest[key]; last.Object != nil && o.overtook(last, run) {
		report("%s starts after %s, which is newer", e.Key, last.Key())
	} else {
		o.newest[key] = start{run, e.Actor}
	}
}

// overtook reports whether the started run jumped the queue, meaning that the other run is older and also reached the controller earlier.
// The creationTimestamp and the arrival order must agree, because injected faults can distort either one.
func (o startOrder) overtook(first start, run groupRun) bool {
	known := o.arrived[arrival{first.actor, run.GetUID()}]
	return first.GetCreationTimestamp().After(run.GetCreationTimestamp().Time) &&
		!known.IsZero() && known.Before(o.arrived[arrival{first.actor, first.GetUID()}])
}

// ownTasksAreNotSuperseded checks invariant I17c: a TaskRun is never cancelled in favour of another task of the same PipelineRun.
func ownTasksAreNotSuperseded(f *Facts, report report) Check {
	return Check{OnExchange: func(e apiserver.Exchange) {
		_, after, ok := taskRunUpdate(e)
		if !ok || metav1.GetControllerOf(after) == nil {
			return
		}
		parent := f.parent(e.After)
		if parent == nil {
			return
		}
		for _, sibling := range parent.Children {
			if strings.HasPrefix(string(after.Spec.StatusMessage), `Superseded by "`+sibling.Key.Name+`"`) {
				report("%s is superseded by %s of the same PipelineRun", e.Key, sibling.Key)
			}
		}
	}}
}
