package rerunplan

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"millrace/crds"
)

// completed returns a failed run. children is a space-separated list of TASK=OUTCOME entries.
// A task in a nested pipeline is written TASK/INNER=OUTCOME, after the entry for TASK.
func completed(t *testing.T, status, children string) (*crds.PipelineRun, Getter) {
	t.Helper()
	source := &crds.PipelineRun{Name: "src", UID: "src"}
	source.Status.Conditions = crds.Conditions{{Type: crds.ConditionSucceeded, Status: corev1.ConditionFalse, Reason: "Failed"}}
	if err := yaml.UnmarshalStrict([]byte("{"+status+"}"), &source.Status); err != nil {
		t.Fatal(err)
	}
	records, parents := map[string]*Record{}, map[string]*crds.PipelineRun{"": source}
	for i, word := range strings.Fields(children) {
		path, outcome, _ := strings.Cut(word, "=")
		at := strings.LastIndex(path, "/") + 1
		parent, name, kind := parents[path[:at]], fmt.Sprint(path[at:], "-", i), crds.KindTaskRun
		meta := metav1.ObjectMeta{Name: name, UID: types.UID(name), OwnerReferences: []metav1.OwnerReference{{UID: parent.UID, Controller: new(true)}}}
		r := &Record{Object: &meta, Status: corev1.ConditionFalse, Reason: outcome}
		if strings.Contains(children, path+"/") {
			parents[path+"/"] = &crds.PipelineRun{ObjectMeta: meta}
			r.Object, kind = parents[path+"/"], crds.KindPipelineRun
		}
		switch outcome {
		case "ok":
			r.Status = corev1.ConditionTrue
		case "wrote":
			r.Results = []crds.TaskRunResult{{Name: "r"}}
		case "running", "stopping":
			r.Status, r.Cancelled = corev1.ConditionUnknown, outcome == "stopping"
		case "foreign":
			meta.OwnerReferences = nil
		case "gone":
			r = nil
		}
		records[name] = r
		parent.Status.ChildReferences = append(parent.Status.ChildReferences, crds.ChildStatusReference{Kind: kind, Name: name, PipelineTaskName: path[at:]})
	}
	return source, func(_, name string) (*Record, error) { return records[name], nil }
}

