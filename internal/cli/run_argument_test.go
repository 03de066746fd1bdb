package cli

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"millrace/crds"
	"millrace/internal/cli/command"
	"millrace/internal/cli/runarg"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/testserver"
)

// runArgumentCluster returns a cluster whose current namespace is "team". The namespace "pr"
// holds the TaskRun "old", and the user may not read the namespace "tr".
func runArgumentCluster(t *testing.T) (server *testserver.Server, kubeconfig string) {
	t.Helper()
	server, kubeconfig = startCluster(t, apiserver.Config{})
	server.Apply("namespaces/pr")
	server.Apply("taskruns/pr/old")
	server.Apply("pipelineruns/tr/old")
	server.Forbid("/api/v1/namespaces/tr$")
	for run, second := range map[string]int{
		"taskruns/team/a": 1, "taskruns/team/b": 9, "taskruns/team/c": 2, "taskruns/team/child": 10, "pipelineruns/team/p": 5, "pipelineruns/team/q": 4,
	} {
		server.Apply(run, fmt.Sprintf(`metadata: {creationTimestamp: "2026-01-01T00:00:%02dZ"}`, second))
	}
	server.Apply("taskruns/team/child", "metadata: {labels: {tekton.dev/pipelineTask: t}}") // --last skips a PipelineRun's children
	return server, kubeconfig
}

func TestRunArgumentAcceptsKindAndNamespacePrefixes(t *testing.T) {
	server, kubeconfig := runArgumentCluster(t)
	model := server.Model
	server.Model = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if accept := r.Header.Get("Accept"); !strings.Contains(accept, "as=PartialObjectMetadata") {
			t.Errorf("the request %s accepts %s, want only metadata", r.URL, accept)
		}
		model.ServeHTTP(w, r)
	})
	for _, test := range []struct {
		args, onlyKind, want string
		requests             int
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
		c, target := &cobra.Command{}, runarg.Flags{OnlyKind: test.onlyKind}
		var got strings.Builder
		target.AddFlags(c.Flags())
		must(t, c.ParseFlags(append(strings.Fields(test.args), "--kubeconfig="+kubeconfig)))
		ref, err := target.Resolve(t.Context(), command.Streams{Err: &got, Getenv: os.Getenv}, c.Flags().Args())
		requests := server.TakeRequests()
		if fmt.Fprint(&got, ref); err != nil || got.String() != test.want || len(requests) != test.requests {
			t.Errorf("%s: got %q, %v after the requests %q; want %q after %d", test.args, got.String(), err, requests, test.want, test.requests)
		}
	}
}

func TestInvalidRunArgumentsAreRejected(t *testing.T) {
	_, kubeconfig := runArgumentCluster(t)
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
	_, kubeconfig := startCluster(t, apiserver.Config{})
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
