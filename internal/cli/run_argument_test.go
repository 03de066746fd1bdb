package cli

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/spf13/cobra"

	"millrace/crds"
)

// runArgumentCluster returns a kubeconfig whose current namespace is "team". The namespace "pr"
// holds the TaskRun "old", and the user may not read the namespace "tr".
func runArgumentCluster(t *testing.T, requests *atomic.Int32) string {
	t.Helper()
	const meta, group = `{"apiVersion":"meta.k8s.io/v1","kind":"PartialObjectMetadata`, "/apis/tekton.dev/v1/namespaces/"
	item := func(name string, second int) string {
		return fmt.Sprintf(meta+`","metadata":{"name":%q,"creationTimestamp":"2026-01-01T00:00:%02dZ"}}`, name, second)
	}
	list := func(items ...string) string { return meta + `List","items":[` + strings.Join(items, ",") + `]}` }
	const topLevel = "?labelSelector=%21tekton.dev%2FpipelineTask"
	bodies := map[string]string{
		"/api/v1/namespaces/pr":                 item("pr", 0),
		group + "pr/taskruns/old":               item("old", 0),
		group + "tr/pipelineruns/old":           item("old", 0),
		group + "team/taskruns" + topLevel:      list(item("a", 1), item("b", 9), item("c", 2)),
		group + "team/pipelineruns" + topLevel:  list(item("p", 5), item("q", 4)),
		group + "empty/taskruns" + topLevel:     list(),
		group + "empty/pipelineruns" + topLevel: list(),
	}
	path := kubeconfigOf(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		switch body, ok := bodies[r.URL.RequestURI()]; {
		case r.URL.Path == "/api/v1/namespaces/tr":
			w.WriteHeader(http.StatusForbidden)
		case !ok || !strings.Contains(r.Header.Get("Accept"), "as=PartialObjectMetadata"):
			w.WriteHeader(http.StatusNotFound)
		default:
			w.Header().Set("Content-Type", "application/json")
			_, _ = io.WriteString(w, body)
		}
	}))
	text, err := os.ReadFile(path)
	if err == nil {
		err = os.WriteFile(path, []byte(strings.Replace(string(text), "user: a}", "user: a, namespace: team}", 1)), 0o600)
	}
	must(t, err)
	return path
}

func TestRunArgumentAcceptsKindAndNamespacePrefixes(t *testing.T) {
	var requests atomic.Int32
	kubeconfig := runArgumentCluster(t, &requests)
	for _, test := range []struct {
		args, onlyKind, want string
		requests             int32
	}{
		{"x", "", "{ team/x}", 0},
		{"x -n ci", "", "{ ci/x}", 0},
		{"ci/x", "", "{ ci/x}", 0},
		{"ci/x -n ci", crds.KindPipelineRun, "{PipelineRun ci/x}", 0},
		{"pipelinerun/x -n ci", "", "{PipelineRun ci/x}", 0},
		{"pipelinerun.tekton.dev/x", "", "{PipelineRun team/x}", 0},
		{"TaskRuns.v1.tekton.dev/x", "", "{TaskRun team/x}", 0},
		{"taskrun/x", "", "{TaskRun team/x}", 1},
		{"pr/x", "", "{PipelineRun team/x}", 3},
		{"pr/old", "", "{ pr/old}", 2},
		{"tr/old", "", "{ tr/old}", 3},
		{"pr/old -n ci", "", "{PipelineRun ci/old}", 0},
		{"--last", "", "Using TaskRun team/b\n{TaskRun team/b}", 2},
		{"--last", crds.KindPipelineRun, "Using PipelineRun team/p\n{PipelineRun team/p}", 1},
	} {
		requests.Store(0)
		c, target := &cobra.Command{}, runFlags{onlyKind: test.onlyKind}
		var got strings.Builder
		c.SetErr(&got)
		c.SetContext(t.Context())
		target.addFlags(c.Flags())
		must(t, c.ParseFlags(append(strings.Fields(test.args), "--kubeconfig="+kubeconfig)))
		ref, err := target.resolve(c, c.Flags().Args())
		if fmt.Fprint(&got, ref); err != nil || got.String() != test.want || requests.Load() != test.requests {
			t.Errorf("%s: got %q, %v after %d requests; want %q after %d", test.args, got.String(), err, requests.Load(), test.want, test.requests)
		}
	}
}

func TestInvalidRunArgumentsAreRejected(t *testing.T) {
	kubeconfig := runArgumentCluster(t, new(atomic.Int32))
	for _, test := range []struct {
		args string
		code int
		want string
	}{
		{"logs", exitUsage, "pass its name, or --last"},
		{"logs pipelinerun x", exitUsage, "got 2 arguments"},
		{"why x --last", exitUsage, `both "x" and --last`},
		{"logs ci/x -n other", exitUsage, `is in namespace "ci", but --namespace is "other"`},
		{"logs x -n a/b", exitUsage, "is not a namespace name"},
		{"logs ci/", exitUsage, "must have the form"},
		{"logs /x", exitUsage, "must have the form"},
		{"logs ci/pr/x", exitUsage, "must have the form"},
		{"logs pipelinerun.example.com/x", exitUsage, "must have the form"},
		{"rerun taskrun/x", exitUsage, "is a TaskRun, but a PipelineRun is required"},
		{"why pipelinerun/x --controller=taskrun", exitUsage, "is a PipelineRun, but a TaskRun is required"},
		{"logs --last -n empty", exitFailed, "namespace empty has no TaskRun or PipelineRun"},
		{"logs taskrun/x", exitFailed, "there is no TaskRun team/x"},
	} {
		if code, out, errOut := runCLI(t, nil, append(strings.Fields(test.args), "--kubeconfig="+kubeconfig)...); code != test.code ||
			out != "" || !strings.Contains(errOut, test.want) {
			t.Errorf("%s: exit %d, stdout %q, stderr %q; want %d and %q", test.args, code, out, errOut, test.code, test.want)
		}
	}
}

func TestWhyCommandNamespaceFlagIsBackwardCompatible(t *testing.T) {
	kubeconfig := kubeconfigOf(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, `{"apiVersion":"v1","kind":"PodList"}`)
	}))
	for args, want := range map[string]string{
		"ci/x --namespace=system":               "system",
		"x -n ci":                               "tekton-pipelines",
		"x -n ci --controller-namespace=system": "system",
	} {
		if _, _, errOut := runCLI(t, nil, strings.Fields("why "+args+" --kubeconfig="+kubeconfig)...); !strings.Contains(errOut,
			"namespace "+want+" has no pods") {
			t.Errorf("%s: %q; want a search in %s", args, errOut, want)
		}
	}
}
