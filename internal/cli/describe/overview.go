package describe

import (
	"cmp"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/cli/identity"
	"millrace/internal/cli/runspec"
	"millrace/internal/formats/origin"
	"millrace/internal/formats/pac"
)

// An Overview holds the fields of a Summary by which users find a run in a list.
type Overview struct {
	// Pipeline is the name that the runs of one pipeline share. It is empty for a TaskRun.
	Pipeline       string    `json:"pipeline,omitempty"`
	CreationTime   time.Time `json:"creationTime,omitzero"`
	CompletionTime time.Time `json:"completionTime,omitzero"`

	Repository  string `json:"repository,omitempty"`
	StartedBy   string `json:"startedBy,omitempty"`
	Branch      string `json:"branch,omitempty"` // for a pull request, its source branch
	Tag         string `json:"tag,omitempty"`
	PullRequest string `json:"pullRequest,omitempty"`
	Commit      string `json:"commit,omitempty"`
	Local       bool   `json:"local,omitempty"`       // millrace run uploaded the run's files
	Uncommitted bool   `json:"uncommitted,omitempty"` // those files differed from Commit

	// Retried means that the run succeeded, and that one of its tasks succeeded only on a retry.
	Retried bool `json:"retried,omitempty"`
}

// overviewOf returns the Overview of a run. root is the run's tree.
func overviewOf(run metav1.Object, root *Task) Overview {
	id := identity.Of(run)
	o := Overview{CreationTime: run.GetCreationTimestamp().UTC(), Repository: id.Repository, StartedBy: id.User}
	switch run := run.(type) {
	case *crds.PipelineRun:
		o.Pipeline, o.CompletionTime = runspec.PipelineName(run), timeOf(run.Status.CompletionTime)
	case *crds.TaskRun:
		o.CompletionTime = timeOf(run.Status.CompletionTime)
	}
	o.setRevision(run)
	walkWithRoot(root, "", func(_ string, t *Task) {
		passedOnRetry := t.State == Succeeded && t.Retries > 0
		if root.State == Succeeded && passedOnRetry {
			o.Retried = true
		}
	})
	return o
}

// setRevision reads only the run's metadata. The origin in its status may be a namespace's default, which says nothing about this run's code.
func (o *Overview) setRevision(run metav1.Object) {
	annotations := run.GetAnnotations()
	if o.Local = annotations[crds.AnnotationLocalSource]+annotations[crds.AnnotationLocalCommit] != ""; o.Local {
		o.Branch = annotations[crds.AnnotationLocalBranch]
		o.Commit, o.Uncommitted = strings.CutSuffix(annotations[crds.AnnotationLocalCommit], "+")
		return
	}
	o.Commit = cmp.Or(annotations[pac.SHA], run.GetLabels()[pac.SHA])
	switch source := origin.Of(run, nil).Source; source.Kind {
	case origin.Branch:
		o.Branch = source.Name
	case origin.Tag:
		o.Tag = source.Name
	default:
		if o.PullRequest = annotations[pac.PullRequest]; o.PullRequest == "" && source.Kind == origin.PullRequest {
			o.PullRequest = strings.TrimPrefix(source.Name, "pr-")
		}
		o.Branch = strings.TrimPrefix(cmp.Or(annotations[pac.SourceBranch], source.Target), origin.BranchPrefix)
	}
}

// Listed returns the fields of a run's Summary that need no other object. A PipelineRun's Retried is left for the caller to set.
func Listed(run runspec.Run, now time.Time) *Summary {
	snap := &snapshot{}
	switch run := run.(type) {
	case *crds.PipelineRun:
		withoutTasks := *run
		withoutTasks.Spec.PipelineSpec, withoutTasks.Status.PipelineSpec = nil, nil
		snap.pipelineRun = &withoutTasks
	case *crds.TaskRun:
		snap.taskRun = run
	}
	s := summarize(snap, now)
	return &Summary{
		Namespace: s.Namespace, UID: s.UID, Definition: s.Definition, StartTime: s.StartTime, Done: s.Done, Overview: s.Overview, Results: s.Results,
		Task: &Task{Name: s.Name, Kind: s.Kind, RunName: s.RunName, State: s.State, Reason: s.Reason, Message: s.Message, Retries: s.Retries},
	}
}
