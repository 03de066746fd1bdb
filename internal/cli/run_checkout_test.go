package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"millrace/crds"
	"millrace/internal/formats/origin"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/filetest"
	"millrace/test/util/require"
	"millrace/test/util/testserver"
)

const groupedRun = `{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: ci, annotations: {
  millrace.dev/concurrency-group: "ci {{ source_branch }}", pipelinesascode.tekton.dev/on-event: "[pull_request]"}},
  spec: {workspaces: [{name: source, emptyDir: {}}], pipelineSpec: {workspaces: [{name: source}], tasks: [
    {name: test, workspaces: [{name: source}], taskSpec: {steps: [{image: i}]}}]}}}`

// A team has several checkouts, whose runs go to one namespace.
type team struct {
	t      *testing.T
	server *testserver.Server
	runs   int
}

func newTeam(t *testing.T) *team {
	t.Helper()
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	server, kubeconfig := startCluster(t, apiserver.Config{})
	t.Setenv("KUBECONFIG", kubeconfig)
	server.Apply("namespaces/team")
	return &team{t: t, server: server}
}

// checkout returns a user's checkout on the branch main. Without a name, the repository has no remote.
func (m *team) checkout(user, repository string) testProject {
	p := newTestProject(m.t, map[string]string{".tekton/ci.yaml": groupedRun, "plain.yaml": loopPipeline, "sub/file": ""})
	p.env["USER"] = user
	filetest.Shell(m.t, ".", "git checkout -qb main; git add .; git -c user.name=n -c user.email=e commit -qm m")
	if repository != "" {
		filetest.Shell(m.t, ".", "git remote add origin git@example.com:team/"+repository+".git")
	}
	return p
}

// command returns the exit code, followed by stderr and stdout.
func (m *team) command(p testProject, args string) string {
	m.t.Chdir(p.root)
	code, out, errOut := runCLI(m.t, p.env, strings.Fields(args)...)
	return fmt.Sprint(code, " ", errOut, out)
}

func createdAt(second int) string {
	return fmt.Sprintf(`metadata: {creationTimestamp: "2026-01-01T00:00:%02dZ"}`, second)
}

// put makes a run the newest one, and returns its name.
func (m *team) put(name string, documents ...string) string {
	m.runs++
	m.server.Apply("pipelineruns/team/"+name, append([]string{createdAt(m.runs), ranAt(1, "True")}, documents...)...)
	return name
}

// start returns the name of the run that a command has created and printed.
func (m *team) start(p testProject, args string, documents ...string) string {
	m.t.Helper()
	out := m.command(p, args)
	require.Equal(m.t, out[:2], "0 ")
	words := strings.Fields(out)
	return m.put(strings.TrimPrefix(words[len(words)-1], "team/"), documents...)
}

const (
	startPlain = "run -f plain.yaml --detach"
	byPAC      = `metadata: {labels: {pipelinesascode.tekton.dev/original-prname: ci}, annotations: {pipelinesascode.tekton.dev/repository: r,
  pipelinesascode.tekton.dev/repo-url: "https://example.com/team/shop", pipelinesascode.tekton.dev/sender: eve}}`
)

