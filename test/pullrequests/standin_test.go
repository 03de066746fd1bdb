//go:build e2e

package pullrequests

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"millrace/test/util/require"
)

// A standIn imitates GitHub or GitLab for one project, with one pull request. It serves only what Pipelines-as-Code needs for that
// pull request, and rejects a report that exceeds a limit of the real server. Gitea stores the commits.
type standIn struct {
	*project

	mux    *http.ServeMux
	url    string // of the repository
	secret string // of the webhook

	// project.mu guards these fields.
	file     string              // the content of .tekton/ci.yaml
	states   map[string][]string // the history of each commit's check
	link     string              // of the newest check
	texts    []string            // the comments, and the texts of completed check runs
	rejected []string            // why reports were rejected
}

func newStandIn(t *testing.T, prefix string) *standIn {
	t.Helper()
	s := &standIn{project: unconnectedProject(t, prefix), mux: http.NewServeMux(), states: map[string][]string{}}
	t.Cleanup(func() {
		s.locked(func() {
			if strings.Contains(strings.Join(s.texts, ""), s.token) {
				t.Error("a report contains the token")
			}
			if t.Failed() {
				t.Logf("states: %v\nrejected: %q\ntexts: %.2000q", s.states, s.rejected, s.texts)
			}
		})
	})
	return s
}

// handle registers a handler, which runs with project.mu locked. It returns a status code, and a body to encode as JSON.
func (s *standIn) handle(pattern string, handler func(*http.Request) (code int, body any)) {
	s.mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
		s.mu.Lock()
		defer s.mu.Unlock()
		code, body := handler(r)
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(code)
		if err := json.NewEncoder(w).Encode(body); err != nil {
			s.t.Log(err)
		}
	})
}

func (s *standIn) constant(pattern string, body any) {
	s.handle(pattern, func(*http.Request) (int, any) { return http.StatusOK, body })
}

// reject records why a report is invalid, and returns the response for a handler.
func (s *standIn) reject(code int, message string) (int, any) {
	s.rejected = append(s.rejected, message)
	return code, object{"message": message}
}

func longerThan(characters int, text string) bool { return utf8.RuneCountInString(text) > characters }

// pushPipeline commits the pipeline and other files to the pull request's branch, and returns the commit.
func (s *standIn) pushPipeline(pipeline string, others map[string]string) string {
	s.t.Helper()
	s.locked(func() { s.file = s.expand(pipeline) })
	return s.push(s.owner, others)
}

// deliver sends a webhook to Pipelines-as-Code.
func (s *standIn) deliver(payload []byte, header http.Header) {
	s.t.Helper()
	request, err := http.NewRequestWithContext(s.t.Context(), http.MethodPost, "http://"+s.webhook, bytes.NewReader(payload))
	require.NoError(s.t, err)
	request.Header = header
	request.Header.Set("Content-Type", "application/json")
	response, err := inNode.Do(request)
	require.NoError(s.t, err)
	defer response.Body.Close()
	if text, _ := io.ReadAll(response.Body); response.StatusCode != http.StatusAccepted {
		s.t.Fatalf("the webhook got %s: %s", response.Status, text)
	}
}

// expectStates waits until Pipelines-as-Code has made its last attempt to report the commit's run. It then compares the history of the
// check, in which a repeated state counts once, and returns the texts that the author sees.
func (s *standIn) expectStates(commit, want string) (texts string) {
	s.t.Helper()
	eventually(s.t, "the last report of "+commit, func() (done bool) {
		s.locked(func() {
			done = slices.ContainsFunc(s.runs, func(r run) bool {
				state := r.Annotations[pac+"state"]
				return r.Annotations[pac+"sha"] == commit && (state == "completed" || state == "failed")
			})
		})
		return done
	})
	var states []string
	s.locked(func() { states, texts = slices.Clone(s.states[commit]), strings.Join(s.texts, "\n") })
	require.Equal(s.t, strings.Join(slices.Compact(states), " "), want)
	return texts
}

// expectRejected compares the reasons for which reports were rejected. A repeated reason counts once.
func (s *standIn) expectRejected(want ...string) {
	s.t.Helper()
	var got []string
	s.locked(func() { got = slices.Clone(s.rejected) })
	require.Equal(s.t, slices.Compact(got), want)
}

// expectDashboardLink checks that the newest check links to the run in the guide's Dashboard.
func (s *standIn) expectDashboardLink(r run) {
	s.t.Helper()
	var got string
	s.locked(func() { got = s.link })
	require.Equal(s.t, got, "https://ci.example.com/#/namespaces/"+s.name+"/pipelineruns/"+r.Name)
}
