package resolution

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sync/singleflight"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/cache"

	"millrace/crds"
)

// PipelineRuns of one namespace that have resolved the same references to the same documents share one copy of them, a "set".
// Each run has a small "link", whose name derives from the run's UID and whose spec names the set. Both are ResolutionRequests.
//
//	first run ──owns──▶ its link ──owns──▶ set
//	                       ▲
//	later run ──owns───────┴──▶ its link
//
// So Kubernetes deletes a set after the last of its runs. The runs do not own the set directly, because each new owner would
// rewrite all of it. A later run creates its link last, so that a crash leaves no link to a set that the run does not keep.

const (
	// maxRunsPerSet balances the bytes of another set against those of rewriting a longer list of owners.
	maxRunsPerSet = 40
	maxSetBytes   = 1 << 20 // etcd's limit is 1.5 MiB
	maxOpenSets   = 1000
	linkParam     = "set"
	// setMarker is a status annotation of a set. A user who can edit a link could otherwise point it at any resolver's output, and forge sources.
	setMarker = "pinset"
)

// A Pin is a document, and the reference that resolved to it.
type Pin struct {
	Ref      crds.ResolverRef
	Document Document
}

// A pinSet is the content of a set. Its keys are from storedCopyName, without a run's UID.
type pinSet map[string]setEntry

type setEntry struct {
	Raw    string          `json:"raw"`
	Source *crds.RefSource `json:"source,omitempty"`
}

// PinSetClient is what SharedPins needs from the API server. *pipelinerun.APIClient implements it.
type PinSetClient interface {
	GetPipelineRun(ctx context.Context, key types.NamespacedName) (*crds.PipelineRun, error)
	GetRequest(ctx context.Context, key types.NamespacedName) (*crds.ResolutionRequest, error)
	// WriteRequest patches the ResolutionRequest at an API path with body, as JSON. Without a patch type, it creates one there.
	WriteRequest(ctx context.Context, patch types.PatchType, path string, body any) (*metav1.PartialObjectMetadata, error)
	// DeleteObject deletes an object unless it has changed.
	DeleteObject(ctx context.Context, object *metav1.PartialObjectMetadata) error
}

// SharedPins stores the pins of a PipelineRun's tasks. It is safe for concurrent use.
type SharedPins struct {
	api      PinSetClient
	open     *cache.LRUExpireCache // an *openSet for each namespace and content; a forgotten set only costs another copy
	separate *cache.LRUExpireCache // the UIDs of runs that have given up sharing
	creating singleflight.Group
}

// An openSet is a set that more runs can join.
type openSet struct {
	name  string
	owner metav1.OwnerReference // the first run's link
	runs  atomic.Int32
}

// NewSharedPins returns a SharedPins. It starts no goroutines.
func NewSharedPins(api PinSetClient) *SharedPins {
	return &SharedPins{api: api, open: cache.NewLRUExpireCache(maxOpenSets), separate: cache.NewLRUExpireCache(maxOpenSets)}
}

func linkName(run types.UID) string { return "pins-" + string(run) }
func setName(run types.UID) string  { return "pinset-" + string(run) }

// Store keeps the pins for as long as run exists. It returns false if they are too large or rejected, or if an earlier attempt was
// interrupted. The caller must then store each with [NewPin], in the order in which it reads them.
func (p *SharedPins) Store(ctx context.Context, run metav1.Object, owner metav1.OwnerReference, pins []Pin) (stored bool, err error) {
	if _, ok := p.separate.Get(owner.UID); ok { // a quota is released slowly, so another attempt would take the room for the separate pins
		return false, nil
	}
	set := pinSet{}
	for _, pin := range pins {
		set[storedCopyName("", pin.Document.Kind, pin.Ref)] = setEntry{string(pin.Document.Raw), pin.Document.Source}
	}
	content, err := json.Marshal(set)
	if err != nil {
		return false, err
	}
	key := fmt.Sprintf("%s/%s/%x", run.GetNamespace(), run.GetLabels()[crds.LabelEngine], sha256.Sum256(content))
	for done := false; !done; {
		tried := p.openSet(key)
		if tried != nil && tried.runs.Add(1) <= maxRunsPerSet && p.join(ctx, run.GetNamespace(), owner, tried) {
			_, err = p.createLink(ctx, run, owner, tried.name)
			stored = err == nil
			break
		}
		_, _, _ = p.creating.Do(key, func() (any, error) { // concurrent runs wait for the new set, and then join it
			if done = p.openSet(key) == tried; done {
				stored, err = p.createSet(ctx, key, run, owner, content)
			}
			return nil, err
		})
	}
	if apierrors.IsAlreadyExists(err) || isRejection(err) { // a policy or a limit may still allow separate copies
		return false, p.discardIncomplete(ctx, run.GetNamespace(), owner.UID)
	}
	return stored, err
}

