package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/client-go/metadata"

	"millrace/crds"
	"millrace/internal/cli/complete"
	"millrace/internal/cli/project"
	"millrace/internal/cli/terminal"
	"millrace/internal/controller/config/option"
)

// runArgumentHelp ends the help text of each command that takes a run.
const runArgumentHelp = "\nRUN is NAME, NAMESPACE/NAME, pipelinerun/NAME or taskrun/NAME. --last replaces it."

// labelPipelineTask is on every run that a PipelineRun created.
const labelPipelineTask = "tekton.dev/pipelineTask"

// A runRef identifies the run that a command works on.
type runRef struct {
	// Kind is crds.KindPipelineRun or crds.KindTaskRun, or empty if the run may be either.
	Kind string
	Key  types.NamespacedName
}

// runFlags holds the flags that select a cluster and, together with the argument, a run in it.
type runFlags struct {
	clusterFlags

	// onlyKind is set by a command that accepts one kind of run.
	onlyKind string

	namespace string
	last      bool
}

func (f *runFlags) addFlags(flags *pflag.FlagSet) {
	f.addNamespaceFlags(flags)
	flags.BoolVar(&f.last, "last", false, "select the newest run in the namespace that is not part of a PipelineRun")
}

// addNamespaceFlags adds every flag except --last, for a command that creates its run.
func (f *runFlags) addNamespaceFlags(flags *pflag.FlagSet) {
	f.clusterFlags.addFlags(flags)
	flags.VarP(option.Text(&f.namespace, ""), "namespace", "n", "namespace of the run (default: that of the kubeconfig context)")
}

// currentNamespace returns --namespace, or else the namespace of the kubeconfig context.
func (f *runFlags) currentNamespace() (string, error) {
	if f.namespace != "" {
		if len(validation.IsDNS1123Label(f.namespace)) > 0 {
			return "", &usageError{fmt.Errorf("--namespace=%q is not a namespace name; use lower-case letters, digits and '-'", f.namespace)}
		}
		return f.namespace, nil
	}
	namespace, _, err := f.clientConfig().Namespace()
	if err != nil {
		return "", f.explain(err)
	}
	return namespace, nil
}

// useProjectCluster makes a command look where millrace run creates the project's runs, unless -n or arg, the argument RUN, has a namespace.
// The commands that the CLI suggests always have one, so they also work for a run that was started with -f.
func (f *runFlags) useProjectCluster(c *cobra.Command, arg string, needsNamespace bool) {
	if f.namespace != "" {
		return
	}
	p, err := project.Find(c.Context(), os.Getenv)
	if err != nil { // the current directory is not in a project
		return
	}
	file, err := p.Open(runCommand(os.Getenv).Flags())
	if err != nil {
		printWarnings(c, []string{"ignoring " + err.Error()})
		return
	}
	namespace, savedContext, approved := file.Cluster()
	if namespace+savedContext == "" || f.hasNamespace(c.Context(), arg) {
		return
	} else if namespace != "" && len(validation.IsDNS1123Label(namespace)) > 0 {
		printWarnings(c, []string{fmt.Sprintf("ignoring %s: %q is not a namespace name", file.Path(), namespace)})
		return
	}
	var applied []string
	if !approved && f.context == "" {
		printWarnings(c, []string{"ignoring the context in " + file.Path() + "; to approve it, run millrace run --trust --dry-run"})
	} else if savedContext != "" && f.context == "" {
		f.context, applied = savedContext, append(applied, "--context="+savedContext)
	}
	if namespace != "" && needsNamespace {
		f.namespace, applied = namespace, append(applied, "--namespace="+namespace)
	}
	printSavedFlags(c, file, applied)
}

// resolve returns the run that args and the flags select. It does not check that the run exists.
// It contacts the cluster only for --last, and for KIND/NAME if KIND could also be a namespace.
func (f *runFlags) resolve(c *cobra.Command, args []string) (runRef, error) {
	if f.last && len(args) == 0 || !f.last && len(args) == 1 {
		f.useProjectCluster(c, strings.Join(args, ""), true)
	}
	switch {
	case len(args) > 1:
		return runRef{}, &usageError{fmt.Errorf("got %d arguments; name one run, such as build or pipelinerun/build", len(args))}
	case len(args) == 1 && f.last:
		return runRef{}, &usageError{fmt.Errorf("both %q and --last select a run; remove one", args[0])}
	case f.last:
		ref, err := f.newestRun(c.Context())
		if err == nil {
			c.PrintErrf("Using %s %s\n", ref.Kind, terminal.Plain(ref.Key.String(), ""))
		}
		return ref, err
	case len(args) == 0:
		return runRef{}, &usageError{errors.New("no run was specified; pass its name, or --last for the newest")}
	}
	ref, err := f.parse(c.Context(), args[0])
	if err != nil {
		return runRef{}, err
	}
	if f.onlyKind != "" && ref.Kind != "" && ref.Kind != f.onlyKind {
		return runRef{}, &usageError{fmt.Errorf("%q is a %s, but a %s is required", args[0], ref.Kind, f.onlyKind)}
	}
	ref.Kind = cmp.Or(ref.Kind, f.onlyKind)
	return ref, nil
}

