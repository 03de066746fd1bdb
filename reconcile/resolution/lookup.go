package resolution

import (
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
)

// maxRunBytes limits the JSON of all objects that one run resolves.
const maxRunBytes = 16 << 20

// A Scope is what the lookups of one reconcile share.
type Scope struct {
	Hooks

	Run        metav1.Object
	Owner      metav1.OwnerReference      // refers to Run
	Watched    string                     // the only namespace that may be read; empty for all
	External   func(resolver string) bool // selects resolvers that use ResolutionRequests; may be nil
	GetRequest func(context.Context, types.NamespacedName) (*crds.ResolutionRequest, error)
	Timeout    time.Duration // of one resolution; default: one minute
	Now        time.Time

	bytes int
}

// An Outcome is the state of one lookup.
type Outcome struct {
	Verdict

	Source *crds.RefSource
	Err    error // permanent

	Pending bool
	// Create is the ResolutionRequest that a pending lookup still needs.
	Create *crds.ResolutionRequest
	// Started is set while a built-in resolver is fetching.
	Started time.Time
}

// Quiet returns how much longer a pending run should wait without updating its status.
// Most fetches complete in that time and so cost no write.
func (o Outcome) Quiet(now time.Time) time.Duration {
	return max(0, o.Started.Add(5*time.Second).Sub(now))
}

// Finder reads an object from the cluster. It returns the object, a permanent reason
// why there is none, or a transient error.
type Finder[T any] func(context.Context, types.NamespacedName) (object *T, none, err error)

// Lookup resolves ref to a Task, Pipeline or StepAction and verifies it. The object is
// nil if the outcome is pending, failed or rejected. A returned error is transient.
func Lookup[T any](ctx context.Context, s *Scope, kind string, ref crds.ResolverRef, find Finder[T]) (*T, Outcome, error) {
	var data []byte
	var out Outcome
	var err error
	switch {
	case s.bytes > maxRunBytes:
		out.Err = fmt.Errorf("the run's resolved objects exceed %d MiB: use fewer or smaller ones", maxRunBytes>>20)
	case ref.Resolver == ClusterResolver:
		data, out, err = fromCluster(ctx, s, kind, ref, find)
	case s.External != nil && s.External(ref.Resolver):
		data, out, err = s.fromRequest(ctx, ref)
	case s.Fetch != nil && IsRemote(ref.Resolver):
		data, out, err = s.Fetch(ctx, Query{Run: s.Run, Kind: kind, Ref: ref, Timeout: cmp.Or(s.Timeout, time.Minute)})
	default:
		out.Err = fmt.Errorf("resolver %.63q is not enabled: add it to --resolvers, or apply the %s to the cluster and refer to it by name", ref.Resolver, kind)
	}
	if err != nil || out.Pending || out.Err != nil {
		return nil, out, err
	}
	var object *T
	object, data, out.Err = decode[T](data, kind)
	s.bytes += len(data)
	if object != nil && s.Verify != nil && kind != crds.KindStepAction {
		out.Verdict, err = s.Verify(ctx, Document{Namespace: s.Run.GetNamespace(), Kind: kind, Raw: data, Source: out.Source})
	}
	if err != nil || out.Rejected != nil {
		return nil, out, err
	}
	return object, out, nil
}

// fromRequest reads the run's ResolutionRequest from the API server.
func (s *Scope) fromRequest(ctx context.Context, ref crds.ResolverRef) ([]byte, Outcome, error) {
	wanted := Request(s.Run.GetNamespace(), s.Run.GetName(), s.Owner, ref)
	request, err := s.GetRequest(ctx, types.NamespacedName{Namespace: wanted.Namespace, Name: wanted.Name})
	if apierrors.IsNotFound(err) || err == nil && !metav1.IsControlledBy(request, s.Run) { // an earlier run may have had this name
		return nil, Outcome{Pending: true, Create: wanted}, nil
	}
	if err != nil {
		return nil, Outcome{}, fmt.Errorf("get ResolutionRequest: %w", err)
	}
	data, err := answer(request, s.Now, max(Patience, s.Timeout))
	if errors.Is(err, ErrPending) {
		return nil, Outcome{Pending: true}, nil
	}
	return data, Outcome{Source: sourceOf(request.Status), Err: err}, nil
}

func fromCluster[T any](ctx context.Context, s *Scope, kind string, ref crds.ResolverRef, find Finder[T]) (data []byte, out Outcome, err error) {
	var policy ClusterPolicy
	if s.ClusterPolicy != nil {
		if policy, err = s.ClusterPolicy(ctx); err != nil {
			return nil, out, err
		}
	}
	key, invalid := Cluster(ref, kind, cmp.Or(policy.DefaultNamespace, s.Run.GetNamespace()))
	var object *T
	if out.Err = cmp.Or(invalid, policy.check(key), Within(s.Watched, key)); out.Err == nil {
		object, out.Err, err = find(ctx, key)
	}
	if object == nil {
		return nil, out, err
	}
	typed := *object // cached objects may lack apiVersion and kind
	meta := metav1.TypeMeta{APIVersion: crds.APIVersion, Kind: kind}
	switch o := any(&typed).(type) {
	case *crds.Task:
		o.TypeMeta = meta
		out.Source, out.Err = Source(kind, o, o.Spec)
	case *crds.Pipeline:
		o.TypeMeta = meta
		out.Source, out.Err = Source(kind, o, o.Spec)
	case *crds.StepAction:
		o.APIVersion, o.Kind = crds.Group+"/"+crds.VersionStepActions, kind
		out.Source, out.Err = Source(kind, o, o.Spec)
	}
	if data, err = json.Marshal(&typed); err == nil && out.Source != nil && s.Checksum != nil {
		var sum []byte
		sum, out.Err = s.Checksum(data)
		out.Source.Digest["sha256"] = hex.EncodeToString(sum)
	}
	return data, out, err
}
