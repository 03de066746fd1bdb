package lint

import (
	"strings"
	"testing"

	"millrace/crds"
	"millrace/test/util/require"
)

func TestLoadAppliesNoDefaultsAndFindsTasksByName(t *testing.T) {
	const text = `{apiVersion: tekton.dev/v1beta1, kind: TaskRun, metadata: {generateName: r-}, spec: {taskRef: {name: one}}}
---
{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: one}, spec: {steps: [{image: a}]}}
---
{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: two}, spec: {steps: [{image: b}]}}
---
{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: two}, spec: {steps: [{image: c}]}}
`
	in, err := Load([]string{"-"}, strings.NewReader(text), Config{})
	require.NoError(t, err)
	referrer := in.Objects[0]
	if run := referrer.Typed.(*crds.TaskRun); run.APIVersion != crds.APIVersion || run.Name != "" || run.Namespace != "" {
		t.Errorf("the run is %+v", run)
	}
	if task, err := in.Resolve(referrer, crds.KindTask, "one"); err != nil || task.Position() != "<stdin>:3" {
		t.Errorf("one: %v, %v", task, err)
	}
	const want = `Task "two" is defined in <stdin>:5 and again in <stdin>:7: rename one, or keep only one`
	if _, err := in.Resolve(referrer, crds.KindTask, "two"); err == nil || err.Error() != want {
		t.Errorf("two: %v", err)
	}
	if task, err := in.Resolve(referrer, crds.KindTask, "three"); task != nil || err != nil {
		t.Errorf("three: %v, %v", task, err)
	}
}
