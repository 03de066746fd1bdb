package resolution

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
)

// A Reference specifies where a definition is. The first field that is set applies.
type Reference[T any] struct {
	// Embedded is a definition that is part of the run. Load modifies it.
	Embedded *T
	// Name is the name of an object in the run's namespace.
	Name string
	// Remote is a reference to a resolver.
	Remote crds.ResolverRef

	// PinnedBy is the UID of a PipelineRun. If that run has pinned Remote, Load uses the
	// pinned document and does not call the resolver. Optional.
	PinnedBy types.UID
}

// Load returns the Task, Pipeline or StepAction that ref refers to, with defaults set.
// The definition is nil if the outcome is pending, failed or rejected. A returned error
// is transient.
func Load[T any](ctx context.Context, s *Scope, kind string, ref Reference[T], find Finder[T]) (definition *T, out Outcome, err error) {
	switch {
	case ref.Embedded != nil:
		definition = ref.Embedded
	case ref.Name != "":
		definition, out, err = fromName(ctx, s, types.NamespacedName{Namespace: s.Run.GetNamespace(), Name: ref.Name}, find)
	default:
		definition, out, err = fromResolver(ctx, s, kind, ref, find)
	}
	if definition == nil {
		return nil, out, err
	}
	s.setDefaults(definition)

	// The other definitions passed admission when they were created. They have no source,
	// so no VerificationPolicy applies to them.
	if out.Document == nil {
		return definition, out, nil
	}
	if out.Err = s.validate(definition); out.Err != nil {
		return nil, out, nil //nolint:nilerr // the error fails the run, not the reconcile
	}
	if out.Verdict, err = s.verify(ctx, *out.Document); err != nil || out.Rejected != nil {
		return nil, out, err
	}
	return admit(ctx, s, kind, definition, out)
}

// Lookup calls [Load] for a reference to a resolver.
func Lookup[T any](ctx context.Context, s *Scope, kind string, ref crds.ResolverRef, find Finder[T]) (*T, Outcome, error) {
	return Load(ctx, s, kind, Reference[T]{Remote: ref}, find)
}

// `kubectl apply -f DIR` creates pipelinerun.yaml before task.yaml, so a new run waits
// briefly for a missing definition.
const (
	missingGrace = 3 * time.Second // two seconds, and one because creationTimestamp is rounded down
	missingPoll  = 200 * time.Millisecond
)

// fromName reads an object from the cluster.
func fromName[T any](ctx context.Context, s *Scope, key types.NamespacedName, find Finder[T]) (*T, Outcome, error) {
	definition, permanent, err := find(ctx, key)
	age := s.Now.Sub(s.Run.GetCreationTimestamp().Time).Abs() // the API server's clock may be ahead
	if apierrors.IsNotFound(permanent) && !s.Now.IsZero() && age < missingGrace {
		return nil, Outcome{Pending: true, Poll: missingPoll}, nil
	}
	return definition, Outcome{Err: permanent}, err
}

// fromResolver gets a document and decodes it.
func fromResolver[T any](ctx context.Context, s *Scope, kind string, ref Reference[T], find Finder[T]) (*T, Outcome, error) {
	if s.resolvedBytes > maxRunBytes {
		return nil, Outcome{Err: fmt.Errorf("the run's resolved objects exceed %d MiB: use fewer or smaller ones", maxRunBytes>>20)}, nil
	}
	data, out, err := getDocument(ctx, s, kind, ref, find)
	if err != nil || out.Pending || out.Err != nil {
		return nil, out, err
	}
	definition, raw, invalid := decode[T](data, kind)
	s.resolvedBytes += len(raw)
	out.Document, out.Err = &Document{Namespace: s.Run.GetNamespace(), Kind: kind, Raw: raw, Source: out.Source}, invalid
	return definition, out, nil
}

func getDocument[T any](ctx context.Context, s *Scope, kind string, ref Reference[T], find Finder[T]) ([]byte, Outcome, error) {
	if data, out, err := s.fromPin(ctx, ref.PinnedBy, kind, ref.Remote); out.Pinned || err != nil {
		return data, out, err
	}
	switch resolver := ref.Remote.Resolver; {
	case resolver == ClusterResolver:
		return fromCluster(ctx, s, kind, ref.Remote, find)
	case s.External != nil && s.External(resolver):
		return s.fromRequest(ctx, ref.Remote)
	case s.Fetch != nil && IsRemote(resolver):
		return s.Fetch(ctx, s.query(kind, ref.Remote))
	default:
		return nil, Outcome{Err: fmt.Errorf("resolver %.63q is not enabled: add it to --resolvers, or apply the %s to the cluster and refer to it by name", resolver, kind)}, nil
	}
}

func (s *Scope) query(kind string, ref crds.ResolverRef) Query {
	return Query{Run: s.Run, Kind: kind, Ref: ref, Timeout: s.timeout()}
}

func (s *Scope) timeout() time.Duration { return cmp.Or(s.Timeout, time.Minute) }

func (s *Scope) verify(ctx context.Context, doc Document) (Verdict, error) {
	if s.Verify == nil || doc.Kind == crds.KindStepAction { // Tekton does not verify StepActions
		return Verdict{}, nil
	}
	return s.Verify(ctx, doc)
}

// ErrInvalid marks a remote definition that validation or an admission policy rejected.
var ErrInvalid = errors.New("validation failed for referenced object")
