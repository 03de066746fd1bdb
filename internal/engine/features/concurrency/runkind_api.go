package concurrency

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/indexer"
	"millrace/internal/engine/runclient"
	"millrace/internal/formats/externalqueue"
	"millrace/internal/formats/origin"
	"millrace/internal/formats/runmessage"
	"millrace/reconcile/call"
	"millrace/wire"
)

// A groupKey is a key of the cache index of groups. Two keys are special: an empty nameHash selects
// the namespace's runs that may still join a group, and the zero key selects all queued runs. See also subjectKey.
type groupKey struct{ namespace, nameHash string }

type cacheAndClient struct {
	cache *indexer.Indexer // the cache's name is also the API resource name
	api   rest.Interface
}

// A runKind holds the cache, indexes and callbacks for either TaskRuns or PipelineRuns.
type runKind struct {
	cacheAndClient

	byGroup                  *indexer.Index[groupKey]
	descendants              *descendantIndex
	statusField, reasonField wire.Facet
	enqueueRun               func(types.NamespacedName)
	observeWaitTime          func(time.Duration)
}

func (s *runKind) completed(run *wire.Object) bool {
	status, _ := run.Facet(s.statusField)
	return status == "True" || status == "False"
}

func (s *runKind) succeeded(run *wire.Object) bool {
	status, _ := run.Facet(s.statusField)
	return status == "True"
}

// groupOf returns the group of an unfinished run.
func (s *runKind) groupOf(run *wire.Object) (key groupKey, ok bool) {
	if run == nil {
		return key, false
	}
	label, _ := run.Label(Label)
	if label == "" || s.completed(run) {
		return key, false
	}
	return groupKey{namespace: strings.Clone(run.Key().Namespace), nameHash: strings.Clone(label)}, true
}

func (s *runKind) addGroupIndexKeys(run *wire.Object, add func(groupKey)) {
	key, grouped := s.groupOf(run)
	if grouped {
		add(key)
	}
	if reason, _ := run.Facet(s.reasonField); grouped && reason == crds.ReasonQueued {
		add(groupKey{})
	}
	addSubjectKey(run, add)
	if s.mayJoinGroupLater(run) {
		add(groupKey{namespace: strings.Clone(run.Key().Namespace)})
	}
}

func (s *runKind) describeRun(name string) string {
	if s.cache.Name() == crds.ResourcePipelineRuns {
		return fmt.Sprintf("%s %q", crds.KindPipelineRun, name)
	}
	return fmt.Sprintf("%s %q", crds.KindTaskRun, name)
}

type partialRun struct {
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		Status      string      `json:"status"`
		ManagedBy   string      `json:"managedBy"`
		Params      crds.Params `json:"params"`
		TaskRef     *struct{}   `json:"taskRef"`
		PipelineRef *struct{}   `json:"pipelineRef"`
	} `json:"spec"`
	Status struct {
		Annotations  map[string]string `json:"annotations"`
		Conditions   crds.Conditions   `json:"conditions"`
		TaskSpec     *struct{}         `json:"taskSpec"`
		PipelineSpec *struct{}         `json:"pipelineSpec"`
	} `json:"status"`
}

// started reports whether the run has started. It ignores startTime, which a TaskRun retry clears.
func (run *partialRun) started() bool {
	return run.Status.TaskSpec != nil || run.Status.PipelineSpec != nil
}

func (run *partialRun) succeededCondition() crds.Condition {
	c, _ := run.Status.Conditions.Get(crds.ConditionSucceeded)
	return c
}

// refreshMember updates m from the cache. It reports whether the run still counts as a member.
func (g *Groups) refreshMember(s *runKind, m *member, cached indexer.Metadata) bool {
	run, ok, err := indexer.Read[partialRun](s.cache).Get(cached.Key())
	if !ok || err != nil || run.UID != cached.UID() {
		return m.holdsSlot()
	}
	t, ok := membershipOf(&run)
	if !ok {
		return m.holdsSlot()
	}
	m.membership, m.kind, m.resourceVersion, m.created = t, s, run.ResourceVersion, run.CreationTimestamp.Time
	m.cancelRejected = time.Time{}
	m.key = types.NamespacedName{Namespace: run.Namespace, Name: run.Name}
	m.rank = rank{}
	if top := g.topLevelRun(s, &run); top != nil {
		m.rank, m.order, m.repeats = rankOfOrigin(origin.Of(top, top.Status.Annotations)), declaredOrder(top), m.repeats || origin.IsRepeat(top)
	}
	m.conditionMessage = run.succeededCondition().Message
	m.started = run.started() && run.DeletionTimestamp == nil
	m.willNotStart = run.Spec.Status != "" || run.DeletionTimestamp != nil
	m.queuedElsewhere = run.Spec.Status == string(crds.PipelineRunSpecStatusPending) && externalqueue.Controller(&run) != ""
	m.cancelled = strings.Contains(run.Spec.Status, "Cancelled") || run.DeletionTimestamp != nil
	// Revoking the admission is safe: the run has changed, so a status write in flight that starts it fails with a conflict.
	m.admitted = m.admitted && !m.willNotStart
	return true
}

// waitForCache lists the selected objects from the API server, and waits until all are cached.
func (s *cacheAndClient) waitForCache(ctx context.Context, namespace, selector string) error {
	raw, err := call.Body(s.api.Get().MaxRetries(0).Namespace(namespace).Resource(s.cache.Name()).Param("labelSelector", selector).
		SetHeader("Accept", "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json").Do(ctx))
	if err != nil {
		return err
	}
	var list metav1.PartialObjectMetadataList
	if err := json.Unmarshal(raw, &list); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	for _, run := range list.Items {
		err := s.cache.WaitFor(ctx, run.ResourceVersion)
		// WaitFor also succeeds if the informer quarantined the object, so check the cached
		// version.
		_, version, ok := s.cache.Known(types.NamespacedName{Namespace: namespace, Name: run.Name})
		if err != nil || !ok || compareResourceVersions(version, run.ResourceVersion) < 0 {
			return errCacheBehind
		}
	}
	return nil
}

// cancelRun cancels the run m. It fails with a conflict if the run has changed since it was cached.
func (s *runKind) cancelRun(ctx context.Context, m member, supersededBy string) error {
	message := runmessage.Superseded.Format(supersededBy, m.Group)
	metadata := map[string]any{"uid": m.UID, "resourceVersion": m.resourceVersion}
	spec := map[string]any{"status": crds.TaskRunSpecStatusCancelled, "statusMessage": message}
	if s.cache.Name() == crds.ResourcePipelineRuns {
		metadata["annotations"] = map[string]string{crds.AnnotationStatusMessage: message}
		spec = map[string]any{"status": crds.PipelineRunSpecStatusCancelledRunFinally}
	}
	patch, err := json.Marshal(map[string]any{"metadata": metadata, "spec": spec})
	if err == nil {
		_, err = runclient.Write(ctx, s.api.Patch(types.MergePatchType).Namespace(m.key.Namespace).Resource(s.cache.Name()).Name(m.key.Name), patch)
	}
	return err
}
