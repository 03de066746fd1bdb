// Package dryrun passes remote definitions through the cluster's admission policies.
// It creates each one with dryRun=All, so the API server calls its webhooks and
// ValidatingAdmissionPolicies but stores nothing.
package dryrun

import (
	"context"
	"crypto/fips140"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"
	"golang.org/x/sync/singleflight"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/cache"
	"k8s.io/apimachinery/pkg/util/net"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/internal/base/collect"
	"millrace/internal/base/kubetext"
	"millrace/internal/engine/resolution"
	"millrace/reconcile/call"
)

const (
	// cacheTTL is how long a successful dry run is cached. A new policy can take this long to
	// apply. Denials are not cached, so a corrected policy applies at once.
	cacheTTL = 10 * time.Second
	// These limits bound the cache at 16 MiB. An entry stores the Task, Pipeline or StepAction spec
	// only if an admission policy mutated it.
	maxCacheEntries    = 256
	maxCachedSpecBytes = 64 << 10
)

// An Admitter implements resolution.Hooks.Admit. It is safe for concurrent use.
type Admitter struct {
	api           rest.Interface
	acceptedSpecs *cache.LRUExpireCache // accepted definitions by digest; the value is the mutated spec, or nil
	failingSince  *cache.Expiring       // the time of the first failed dry run, by dryRunKey
	running       singleflight.Group    // by digest
}

// A dryRunKey identifies the dry run of one Task, Pipeline or StepAction for one run.
type dryRunKey struct {
	runUID string
	digest [sha256.Size]byte
}

// New returns an Admitter. Requests use absolute paths, so api can be any group's REST client.
func New(api rest.Interface) *Admitter {
	return &Admitter{api: api, acceptedSpecs: cache.NewLRUExpireCache(maxCacheEntries), failingSince: cache.NewExpiring()}
}

type definitionObject struct {
	metav1.TypeMeta

	Metadata metav1.ObjectMeta `json:"metadata"`
	Spec     json.RawMessage   `json:"spec"`
}

// Admit creates a Task, Pipeline or StepAction in the run's namespace as a dry run. It returns the
// spec if a policy mutated it, and nil otherwise. A returned error is transient.
func (a *Admitter) Admit(ctx context.Context, q resolution.Query, metadata metav1.ObjectMeta, spec []byte) ([]byte, resolution.Outcome, error) {
	apiVersion, _ := resourceOf(q.Kind)
	definition := definitionObject{
		APIVersion: apiVersion, Kind: q.Kind,
		Metadata: metav1.ObjectMeta{Namespace: q.Run.GetNamespace(), Labels: metadata.Labels, Annotations: metadata.Annotations},
		Spec:     spec,
	}
	content, err := json.Marshal(definition)
	if err != nil {
		return nil, resolution.Outcome{}, err
	}
	id := dryRunKey{runUID: string(q.Run.GetUID()), digest: sha256.Sum256(content)}
	// Wait for another run's request with the same definition, because its result may be cached then.
	var changed []byte
	var outcome resolution.Outcome
	admit := sync.OnceValues(func() (any, error) {
		changed, outcome, err = a.admit(ctx, q, id, metadata.Name, definition)
		return nil, err
	})
	if _, _, shared := a.running.Do(string(id.digest[:]), admit); shared {
		_, err = admit() // it does nothing if this run made the request
	}
	return changed, outcome, err
}

