package stagetest

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"millrace/crds"
	"millrace/workqueue"
)

// Contents holds what each stage of the informer pipeline for TaskRuns contains at one moment. Each string is one line of text.
type Contents struct {
	Server    []string `json:"server"`
	Reflector []string `json:"reflector"`
	FIFO      []string `json:"fifo"`
	Cache     []string `json:"cache"`
	Queue     []string `json:"queue"`
	Workers   []string `json:"workers"`
}

// Contents reads the stages. Call it between two commands.
func (w *World) Contents() (all Contents) {
	for _, o := range w.server.Objects(crds.ResourceTaskRuns) {
		all.Server = append(all.Server, fmt.Sprintf("%s %s @%s", nameOf(o.GetName()), w.uid(o.GetUID()), o.GetResourceVersion()))
	}
	if w.down {
		all.Server = append(all.Server, "unreachable")
	}
	for _, key := range slices.SortedFunc(maps.Keys(w.enqueued), compareKeys) {
		x := w.queue.Explain(key)
		if x.State != workqueue.Idle {
			all.Queue = append(all.Queue, fmt.Sprintf("%s: %s", key, x.State))
		}
		for _, cause := range x.Causes {
			all.Queue = append(all.Queue, fmt.Sprintf("  because of %s", cause))
		}
		if !x.ProcessingSince.IsZero() {
			all.Workers = append(all.Workers, key.String())
		}
	}
	c := w.informers[crds.ResourceTaskRuns]
	if c == nil {
		return all
	}
	status := c.source.Status()
	all.Reflector = []string{fmt.Sprintf("%s, last saw @%s", status.State, cmp.Or(status.ResourceVersion, "-"))}
	if rejection, ok := errors.AsType[*apierrors.StatusError](status.Err); ok {
		all.Reflector = append(all.Reflector, fmt.Sprintf("%d %s: %v", rejection.Status().Code, rejection.Status().Reason, rejection))
	} else if status.Err != nil {
		all.Reflector = append(all.Reflector, status.Err.Error())
	}
	for _, e := range c.fifo.Waiting(1000) {
		for _, d := range e.Deltas {
			all.FIFO = append(all.FIFO, entryName(e)+": "+w.delta(d))
		}
	}
	for _, o := range c.store.Objects("") {
		all.Cache = append(all.Cache, fmt.Sprintf("%s %s @%s", o.Key(), w.uid(o.UID()), o.ResourceVersion()))
	}
	return all
}
