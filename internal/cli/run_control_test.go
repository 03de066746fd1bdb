package cli

import (
	"fmt"
	"io"
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/cli/cluster"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
)

func TestCancelSetsTheStatusOfAnUnfinishedRun(t *testing.T) {
	for _, tc := range []struct {
		args, kind, name, wantStatus, wantText string
		wantCode                               int
	}{
		{"pipe", crds.KindPipelineRun, "pipe", "Cancelled", "Cancelling PipelineRun team/pipe\n", 0},
		{"pipe --finally", crds.KindPipelineRun, "pipe", "CancelledRunFinally", "Cancelling", 0},
		{"checked", crds.KindPipelineRun, "checked", "CancelledRunFinally without finally", "Cancelling", 0},
		{"checked --finally", crds.KindPipelineRun, "checked", "CancelledRunFinally", "Cancelling", 0},
		{"team/task", crds.KindTaskRun, "task", "TaskRunCancelled", "Cancelling TaskRun team/task\n", 0},
		{"task --finally", crds.KindTaskRun, "task", "", "has no finally tasks", exitUsage},
		{"done", crds.KindTaskRun, "done", "", "has already completed", 0},
		{"both", crds.KindPipelineRun, "both", "", "use taskrun/both or pipelinerun/both", exitFailed},
		{"pr/both", crds.KindPipelineRun, "both", "Cancelled", "Cancelling", 0},
		{"typo", crds.KindTaskRun, "task", "", `namespace "team" has no TaskRun or PipelineRun named "typo"`, exitFailed},
	} {
		server, kubeconfig := startCluster(t, apiserver.Config{})
		for _, path := range []string{"pipelineruns/team/pipe", "taskruns/team/task", "pipelineruns/team/both", "taskruns/team/both"} {
			server.Apply(path, "spec: {}")
		}
		server.Apply("pipelineruns/team/checked", "metadata: {labels: {pipelinesascode.tekton.dev/state: started}}\nspec: {}")
		server.Apply("taskruns/team/done", ranAt(1, "True"))
		code, _, errOut := runCLI(t, nil, append([]string{"cancel", "--kubeconfig", kubeconfig}, strings.Fields(tc.args)...)...)
		client, err := cluster.Flags{Kubeconfig: kubeconfig}.Connect("team", io.Discard)
		require.NoError(t, err)
		stored, err := client.GetRun(t.Context(), tc.kind, tc.name)
		require.NoError(t, err)
		status := ""
		switch run := stored.(type) {
		case *crds.PipelineRun:
			if status = string(run.Spec.Status); run.Annotations[crds.AnnotationSkipFinally] == string(run.UID) {
				status += " without finally"
			}
		case *crds.TaskRun:
			status = string(run.Spec.Status)
		}
		if code != tc.wantCode || status != tc.wantStatus || !strings.Contains(errOut, tc.wantText) {
			t.Errorf("cancel %s: exit code %d, spec.status %q, %q; want %d, %q, %q", tc.args, code, status, errOut, tc.wantCode, tc.wantStatus, tc.wantText)
		}
	}
}

func TestListShowsUnfinishedAndLatestRuns(t *testing.T) {
	server, kubeconfig := startCluster(t, apiserver.Config{})
	server.Apply("pipelineruns/team/a-unfinished", "spec: {}")
	for i := range 260 { // more than one page
		server.Apply(fmt.Sprintf("pipelineruns/team/b-%03d", i), ranAt(1, "True"),
			"status: {conditions: [{type: Succeeded, status: 'True', reason: Succeeded}]}")
	}
	server.Apply("taskruns/team/child", "metadata: {labels: {tekton.dev/pipelineTask: t}}")
	server.Apply("taskruns/team/b-259-copy-x", "metadata: {ownerReferences: [{kind: PipelineRun, name: b-259}]}")
	server.Apply("taskruns/other/elsewhere", "spec: {}")
	age := regexp.MustCompile(` +\d\w* +(30m|-)`)
	for flags, want := range map[string]string{
		"--limit=2": "pipelinerun/b-259 Succeeded 30m - - - - pipelinerun/b-258 Succeeded 30m - - - - pipelinerun/a-unfinished Pending - - - - - " +
			"Showing 3 of 261 runs; raise --limit to see more",
		"-n other":     "taskrun/elsewhere Pending -",
		"-A --limit=0": "taskrun/elsewhere Pending - - - - - other",
		"-n empty":     "Namespace empty has no runs",
	} {
		code, out, errOut := runCLI(t, nil, append([]string{"list", "--kubeconfig", kubeconfig}, strings.Fields(flags)...)...)
		if got := strings.Join(strings.Fields(age.ReplaceAllString(out, " $1")+errOut), " "); code != 0 || !strings.Contains(got, want) {
			t.Errorf("list %s: exit code %d, output %q, want %q", flags, code, got, want)
		}
	}
}

