//go:build e2e

package pullrequests

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"crypto/tls"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"testing"
	"time"

	"millrace/test/util/require"
	"millrace/test/util/testcluster"
)

// The reasons for which the stand-in rejects a report to GitHub.
const (
	tooManyAnnotations = "no more than 50 annotations are allowed in one request"
	outputTooLong      = "the output's summary and text are limited to 65535 characters"
	unknownState       = "the state is not in the list"
)

// A gitHub is a stand-in that Pipelines-as-Code uses either as an App, with check runs, or through a webhook, with statuses and comments.
type gitHub struct {
	*standIn

	app bool

	// project.mu guards these fields.
	checkRuns   []string // the commit of each check run; the ID is the index plus one
	annotations int
}

func newGitHub(t *testing.T, app bool) *gitHub {
	t.Helper()
	g := &gitHub{standIn: newStandIn(t, "pull-"), app: app}
	server := g.serveTLS()
	g.url = server + "/owner/" + g.name
	if app {
		g.applyNamespace("github", server, "")
		g.secret = "app-secret" // from run.sh
	} else {
		g.secret = g.applyNamespace("github", server, g.token)
	}

	repository := "/api/v3/repos/owner/" + g.name
	g.constant("POST /api/v3/app/installations/1/access_tokens", object{"token": g.token, "expires_at": time.Now().Add(time.Hour)})
	g.constant("GET "+repository+"/git/trees/{commit}", object{"tree": []object{{"path": ".tekton", "type": "tree", "sha": "tekton"}}})
	g.constant("GET "+repository+"/git/trees/tekton", object{"tree": []object{{"path": "ci.yaml", "type": "blob"}}})
	g.constant("GET "+repository+"/pulls/1/files", []object{})
	g.constant("GET "+repository+"/commits/{commit}/check-runs", object{})
	g.handle("GET "+repository+"/git/commits/{commit}", func(r *http.Request) (int, any) {
		return http.StatusOK, object{"sha": r.PathValue("commit"), "message": "Change"}
	})
	g.handle("POST /api/graphql", func(*http.Request) (int, any) {
		return http.StatusOK, object{"data": object{"repository": object{"file0": object{"text": g.file}}}}
	})
	g.handle("POST "+repository+"/check-runs", g.writeCheckRun)
	g.handle("PATCH "+repository+"/check-runs/{id}", g.writeCheckRun)
	g.handle("POST "+repository+"/statuses/{commit}", g.createStatus)
	g.handle("POST "+repository+"/issues/1/comments", g.createComment)
	return g
}

// serveTLS starts the server at one of the addresses that run.sh has made Pipelines-as-Code trust, and returns its URL.
func (g *gitHub) serveTLS() string {
	g.t.Helper()
	pem := []byte(g.kubectl("-n", "pipelines-as-code", "get", "secret", "github-stand-in", "-o", `go-template={{range .data}}{{base64decode .}}{{end}}`))
	certificate, err := tls.X509KeyPair(pem, pem)
	require.NoError(g.t, err)
	listener, err := testcluster.InNodeNetwork(func() (listener net.Listener, err error) {
		for port := 3901; port <= 3908 && listener == nil; port++ {
			listener, err = new(net.ListenConfig).Listen(g.t.Context(), "tcp", fmt.Sprint("10.99.0.1:", port))
		}
		return listener, err
	})
	require.NoError(g.t, err)
	server := &httptest.Server{
		Listener: listener, Config: &http.Server{Handler: g.mux, ReadHeaderTimeout: patience}, TLS: &tls.Config{Certificates: []tls.Certificate{certificate}},
	}
	server.StartTLS()
	g.t.Cleanup(server.Close)
	return server.URL
}

func (g *gitHub) writeCheckRun(r *http.Request) (int, any) {
	var check struct {
		Commit             string `json:"head_sha"`
		Link               string `json:"details_url"`
		Status, Conclusion string
		Output             struct {
			Summary, Text string
			Annotations   []object
		}
	}
	conclusions := []string{"", "action_required", "cancelled", "failure", "neutral", "success", "skipped", "timed_out"}
	switch err := json.NewDecoder(r.Body).Decode(&check); {
	case err != nil:
		return g.reject(http.StatusBadRequest, err.Error())
	case !slices.Contains([]string{"queued", "in_progress", "completed"}, check.Status), !slices.Contains(conclusions, check.Conclusion):
		return g.reject(http.StatusUnprocessableEntity, unknownState)
	case len(check.Output.Annotations) > 50:
		return g.reject(http.StatusUnprocessableEntity, tooManyAnnotations)
	case longerThan(65535, check.Output.Summary), longerThan(65535, check.Output.Text):
		return g.reject(http.StatusUnprocessableEntity, outputTooLong)
	}
	id, _ := strconv.Atoi(r.PathValue("id"))
	if r.Method == http.MethodPost {
		g.checkRuns = append(g.checkRuns, check.Commit)
		id = len(g.checkRuns)
	}
	commit := g.checkRuns[id-1]
	g.states[commit] = append(g.states[commit], cmp.Or(check.Conclusion, check.Status))
	g.link = check.Link
	g.annotations += len(check.Output.Annotations)
	if check.Conclusion != "" {
		g.texts = append(g.texts, check.Output.Text)
	}
	return http.StatusOK, object{"id": id}
}

