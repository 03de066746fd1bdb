package cli

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/creack/pty"
	"k8s.io/apimachinery/pkg/types"

	"millrace/internal/cli/cmd/deleteruns"
	"millrace/internal/cli/command"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
	"millrace/test/util/testserver"
)

// startClusterWithOldRuns stores the completed runs a, b and c, of which c is the newest, and the unfinished run d. The UID of each run is its name.
func startClusterWithOldRuns(t *testing.T) *testserver.Server {
	t.Helper()
	server, kubeconfig := startCluster(t, apiserver.Config{})
	t.Setenv("KUBECONFIG", kubeconfig)
	for name, status := range map[string]string{"a": ranAt(1, "False"), "b": ranAt(1, "True"), "c": ranAt(1, "True"), "d": "spec: {}"} {
		server.Apply("pipelineruns/team/"+name, status, `metadata: {uid: `+name+`, generateName: ci-, creationTimestamp: "2026-01-01T00:00:00Z"}`)
	}
	collectGarbageOnList(server)
	return server
}

// collectGarbageOnList runs the garbage collector before each list of PVCs.
func collectGarbageOnList(server *testserver.Server) {
	server.Handle("^GET .*/persistentvolumeclaims$", func(w http.ResponseWriter, r *http.Request) {
		server.Actor("gc").Collect()
		server.Model.ServeHTTP(w, r)
	})
}

const claimSpec = "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}"

func ownedBy(runs ...string) string {
	owners := ""
	for _, run := range runs {
		owners += fmt.Sprintf("{apiVersion: tekton.dev/v1, kind: PipelineRun, name: %s, uid: %[1]s},", run)
	}
	return "metadata: {ownerReferences: [" + owners + "]}"
}

func bindsClaim(name string) string {
	return "spec: {workspaces: [{name: w, persistentVolumeClaim: {claimName: " + name + "}}]}"
}

func storedNames(server *testserver.Server, resource string) string {
	var names []string
	for _, object := range server.Objects(resource) {
		names = append(names, object.GetName())
	}
	return strings.Join(names, " ")
}

func TestDeleteSelectsRuns(t *testing.T) {
	for args, want := range map[string]struct{ left, text string }{
		"a pipelinerun/b a":              {"c d", "0 Deleted pipelinerun/a\nDeleted pipelinerun/b\n"},
		"d":                              {"a b c", "0 Deleted pipelinerun/d\n"},
		"a typo":                         {"a b c d", `1 millrace: namespace "team" has no TaskRun or PipelineRun named "typo"`},
		"a --dry-run":                    {"a b c d", "0 Would delete 1 run in namespace team"},
		"--last":                         {"a b c d", "1 Using PipelineRun team/d\nmillrace: PipelineRun team/d is unfinished; to delete it anyway"},
		"--last --unfinished":            {"a b c", "Deleted pipelinerun/d\n"},
		"":                               {"a b c d", "2 millrace: no run was specified"},
		"a --status failed":              {"a b c d", "2 millrace: RUN and --last cannot be combined"},
		"--status failed":                {"a b c d", "add --yes to delete 1 run"},
		"--status failed --yes":          {"b c d", "0 Deleted pipelinerun/a\n"},
		"--status queued --yes":          {"a b c d", "0 Keeping 1 unfinished run; --unfinished deletes those too"},
		"--pipeline ci --yes":            {"d", "0 Keeping 1 unfinished run"},
		"--pipeline= --status failed -y": {"a b c d", "2 millrace: --pipeline is empty"},
		"--all --keep 1 --yes":           {"c d", "Deleted pipelinerun/b\nDeleted pipelinerun/a\n"},
		"--all --keep -1 --yes":          {"a b c d", "2 millrace: --keep=-1 is negative"},
		"--all --unfinished --yes":       {"", "0 Deleted pipelinerun/d\n"},
		"--all --yes --dry-run":          {"a b c d", "Would delete 3 runs"},
	} {
		t.Run(args, func(t *testing.T) {
			server := startClusterWithOldRuns(t)
			code, _, errOut := runCLI(t, nil, strings.Fields("delete "+args)...)
			require.Contains(t, fmt.Sprint(code, " ", errOut), want.text)
			require.Equal(t, storedNames(server, "pipelineruns"), want.left)
		})
	}
}

