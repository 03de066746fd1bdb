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
	"millrace/reconcile/call"
	"millrace/wire"
)

// A groupKey identifies a group. Without a label it stands for the newcomers of a
// namespace. The zero value stands for all queued runs.
type groupKey struct{ namespace, label string }

// A resource is the cache and the API client of one kind of object.
type resource struct {
	cache *indexer.Indexer // named after the resource
	api   rest.Interface
}

// A source is the resource of one kind of run.
type source struct {
	resource

	index          *indexer.Index[groupKey]
	descendants    *occupants
	status, reason wire.Facet
	enqueue        func(types.NamespacedName)
	observeWait    func(time.Duration)
}

func (s *source) completed(run *wire.Object) bool {
	status, _ := run.Facet(s.status)
	return status == "True" || status == "False"
}

func (s *source) succeeded(run *wire.Object) bool {
	status, _ := run.Facet(s.status)
	return status == "True"
}

// groupOf returns the group of an unfinished run.
func (s *source) groupOf(run *wire.Object) (key groupKey, ok bool) {
	if run == nil {
		return key, false
	}
	label, _ := run.Label(Label)
	if label == "" || s.completed(run) {
		return key, false
	}
	return groupKey{strings.Clone(run.Key().Namespace), strings.Clone(label)}, true
}

func (s *source) indexKeys(run *wire.Object, add func(groupKey)) {
	key, grouped := s.groupOf(run)
	if grouped {
		add(key)
	}
	if reason, _ := run.Facet(s.reason); grouped && reason == crds.ReasonQueued {
		add(groupKey{})
	}
	if s.mayBeNewcomer(run) {
		add(groupKey{namespace: strings.Clone(run.Key().Namespace)})
	}
}

// describe returns the kind and name of a run, for messages.
func (s *source) describe(name string) string {
	if s.cache.Name() == crds.ResourcePipelineRuns {
		return fmt.Sprintf("%s %q", crds.KindPipelineRun, name)
	}
	return fmt.Sprintf("%s %q", crds.KindTaskRun, name)
}

// runFields are the fields that members and newcomers need, of both kinds of run.
type runFields struct {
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

// started does not use startTime, which a TaskRun clears between attempts.
func (run *runFields) started() bool {
	return run.Status.TaskSpec != nil || run.Status.PipelineSpec != nil
}

func (run *runFields) succeeded() crds.Condition {
	c, _ := run.Status.Conditions.Get(crds.ConditionSucceeded)
	return c
}

// refresh updates m from the cache. It reports whether the run has a valid ticket.
func (s *source) refresh(m *member, cached indexer.Glance) bool {
	run, ok, err := indexer.Read[runFields](s.cache).Get(cached.Key())
	if !ok || err != nil || run.UID != cached.UID() {
		return m.holdsSlot()
	}
	t, ok := ticketOf(&run)
	if !ok {
		return m.holdsSlot()
	}
	m.ticket, m.source, m.version, m.created = t, s, run.ResourceVersion, run.CreationTimestamp.Time
	m.key = types.NamespacedName{Namespace: run.Namespace, Name: run.Name}
	m.message = run.succeeded().Message
	m.started = run.started() && run.DeletionTimestamp == nil
	m.withdrawn = run.Spec.Status != "" || run.DeletionTimestamp != nil
	m.cancelled = strings.Contains(run.Spec.Status, "Cancelled") || run.DeletionTimestamp != nil
	m.admitted = m.admitted && !m.withdrawn // a start that is still in flight will conflict
	return true
}

// catchUp waits until the cache has every selected object that the API server has.
func (s *resource) catchUp(ctx context.Context, namespace, selector string) error {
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
		// WaitFor does not wait for a quarantined object.
		_, version, ok := s.cache.Known(types.NamespacedName{Namespace: namespace, Name: run.Name})
		if err != nil || !ok || compareVersions(version, run.ResourceVersion) < 0 {
			return errCacheBehind
		}
	}
	return nil
}

// cancel cancels m, unless it has changed since it was cached.
func (s *source) cancel(ctx context.Context, m member, supersededBy string) error {
	message := fmt.Sprintf("Superseded by %q in concurrency group %q.", supersededBy, m.Group)
	metadata := map[string]any{"uid": m.UID, "resourceVersion": m.version}
	spec := map[string]any{"status": crds.TaskRunSpecStatusCancelled, "statusMessage": message}
	if s.cache.Name() == crds.ResourcePipelineRuns {
		metadata["annotations"] = map[string]string{"millrace.dev/status-message": message}
		spec = map[string]any{"status": crds.PipelineRunSpecStatusCancelledRunFinally}
	}
	patch, err := json.Marshal(map[string]any{"metadata": metadata, "spec": spec})
	if err == nil {
		_, err = call.Write(ctx, s.api.Patch(types.MergePatchType).Namespace(m.key.Namespace).Resource(s.cache.Name()).Name(m.key.Name), patch)
	}
	return err
}
