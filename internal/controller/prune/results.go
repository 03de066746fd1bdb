package prune

import (
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// Tekton Results marks each run that it has archived. Its finalizer is not enough: a run that is created while Results is stopped
// has none, and Results removes it ten minutes after the run's completion, even if the database is down.

// resultsGrace is how long an archived run must be unchanged. Results marks a run before it has copied the log, and by default
// gives a log forwarder 150 seconds. Cleanup also does not see a CustomRun's mark.
const resultsGrace = 3 * time.Minute

type resultsState int8

const (
	unknownToResults resultsState = iota
	seenByResults
	archived
)

func resultsStateOf(uid types.UID, annotations map[string]string) resultsState {
	const prefix = "results.tekton.dev/"
	switch record := annotations[prefix+"record"]; {
	case record == "":
		return unknownToResults
	case !strings.HasSuffix(record, "/"+string(uid)): // inherited from the parent, or copied from another run
		return seenByResults
	case annotations[prefix+"stored"] == "true", annotations[prefix+"log"] != "": // a watcher that copies logs sets only the second
		return archived
	default:
		return seenByResults
	}
}

// awaitsResults reports whether Results has yet to archive a run.
func (p *planner) awaitsResults(state resultsState, changed time.Time) bool {
	if state == archived {
		return p.now.Sub(changed) < p.resultsGrace
	}
	return state == seenByResults || p.policy.global.WaitForResults
}
