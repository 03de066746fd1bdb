package status

import (
	"fmt"
	"strings"
	"testing"
	"unicode/utf8"

	"millrace/internal/engine/taskrun/taskspec"
	"millrace/test/util/fixture"
)

// A validation error can quote user input of any length.
func TestConditionMessageIsTruncated(t *testing.T) {
	var script strings.Builder
	for i := range 5000 {
		fmt.Fprintf(&script, "$(steps.stäp%d.results.r) ", i)
	}
	_, refused := taskspec.Resolve(fixture.TaskRun(t, "taskSpec: {steps: [{image: x, script: '"+script.String()+"'}]}"), nil, nil, taskspec.Config{})
	got := Failed(refused.Reason, refused.Message).Message
	if len(got) > maxConditionMessageBytes+20 || !utf8.ValidString(got) || !strings.Contains(got, "[$(steps.stäp0.results.r)") {
		t.Errorf("%d bytes: %.100s", len(got), got)
	}
}
