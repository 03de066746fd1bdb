//go:build e2e

package pullrequests

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-containerregistry/pkg/registry"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/test/util/require"
	"millrace/test/util/testcluster"
)

const (
	patience = 3 * time.Minute
	pac      = "pipelinesascode.tekton.dev/"
	hold     = "hold" // as a task's script, blocks the task until it gets another script
)

// A project is a Gitea repository and the namespace of the same name in which Pipelines-as-Code runs its checks.
type project struct {
	t       *testing.T
	cluster *testcluster.Cluster
	owner   user
	name    string
	api     string   // the repository's path in Gitea's API
	token   string   // the token of Pipelines-as-Code
	server  string   // where tasks fetch their scripts, so that a test can change an outcome without a commit
	webhook string   // the address of Pipelines-as-Code
	commits []string // oldest first
	pull    int      // the newest pull request

	mu      sync.Mutex
	scripts map[string]string // by task; a task without one succeeds
	started []string          // the tasks that have requested their scripts
	runs    []run             // the last state of every top-level PipelineRun, even a deleted one, oldest first
}

type run struct {
	metav1.PartialObjectMetadata

	Status struct {
		testcluster.RunStatus

		CompletionTime time.Time
	}
}

// newProject connects a private repository as docs/guides/pull-requests.md describes. run.sh requires masking for the prefix "masked-".
// Only with the prefix "starter-" does the namespace get the guide's Pod Security level and registry.
func newProject(t *testing.T, prefix string) *project {
	t.Helper()
	p := unconnectedProject(t, prefix)
	secret := p.applyNamespace("gitea", giteaURL, p.token)
	p.owner.call("POST", p.api+"/hooks", object{"type": "gitea", "active": true, "events": []string{"push", "pull_request", "issue_comment"},
		"config": object{"url": "http://" + p.webhook, "content_type": "json", "secret": secret}}, nil)
	return p
}

// unconnectedProject creates a private repository without a webhook, and an empty namespace.
func unconnectedProject(t *testing.T, prefix string) *project {
	t.Helper()
	p := &project{t: t, cluster: testcluster.FromEnv(t), owner: login(t, "owner", "all"), scripts: map[string]string{}}
	p.name = p.cluster.Namespace(t, metav1.ObjectMeta{GenerateName: prefix})
	p.api, p.token, p.server = "/repos/owner/"+p.name, login(t, "owner", "write:repository", "write:issue", "read:user").token, serve(t, p)
	controller, err := p.cluster.JSONPath(t.Context(), "pipelines-as-code", "pods",
		`{.items[?(@.metadata.labels.app=="pipelines-as-code-controller")].status.podIP}`)
	require.NoError(t, err)
	p.webhook = net.JoinHostPort(controller, "8082")
	p.owner.call("POST", "/user/repos", object{"name": p.name, "private": true, "auto_init": true, "default_branch": "main"}, nil)
	p.watchRuns()
	t.Cleanup(p.audit)
	return p
}

// applyNamespace runs the guide's command that creates the namespace's objects. Without the prefix "starter-", it applies only those for
// the git server.
func (p *project) applyNamespace(server, serverURL, token string) (webhookSecret string) {
	p.t.Helper()
	script := strings.Replace(example(p.t, "create-namespace.sh"), "kubectl config", "# kubectl config", 1) // the tests share the kubeconfig
	if !strings.HasPrefix(p.name, "starter-") {
		command, objects, _ := strings.Cut(script, "<<EOF\n")
		script = command + "<<EOF\n" + objects[strings.LastIndex(objects, "apiVersion: v1\nkind: Secret"):]
	}
	caches := serve(p.t, registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	cmd := exec.CommandContext(p.t.Context(), "bash", "-ec", script)
	cmd.Env = append(os.Environ(), "NAMESPACE="+p.name, "REPOSITORY="+serverURL+"/owner/"+p.name, "GIT_SERVER="+server, "GIT_TOKEN="+token,
		"CACHES="+caches+"/caches", "REGISTRY_USER=robot", "REGISTRY_PASSWORD="+rand.Text())
	out, err := cmd.CombinedOutput()
	if err != nil {
		p.t.Fatalf("%v: %s", err, out)
	}
	_, webhookSecret, _ = strings.Cut(strings.TrimSpace(string(out)), "The webhook secret is ")
	return webhookSecret
}

// serve starts a server that pods can reach, and returns its address.
func serve(t *testing.T, handler http.Handler) string {
	t.Helper()
	listener, err := testcluster.InNodeNetwork(func() (net.Listener, error) { return new(net.ListenConfig).Listen(t.Context(), "tcp", "10.99.0.1:0") })
	require.NoError(t, err)
	server := &httptest.Server{Listener: listener, Config: &http.Server{Handler: handler, ReadHeaderTimeout: patience}}
	server.Start()
	t.Cleanup(server.Close)
	return listener.Addr().String()
}

// eventually polls slowly, because Gitea starts a git process for most requests.
func eventually(t *testing.T, what string, done func() bool) {
	t.Helper()
	testcluster.Eventually(t, patience, what, func() bool {
		time.Sleep(time.Second)
		return done()
	})
}

func (p *project) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	task, script := path.Base(r.URL.Path), ""
	p.locked(func() { p.started = append(p.started, task) })
	_ = testcluster.Poll(r.Context(), "a script", func() (bool, error) {
		p.locked(func() { script = p.scripts[task] })
		return script != hold, p.t.Context().Err()
	})
	_, _ = io.WriteString(w, script)
}