func (a *Admitter) admit(ctx context.Context, q resolution.Query, id dryRunKey, name string, definition definitionObject) ([]byte, resolution.Outcome, error) {
	_, resource := resourceOf(q.Kind)
	if cached, ok := a.acceptedSpecs.Get(id.digest); ok {
		changed, _ := cached.([]byte)
		return changed, resolution.Outcome{}, nil
	}

	// Use a UUID as the name, as Tekton does, because an object with the real name may already
	// exist.
	fips140.WithoutEnforcement(func() { // SHA-1 is not used for security here
		definition.Metadata.Name = uuid.NewSHA1(uuid.Nil, append([]byte(id.runUID), id.digest[:]...)).String()
	})
	changed, err := a.createDryRun(ctx, resource, definition)
	if isOverQuota(err) && a.isUnmutated(ctx, resource, definition) {
		err = nil // the quota is checked after every policy, and nothing is stored
	}
	switch {
	case err == nil:
		if len(changed) <= maxCachedSpecBytes {
			a.acceptedSpecs.Add(id.digest, changed, cacheTTL)
		}
		return changed, resolution.Outcome{}, nil
	case isDenial(err):
		return nil, resolution.Outcome{Err: fmt.Errorf("%w %.253s: %w", resolution.ErrInvalid, name, err)}, nil
	case call.IsAnswer(err), kubetext.IsWebhookUnavailable(err):
		return nil, a.retryUntilTimeout(id, q.Timeout, fmt.Errorf("dry-run create of %s %.253s: %w", q.Kind, name, err)), nil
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

func (a *Admitter) newRequest(resource string, definition definitionObject) (*rest.Request, error) {
	body, err := json.Marshal(definition)
	return a.api.Post().AbsPath("/apis", definition.APIVersion).Namespace(definition.Metadata.Namespace).Resource(resource).
		Param("dryRun", metav1.DryRunAll).SetHeader("Content-Type", runtime.ContentTypeJSON).Body(body), err
}

// createDryRun returns the spec that the API server would store, or nil if admission left it as is.
func (a *Admitter) createDryRun(ctx context.Context, resource string, definition definitionObject) ([]byte, error) {
	request, err := a.newRequest(resource, definition)
	if err != nil {
		return nil, err
	}
	admitted, err := call.Get[definitionObject](ctx, request, definition.Kind)
	if err != nil {
		return nil, err
	}
	var before, after any
	if json.Unmarshal(definition.Spec, &before) == nil && json.Unmarshal(admitted.Spec, &after) == nil && collect.Same(before, after) {
		return nil, nil
	}
	return admitted.Spec, nil
}

// isUnmutated reports whether admission accepts the spec without mutating it. An exceeded quota does not count as a rejection.
func (a *Admitter) isUnmutated(ctx context.Context, resource string, definition definitionObject) bool {
	definition.Metadata.Name = validation.UnmutatedName(definition.Spec)
	request, err := a.newRequest(resource, definition)
	if err != nil {
		return false
	}
	result := request.MaxRetries(0).WarningHandler(rest.NoWarnings{}).Do(ctx)
	return (result.Error() == nil || isOverQuota(result.Error())) &&
		slices.ContainsFunc(result.Warnings(), func(w net.WarningHeader) bool { return w.Text == validation.UnmutatedWarning })
}

func isOverQuota(err error) bool {
	return kubetext.IsFromQuotaPlugin(err) && !isDenial(err)
}

// isDenial reports whether the schema or a policy rejected the definition. It also checks the
// message, because a policy can return any status code, including the 403 that RBAC uses.
func isDenial(err error) bool {
	isMalformed := apierrors.IsInvalid(err) || apierrors.IsBadRequest(err)
	isUnsupported := apierrors.IsMethodNotSupported(err) || apierrors.IsRequestEntityTooLargeError(err)
	isAgainstPolicy := kubetext.IsDeniedByWebhook(err) || kubetext.IsDeniedByPolicy(err)
	return isMalformed || isUnsupported || isAgainstPolicy
}

// retryUntilTimeout handles an error that an operator can correct, such as a missing RBAC
// permission or an unavailable webhook. The run stays pending and shows the error, then fails after
// timeout.
func (a *Admitter) retryUntilTimeout(id dryRunKey, timeout time.Duration, cause error) resolution.Outcome {
	stored, _ := a.failingSince.Get(id)
	since, ok := stored.(time.Time)
	if !ok {
		since = time.Now()
		a.failingSince.Set(id, since, timeout+10*time.Minute) // the entry must outlive the longest backoff between retries
	}
	if time.Since(since) >= timeout {
		return resolution.Outcome{Err: fmt.Errorf("timed out after %s: %w", timeout, cause)}
	}
	return resolution.Outcome{Pending: true, Obstacle: cause}
}