func (g *gitHub) createStatus(r *http.Request) (int, any) {
	var status struct {
		State, Description string
		Link               string `json:"target_url"`
	}
	switch err := json.NewDecoder(r.Body).Decode(&status); {
	case err != nil:
		return g.reject(http.StatusBadRequest, err.Error())
	case !slices.Contains([]string{"error", "failure", "pending", "success"}, status.State):
		return g.reject(http.StatusUnprocessableEntity, unknownState)
	case longerThan(140, status.Description):
		return g.reject(http.StatusUnprocessableEntity, "the description is limited to 140 characters")
	}
	commit := r.PathValue("commit")
	g.states[commit] = append(g.states[commit], status.State)
	g.link = status.Link
	return http.StatusCreated, object{}
}

func (g *gitHub) createComment(r *http.Request) (int, any) {
	var comment struct{ Body string }
	switch err := json.NewDecoder(r.Body).Decode(&comment); {
	case err != nil:
		return g.reject(http.StatusBadRequest, err.Error())
	case longerThan(65536, comment.Body):
		return g.reject(http.StatusUnprocessableEntity, "the body is limited to 65536 characters")
	}
	g.texts = append(g.texts, comment.Body)
	return http.StatusCreated, object{}
}

// update gives the pull request a new commit with this pipeline, and returns the commit.
func (g *gitHub) update(pipeline string) string {
	g.t.Helper()
	commit, owner := g.pushPipeline(pipeline, nil), object{"login": "owner"}
	repository := object{"id": 1, "name": g.name, "owner": owner, "html_url": g.url, "default_branch": "main"}
	event := object{"action": "synchronize", "repository": repository, "sender": owner, "pull_request": object{
		"number": 1, "user": owner, "base": object{"ref": "main", "repo": repository}, "head": object{"ref": "topic", "sha": commit, "repo": repository},
	}}
	if g.app {
		event["installation"] = object{"id": 1}
	}
	payload, err := json.Marshal(event)
	require.NoError(g.t, err)
	signature := hmac.New(sha256.New, []byte(g.secret))
	signature.Write(payload)
	g.deliver(payload, http.Header{"X-Github-Event": {"pull_request"}, "X-Hub-Signature-256": {"sha256=" + hex.EncodeToString(signature.Sum(nil))}})
	return commit
}

// failWithTimes prints 40 lines that Pipelines-as-Code takes for FILE:LINE:, and fails.
const failWithTimes = `for i in $(seq 10 49); do echo "12:00:$i request"; done; echo FAIL login; exit 1`

// A new commit replaces a running one, and two of its tasks fail. The commit after it passes.
func TestGitHubShowsEachOutcome(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		app               bool
		running, replaced string
		rejected          []string
	}{
		"App":     {app: true, running: "in_progress", replaced: "in_progress cancelled"},
		"webhook": {running: "pending", replaced: "pending", rejected: []string{unknownState}}, // a status has no state "cancelled"
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := newGitHub(t, c.app)
			pipeline := pipelineRun(supersede+keepOne, task("a", ""), task("b", ""))
			g.script("a", hold)
			replaced := g.update(pipeline)
			g.expectStarted("a", "b")

			g.script("b", failWithTimes)
			broken := g.update(pipeline)
			g.expectStates(replaced, c.replaced)
			g.script("a", failWithTimes)
			require.Contains(t, g.expectStates(broken, c.running+" failure"), "StepFailed", "12:00:10 request", "FAIL login")

			g.script("a", "")
			g.script("b", "")
			g.expectStates(g.update(pipeline), c.running+" success")
			runs := g.expectRuns("Cancelled", "Failed", "Succeeded")
			g.expectDashboardLink(runs[2])
			g.expectRejected(c.rejected...)

			// max-keep-runs deletes only the runs that Pipelines-as-Code has reported.
			eventually(t, "max-keep-runs", func() bool { return g.kubectl("get", "pipelinerun", runs[1].Name, "--ignore-not-found") == "" })
			if !c.app {
				g.expectField("pipelineruns/"+runs[0].Name, "{.metadata.deletionTimestamp}", "")
			}
		})
	}
}

func TestGitHubRejectsAQuoteOfLongLines(t *testing.T) {
	t.Parallel()
	g := newGitHub(t, true)
	g.script("a", `for i in $(seq 50); do printf '%02000d\n' $i; done; exit 1`)
	g.expectStates(g.update(pipelineRun("", task("a", ""))), "in_progress")
	g.expectRejected(outputTooLong)
}

// The test is not parallel, because it turns on the annotations that the guide turns off.
func TestListOfFailuresAddsNoAnnotationsOnGitHub(t *testing.T) {
	g := newGitHub(t, true)
	detect := func(value string) {
		g.kubectl("-n", "pipelines-as-code", "patch", "configmap", "pipelines-as-code", "-p", `{"data": {"error-detection-from-container-logs": "`+value+`"}}`)
	}
	detect("true")
	t.Cleanup(func() { detect("false") })
	g.script("a", failWithTimes)
	listed := pipelineRun(`millrace.dev/keep-failed-log: "true"`, task("a", "")) + recipe(t, "name: failures")
	require.Contains(t, g.expectStates(g.update(listed), "in_progress failure"), "FAIL login")
	require.Contains(t, g.kubectl("logs", "-l", "tekton.dev/pipelineTask=failures", "-c", "step-list"), "49 request")
	g.locked(func() { require.Equal(t, g.annotations, 40) })

	// Two such tasks exceed the limit without any list.
	g.script("b", failWithTimes)
	g.expectStates(g.update(pipelineRun("", task("a", ""), task("b", ""))), "in_progress")
	g.expectRejected(tooManyAnnotations)
}