func TestRerunSharesOnlyTheSourcesOwnSecrets(t *testing.T) {
	server, kubeconfig := startCluster(t, apiserver.Config{})
	server.Apply("pipelineruns/team/a", ranAt(1, "False"), `spec: {pipelineSpec: {}, workspaces: [
  {name: own, secret: {secretName: api-local-0123456789}}, {name: other, secret: {secretName: api-local-abcdefghij}}]}`)
	source, _ := server.Object("pipelineruns", types.NamespacedName{Namespace: "team", Name: "a"})
	server.Apply("secrets/team/api-local-0123456789", "type: Opaque", fmt.Sprintf(
		"metadata: {ownerReferences: [{apiVersion: tekton.dev/v1, kind: PipelineRun, name: a, uid: %s}]}", apiserver.As[crds.PipelineRun](source).UID))
	server.Apply("secrets/team/api-local-abcdefghij", "type: Opaque")
	reconcileNewRuns(server, "pipelineruns", "status: {conditions: [{type: Succeeded, status: Unknown, reason: Running}]}")
	code, out, errOut := runCLI(t, nil, "rerun", "a", "--kubeconfig", kubeconfig)
	var owners []string
	for _, secret := range server.Objects("secrets") {
		for _, owner := range apiserver.As[corev1.Secret](secret).OwnerReferences {
			owners = append(owners, "team/"+owner.Name)
		}
	}
	if want := "team/a " + strings.TrimSpace(out); code != 0 || strings.Join(owners, " ") != want {
		t.Errorf("exit code %d, the Secrets' owners are %v, want %s\n%s", code, owners, want, errOut)
	}
}

func TestAttachAndDownloadSayWhyTheyCannotWork(t *testing.T) {
	server, kubeconfig := startCluster(t, apiserver.Config{})
	server.Apply("taskruns/team/plain", "spec: {}")
	server.Apply("taskruns/team/debugged", fmt.Sprintf("metadata: {annotations: {%s: 'true'}}", crds.AnnotationDebug))
	server.Apply("taskruns/team/done", ranAt(1, "True"), `spec: {params: [{name: c, value: named}], workspaces: [{name: scratch, emptyDir: {}},
  {name: source, persistentVolumeClaim: {claimName: $(params.c)}}, {name: template, volumeClaimTemplate: {}}]}`)
	t.Chdir(t.TempDir())
	for args, want := range map[string]string{
		"attach plain":                 "was not started by millrace run --debug; to follow it, run millrace logs taskrun/plain -n team",
		"attach done":                  "has completed, so no step is paused",
		"attach debugged":              "standard input must be a terminal",
		"download done":                "say what to copy as WORKSPACE:PATH=DIR",
		"download done source:a":       "source:a: use WORKSPACE:PATH=DIR",
		"download source:a=out":        "no run was specified",
		"download plain source:a=out":  "has not completed",
		"download done sorce:a=out":    `no workspace "sorce"; it has scratch, source, template`,
		"download done scratch:a=out":  `workspace "scratch" did not keep its files`,
		"download done source:a=out":   "its PVC named has been deleted",
		"download done template:a=out": "its PVC pvc-",
	} {
		if code, _, errOut := runCLI(t, nil, append(strings.Fields(args), "--kubeconfig", kubeconfig)...); code == 0 || !strings.Contains(errOut, want) {
			t.Errorf("%s: exit code %d and %q, want a failure with %q", args, code, errOut, want)
		}
	}
}
