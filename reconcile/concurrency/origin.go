package concurrency

import (
	"regexp"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/internal/base/pac"
)

// An origin is what created a run or its top-level PipelineRun. A run never cancels one with a higher origin, because it
// would not report a result for that run's commit.
type origin int

const (
	fromUser origin = iota
	fromTriggers
	fromPAC
	numOrigins
)

func (o origin) String() string {
	return [numOrigins]string{"a user", "Tekton Triggers", "Pipelines-as-Code"}[o]
}

const labelEventListener = "triggers.tekton.dev/eventlistener"

// rerunName matches the name of a rerun. A rerun drops the keys of Pipelines-as-Code, but keeps those of Tekton Triggers.
var rerunName = regexp.MustCompile(`-r-[a-z0-9]{5}$`)

// originOf returns the origin of a run. rootName names its top-level PipelineRun, or the run itself.
func originOf(run metav1.Object, rootName string) origin {
	switch {
	case pac.Created(run):
		return fromPAC
	case run.GetLabels()[labelEventListener] != "" && !rerunName.MatchString(rootName):
		return fromTriggers
	default:
		return fromUser
	}
}
