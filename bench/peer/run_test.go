package peer

import (
	"encoding/json"
	"reflect"
	"testing"
)

func TestDeepCopyIsEqualAndIndependent(t *testing.T) {
	var run TaskRun
	const raw = `{"metadata": {"labels": {"a": "b"}}, "status": {"taskSpec": {"steps": [{"args": ["x"], "env": [{"name": "A"}]}]}}}`
	if err := json.Unmarshal([]byte(raw), &run); err != nil {
		t.Fatal(err)
	}
	want, c := copied(&run), run.DeepCopy()
	if !reflect.DeepEqual(c, want) {
		t.Errorf("got %+v, want %+v", c, want)
	}
	step := &c.Status.TaskSpec.Steps[0]
	c.Labels["a"], step.Name, step.Args[0], step.Env[0].Name = "new", "new", "new", "new"
	if !reflect.DeepEqual(&run, want) {
		t.Errorf("changing the copy changed the original to %+v", run)
	}
}