func (p *project) locked(f func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	f()
}

func (p *project) script(task, script string) { p.locked(func() { p.scripts[task] = script }) }

// expectStarted waits for as many task starts as are listed, and compares them in any order. The next call sees only later starts.
func (p *project) expectStarted(tasks ...string) {
	p.t.Helper()
	var got []string
	eventually(p.t, fmt.Sprint(tasks, " to start"), func() bool {
		p.locked(func() { got, p.started = append(got, p.started...), nil })
		return len(got) >= len(tasks)
	})
	require.Equal(p.t, slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(tasks)))
}

func (p *project) watchRuns() {
	cluster, err := testcluster.Connect(p.cluster.Kubeconfig, 0)
	require.NoError(p.t, err)
	events, err := cluster.Tekton.Get().Namespace(p.name).Resource("pipelineruns").Param("watch", "true").Param("resourceVersion", "0").Stream(p.t.Context())
	require.NoError(p.t, err)
	go func() {
		defer events.Close()
		for decoder := json.NewDecoder(events); ; {
			var event struct{ Object run }
			if decoder.Decode(&event) != nil {
				return
			}
			p.locked(func() {
				if i := slices.IndexFunc(p.runs, func(r run) bool { return r.UID == event.Object.UID }); i >= 0 {
					p.runs[i] = event.Object
				} else if metav1.GetControllerOf(&event.Object) == nil {
					p.runs = append(p.runs, event.Object)
				}
			})
		}
	}()
}

// expectRuns waits until the top-level PipelineRuns have these reasons, oldest first, and returns the runs.
func (p *project) expectRuns(reasons ...string) (runs []run) {
	p.t.Helper()
	eventually(p.t, fmt.Sprint("runs with the reasons ", reasons), func() bool {
		p.locked(func() { runs = slices.Clone(p.runs) })
		return slices.EqualFunc(runs, reasons, func(r run, reason string) bool { return r.Status.Succeeded().Reason == reason })
	})
	return runs
}

// push commits new files to the branch "topic" of the author's repository, and returns the commit.
func (p *project) push(author user, files map[string]string) string {
	p.t.Helper()
	if len(p.commits) == 0 {
		return p.commit(author, "main", "topic", files)
	}
	return p.commit(author, "topic", "", files)
}

// commit adds files, or else one with a random name, to a branch of the author's repository. With newBranch, it creates that branch.
func (p *project) commit(author user, branch, newBranch string, files map[string]string) string {
	p.t.Helper()
	if files == nil {
		files = map[string]string{rand.Text(): "change"}
	}
	var changes []object
	for _, name := range slices.Sorted(maps.Keys(files)) {
		changes = append(changes, object{"operation": "create", "path": name, "content": []byte(p.expand(files[name]))})
	}
	var response struct{ Commit struct{ SHA string } }
	author.call("POST", "/repos/"+author.name+"/"+p.name+"/contents", object{"files": changes, "branch": branch, "new_branch": newBranch}, &response)
	p.commits = append(p.commits, response.Commit.SHA)
	return response.Commit.SHA
}

func (p *project) expand(text string) string { return strings.ReplaceAll(text, "SERVER", p.server) }

func (p *project) pushAgain() string {
	p.t.Helper()
	return p.push(p.owner, nil)
}

// propose opens a pull request for the author's branch "topic".
func (p *project) propose(author user) {
	p.t.Helper()
	p.request(author, "topic", p.commits[0])
}

// request opens a pull request for a branch of the author's repository that has the commit.
func (p *project) request(author user, branch, commit string) {
	p.t.Helper()
	// Gitea processes a push in the background. If the pull request exists by then, it sends two webhooks for one commit.
	eventually(p.t, "Gitea to process the push", func() bool {
		var feed, forkFeed []struct{ Content string }
		p.owner.call("GET", p.api+"/activities/feeds", nil, &feed)
		author.call("GET", "/repos/"+author.name+"/"+p.name+"/activities/feeds", nil, &forkFeed)
		return strings.Contains(fmt.Sprint(feed, forkFeed), commit)
	})
	var pull struct{ Number int }
	author.call("POST", p.api+"/pulls", object{"title": "Change", "base": "main", "head": author.name + ":" + branch}, &pull)
	p.pull = pull.Number
}

// open opens a pull request that adds the definitions to .tekton, and returns its commit.
func (p *project) open(definitions string) string {
	p.t.Helper()
	commit := p.push(p.owner, map[string]string{".tekton/ci.yaml": definitions})
	p.propose(p.owner)
	return commit
}

