package plan

import (
	"fmt"
	"strings"
	"testing"

	"millrace/internal/cli/runspec"
	"millrace/test/util/require"
)

// checkingOut returns a pipeline task that checks the repository out into the workspace "source". fields may add to it.
func checkingOut(name, fields string) string {
	return fmt.Sprintf(`{name: %s, %s taskSpec: {steps: [
		{name: checkout, image: i, workingDir: $(workspaces.source.path), script: "git clone https://example.com/team/app ."},
		{name: test, image: i, workingDir: $(workspaces.source.path), script: make}]}}`, name, fields)
}

func TestNoFlagMakesTasksShareAnEmptyDir(t *testing.T) {
	enterRepository(t)
	const (
		ownPVC  = "a PVC with the subPath " + runspec.TaskDirectories
		refused = "but they would share one directory"
	)
	one, two := checkingOut("a", ""), checkingOut("a", "")+", "+checkingOut("b", "")
	replaceA := Arguments{CloneTasks: []string{"a/checkout"}}
	for name, tc := range map[string]struct {
		tasks   string
		args    Arguments
		outputs []Output
		want    string
	}{
		"no flag":                {tasks: two, want: "an emptyDir"},
		"--out":                  {tasks: two, outputs: []Output{{Workspace: "source"}}, want: ownPVC},
		"a new PVC":              {tasks: two, args: Arguments{Workspaces: []string{"source=new-pvc:9Gi"}}, want: ownPVC},
		"an existing PVC":        {tasks: two, args: Arguments{Workspaces: []string{"source=pvc:mine"}}, want: refused},
		"an upload":              {tasks: two, args: Arguments{Workspaces: []string{"source=."}}, want: refused},
		"--allow-clone":          {tasks: two, args: Arguments{AllowClone: true}, want: refused},
		"--clone-task":           {tasks: two, args: Arguments{CloneTasks: []string{"a/checkout", "b/checkout"}}, want: refused},
		"--clone-task, one task": {tasks: one, args: replaceA, want: "a PVC with the subPath "},
		"--clone-task, --only":   {tasks: two, args: Arguments{CloneTasks: replaceA.CloneTasks, Only: []string{"a"}}, want: "a PVC with the subPath "},
		"--clone-task, retries":  {tasks: checkingOut("a", "retries: 1,"), args: replaceA, want: refused},
		"a new PVC, and a matrix": {
			tasks: checkingOut("a", "matrix: {params: [{name: p, value: [x, z]}]},"),
			args:  Arguments{Workspaces: []string{"source=new-pvc:1Gi"}}, want: ownPVC,
		},
		"bound twice": {
			tasks:   checkingOut("a", "workspaces: [{name: source}, {name: other, workspace: source}],"),
			outputs: []Output{{Workspace: "source"}}, want: "so a PVC cannot take its place",
		},
	} {
		source := fromText(withSpec("PipelineRun", "r", `workspaces: [{name: source, emptyDir: {}}], pipelineSpec: {tasks: [`+tc.tasks+`]}`))
		source.Root = "."
		in := read(t, source, tc.args)
		in.Outputs = tc.outputs
		p, err := New(in)
		if err != nil {
			if strings.HasPrefix(tc.want, "a") || !strings.Contains(err.Error(), tc.want) {
				t.Errorf("%s: %v %v", name, err, p.Findings)
			}
			continue
		}
		got := "an emptyDir"
		if b := runspec.Binding(p.Run, "source"); b.EmptyDir == nil {
			got = "a PVC with the subPath " + b.SubPath
		}
		require.Equal(t, name+": "+got, name+": "+tc.want)
	}
}
