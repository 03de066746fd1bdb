package lint

import (
	"fmt"
	"strings"
	"testing"

	"millrace/test/util/require"
)

func TestTaskRefResolvesToTheTaskInTheNearestDirectoryIfNamesCollide(t *testing.T) {
	// Each Task requires a param that is named after its position in the list.
	const task = "{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: t}, spec: {params: [{name: p%d}], steps: [{image: i}]}}"
	for _, c := range []struct {
		directories []string
		want        string
	}{
		{[]string{"a/b/c", "a/b/c/d", "a/b"}, `spec.params: Task "t" requires the param "p0"`},
		{[]string{"a/b", "a/b/c/d/e"}, `spec.params: Task "t" requires the param "p1"`},
		{[]string{"a/b/x", "a/b", "a"}, `spec.params: Task "t" requires the param "p1"`},
		{[]string{".", "a/bb", "a/b/x/y"}, `spec.params: Task "t" requires the param "p2"`},
		{[]string{"x/tests", "y"},
			`warning: spec.params: Task "t" requires the param "p1": pass it, or give it a default (assuming the definition in y/task.yaml)`},
		{[]string{"a/x", "a/y", "."}, `warning: spec.taskRef.name: Task "t" is defined in a/x/task.yaml and again in a/y/task.yaml`},
	} {
		t.Chdir(t.TempDir())
		require.WriteFile(t, "a/b/c/run.yaml", "{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: r}, spec: {taskRef: {name: t}}}")
		for i, dir := range c.directories {
			require.WriteFile(t, dir+"/task.yaml", fmt.Sprintf(task, i))
		}
		findings := check(t, "", ".").Findings
		if len(findings) != 1 {
			t.Fatalf("%v: %v", c.directories, findings)
		}
		if _, got, _ := strings.Cut(findings[0].String(), " "); !strings.HasPrefix(got, c.want) {
			t.Errorf("%v: got %s, want %s", c.directories, got, c.want)
		}
	}
}
