package reconciletest

import (
	"strings"
	"testing"

	"millrace/crds"
	"millrace/test/util/transcript"
)

func TestTypoInCommandIsRejected(t *testing.T) {
	c := New(t, crds.KindTaskRun, nil)
	c.NewCache(crds.KindTaskRun)
	c.Do("apply\nkind: TaskRun\nmetadata: {name: run}")
	for _, test := range []struct{ text, want string }{
		{"reconcile show=event", `unknown topic "event"`},
		{"patch taskrun run\nspec: {retrys: 1}", `unknown field "retrys"`},
		{"patch taskrun run\nspec: {retries: 1}\nreconcile", "put a line with ----"},
		{"get taskrun .status.skippedTasks", "no field .skippedTasks"},
		{"get taskrun .status.steps[*].terminated.code", "code"},
		{"get taskrun .status.steps.name", "no field .name"},
	} {
		command, err := transcript.Parse(test.text)
		if err == nil {
			_, err = c.Play(command)
		}
		if err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("playing %q: got the error %v, want one with %q", test.text, err, test.want)
		}
	}
}
