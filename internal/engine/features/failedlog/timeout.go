package failedlog

import (
	"fmt"
	"strings"

	"millrace/crds"
	"millrace/internal/formats/keptlog"
	"millrace/internal/formats/layout"
)

const maxQuotedRunes = 200

// withRunningStep adds the step and its last line to the condition of a run that has timed out. For a timeout, Pipelines-as-Code
// quotes only this message. It pastes the message into HTML, so the line is escaped.
func withRunningStep(c crds.Condition, step keptlog.Log) crds.Condition {
	if reason := crds.TaskRunReason(c.Reason); step.Container == "" || reason != crds.TaskRunReasonTimedOut && reason != crds.TaskRunReasonCancelled {
		return c
	}
	c.Message += fmt.Sprintf("\nIt was in step %q", strings.TrimPrefix(step.Container, layout.StepPrefix))
	if lines := step.PlainLines(); len(lines) > 0 {
		last := fmt.Sprintf("%.*s", maxQuotedRunes, lines[len(lines)-1])
		c.Message += ", whose last line was: " + strings.NewReplacer("&", "&amp;", "<", "&lt;", "@", "&#64;").Replace(last)
	}
	return c
}
