package resolution

import (
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/validate/content"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/api/validation"
)

// maxResolvedBytes limits the total JSON size of the definitions that one run resolves.
const maxResolvedBytes = 16 << 20

// A Scope holds the run, the settings and the hooks that all lookups in one reconcile share.
type Scope struct {
	Hooks

	Run        metav1.Object
	Owner      metav1.OwnerReference      // an owner reference that points to Run
	Watched    string                     // the only namespace that may be read; empty for all
	External   func(resolver string) bool // reports whether a resolver is called through a ResolutionRequest; may be nil
	GetRequest func(context.Context, types.NamespacedName) (*crds.ResolutionRequest, error)
	Timeout    time.Duration // time limit for resolving one reference; default: one minute, or Patience for an external resolver
	Now        time.Time
	// Rules holds the cluster's defaults and validation options. Nil skips validation.
	Rules *validation.Options
	// Warn reports a problem in a definition that does not fail the run. It may be nil.
	Warn func(message string)

	resolvedBytes int
	set           loadedSet
}

// An Outcome describes a lookup of a definition, which is pending, has failed or has succeeded.
type Outcome struct {
	Verdict

	Source *crds.RefSource
	Err    error // a permanent error, which fails the run

	// Document is the resolver's output. Pinned is set if it is a PipelineRun's stored copy.
	Document *Document
	Pinned   bool

	Pending bool
	// Create is the ResolutionRequest that the caller must create for a pending lookup.
	Create *crds.ResolutionRequest
	// Started is when a built-in resolver began a fetch that is still running.
	Started time.Time
	// Requested is the creation time of a ResolutionRequest that is still unanswered.
	Requested time.Time
	// Poll is the delay before a new run looks again for a definition that does not exist yet.
	Poll time.Duration
	// Obstacle is the last transient error of a pending lookup. The run's condition shows it.
	Obstacle error
}

// Quiet returns how much longer the run should wait before its status reports this pending lookup.
// Most fetches complete within that time, which saves a status write.
func (o Outcome) Quiet(now time.Time) time.Duration {
	return max(o.Poll, o.Started.Add(5*time.Second).Sub(now))
}

// Awaiting returns the condition message of a run that waits for pending lookups.
func Awaiting(kind string, run metav1.Object, pending []Outcome) string {
	message := fmt.Sprintf("%s %s/%s awaiting remote resource", kind, run.GetNamespace(), run.GetName())
	for _, out := range pending {
		if out.Obstacle != nil {
			return message + "; retrying: " + out.Obstacle.Error()
		}
	}
	return message
}

// Requests returns the distinct ResolutionRequests to create for the pending lookups.
func Requests(pending []Outcome) []*crds.ResolutionRequest {
	var requests []*crds.ResolutionRequest
	seen := map[string]bool{}
	for _, out := range pending {
		if request := out.Create; request != nil && !seen[request.Name] {
			seen[request.Name] = true
			requests = append(requests, request)
		}
	}
	return requests
}

// QuietAll returns how long the run can wait before its status must report any of the pending
// lookups.
func QuietAll(pending []Outcome, now time.Time) time.Duration {
	if len(pending) == 0 {
		return 0
	}
	return slices.MinFunc(pending, func(a, b Outcome) int { return cmp.Compare(a.Quiet(now), b.Quiet(now)) }).Quiet(now)
}

// Overdue reports whether a lookup has been pending for the run's whole timeout. It measures from
// the start of the lookup, because the run has no start time yet. A timeout of 0 never expires.
func Overdue(pending []Outcome, timeout time.Duration, now time.Time) bool {
	return timeout > 0 && slices.ContainsFunc(pending, func(out Outcome) bool {
		since := cmp.Or(out.Requested, out.Started)
		return !since.IsZero() && now.Sub(since) >= timeout
	})
}

// Finder reads an object from the cluster. It returns the object, a permanent reason
// why there is none, or a transient error.
type Finder[T any] func(context.Context, types.NamespacedName) (object *T, permanent, err error)

func (s *Scope) readResolutionRequest(ctx context.Context, ref crds.ResolverRef) ([]byte, Outcome, error) {
	wanted := Request(s.Run.GetNamespace(), s.Run.GetName(), s.Owner, ref)
	if len(content.IsDNS1123Subdomain(wanted.Name))+len(content.IsLabelValue(ref.Resolver)) > 0 {
		return nil, Outcome{Err: fmt.Errorf("invalid resolver name %.63q: use up to 63 lower-case letters, digits, dots and hyphens", ref.Resolver)}, nil
	}
	request, err := s.GetRequest(ctx, types.NamespacedName{Namespace: wanted.Namespace, Name: wanted.Name})
	// The request is missing, or belongs to an earlier run with the same name.
	if apierrors.IsNotFound(err) || err == nil && !metav1.IsControlledBy(request, s.Run) {
		return nil, Outcome{Pending: true, Create: wanted}, nil
	}
	if err != nil {
		return nil, Outcome{}, fmt.Errorf("get ResolutionRequest: %w", err)
	}
	requested := requestTime(request, s.Run)
	data, err := resolvedData(request, s.Now.Sub(requested), cmp.Or(s.Timeout, Patience))
	if errors.Is(err, ErrPending) {
		return nil, Outcome{Pending: true, Requested: requested}, nil
	}
	return data, Outcome{Source: refSourceOf(request.Status), Err: err}, nil
}

func readFromClusterResolver[T any](ctx context.Context, s *Scope, kind string, ref crds.ResolverRef, find Finder[T]) (data []byte, out Outcome, err error) {
	var policy ClusterPolicy
	if s.ClusterPolicy != nil {
		if policy, err = s.ClusterPolicy(ctx); err != nil {
			return nil, out, err
		}
	}
	key, invalid := policy.objectKey(ref, kind, s.Run.GetNamespace())
	var object *T
	if out.Err = cmp.Or(invalid, policy.checkAccess(key), Within(s.Watched, key)); out.Err == nil {
		object, out, err = loadByName(ctx, s, key, find)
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
