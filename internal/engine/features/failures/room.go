package failures

import (
	"slices"
	"strings"

	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/engine/pipelinerun/planner"
	taskplanner "millrace/internal/engine/taskrun/planner"
)

// The list leaves room for the annotations that controllers, webhooks and network plugins add later. A pod has some of them already.
const (
	spareInRun = 4 << 10
	spareInPod = 2 << 10
)

const truncatedLine = "(truncated)"

// fit shortens the list in annotations to the room that the others leave, or removes it. It reports whether it has changed the map.
func fit(annotations map[string]string, spare int) bool {
	list, room := annotations[crds.AnnotationFailures], apivalidation.TotalAnnotationSizeLimitB-spare
	for key, value := range annotations {
		room -= len(key) + len(value)
	}
	if list == "" || room >= 0 {
		return false
	}
	kept := list[:max(0, len(list)+room-len(truncatedLine))]
	if kept = kept[:strings.LastIndexByte(kept, '\n')+1]; kept == "" {
		delete(annotations, crds.AnnotationFailures)
	} else {
		annotations[crds.AnnotationFailures] = kept + truncatedLine
	}
	return true
}

// fitInChildren runs after all features have annotated the children, so it sees their final size.
func fitInChildren(p planner.Plan) planner.Plan {
	shortened := false
	for _, action := range p.Actions {
		var child metav1.ObjectMeta
		switch a := action.(type) {
		case planner.CreateTaskRun:
			child = a.Run.ObjectMeta
		case planner.CreateCustomRun:
			child = a.Run.ObjectMeta
		case planner.CreatePipelineRun:
			child = a.Run.ObjectMeta
		}
		shortened = fit(child.Annotations, spareInRun) || shortened
	}
	if shortened {
		p.Actions = slices.Insert(p.Actions, 0, planner.Action(warnPipelineRun{}))
	}
	return p
}

// fitInTaskRun makes room for the annotations of a referenced Task, which the PipelineRun did not count.
func fitInTaskRun(pl *taskplanner.Planner, p taskplanner.Plan) taskplanner.Plan {
	if pl.Run.Annotations[crds.AnnotationFailures] == "" {
		return p
	}
	shortened := false
	for i, action := range p.Actions {
		switch a := action.(type) {
		case taskplanner.PatchMetadata:
			if all := collect.Merged(pl.Run.Annotations, a.Annotations); fit(all, spareInPod) {
				a.Annotations = collect.Merged(a.Annotations, map[string]string{crds.AnnotationFailures: all[crds.AnnotationFailures]})
				p.Actions[i], shortened = a, true
			}
		case taskplanner.CreatePod:
			shortened = fit(a.Pod.Annotations, spareInPod) || shortened
		}
	}
	if shortened {
		p.Actions = slices.Insert(p.Actions, 0, taskplanner.Action(warnTaskRun{}))
	}
	return p
}
