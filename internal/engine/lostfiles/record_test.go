package lostfiles

import (
	"fmt"
	"testing"

	"sigs.k8s.io/yaml"

	"millrace/crds"
)

func TestLossOfAnOlderReleaseIsInferred(t *testing.T) {
	attempt := func(reason, message, step, outputs string) string {
		return fmt.Sprintf(`conditions: [{type: Succeeded, status: "False", reason: %s, message: '%s'}], steps: [%s], annotations: {%s: %q}`,
			reason, message, step, crds.StatusWorkspaceOutputs, outputs)
	}
	const exited = `{terminated: {reason: Error, startedAt: "2000-01-01T00:00:00Z"}}`
	const oom = `{terminated: {reason: OOMKilled, startedAt: "2000-01-01T00:00:00Z"}}`
	pushed := attempt("FailureIgnored", `"step-a" exited`, exited, "1")
	retried := ", retriesStatus: [{" + pushed + "}]"
	for status, want := range map[string]string{
		pushed:           "",
		pushed + retried: "",
		attempt("FailureIgnored", `"step-a" exited`, oom, "1") + retried:                                    "lost",
		attempt("TaskRunTimeout", "", exited, "1") + retried:                                                "lost",
		attempt("TaskRunTimeout", "", exited, ""):                                                           "lost",
		attempt("TaskRunTimeout", "", "", ""):                                                               "",
		attempt("PodDeleted", "", "", ""):                                                                   "lost",
		attempt("TaskRunImagePullFailed", "", exited, ""):                                                   "",
		attempt("FailureIgnored", `workspace "w": 404`, "{terminated: {}}", ""):                             "fails",
		attempt("WorkspacePushFailed", "503", exited, ""):                                                   "lostfails",
		attempt("TaskRunTimeout", "", exited, "") + ", taskSpec: {workspaces: [{name: w, readOnly: true}]}": "",
	} {
		run := &crds.TaskRun{}
		if err := yaml.Unmarshal([]byte("{spec: {workspaces: [{name: w}]}, status: {"+status+"}}"), run); err != nil {
			t.Fatal(err)
		}
		run.Annotations = map[string]string{crds.AnnotationWorkspaceInputs: `{"repository":"r","workspaces":[{"name":"w","bindings":["w"]}]}`}
		record, _ := RecordOf(run)
		got := ""
		if len(record.Lost) > 0 {
			got = "lost"
		}
		if record.Failure != "" {
			got += "fails"
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", status, got, want)
		}
	}
}

func TestLossesOfALargeMatrixStayFewAndHideNothing(t *testing.T) {
	var all []crds.LostFiles
	for i := range 256 {
		all = append(all, crds.LostFiles{Workspace: "w", Paths: []string{volumePath("shard", fmt.Sprint(i))}})
	}
	if kept := Compact(all); len(kept) != maxLosses+1 || Missing(kept, Paths{"w": {"/shard/255"}}) == "" {
		t.Errorf("got %d losses, the last of which is %+v", len(kept), kept[len(kept)-1])
	}
}
