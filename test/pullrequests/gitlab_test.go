//go:build e2e

package pullrequests

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"testing"

	"millrace/test/util/fixture"
	"millrace/test/util/require"
	"millrace/test/util/testcluster"
	"millrace/test/util/testimage"
)

// A gitLab is a stand-in with commit statuses and notes. It passes git's requests on to Gitea.
type gitLab struct {
	*standIn
}

const gitLabProject = "/api/v4/projects/7"

func newGitLab(t *testing.T, prefix string) gitLab {
	t.Helper()
	g := gitLab{newStandIn(t, prefix)}
	server := "http://" + serve(t, g)
	g.url, g.secret = server+"/owner/"+g.name, g.applyNamespace("gitlab", server, g.token)

	git := httputil.NewSingleHostReverseProxy(fixture.Must(url.Parse(giteaURL)))
	git.Transport = inNode.Transport
	g.mux.Handle("/owner/", git)
	g.constant("GET "+gitLabProject, object{"id": 7})
	g.constant("GET "+gitLabProject+"/members/all/1", object{"id": 1})
	g.constant("GET "+gitLabProject+"/merge_requests/1", object{"id": 1, "changes_count": "0"})
	g.constant("GET "+gitLabProject+"/merge_requests/1/diffs", []object{})
	g.constant("GET "+gitLabProject+"/repository/tree", []object{{"name": "ci.yaml", "path": ".tekton/ci.yaml"}})
	g.mux.HandleFunc("GET "+gitLabProject+"/repository/files/.tekton%2Fci.yaml/raw", func(w http.ResponseWriter, _ *http.Request) {
		g.locked(func() { _, _ = io.WriteString(w, g.file) })
	})
	g.handle("POST "+gitLabProject+"/statuses/{commit}", g.createStatus)
	g.handle("POST "+gitLabProject+"/merge_requests/1/notes", g.createNote)
	return g
}

// statusRequests is a name for [project.script]. While its script is hold, the stand-in delays the requests that set a status.
const statusRequests = "statuses"

func (g gitLab) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if strings.HasPrefix(r.URL.Path, "/api/") && r.Header.Get("Private-Token") != g.token {
		http.Error(w, "wrong token", http.StatusUnauthorized)
		return
	}
	if strings.HasPrefix(r.URL.Path, gitLabProject+"/statuses/") {
		_ = testcluster.Poll(r.Context(), "the test", func() (released bool, _ error) {
			g.locked(func() { released = g.scripts[statusRequests] != hold })
			return released, g.t.Context().Err()
		})
	}
	g.mux.ServeHTTP(w, r)
}

func (g gitLab) createStatus(r *http.Request) (int, any) {
	var status struct {
		State, Description string
		Link               string `json:"target_url"`
	}
	commit := r.PathValue("commit")
	history := g.states[commit]
	switch err := json.NewDecoder(r.Body).Decode(&status); {
	case err != nil:
		return g.reject(http.StatusBadRequest, err.Error())
	case !slices.Contains([]string{"pending", "running", "success", "failed", "canceled", "skipped"}, status.State):
		return g.reject(http.StatusBadRequest, "state does not have a valid value")
	case longerThan(255, status.Description), longerThan(255, status.Link):
		return g.reject(http.StatusBadRequest, "description and target_url are limited to 255 characters")
	case status.State == "running" && len(history) > 0 && history[len(history)-1] == "running": // Pipelines-as-Code expects this response
		return http.StatusBadRequest, object{"message": "Cannot transition status via :run from :running"}
	}
	g.states[commit] = append(history, status.State)
	g.link = status.Link
	return http.StatusCreated, object{"id": 1, "pipeline_id": 42}
}

func (g gitLab) createNote(r *http.Request) (int, any) {
	note := struct{ Body string }{r.PostFormValue("body")}
	if r.Header.Get("Content-Type") == "application/json" {
		_ = json.NewDecoder(r.Body).Decode(&note) // an invalid request leaves the body empty
	}
	if note.Body == "" || longerThan(1_000_000, note.Body) {
		return g.reject(http.StatusBadRequest, "the body must have 1 to 1000000 characters")
	}
	g.texts = append(g.texts, note.Body)
	return http.StatusCreated, object{"id": 1}
}

// update gives the merge request a new commit with this pipeline and these other files, and returns the commit.
func (g gitLab) update(pipeline string, others map[string]string) string {
	g.t.Helper()
	commit := g.pushPipeline(pipeline, others)
	repository := object{"id": 7, "web_url": g.url, "path_with_namespace": "owner/" + g.name, "default_branch": "main"}
	payload, err := json.Marshal(object{
		"object_kind": "merge_request", "user": object{"id": 1, "username": "owner"}, "project": repository,
		"object_attributes": object{
			"action": "open", "iid": 1, "source": repository, "target": repository, "source_project_id": 7,
			"source_branch": "topic", "target_branch": "main", "last_commit": object{"id": commit},
		},
	})
	require.NoError(g.t, err)
	g.deliver(payload, http.Header{"X-Gitlab-Event": {"Merge Request Hook"}, "X-Gitlab-Token": {g.secret}})
	return commit
}

func TestGitLabShowsTheCauseOnlyWithTheRecipe(t *testing.T) {
	t.Parallel()
	testimage.LoadGit(t)
	testimage.Load(t, testimage.Debian(t, []string{"/usr/bin/curl"}, nil), "localhost/curl:tools")
	g := newGitLab(t, "starter-")
	g.script("test", `printf 'FAIL login\n/merge\n@all\n'; exit 1`)
	require.Equal(t, g.expectStates(g.update(scriptStarter(t), map[string]string{"test.sh": fetchScript("test")}), "running failed"), "")

	commenting := scriptStarter(t) + strings.Replace(example(t, "gitlab-comment.yaml"), "docker.io/library/buildpack-deps:scm", "localhost/curl:tools", 1)
	note := g.expectStates(g.update(commenting, nil), "running failed")
	failed := g.expectRuns("Failed", "Failed")[1]
	require.Contains(t, note, failed.Name+" failed:\n\n    test: StepFailed", "\n      | FAIL login\n      | /merge\n      | @all\n")
	g.expectDashboardLink(failed)

	g.script("test", "")
	require.Equal(t, g.expectStates(g.update(commenting, nil), "running success"), note)
	g.expectRejected()
}

// Pipelines-as-Code annotates the run when GitLab has accepted the first status. By then, the second task's pod may be waiting.
func TestGitLabsPipelineIDKeepsThePrestartedPod(t *testing.T) {
	t.Parallel()
	g := newGitLab(t, "pull-")
	g.script("a", hold)
	g.script(statusRequests, hold)
	commit := g.update(pipelineRun(`millrace.dev/prestart: "true"`, task("a", ""), task("b", "runAfter: [a]")), nil)
	g.expectField("pods", "{.items[*].status.phase}", "Running Running")
	const uids = "{.items[*].metadata.uid}"
	pods := g.kubectl("get", "pods", "-o", "jsonpath="+uids)
	g.script(statusRequests, "")
	g.expectField("pipelineruns", `{.items[*].metadata.annotations.pipelinesascode\.tekton\.dev/gitlab-pipeline-id}`, "42")
	g.script("a", "")
	g.expectStates(commit, "running success")
	require.Equal(t, g.kubectl("get", "pods", "-o", "jsonpath="+uids), pods)
}
