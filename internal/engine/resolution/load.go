package resolution

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
)

// A Reference specifies where a definition is. The first field that is set applies.
type Reference[T any] struct {
	// Embedded is a definition that is part of the run. Load modifies it.
	Embedded *T
	// Name is the name of an object in Namespace, which defaults to the run's; see [ActionNamespace].
	Name, Namespace string
	// Remote is a reference to a resolver.
	Remote crds.ResolverRef

	// PinnedBy is the optional UID of a PipelineRun. If that run stored a copy of the document for
	// Remote (see [NewPin]), Load uses the copy and does not call the resolver.
	PinnedBy types.UID
	// Supplied holds the names of the params and workspaces that are passed to the referenced definition; see [Supplied].
	Supplied map[string]bool
}

// Load returns the Task, Pipeline or StepAction that ref refers to, with defaults set.
// The definition is nil if the outcome is pending, failed or rejected. A returned error
// is transient.
func Load[T any](ctx context.Context, s *Scope, kind string, ref Reference[T], find Finder[T]) (definition *T, out Outcome, err error) {
	switch {
	case ref.Embedded != nil:
		definition = ref.Embedded
	case ref.Name != "" && ref.Namespace != "":
		definition, out, err = loadFromNamespace(ctx, s, kind, types.NamespacedName{Namespace: ref.Namespace, Name: ref.Name}, find)
	case ref.Name != "":
		definition, out, err = loadByName(ctx, s, types.NamespacedName{Namespace: s.Run.GetNamespace(), Name: ref.Name}, find)
	default:
		definition, out, err = loadFromResolver(ctx, s, kind, ref, find)
	}
	if definition == nil {
		return nil, out, err
	}
	s.setDefaults(definition)

	// Skip the checks if the definition did not come from a resolver. It passed admission when it
	// was created, and has no source that a VerificationPolicy could match.
	if ref.Embedded != nil || ref.Name != "" {
		s.warnAboutInvalidAnnotations(kind, definition)
		return definition, out, nil
	}
	if out.Err = s.validateDefinition(kind, ref.Remote.Resolver, definition, ref.Supplied); out.Err != nil {
		return nil, out, nil //nolint:nilerr // the error fails the run, not the reconcile
	}
	if out.Verdict, err = s.verifyDocument(ctx, *out.Document); err != nil || out.Rejected != nil {
		return nil, out, err
	}
	return applyAdmissionPolicies(ctx, s, kind, definition, out)
}

// Lookup calls [Load] for a reference to a resolver.
func Lookup[T any](ctx context.Context, s *Scope, kind string, ref crds.ResolverRef, find Finder[T]) (*T, Outcome, error) {
	return Load(ctx, s, kind, Reference[T]{Remote: ref}, find)
}

// CacheFor returns the cache from which a run may read a Task, Pipeline or StepAction. For a new top-level run, that cache is empty,
// so that the run reads from the API server: one command can edit a definition and create the run, whose watch event can arrive first.
func CacheFor[T any](run Run, cache func(types.NamespacedName) (T, bool, error)) func(types.NamespacedName) (T, bool, error) {
	if parent := metav1.GetControllerOfNoCopy(run); run.Succeeded().Reason != "" || parent != nil && parent.Kind == crds.KindPipelineRun {
		return cache
	}
	return func(types.NamespacedName) (missing T, _ bool, _ error) { return missing, false, nil }
}

// A Run is a TaskRun or a PipelineRun.
type Run interface {
	metav1.Object
	Succeeded() crds.Condition
}

// A new run waits briefly for a missing Task or Pipeline, because `kubectl apply -f DIR` creates
// pipelinerun.yaml before task.yaml.
const (
	missingDefinitionGrace        = 3 * time.Second // two seconds, plus one because creationTimestamp is rounded down
	missingDefinitionPollInterval = 200 * time.Millisecond
)

func loadByName[T any](ctx context.Context, s *Scope, key types.NamespacedName, find Finder[T]) (*T, Outcome, error) {
	definition, permanent, err := find(ctx, key)
	age := s.Now.Sub(s.Run.GetCreationTimestamp().Time).Abs() // Abs, because the API server's clock may be ahead of the local clock
	if apierrors.IsNotFound(permanent) && !s.Now.IsZero() && age < missingDefinitionGrace {
		return nil, Outcome{Pending: true, Poll: missingDefinitionPollInterval}, nil
	}
	return definition, Outcome{Err: permanent}, err
}

