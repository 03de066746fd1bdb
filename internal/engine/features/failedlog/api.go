package failedlog

import (
	"context"
	"errors"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/base/kubetext"
	"millrace/internal/base/notes"
	"millrace/internal/engine/logsecrets"
	"millrace/internal/engine/taskrun"
	"millrace/internal/formats/runwarning"
	"millrace/reconcile/call"
)

// readTimeout limits how long a slow node delays the run's failure.
const readTimeout = 5 * time.Second

// warnIfUnmasked does not wait for a failure, whose log would then be lost.
func warnIfUnmasked(_ context.Context, p *taskrun.Pass, pod *corev1.Pod) (replan bool, _ error) {
	if isWanted(p.Run) && !logsecrets.Masks(pod) {
		p.Warn(runwarning.LogNotKept,
			crds.AnnotationKeepFailedLog+" has no effect, because masking is turned off; set "+crds.AnnotationMaskSecrets+` to "true"`)
	}
	return false, nil
}

// readTail reads the end of a container's log.
type readTail struct {
	Container    string
	MayBeRotated bool
}

func (a readTail) String() string { return "read the log of " + a.Container }

// Perform does not fail, because the run's outcome must not depend on its log.
func (a readTail) Perform(ctx context.Context, p *taskrun.Pass) (replan bool, _ error) {
	var text string
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	// The runtime splits long lines into pieces of 16 KiB, and each piece counts as a line. So this many lines always fit the limit.
	const pieces = taskrun.MaxLogBytes / (16<<10 + 1)
	log, err := call.Body(p.API.Core().Get().MaxRetries(0).Namespace(p.Pod.Namespace).Resource("pods").Name(p.Pod.Name).SubResource("log").
		Param("container", a.Container).Param("tailLines", strconv.Itoa(pieces)).Param("limitBytes", strconv.Itoa(taskrun.MaxLogBytes)).Do(ctx))
	if err == nil && kubetext.IsMissingLog(log) {
		err = errors.New("the kubelet no longer has it")
	}
	if err != nil {
		p.Warn(runwarning.LogNotKept, "cannot read the log of "+a.Container+": "+err.Error()+"; "+useCollector)
	} else if text = lastLines(log); text == "" && a.MayBeRotated {
		p.Warn(runwarning.LogNotKept, "the log of "+a.Container+" is empty; if the step has printed more than 10 MiB, the kubelet has rotated the log, "+
			"so print less, or raise the kubelet's containerLogMaxSize")
	}
	p.Notes.Put(logTails(collect.Merged(notes.Get[logTails](p.Notes), logTails{a.Container: text})))
	return true, nil
}
