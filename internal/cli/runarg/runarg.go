// Package runarg reads and completes the argument RUN, by which a command selects an existing run.
package runarg

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/pflag"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"

	"millrace/internal/cli/cluster"
	"millrace/internal/cli/cmd/run/settings"
	"millrace/internal/cli/command"
	"millrace/internal/cli/complete"
	"millrace/internal/cli/project"
	"millrace/internal/cli/runspec"
)

// Help ends the help text of each command that takes a run.
const Help = "\nRUN is NAME, NAMESPACE/NAME, pipelinerun/NAME or taskrun/NAME. --last replaces it."

// A Ref identifies the run that a command works on.
type Ref struct {
	// Kind is crds.KindPipelineRun or crds.KindTaskRun, or empty if the run may be either.
	Kind string
	Key  types.NamespacedName
}

// Flags holds the flags that select a cluster and, together with the argument, a run in it.
type Flags struct {
	cluster.Flags

	// OnlyKind is set by a command that accepts one kind of run.
	OnlyKind string

	last bool
}

// AddFlags adds the flags of a cluster.Flags, and --last.
func (f *Flags) AddFlags(flags *pflag.FlagSet) {
	f.AddNamespaceFlags(flags)
	flags.BoolVarP(&f.last, "last", "L", false, "select the newest run in the namespace, except those that were started in another checkout")
}

// Last reports whether --last is set.
func (f *Flags) Last() bool { return f.last }

// UseProjectCluster makes a command look where millrace run creates the project's runs, unless -n or arg, the argument RUN, has a namespace.
// The commands that the CLI suggests always have one, so they also work for a run that was started with -f.
func (f *Flags) UseProjectCluster(ctx context.Context, streams command.Streams, arg string, needsNamespace bool) {
	if f.Namespace != "" {
		return
	}
	p, err := project.Find(ctx, streams.Getenv)
	if err != nil { // the current directory is not in a project
		return
	}
	runFlags := new(pflag.FlagSet)
	new(settings.Flags).AddTo(runFlags)
	file, err := p.Open(runFlags)
	if err != nil {
		streams.Warn("ignoring " + err.Error())
		return
	}
	namespace, savedContext, approved := file.Cluster()
	if namespace+savedContext == "" || f.HasNamespace(ctx, arg) {
		return
	} else if namespace != "" && len(validation.IsDNS1123Label(namespace)) > 0 {
		streams.Warn(fmt.Sprintf("ignoring %s: %q is not a namespace name", file.Path(), namespace))
		return
	}
	var applied []string
	if !approved && f.Context == "" {
		streams.Warn("ignoring the context in " + file.Path() + "; to approve it, run millrace run --trust --dry-run")
	} else if savedContext != "" && f.Context == "" {
		f.Context, applied = savedContext, append(applied, "--context="+savedContext)
	}
	if namespace != "" && needsNamespace {
		f.Namespace, applied = namespace, append(applied, "--namespace="+namespace)
	}
	settings.PrintSaved(streams, file, applied)
}

// Resolve returns the run that args and the flags select. It does not check that the run exists.
// It contacts the cluster only for --last, and for KIND/NAME if KIND could also be a namespace.
func (f *Flags) Resolve(ctx context.Context, streams command.Streams, args []string) (Ref, error) {
	switch {
	case len(args) > 1:
		return Ref{}, command.Usagef("got %d arguments; name one run, such as build or pipelinerun/build", len(args))
	case len(args) == 1 && f.last:
		return Ref{}, command.Usagef("both %q and --last select a run; remove one", args[0])
	case len(args) == 0 && !f.last:
		return Ref{}, command.Usagef("no run was specified; pass its name, or --last for the newest")
	}
	f.UseProjectCluster(ctx, streams, strings.Join(args, ""), true)
	if f.last {
		return f.newestRun(ctx, streams)
	}
	ref, err := f.parse(ctx, args[0])
	if err != nil {
		return Ref{}, err
	}
	if f.OnlyKind != "" && ref.Kind != "" && ref.Kind != f.OnlyKind {
		return Ref{}, command.Usagef("%q is a %s, but a %s is required", args[0], ref.Kind, f.OnlyKind)
	}
	ref.Kind = cmp.Or(ref.Kind, f.OnlyKind)
	return ref, nil
}