// loadFromNamespace reads an object of another namespace as the cluster resolver would, so that the resolver's settings limit which
// namespaces a run can read. As for any object that is selected by name, the outcome has no source.
func loadFromNamespace[T any](ctx context.Context, s *Scope, kind string, key types.NamespacedName, find Finder[T]) (*T, Outcome, error) {
	ref := crds.ResolverRef{Resolver: crds.ResolverCluster, Params: crds.Params{
		{Name: "kind", Value: crds.NewString(kind)},
		{Name: "name", Value: crds.NewString(key.Name)},
		{Name: "namespace", Value: crds.NewString(key.Namespace)},
	}}
	definition, out, err := loadFromResolver(ctx, s, kind, Reference[T]{Remote: ref}, find)
	if out.Source = nil; out.Err != nil {
		out.Err = fmt.Errorf("the Task takes its StepActions from its own namespace, %s: %w", key.Namespace, out.Err)
	}
	return definition, out, err
}

// ActionNamespace returns the namespace of the StepActions that a Task's steps refer to by name, or "" for the run's namespace.
// resolver is the one that returned the Task, if any. Only the cluster resolver knows a Task's namespace: any other document can claim any namespace.
func ActionNamespace(run metav1.Object, resolver string, task *crds.Task) string {
	if resolver != crds.ResolverCluster || task.Namespace == run.GetNamespace() {
		return ""
	}
	return task.Namespace
}

func loadFromResolver[T any](ctx context.Context, s *Scope, kind string, ref Reference[T], find Finder[T]) (*T, Outcome, error) {
	if s.resolvedBytes > maxResolvedBytes {
		return nil, Outcome{Err: fmt.Errorf("the run's resolved objects exceed %d MiB: use fewer or smaller ones", maxResolvedBytes>>20)}, nil
	}
	data, out, err := getDocument(ctx, s, kind, ref, find)
	if err != nil || out.Pending || out.Err != nil {
		return nil, out, err
	}
	decoded, invalid := decodeDocument[T](data, kind)
	s.resolvedBytes += len(decoded.raw)
	s.warn(kind, decoded.object, decoded.warnings)
	out.Document, out.Err = &Document{Namespace: s.Run.GetNamespace(), Kind: kind, Ref: ref.Remote, Raw: decoded.raw, Source: out.Source}, invalid
	return decoded.object, out, nil
}

func getDocument[T any](ctx context.Context, s *Scope, kind string, ref Reference[T], find Finder[T]) ([]byte, Outcome, error) {
	if data, out, err := s.ReadPin(ctx, ref.PinnedBy, kind, ref.Remote); out.Pinned || err != nil {
		return data, out, err
	}
	switch resolver := ref.Remote.Resolver; {
	case resolver == crds.ResolverCluster:
		return readFromClusterResolver(ctx, s, kind, ref.Remote, find)
	case s.External != nil && s.External(resolver):
		return s.readResolutionRequest(ctx, ref.Remote)
	case s.Fetch != nil && IsRemote(resolver):
		return s.Fetch(ctx, s.newQuery(kind, ref.Remote))
	default:
		err := fmt.Errorf("resolver %.63q is not enabled: add it to --resolvers, or apply the %s to the cluster and refer to it by name", resolver, kind)
		return nil, Outcome{Err: err}, nil
	}
}

func (s *Scope) newQuery(kind string, ref crds.ResolverRef) Query {
	return Query{Run: s.Run, Kind: kind, Ref: ref, Timeout: cmp.Or(s.Timeout, time.Minute)}
}

func (s *Scope) verifyDocument(ctx context.Context, doc Document) (Verdict, error) {
	if s.NewVerify != nil {
		s.Verify, s.NewVerify = s.NewVerify(), nil
	}
	if s.Verify == nil || doc.Kind == crds.KindStepAction { // Tekton does not verify StepActions
		return Verdict{}, nil
	}
	return s.Verify(ctx, doc)
}

// ErrInvalid means that validation or an admission policy rejected a remote definition.
var ErrInvalid = errors.New("validation failed for referenced object")
