package runmessage

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"millrace/crds"
)

// StartFailure reports whether a TaskRun failed because a container could not start, and returns the step if the message names one.
// The states of the steps are then misleading: the controller stops all steps, so the first one seems to have failed.
func StartFailure(message string) (step string, ok bool) {
	switch cause := Parse(message); cause.Kind {
	case PullFailed, StartFailed, ConfigInvalid:
		if role := cause.values[0]; role == RoleStep {
			return cause.Subject, true
		}
		return "", true
	case tektonConfigInvalid:
		return "", true
	default:
		return "", false
	}
}

// CreateRetriedUntil is the sentence [CreateRetried] for a rejection that fails the attempt at a deadline.
func CreateRetriedUntil(objectKind string, deadline time.Time, err error) string {
	return createRetriedUntil.Format(objectKind, deadline.UTC().Format(time.RFC3339), err)
}

// RetryDeadline returns the deadline in a message from [CreateRetriedUntil], and false for any other message.
func RetryDeadline(message string) (time.Time, bool) {
	cause, ok := createRetriedUntil.parse(message)
	if !ok {
		return time.Time{}, false
	}
	deadline, err := time.Parse(time.RFC3339, cause.values[1])
	return deadline, err == nil
}

// WhyCancelled shortens the status message of a cancelled child to its cause, such as `task "unit" failed (…)`.
// It returns any other message unchanged.
func WhyCancelled(statusMessage string) string {
	if _, why, ok := strings.Cut(statusMessage, "Run "+cancelled); ok {
		return strings.TrimPrefix(strings.TrimSuffix(why, "."), "as ")
	}
	return statusMessage
}

// SaysParentTimedOut reports whether a TaskRun's condition quotes [ParentTimedOut]. It ignores the full stop, because the
// sentence goes on if the timeout interrupted a transfer of workspace files.
func SaysParentTimedOut(message string) bool {
	return Kind(strings.TrimSuffix(string(ParentTimedOut), ".")).In(message)
}

// IsFromController reports whether the controller, and not a user, wrote the spec.statusMessage of a TaskRun or CustomRun.
func IsFromController(statusMessage string) bool {
	kind, rest, _ := strings.Cut(statusMessage, " ")
	isFromParent := (kind == crds.KindTaskRun || kind == crds.KindCustomRun) && strings.HasPrefix(rest, cancelled+"as ")
	return isFromParent || Superseded.Starts(statusMessage) || Restored.Starts(statusMessage)
}

// TaskCounts start the message of a completed PipelineRun. After its children have been deleted, they are the only record of how those ended.
type TaskCounts struct {
	Completed int // includes Failed and Cancelled
	Failed    int // includes Ignored
	Ignored   int
	Cancelled int
	Skipped   int
}

// String returns the sentence. Like Tekton's, it mentions ignored failures only if there are any.
func (n TaskCounts) String() string {
	if n.Ignored > 0 {
		return tasksCompletedWithIgnored.Format(n.Completed, n.Failed, n.Ignored, n.Cancelled, n.Skipped)
	}
	return tasksCompleted.Format(n.Completed, n.Failed, n.Cancelled, n.Skipped)
}

// ReliableTaskCounts returns the counts in a PipelineRun's final message. It returns false if the text after them may put them in doubt.
// For example, a child that was deleted during the run counts as failed, although it may have succeeded.
func ReliableTaskCounts(message string) (TaskCounts, bool) {
	cause := Parse(message)
	harmless := []Kind{FailedFast, FinallyTimedOut, ReusedTasks, ReusedNothing, RepeatedTasks}
	if cause.rest != "" && !slices.ContainsFunc(harmless, func(remark Kind) bool { return remark.Starts(cause.rest) }) {
		return TaskCounts{}, false
	}
	number := func(i int) int {
		n, _ := strconv.Atoi(cause.values[i]) // it has matched %d
		return n
	}
	switch cause.Kind {
	case tasksCompleted:
		return TaskCounts{Completed: number(0), Failed: number(1), Cancelled: number(2), Skipped: number(3)}, true
	case tasksCompletedWithIgnored:
		return TaskCounts{Completed: number(0), Failed: number(1), Ignored: number(2), Cancelled: number(3), Skipped: number(4)}, true
	default:
		return TaskCounts{}, false
	}
}