func (f *runFlags) parse(ctx context.Context, arg string) (runRef, error) {
	prefix, name, hasPrefix := strings.Cut(arg, "/")
	if !hasPrefix {
		prefix, name = "", arg
	}
	kind, validNamespace := complete.RunKind(prefix), len(validation.IsDNS1123Label(prefix)) == 0
	if name == "" || strings.Contains(name, "/") || hasPrefix && kind == "" && !validNamespace {
		return runRef{}, &usageError{fmt.Errorf("%q must have the form NAME, NAMESPACE/NAME, pipelinerun/NAME or taskrun/NAME", arg)}
	}
	key := types.NamespacedName{Namespace: prefix, Name: name}
	if hasPrefix && kind == "" {
		if f.namespace != "" && f.namespace != prefix {
			return runRef{}, &usageError{fmt.Errorf("%q is in namespace %q, but --namespace is %q; remove one", arg, prefix, f.namespace)}
		}
		return runRef{Key: key}, nil
	}
	// A namespace may be named like a kind, such as "pr". NAMESPACE/NAME wins if that run exists.
	if validNamespace && f.namespace == "" && f.runExists(ctx, key) {
		return runRef{Key: key}, nil
	}
	var err error
	key.Namespace, err = f.currentNamespace()
	return runRef{kind, key}, err
}

// hasNamespace reports whether arg would be read as NAMESPACE/NAME if --namespace were not set.
func (f *runFlags) hasNamespace(ctx context.Context, arg string) bool {
	prefix, name, ok := strings.Cut(arg, "/")
	return ok && (complete.RunKind(prefix) == "" || f.runExists(ctx, types.NamespacedName{Namespace: prefix, Name: name}))
}

// runExists reports whether key names a run that the user can read. It ignores errors, because the
// command's own requests report them.
func (f *runFlags) runExists(ctx context.Context, key types.NamespacedName) bool {
	client, err := f.metadataClient()
	if err != nil {
		return false
	}
	namespaces := client.Resource(schema.GroupVersionResource{Version: "v1", Resource: "namespaces"})
	if _, err := namespaces.Get(ctx, key.Namespace, metav1.GetOptions{}); err != nil && !apierrors.IsForbidden(err) {
		return false
	}
	return slices.ContainsFunc(f.kinds(), func(kind string) bool {
		_, err := client.Resource(complete.RunResource(kind)).Namespace(key.Namespace).Get(ctx, key.Name, metav1.GetOptions{})
		return err == nil
	})
}

// newestRun returns the top-level run that was created last. It sends one request per kind, for
// metadata only, and the API server omits the children of PipelineRuns.
//
// Creation times are whole seconds. Within a second, a PipelineRun wins, and then the last name.
func (f *runFlags) newestRun(ctx context.Context) (runRef, error) {
	namespace, err := f.currentNamespace()
	if err != nil {
		return runRef{}, err
	}
	client, err := f.metadataClient()
	if err != nil {
		return runRef{}, err
	}
	var newest runRef
	var created metav1.Time
	for _, kind := range f.kinds() {
		list, err := client.Resource(complete.RunResource(kind)).Namespace(namespace).List(ctx, metav1.ListOptions{LabelSelector: "!" + labelPipelineTask})
		if err != nil {
			return runRef{}, fmt.Errorf("--last: list %ss: %w", kind, err)
		}
		for i := range list.Items {
			if run := &list.Items[i]; !run.CreationTimestamp.Before(&created) {
				newest, created = runRef{kind, types.NamespacedName{Namespace: namespace, Name: run.Name}}, run.CreationTimestamp
			}
		}
	}
	if newest.Kind == "" {
		return runRef{}, fmt.Errorf("--last: namespace %s has no %s; select another with --namespace", namespace, strings.Join(f.kinds(), " or "))
	}
	return newest, nil
}

func (f *runFlags) kinds() []string {
	if f.onlyKind != "" {
		return []string{f.onlyKind}
	}
	return []string{crds.KindTaskRun, crds.KindPipelineRun}
}

func (f *runFlags) metadataClient() (metadata.Interface, error) {
	rc, err := f.restConfig()
	if err != nil {
		return nil, err
	}
	return metadata.NewForConfig(rc)
}