func TestLastSkipsTheRunsOfOtherCheckouts(t *testing.T) {
	m := newTeam(t)
	ann, bob, outside := m.checkout("ann", "shop"), m.checkout("bob", "blog"), testProject{t: t, root: t.TempDir()}
	m.put("old")
	anns := m.start(ann, startPlain, `status: {conditions: [{type: Succeeded, status: "False", reason: Failed}]}`)
	bobs := m.start(bob, startPlain)
	m.server.Apply("taskruns/team/helper", createdAt(59), "metadata: {ownerReferences: [{kind: PipelineRun, name: "+bobs+"}]}")
	require.Contains(t, m.command(ann, "logs --last --exit-status"), "1 Using PipelineRun team/"+anns+"\n")
	require.Contains(t, m.command(testProject{root: ann.root + "/sub"}, "describe --last"), "0 Using PipelineRun team/"+anns+"\n")
	require.Contains(t, m.command(ann, "delete --last"), "Deleted pipelinerun/"+anns)
	for _, p := range []testProject{ann, outside} {
		require.Contains(t, m.command(p, "delete --last"), "1 millrace: --last skips PipelineRun team/"+bobs+" of https://example.com/team/blog by bob",
			"replace --last with pipelinerun/"+bobs+"; millrace list -n team")
	}

	reconcileNewRuns(m.server, "pipelineruns", `status: {conditions: [{type: Succeeded, status: Unknown, reason: Running}]}`)
	again := m.start(ann, "rerun "+bobs)
	require.Contains(t, m.command(ann, "describe --last -o yaml"), "team/"+again+"\n", "repository: https://example.com/team/blog\n", "startedBy: ann\n")
	require.Contains(t, m.command(bob, "describe --last"), "0 Using PipelineRun team/"+bobs+"\n")

	m.put("released", "metadata: {annotations: {millrace.dev/local-source: source}}")
	require.Contains(t, m.command(bob, "describe --last"), "0 Using PipelineRun team/"+bobs+"\n")
	m.put("kubectl")
	require.Contains(t, m.command(outside, "describe --last"), "0 Using PipelineRun team/kubectl\n")
	m.put("check", byPAC)
	require.Contains(t, m.command(ann, "describe --last"), "0 Using PipelineRun team/check of https://example.com/team/shop by eve\n")
	require.Contains(t, strings.Join(strings.Fields(m.command(outside, "list")), " "), " team/blog bob ", " team/shop eve ")
}

func TestCheckoutsOnOneBranchShareNoGroupAndNoCache(t *testing.T) {
	for _, repository := range []string{"app", ""} {
		m := newTeam(t)
		var created crds.PipelineRun
		m.server.Handle("^POST .*/pipelineruns$", func(w http.ResponseWriter, r *http.Request) { // the fake cluster cannot take an upload
			created = crds.PipelineRun{}
			_ = json.NewDecoder(r.Body).Decode(&created) // the test then finds no origin
			w.WriteHeader(http.StatusForbidden)
		})
		run := func(p testProject) (string, origin.Origin) {
			require.Contains(t, m.command(p, "run"), "create PipelineRun")
			return created.Annotations[crds.AnnotationConcurrencyGroup], origin.Of(&created, nil)
		}
		ann, bob := m.checkout("ann", repository), m.checkout("bob", repository)
		annsGroup, anns := run(ann)
		bobsGroup, bobs := run(bob)
		require.Equal(t, []bool{annsGroup == bobsGroup, anns.Name == bobs.Name, anns.Project == bobs.Project}, []bool{false, false, repository != ""})
		group, again := run(ann)
		require.Equal(t, []any{group, again, again.Kind}, []any{annsGroup, anns, origin.Local})

		require.Contains(t, m.command(ann, "run -f .tekton -w source="+bob.root), "create PipelineRun")
		require.Equal(t, origin.Of(&created, nil), bobs)
		bob.write(".tekton/ci.yaml", strings.Replace(groupedRun, "ci {{ source_branch }}", "deploy", 1))
		group, _ = run(bob)
		require.Equal(t, group, "deploy")
	}
}

func TestResourcesKeepsRepositoriesApart(t *testing.T) {
	m := newTeam(t)
	measured := func(run string) string {
		m.server.Apply("pipelineruns/team/"+run, "metadata: {uid: "+run+"}")
		addChild(m.server, run, "TaskRun", run+"-t",
			`status: {annotations: {millrace.dev/step-usage: '[{"step":"s","memoryBytes":1}]'}, taskSpec: {steps: [{name: s}]}}`)
		return run
	}
	ann, bob := m.checkout("ann", "shop"), m.checkout("bob", "blog")
	measured(m.start(ann, startPlain))
	measured(m.put("check", byPAC))
	bobs := measured(m.start(bob, startPlain))
	require.Contains(t, m.command(ann, "resources ci"), "0 Using only the runs of https://example.com/team/shop (2 of 3)\n", "t : s (2)")
	require.Contains(t, m.command(ann, "resources "+bobs), "team/blog (1 of 3)\n", "t : s (1)")
	require.Contains(t, m.command(m.checkout("eve", "wiki"), "resources ci"), "1 millrace: several repositories have a pipeline named ci; pass one of the runs")
}