func isRejection(err error) bool {
	isUnacceptable := apierrors.IsInvalid(err) || apierrors.IsBadRequest(err) || apierrors.IsRequestEntityTooLargeError(err)
	return apierrors.IsForbidden(err) || isUnacceptable
}

// discardIncomplete deletes a run's link and set if they hold no pins. A quota may only have room for the separate pins.
func (p *SharedPins) discardIncomplete(ctx context.Context, namespace string, run types.UID) error {
	link, set, err := getLinkAndSet(ctx, p.api.GetRequest, namespace, run)
	isCompleteOrShared := set != nil && (set.Status.Data != "" || set.Name != setName(run))
	if err != nil || link == nil || isCompleteOrShared {
		return err
	}
	for _, request := range []*crds.ResolutionRequest{set, link} { // the set first, because a delayed write could still complete it
		if request == nil {
			continue
		}
		object := &metav1.PartialObjectMetadata{Kind: crds.KindResolutionRequest, ObjectMeta: request.ObjectMeta}
		if err := p.api.DeleteObject(ctx, object); err != nil && !apierrors.IsNotFound(err) && !isRejection(err) {
			return err
		}
	}
	p.separate.Add(run, nil, time.Hour)
	return nil
}

func (p *SharedPins) openSet(key string) *openSet {
	value, _ := p.open.Get(key)
	set, _ := value.(*openSet)
	return set
}

// join makes a run an owner of the set's owner. It reports whether the set is then certain to outlive the run.
func (p *SharedPins) join(ctx context.Context, namespace string, run metav1.OwnerReference, set *openSet) bool {
	run.Controller, run.BlockOwnerDeletion = nil, nil
	link, err := p.api.WriteRequest(ctx, types.JSONPatchType, RequestPath(namespace, set.owner.Name), []map[string]any{
		{"op": "test", "path": "/metadata/uid", "value": set.owner.UID},
		{"op": "add", "path": "/metadata/ownerReferences/-", "value": run},
		{"op": "add", "path": "/metadata/managedFields", "value": []struct{}{{}}}, // clears them; they would repeat every owner
	})
	if err != nil || link.DeletionTimestamp != nil {
		return false
	}
	// If the earlier owners are gone, the garbage collector may already have decided to delete the link. The run before this one
	// would not do as proof, because it may still be making this check.
	first := link.OwnerReferences[0]
	other, err := p.api.GetPipelineRun(ctx, types.NamespacedName{Namespace: namespace, Name: first.Name})
	if err != nil || other.UID != first.UID || other.DeletionTimestamp != nil {
		return false
	}
	// A user may have deleted the set, or etcd may have been restored.
	stored, err := p.api.GetRequest(ctx, types.NamespacedName{Namespace: namespace, Name: set.name})
	return err == nil && stored.Status.Data != "" && slices.Contains(stored.OwnerReferences, set.owner)
}

