package simulation

import (
	"cmp"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/testing/simulation/apiserver"
)

// oldestStartsFirst is I17b. It compares runs of one kind, because the watches of two kinds
// are not ordered, and of different seconds, because a restart can lose the finer order.
// Both the true and the stored creation times must agree, because the server's clock can jump.
// With a higher limit than 1, runs that are admitted together start in any order.
func oldestStartsFirst(_ *Facts, report report) Check {
	type queue struct{ resource, group string }
	newest := map[queue]groupRun{}  // that has started
	settled := map[types.UID]bool{} // has started, or lost its place with its labels
	created := map[types.UID]time.Time{}
	newer := func(a, b groupRun) bool {
		return a.GetCreationTimestamp().After(b.GetCreationTimestamp().Time) && created[a.GetUID()].After(created[b.GetUID()])
	}
	return Check{See: func(e apiserver.Exchange) {
		if e.Committed() && e.Before == nil && strings.HasSuffix(e.Resource, "runs") {
			created[e.After.GetUID()] = e.At
		}
		run := asGroupRun(e.Resource, e.After)
		if !e.Committed() || run.group == "" || settled[run.GetUID()] {
			return
		}
		if e.Before != nil && len(e.Before.GetLabels()) > 0 && len(run.GetLabels()) == 0 {
			settled[run.GetUID()] = true
		}
		if !run.running || cmp.Or(run.GetAnnotations()[crds.AnnotationConcurrencyLimit], "1") != "1" {
			return
		}
		settled[run.GetUID()] = true
		key := queue{e.Resource, run.group}
		if last := newest[key]; last.Object != nil && newer(last, run) {
			report("%s starts after %s, which is newer", e.Key, last.Key())
		} else {
			newest[key] = run
		}
	}}
}

// ownTasksAreNotSuperseded is I17c.
func ownTasksAreNotSuperseded(f *Facts, report report) Check {
	return Check{See: func(e apiserver.Exchange) {
		_, after, ok := changes(e)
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