func (p *project) comment(text string) {
	p.t.Helper()
	p.owner.call("POST", fmt.Sprintf("%s/issues/%d/comments", p.api, p.pull), object{"body": text}, nil)
}

func (p *project) comments() (all []struct{ Body string }) {
	p.t.Helper()
	p.owner.call("GET", p.api+"/issues/comments", nil, &all)
	return all
}

// expectComment waits for a comment that contains the text, and returns the comment.
func (p *project) expectComment(text string) (body string) {
	p.t.Helper()
	eventually(p.t, "a comment with "+text, func() bool {
		for _, comment := range p.comments() {
			if body = comment.Body; strings.Contains(body, text) {
				return true
			}
		}
		return false
	})
	return body
}

type status struct {
	ID              int
	Context, Status string
	Created         time.Time `json:"created_at"`
}

// history omits the separate status that only records /ok-to-test, and turns green with that comment.
func (p *project) history(commit string) (all []status) {
	p.t.Helper()
	p.owner.call("GET", p.api+"/statuses/"+commit+"?limit=50", nil, &all)
	slices.SortFunc(all, func(a, b status) int { return a.ID - b.ID })
	return slices.DeleteFunc(all, func(s status) bool { return s.Context == "Pipelines as Code CI" })
}

// cancelledState is the state that Pipelines-as-Code gives a cancelled run's check in Gitea.
const cancelledState = "warning"

// expectCheck waits for the whole history of a commit's check, such as "pending failure". A repeated state counts once.
func (p *project) expectCheck(commit, want string) {
	p.t.Helper()
	var got string
	eventually(p.t, "the check's history "+want, func() bool {
		var states []string
		for _, s := range p.history(commit) {
			states = append(states, s.Status)
		}
		got = strings.Join(slices.Compact(states), " ")
		return got == want || !strings.HasPrefix(want, got)
	})
	require.Equal(p.t, got, want)
}

// audit ends every test. Whenever a check turned green, the commit's newest run must already have succeeded. No comment may contain the token.
func (p *project) audit() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, commit := range p.commits {
		for _, s := range p.history(commit) {
			var newest run
			for _, r := range p.runs {
				if r.Annotations[pac+"sha"] == commit && r.Annotations[pac+"state"] != "" && !r.CreationTimestamp.After(s.Created) {
					newest = r
				}
			}
			if s.Status == "success" && (newest.Status.Succeeded().Status != "True" || newest.Status.CompletionTime.After(s.Created)) {
				p.t.Errorf("%s was green at %v, when the run %q had not succeeded", s.Context, s.Created, newest.Name)
			}
		}
	}
	comments := fmt.Sprint(p.comments())
	if strings.Contains(comments, p.token) {
		p.t.Error("a comment contains the token")
	}
	if p.t.Failed() {
		for _, r := range p.runs {
			p.t.Log(r.Name, r.Status.Succeeded())
		}
		for _, commit := range p.commits {
			p.t.Log(commit, p.history(commit))
		}
		p.t.Log(strings.Join(strings.Fields(comments), " "))
		p.t.Log(p.kubectl("get", "events", "--field-selector=type=Warning"))
	}
}

func (p *project) create(manifest string) {
	p.t.Helper()
	_, err := p.cluster.Kubectl(p.t.Context(), "---\n"+manifest, "-n", p.name, "create", "--validate=false", "-f", "-")
	require.NoError(p.t, err)
}

func (p *project) kubectl(args ...string) string {
	p.t.Helper()
	out, err := p.cluster.Kubectl(context.Background(), "", append([]string{"-n", p.name}, args...)...)
	require.NoError(p.t, err)
	return out
}

// expectField waits until a JSONPath template prints the value, for an object such as "pods/name" or a list such as "pods".
func (p *project) expectField(object, template, want string) {
	p.t.Helper()
	eventually(p.t, fmt.Sprintf("%s of %s to be %q", template, object, want), func() bool {
		got, err := p.cluster.JSONPath(p.t.Context(), p.name, object, template)
		return err == nil && got == want
	})
}

// millrace starts the command. The returned function waits until the command has succeeded, and returns its output.
func (p *project) millrace(args ...string) (wait func() string) {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.t.Context(), 2*patience)
	p.t.Cleanup(cancel)
	var out strings.Builder
	cmd := exec.CommandContext(ctx, os.Getenv("MILLRACE"), append(args, "-n", p.name)...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = p.t.TempDir(), &out, &out
	require.NoError(p.t, cmd.Start())
	return func() string {
		p.t.Helper()
		if err := cmd.Wait(); err != nil {
			p.t.Fatalf("millrace %v: %v\n%s", args, err, &out)
		}
		return out.String()
	}
}

// tkn runs the program that the variable TKN names, or else the one on the PATH.
func (p *project) tkn(args ...string) (string, error) {
	out, err := exec.CommandContext(p.t.Context(), cmp.Or(os.Getenv("TKN"), "tkn"), append(args, "-n", p.name)...).CombinedOutput()
	return string(out), err
}