func (p *SharedPins) createSet(ctx context.Context, key string, run metav1.Object, owner metav1.OwnerReference, content []byte) (stored bool, _ error) {
	p.open.Remove(key)
	set, status := &openSet{name: setName(owner.UID)}, storedCopyStatus(content, metav1.Now())
	status.Annotations = map[string]string{setMarker: "1"}
	if len(status.Data) > maxSetBytes || len(content) > maxResolvedBytes {
		return false, nil
	}
	link, err := p.createLink(ctx, run, owner, set.name)
	if err != nil {
		return false, err
	}
	set.owner = metav1.OwnerReference{APIVersion: crds.APIVersionResolution, Kind: crds.KindResolutionRequest, Name: link.Name, UID: link.UID}
	empty, err := p.create(ctx, run, set.name, set.owner, nil)
	if err == nil {
		err = p.writeStatus(ctx, empty, status)
	}
	if err != nil {
		return false, err
	}
	set.runs.Store(1)
	p.open.Add(key, set, 7*24*time.Hour)
	return true, nil
}

func (p *SharedPins) createLink(ctx context.Context, run metav1.Object, owner metav1.OwnerReference, set string) (*metav1.PartialObjectMetadata, error) {
	params := crds.Params{{Name: linkParam, Value: crds.ParamValue{Type: crds.ParamTypeString, StringVal: set}}}
	link, err := p.create(ctx, run, linkName(owner.UID), owner, params)
	if err == nil && link.Labels[crds.LabelEngine] != "" { // Tekton is installed, and would keep trying to time out a request without a status
		err = p.writeStatus(ctx, link, storedCopyStatus(nil, metav1.Now()))
	}
	return link, err
}

func (p *SharedPins) writeStatus(ctx context.Context, request *metav1.PartialObjectMetadata, status crds.ResolutionRequestStatus) error {
	_, err := p.api.WriteRequest(ctx, types.MergePatchType, RequestPath(request.Namespace, request.Name)+"/status",
		map[string]any{"metadata": map[string]any{"uid": request.UID}, "status": status})
	return err
}

func (p *SharedPins) create(ctx context.Context, run metav1.Object, name string, owner metav1.OwnerReference, params crds.Params,
) (*metav1.PartialObjectMetadata, error) {
	request := Request(run.GetNamespace(), run.GetName(), owner, crds.ResolverRef{Resolver: storedCopyResolver, Params: params})
	request.Name = name
	if engine, ok := run.GetLabels()[crds.LabelEngine]; ok { // without this label, Tekton could overwrite the status
		request.Labels[crds.LabelEngine] = engine
	}
	return p.api.WriteRequest(ctx, "", RequestPath(request.Namespace, ""), request)
}

// A loadedSet is what a Scope has read of one run's shared pins.
type loadedSet struct {
	run      types.UID
	hasLink  bool
	isNewRun bool // it has no separate copies of Tasks either
	entries  pinSet
	damaged  error
}

func (s *Scope) loadSet(ctx context.Context, run types.UID) (loadedSet, error) {
	if s.SharedPins == nil || s.set.run == run {
		return s.set, nil
	}
	link, request, err := getLinkAndSet(ctx, s.GetRequest, s.Run.GetNamespace(), run)
	if err != nil {
		return loadedSet{}, err
	}
	set := loadedSet{run: run, hasLink: link != nil}
	if request != nil && request.Status.Annotations[setMarker] != "" {
		content, err := decompressStoredCopy(request.Status.Data)
		if err == nil {
			err = json.Unmarshal(content, &set.entries)
		}
		set.damaged = modifiedError(request.Name, err)
	}
	s.set = set
	return set, nil
}

// getLinkAndSet reads a run's link and the set that it names. Either is nil if it does not exist.
func getLinkAndSet(ctx context.Context, get func(context.Context, types.NamespacedName) (*crds.ResolutionRequest, error), namespace string, run types.UID,
) (link, set *crds.ResolutionRequest, err error) {
	find := func(name string) (*crds.ResolutionRequest, error) {
		request, err := get(ctx, types.NamespacedName{Namespace: namespace, Name: name})
		if apierrors.IsNotFound(err) {
			return nil, nil //nolint:nilnil // a missing link or set is not an error
		} else if err != nil {
			return nil, fmt.Errorf("get ResolutionRequest: %w", err)
		}
		return request, nil
	}
	if link, err = find(linkName(run)); link != nil && len(link.Spec.Params) > 0 {
		set, err = find(link.Spec.Params[0].Value.StringVal)
	}
	return link, set, err
}
