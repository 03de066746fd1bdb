// Package dryrun passes remote definitions through the cluster's admission policies.
// It creates each one with dryRun=All, so the API server calls its webhooks and
// ValidatingAdmissionPolicies but stores nothing.
package dryrun

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/google/uuid"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/cache"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/reconcile/call"
	"millrace/reconcile/resolution"
)

const (
	// cacheTTL is how long an acceptance is reused, and so how long a new policy can be
	// missed. Denials are not cached, so a corrected policy applies at once.
	cacheTTL = 10 * time.Second
	// The cache holds at most 16 MiB. It stores a spec only if a policy changed it.
	maxEntries         = 256
	maxCachedSpecBytes = 64 << 10
)

// An Admitter implements resolution.Hooks.Admit. It is safe for concurrent use.
type Admitter struct {
	api      rest.Interface
	accepted *cache.LRUExpireCache // digest of namespace and content → changed spec, or nil
	blocked  *cache.Expiring       // attempt → time of the first failure
}

// An attempt identifies one definition of one run.
type attempt struct {
	run    string
	digest [sha256.Size]byte
}

// New returns an Admitter. api is a client for any API group.
func New(api rest.Interface) *Admitter {
	return &Admitter{api: api, accepted: cache.NewLRUExpireCache(maxEntries), blocked: cache.NewExpiring()}
}

type object struct {
	metav1.TypeMeta

	Metadata metav1.ObjectMeta `json:"metadata"`
	Spec     json.RawMessage   `json:"spec"`
}

// Admit creates a definition in the run's namespace as a dry run. It returns the spec
// if a policy changed it. A returned error is transient.
func (a *Admitter) Admit(ctx context.Context, q resolution.Query, metadata metav1.ObjectMeta, spec []byte) ([]byte, resolution.Outcome, error) {
	apiVersion, resource := resourceOf(q.Kind)
	definition := object{
		TypeMeta: metav1.TypeMeta{APIVersion: apiVersion, Kind: q.Kind},
		Metadata: metav1.ObjectMeta{Namespace: q.Run.GetNamespace(), Labels: metadata.Labels, Annotations: metadata.Annotations},
		Spec:     spec,
	}
	content, err := json.Marshal(definition)
	if err != nil {
		return nil, resolution.Outcome{}, err
	}
	id := attempt{string(q.Run.GetUID()), sha256.Sum256(content)}
	if cached, ok := a.accepted.Get(id.digest); ok {
		changed, _ := cached.([]byte)
		return changed, resolution.Outcome{}, nil
	}

	// As in Tekton, the name is a UUID, because an object of the real name may exist.
	definition.Metadata.Name = uuid.NewSHA1(uuid.Nil, append([]byte(id.run), id.digest[:]...)).String()
	changed, err := a.create(ctx, resource, definition)
	switch {
	case err == nil:
		if len(changed) <= maxCachedSpecBytes {
			a.accepted.Add(id.digest, changed, cacheTTL)
		}
		return changed, resolution.Outcome{}, nil
	case isDenial(err):
		return nil, resolution.Outcome{Err: fmt.Errorf("%w %.253s: %w", resolution.ErrInvalid, metadata.Name, err)}, nil
	case call.IsAnswer(err), call.WebhookAway(err):
		return nil, a.retryUntilTimeout(id, q.Timeout, fmt.Errorf("dry-run create of %s %.253s: %w", q.Kind, metadata.Name, err)), nil
	default:
		return nil, resolution.Outcome{}, fmt.Errorf("dry-run create of %s: %w", q.Kind, err)
	}
}

func resourceOf(kind string) (apiVersion, resource string) {
	switch kind {
	case crds.KindStepAction:
		return crds.Group + "/" + crds.VersionStepActions, crds.ResourceStepActions
	case crds.KindPipeline:
		return crds.APIVersion, crds.ResourcePipelines
	default:
		return crds.APIVersion, crds.ResourceTasks
	}
}

// create returns the spec that the API server would store, or nil if that is the one sent.
func (a *Admitter) create(ctx context.Context, resource string, definition object) ([]byte, error) {
	body, err := json.Marshal(definition)
	if err != nil {
		return nil, err
	}
	request := a.api.Post().AbsPath("/apis", definition.APIVersion).Namespace(definition.Metadata.Namespace).Resource(resource).
		Param("dryRun", metav1.DryRunAll).SetHeader("Content-Type", runtime.ContentTypeJSON).Body(body)
	admitted, err := call.Get[object](ctx, request, definition.Kind)
	if err != nil {
		return nil, err
	}
	var before, after any
	if json.Unmarshal(definition.Spec, &before) == nil && json.Unmarshal(admitted.Spec, &after) == nil && call.Same(before, after) {
		return nil, nil
	}
	return admitted.Spec, nil
}

// isDenial reports whether the schema or a policy rejected the definition. A policy can
// choose any status code, and only the message distinguishes its 403 from that of RBAC.
func isDenial(err error) bool {
	return apierrors.IsInvalid(err) || apierrors.IsBadRequest(err) || apierrors.IsMethodNotSupported(err) || apierrors.IsRequestEntityTooLargeError(err) ||
		strings.Contains(err.Error(), "denied the request") || strings.Contains(err.Error(), "denied request")
}

// retryUntilTimeout handles an error that an operator can correct, such as a missing RBAC
// permission or an unavailable webhook. The run reports it and fails if it persists.
func (a *Admitter) retryUntilTimeout(id attempt, timeout time.Duration, cause error) resolution.Outcome {
	stored, _ := a.blocked.Get(id)
	since, ok := stored.(time.Time)
	if !ok {
		since = time.Now()
		a.blocked.Set(id, since, timeout+10*time.Minute) // longer than a run's longest pause between retries
	}
	if time.Since(since) >= timeout {
		return resolution.Outcome{Err: fmt.Errorf("timed out after %s: %w", timeout, cause)}
	}
	return resolution.Outcome{Pending: true, Obstacle: cause}
}