func (f *Flags) parse(ctx context.Context, arg string) (Ref, error) {
	prefix, name, hasPrefix := strings.Cut(arg, "/")
	if !hasPrefix {
		prefix, name = "", arg
	}
	kind, validNamespace := complete.RunKind(prefix), len(validation.IsDNS1123Label(prefix)) == 0
	hasInvalidPrefix := hasPrefix && kind == "" && !validNamespace
	if name == "" || strings.Contains(name, "/") || hasInvalidPrefix {
		return Ref{}, command.Usagef("%q must have the form NAME, NAMESPACE/NAME, pipelinerun/NAME or taskrun/NAME", arg)
	}
	key := types.NamespacedName{Namespace: prefix, Name: name}
	if hasPrefix && kind == "" {
		if f.Namespace != "" && f.Namespace != prefix {
			return Ref{}, command.Usagef("%q is in namespace %q, but --namespace is %q; remove one", arg, prefix, f.Namespace)
		}
		return Ref{Key: key}, nil
	}
	// A namespace may be named like a kind, such as "pr". NAMESPACE/NAME wins if that run exists.
	if validNamespace && f.Namespace == "" && f.runExists(ctx, key) {
		return Ref{Key: key}, nil
	}
	var err error
	key.Namespace, err = f.CurrentNamespace()
	return Ref{kind, key}, err
}

// HasNamespace reports whether arg would be read as NAMESPACE/NAME if --namespace were not set.
func (f *Flags) HasNamespace(ctx context.Context, arg string) bool {
	prefix, name, ok := strings.Cut(arg, "/")
	return ok && (complete.RunKind(prefix) == "" || f.runExists(ctx, types.NamespacedName{Namespace: prefix, Name: name}))
}

// runExists reports whether key names a run that the user can read. It ignores errors, because the
// command's own requests report them.
func (f *Flags) runExists(ctx context.Context, key types.NamespacedName) bool {
	client, err := f.Connect(key.Namespace, io.Discard)
	if err == nil {
		_, err = cluster.Read[metav1.PartialObjectMetadata](ctx, client.API.Get().Resource("namespaces").Name(key.Namespace))
	}
	return (err == nil || apierrors.IsForbidden(err)) && slices.ContainsFunc(complete.RunKinds(f.OnlyKind), func(kind string) bool {
		_, err := cluster.Read[metav1.PartialObjectMetadata](ctx, client.RunRequest(client.API.Get(), kind).Name(key.Name))
		return err == nil
	})
}

// Open is like Resolve, and also returns a client for the run's namespace.
func (f *Flags) Open(ctx context.Context, streams command.Streams, args []string) (ref Ref, client *cluster.Client, err error) {
	if ref, err = f.Resolve(ctx, streams, args); err == nil {
		client, err = f.Connect(ref.Key.Namespace, streams.Err)
	}
	return ref, client, err
}

// A Stored is a run that a command has read from the cluster, and the connection that it came from.
type Stored struct {
	Ref

	Run    runspec.Run
	Client *cluster.Client
}

func (r *Stored) String() string { return runspec.Name(r.Run) }

// Get reads the run that args and the flags select. A name that fits both a PipelineRun and a TaskRun is an error.
func (f *Flags) Get(ctx context.Context, streams command.Streams, args []string) (*Stored, error) {
	ref, client, err := f.Open(ctx, streams, args)
	if err != nil {
		return nil, err
	}
	kinds := complete.RunKinds(ref.Kind)
	var found *Stored
	for _, kind := range kinds {
		switch object, err := client.GetRun(ctx, kind, ref.Key.Name); {
		case apierrors.IsNotFound(err):
		case err != nil:
			return nil, fmt.Errorf("get %s %s: %w", kind, ref.Key, err)
		case found != nil:
			return nil, fmt.Errorf("both a TaskRun and a PipelineRun are named %s; use taskrun/%s or pipelinerun/%[2]s with -n %s",
				ref.Key, ref.Key.Name, ref.Key.Namespace)
		default:
			found = &Stored{Kind: kind, Key: ref.Key, Run: object, Client: client}
		}
	}
	if found == nil {
		return nil, fmt.Errorf("namespace %q has no %s named %q; millrace list shows the runs", ref.Key.Namespace, strings.Join(kinds, " or "), ref.Key.Name)
	}
	return found, nil
}

// ConnectToProject returns a client for a command that names no run. With all, the client has no namespace.
func (f *Flags) ConnectToProject(ctx context.Context, streams command.Streams, all bool) (*cluster.Client, error) {
	if f.UseProjectCluster(ctx, streams, "", !all); all && f.Namespace != "" {
		return nil, command.Usagef("both --namespace and --all-namespaces are set; remove one")
	} else if all {
		return f.Connect("", streams.Err)
	}
	return f.ConnectCurrent(streams.Err)
}
