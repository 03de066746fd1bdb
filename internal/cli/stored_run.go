package cli

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/cli/local"
	"millrace/reconcile/call"
)

// A runObject is a *crds.PipelineRun or a *crds.TaskRun.
type runObject interface {
	metav1.Object
	Succeeded() crds.Condition
	IsDone() bool
}

// A storedRun is a run that a command has read from the cluster, and the connection that it came from.
type storedRun struct {
	runRef

	object runObject
	config *rest.Config
	api    rest.Interface // a client for the core API group
}

func (r *storedRun) String() string { return r.Kind + " " + r.Key.String() }

// argument returns the words that select the run in a suggested command.
func (r *storedRun) argument(flags clusterFlags) string {
	return strings.TrimSpace(fmt.Sprintf("%s/%s -n %s %s", strings.ToLower(r.Kind), r.Key.Name, r.Key.Namespace, flags.commandLine()))
}

// sessionConfig returns the settings of a local.Session for the run.
func (r *storedRun) sessionConfig(c *cobra.Command, flags clusterFlags) local.Config {
	return local.Config{
		REST: r.config, API: r.api, Namespace: r.Key.Namespace, KubectlFlags: flags.commandLine(), Stdout: c.OutOrStdout(), Stderr: c.ErrOrStderr(),
	}
}

// get reads the run that args and the flags select. A name that fits both a PipelineRun and a TaskRun is an error.
func (f *runFlags) get(c *cobra.Command, args []string) (*storedRun, error) {
	ref, err := f.resolve(c, args)
	if err != nil {
		return nil, err
	}
	config, api, err := f.connect()
	if err != nil {
		return nil, err
	}
	kinds := f.kinds()
	if ref.Kind != "" {
		kinds = []string{ref.Kind}
	}
	var found *storedRun
	for _, kind := range kinds {
		switch object, err := getRun(c.Context(), api, runRef{kind, ref.Key}); {
		case apierrors.IsNotFound(err):
		case err != nil:
			return nil, fmt.Errorf("get %s %s: %w", kind, ref.Key, err)
		case found != nil:
			return nil, fmt.Errorf("both a TaskRun and a PipelineRun are named %s; use taskrun/%s or pipelinerun/%[2]s with -n %s",
				ref.Key, ref.Key.Name, ref.Key.Namespace)
		default:
			found = &storedRun{runRef{kind, ref.Key}, object, config, api}
		}
	}
	if found == nil {
		return nil, fmt.Errorf("namespace %q has no %s named %q; millrace list shows the runs", ref.Key.Namespace, strings.Join(kinds, " or "), ref.Key.Name)
	}
	return found, nil
}

func (a clusterFlags) connect() (*rest.Config, rest.Interface, error) {
	config, err := a.restConfig()
	if err != nil {
		return nil, nil, err
	}
	config.WarningHandler = policyWarnings{config.WarningHandler} // these commands cannot change the run's definition
	core, err := typedcorev1.NewForConfig(config)
	if err != nil {
		return nil, nil, err
	}
	return config, core.RESTClient(), nil
}

func getRun(ctx context.Context, api rest.Interface, ref runRef) (runObject, error) {
	request := runsRequest(api.Get(), ref.Kind, ref.Key.Namespace).Name(ref.Key.Name)
	if ref.Kind == crds.KindTaskRun {
		return call.Get[crds.TaskRun](ctx, request, ref.Kind)
	}
	return call.Get[crds.PipelineRun](ctx, request, ref.Kind)
}

// runsRequest points request at the runs of a kind. An empty namespace means all namespaces.
func runsRequest(request *rest.Request, kind, namespace string) *rest.Request {
	return request.AbsPath("/apis", crds.APIVersion).NamespaceIfScoped(namespace, namespace != "").Resource(strings.ToLower(kind) + "s")
}