func TestDeleteAsksInATerminal(t *testing.T) {
	for answer, left := range map[string]string{"y\n": "d", "\n": "a b c d"} {
		server := startClusterWithOldRuns(t)
		keyboard, tty, err := pty.Open()
		require.NoError(t, err)
		t.Cleanup(func() { _, _ = keyboard.Close(), tty.Close() })
		_, err = io.WriteString(keyboard, answer)
		require.NoError(t, err)
		var screen strings.Builder
		c := deleteruns.New(command.Streams{In: tty, Out: &screen, Err: &screen, Getenv: func(string) string { return "" }})
		c.SetArgs([]string{"--all"})
		c.SilenceErrors, c.SilenceUsage = true, true
		require.Equal(t, c.ExecuteContext(t.Context()) == nil, answer == "y\n")
		require.Contains(t, screen.String(), "pipelinerun/c ", "Delete 3 runs in namespace team? [y/N] ")
		require.Equal(t, storedNames(server, "pipelineruns"), left)
	}
}

func TestDeleteSparesANewRunWithTheSameName(t *testing.T) {
	server := startClusterWithOldRuns(t)
	server.Handle("^DELETE ", func(w http.ResponseWriter, r *http.Request) {
		server.Delete("pipelineruns/team/a")
		server.Apply("pipelineruns/team/a", "spec: {}")
		server.Model.ServeHTTP(w, r)
	})
	code, _, errOut := runCLI(t, nil, "delete", "a")
	require.Contains(t, fmt.Sprint(code, " ", errOut), "1 millrace: pipelinerun/a was not deleted, because a new run has taken its name")
	require.Equal(t, storedNames(server, "pipelineruns"), "a b c d")
}

func TestDeleteKeepsThePVCsOfOtherRuns(t *testing.T) {
	server := startClusterWithOldRuns(t)
	server.Apply("secrets/team/token", "type: Opaque", ownedBy("b"))
	server.Apply("persistentvolumeclaims/team/own", claimSpec, ownedBy("b"))
	server.Apply("persistentvolumeclaims/team/shared", claimSpec, ownedBy("b", "c"))
	server.Apply("persistentvolumeclaims/team/unowned", claimSpec)
	server.Apply("pipelineruns/team/b", bindsClaim("unowned"))
	server.Apply("persistentvolumeclaims/team/borrowed", claimSpec, ownedBy("b"))
	server.Apply("pipelineruns/team/d", bindsClaim("borrowed"))
	// b has taken this PVC over from a, whose completed pod still mounts it.
	server.Apply("persistentvolumeclaims/team/taken", claimSpec, ownedBy("b"),
		`metadata: {labels: {millrace.dev/upload: "2"}, finalizers: [kubernetes.io/pvc-protection]}`)
	server.Apply("pipelineruns/team/a", bindsClaim("taken"), `metadata: {labels: {millrace.dev/upload: "1"}}`)
	server.Apply("pods/team/a", "{spec: {volumes: [{name: w, persistentVolumeClaim: {claimName: taken}}]}, status: {phase: Failed}}")

	allow := server.Forbid("^PATCH ")
	code, _, errOut := runCLI(t, nil, "delete", "b")
	require.Contains(t, fmt.Sprint(code, " ", errOut), "1 millrace: nothing was deleted: PipelineRun d uses PVC borrowed")
	allow()
	code, _, errOut = runCLI(t, nil, "delete", "b")
	require.Equal(t, fmt.Sprint(code, " ", errOut),
		"0 Keeping PVC borrowed, because PipelineRun d uses it\nDeleted pipelinerun/b\nWaiting for Kubernetes to delete 2 PVCs\n")
	require.Equal(t, storedNames(server, "persistentvolumeclaims"), "borrowed shared unowned")
	require.Equal(t, storedNames(server, "secrets"), "")
}

func TestDeleteReportsAPVCThatStaysTerminating(t *testing.T) {
	t.Parallel() // the command waits for ten seconds
	server, kubeconfig := startCluster(t, apiserver.Config{})
	collectGarbageOnList(server)
	server.Apply("pipelineruns/team/a", ranAt(1, "True"), bindsClaim("busy"), `metadata: {labels: {millrace.dev/upload: "1"}}`)
	server.Apply("pipelineruns/team/b", ranAt(1, "True"), "metadata: {uid: b}")
	server.Apply("persistentvolumeclaims/team/busy", claimSpec, ownedBy("b"),
		`metadata: {labels: {millrace.dev/upload: "2"}, finalizers: [kubernetes.io/pvc-protection]}`)
	server.Apply("pods/team/p", "{spec: {volumes: [{name: w, persistentVolumeClaim: {claimName: busy}}]}, status: {phase: Running}}")
	var errOut strings.Builder
	App{}.Execute(t.Context(), []string{"delete", "b", "--kubeconfig", kubeconfig}, func(string) string { return "" }, io.Discard, &errOut)
	require.Contains(t, errOut.String(), "warning: PVC busy is still Terminating", "kubectl describe pvc busy -n team --kubeconfig ")
	_, exists := server.Object("persistentvolumeclaims", types.NamespacedName{Namespace: "team", Name: "busy"})
	require.Equal(t, exists, true)
}