func TestDecideChoosesWhichTasksToReuseOrRunAgain(t *testing.T) {
	const (
		chain  = `pipelineSpec: {tasks: [{name: a}, {name: b, runAfter: [a]}, {name: c, runAfter: [b]}]}`
		matrix = `pipelineSpec: {tasks: [{name: a, matrix: {params: [{name: p, value: [p, q, r]}]}}, {name: b, runAfter: [a]}]}`
		usesA  = `params: [{name: p, value: $(tasks.a.results.r)}]`
		whenA  = `when: [{input: $(tasks.a.results.r), operator: in, values: [x]}]`
		okA    = "a reuse: it succeeded in PipelineRun src|"
		kept   = "a reuse: its failure was ignored, and a task that follows it succeeded|b reuse: it succeeded in PipelineRun src"
	)
	message := func(m string) string {
		return `, conditions: [{type: Succeeded, status: "False", reason: Failed, message: 'Tasks Completed: 2 (Failed: 1, Cancelled 0), Skipped: 1` + m + `'}]`
	}
	const (
		aGone = "a repeat: its TaskRun a-0 has been deleted and may have succeeded|"
		bGone = "b repeat: its TaskRun b-1 has been deleted and may have succeeded|c run: it did not start"
		bRuns = "b run: it failed|c run: it did not start"
	)
	for name, test := range map[string]struct{ status, children, want string }{
		"failure":               {chain, "a=ok b=Failed", okA + "b run: it failed|c run: it did not start"},
		"cancelled":             {chain, "a=ok b=stopping", okA + "b run: it was cancelled|c run: it did not start"},
		"still running":         {chain, "a=ok b=running", `TaskRun "b-1" of task "b" has not completed; wait for it or cancel it`},
		"ignored, then success": {chain, "a=Failed b=ok c=Failed", kept + "|c run: it failed"},
		"ignored, then failure": {chain, "a=Failed b=Failed", "a run: it failed|b run: it failed|c run: it did not start"},
		"ignored cancellation": {chain, "a=TaskRunCancelled b=ok",
			"a run: it was cancelled|b reuse: it succeeded in PipelineRun src|c run: it did not start"},
		"ignored in a matrix": {matrix, "a=ok a=Failed a=ok b=ok", kept},
		"matrix": {matrix, "a=ok a=Failed a=ok",
			"a run: 1 of its combinations failed; the 2 that succeeded will be reused|b run: it did not start"},
		"matrix cut short": {matrix, "a=ok",
			"a run: some of its combinations did not start; the 1 that succeeded will be reused|b run: it did not start"},
		"success deleted":         {chain + message(""), "a=gone b=Failed", aGone + bRuns},
		"input deleted":           {chain, "a=gone b=ok c=Failed", aGone + "b repeat: it succeeded, but it follows a, which runs again|c run: it failed"},
		"name taken":              {chain + message(""), "a=foreign b=Failed", aGone + bRuns},
		"both deleted":            {chain + message(""), "a=gone b=gone", aGone + bGone},
		"proven failure deleted":  {chain + message(""), "a=ok b=gone", okA + "b run: it failed|c run: it did not start"},
		"deleted during the run":  {chain + message(`; TaskRun "b-1" was deleted before the PipelineRun completed`), "a=ok b=gone", okA + bGone},
		"deleted without a count": {chain, "a=ok b=gone", okA + bGone},
		"result of an ignored failure": {
			`pipelineSpec: {tasks: [{name: a}, {name: b, ` + usesA + `}, {name: c, runAfter: [b], ` + usesA + `}]}`,
			"a=wrote b=ok", kept + "|c run: it did not start",
		},
		"missing result of an ignored failure": {
			`pipelineSpec: {tasks: [{name: a}, {name: b, ` + whenA + `}, {name: c, runAfter: [b]}, {name: d, runAfter: [c], ` +
				usesA + `}]}, skippedTasks: [{name: b, reason: PipelineRun was stopping}]`,
			"a=Failed c=ok",
			"a run: it failed, and d needs its result r|b run: it did not start; its when expressions are evaluated again|" +
				"c repeat: it succeeded, but it follows b, which runs again|d run: it did not start",
		},
		"skipped": {
			chain + `, skippedTasks: [{name: b, reason: PipelineRun was stopping}]`, "a=ok c=Failed",
			okA + "b skip: its when expressions were false|c run: it failed",
		},
		"finally": {
			`pipelineSpec: {tasks: [{name: a}], finally: [{name: b}, {name: c}, {name: d}]}`, "a=ok b=ok c=Failed d=gone",
			okA + "b repeat: finally tasks always run|c run: finally tasks always run|d repeat: finally tasks always run",
		},
		"nested": {
			`pipelineSpec: {tasks: [{name: a}, {name: b}]}`, "a=ok a/x=ok b=Failed b/x=ok b/in=Failed b/in/z=ok b/in/bad=Failed",
			okA + "b repeat: it failed, and a nested pipeline runs whole, including x, in/z",
		},
		"rerun that did not reach its matrix": {
			`pipelineSpec: {tasks: [{name: a, matrix: {include: [{name: p}, {name: q}]}}]}, ` +
				`annotations: {millrace.dev/origin: o/1, millrace.dev/reused: '{"a":[{"pipelineRun":"o","partial":true}]}'}`,
			"", "a run: some of its combinations did not start; the 1 that succeeded will be reused",
		},
	} {
		t.Run(name, func(t *testing.T) {
			plan, err := Decide(completed(t, test.status, test.children))
			var lines []string
			if unavailable := UnavailableError(""); errors.As(err, &unavailable) {
				lines = append(lines, err.Error())
			}
			for _, s := range plan.Steps {
				lines = append(lines, fmt.Sprintf("%s %s: %s", s.Task, s.Action, s.Reason))
				if has := len(plan.Reused[s.Task]) > 0; has != (s.Action == Reuse || strings.HasSuffix(s.Reason, "will be reused")) {
					t.Errorf("%v disagrees with the reused children %v", s, plan.Reused[s.Task])
				}
			}
			if got := strings.Join(lines, "|"); got != test.want {
				t.Errorf("\n got %s\nwant %s", got, test.want)
			}
		})
	}
}
