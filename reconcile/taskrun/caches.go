package taskrun

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/crds/validation"
	"millrace/internal/base/cachespec"
	"millrace/internal/base/pure"
	"millrace/internal/buildcache"
	"millrace/reconcile/call"
	"millrace/reconcile/resolution"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/taskrun/internal/pod"
	"millrace/reconcile/taskrun/internal/status"
)

// CacheClient is an optional extension of Client for crds.AnnotationCache. If the Client lacks it, no task gets a cache.
type CacheClient interface {
	GetPipelineRunMetadata(ctx context.Context, key types.NamespacedName) (*metav1.PartialObjectMetadata, error)
	// MergeRequestStatus applies a JSON merge patch to the status of a ResolutionRequest.
	MergeRequestStatus(ctx context.Context, key types.NamespacedName, patch []byte) error
}

// GetPipelineRunMetadata implements CacheClient.
func (c *APIClient) GetPipelineRunMetadata(ctx context.Context, key types.NamespacedName) (*metav1.PartialObjectMetadata, error) {
	request := c.tektonClient.Get().Namespace(key.Namespace).Resource(crds.ResourcePipelineRuns).Name(key.Name)
	return call.Get[metav1.PartialObjectMetadata](ctx, request, crds.KindPipelineRun)
}

// MergeRequestStatus implements CacheClient.
func (c *APIClient) MergeRequestStatus(ctx context.Context, key types.NamespacedName, patch []byte) error {
	_, err := call.Write(ctx, c.tektonClient.Patch(types.MergePatchType).AbsPath(resolution.RequestPath(key.Namespace, key.Name), "status"), patch)
	return err
}

// observeCaches decides what the next pod restores. It reads from the API server, which has what the previous task saved.
func (r *Reconciler) observeCaches(ctx context.Context, o *observation) error {
	annotations := pure.Merged(cmp.Or(o.Task, &crds.Task{}).Annotations, o.Run.Annotations)
	listed, err := cachespec.Parse(annotations[crds.AnnotationCache])
	if o.Caches = nil; err != nil {
		o.Caches = []pod.Cache{{Use: buildcache.Use{Job: cachespec.Job{Name: crds.AnnotationCache}}, Problem: err}}
	}
	task, inPipeline := o.Run.Labels[layout.LabelPipelineTask]
	if listed = slices.DeleteFunc(listed, func(c cachespec.Cache) bool { return inPipeline && !c.AppliesTo(task) }); len(listed) == 0 {
		return nil
	}
	repository := o.config.CacheRepository
	for _, key := range []string{crds.AnnotationWorkspaceRepository, crds.AnnotationCacheRepository} {
		if validation.IsRepository(annotations[key]) { // "none" keeps only the workspaces on PVCs
			repository = annotations[key]
		}
	}
	params := map[string]string{}
	for _, param := range o.Run.Spec.Params {
		params[param.Name] = param.Value.StringVal
	}
	from, problem := r.findOrigin(ctx, o)
	record, err := r.readCacheRecord(ctx, o.Run.Namespace)
	if problem = cmp.Or(problem, err); problem != nil && call.InDoubt(problem) && !errors.Is(problem, errNoCacheClient) {
		return fmt.Errorf("find the caches: %w", problem)
	}
	if problem = cmp.Or(problem, status.RestoreOOM(o.Run.Status)); repository == "" {
		problem = fmt.Errorf("set %s, or default-workspace-repository in the ConfigMap config-defaults", crds.AnnotationCacheRepository)
	}
	for _, c := range listed {
		use := buildcache.Choose(record, buildcache.ScopeOf(from), crds.ExpandRepository(repository, o.Run.Namespace), c.NameFor(params), time.Now())
		o.Caches = append(o.Caches, pod.Cache{
			Use: use, Dir: c.Dir, Params: c.Params(), EveryTask: inPipeline && c.Tasks == nil, Untrusted: from.Untrusted, Problem: problem,
		})
	}
	return nil
}

// dropCaches makes the next plan try a pod without caches. A later reconcile tries them again.
func (o *observation) dropCaches(rejection error) {
	problem := fmt.Errorf("the API server rejects the pod with the containers %s and %s; set their resources in default-container-resource-requirements, "+
		"or change the quota or policy: %.400s", layout.RestoreContainer, layout.SaveContainer, rejection)
	for i, c := range o.Caches {
		o.Caches[i].Problem = cmp.Or(c.Problem, problem)
	}
	if o.imageVolumeErr != nil { // the pod was rejected without the image volume too, so that is not shown to be a cause
		o.ImageVolume, o.imageVolumeErr = true, nil
	}
}

var errNoCacheClient = errors.New("the controller's Client does not implement CacheClient")

// readCacheRecord returns an empty record if there is none, and with an error.
func (r *Reconciler) readCacheRecord(ctx context.Context, namespace string) (*crds.ResolutionRequest, error) {
	record, err := r.deps.Client.GetRequest(ctx, types.NamespacedName{Namespace: namespace, Name: buildcache.RecordName})
	if apierrors.IsNotFound(err) {
		err = nil
	}
	return cmp.Or(record, &crds.ResolutionRequest{}), err
}

// recordCaches makes the saved states the ones that later tasks restore. A failure only causes an Event.
func (r *Reconciler) recordCaches(ctx context.Context, run *crds.TaskRun, saved []buildcache.Entry) {
	if err := r.writeCacheRecord(ctx, run, saved); err != nil {
		r.runClient.Event(run, corev1.EventTypeWarning, "CacheNotRecorded", "later tasks restore the previous state of the caches: "+err.Error())
	}
}

func (r *Reconciler) writeCacheRecord(ctx context.Context, run *crds.TaskRun, saved []buildcache.Entry) error {
	client, ok := r.deps.Client.(CacheClient)
	if !ok {
		return errNoCacheClient
	}
	record, err := r.readCacheRecord(ctx, run.Namespace)
	if err == nil && record.Name == "" {
		record.TypeMeta = metav1.TypeMeta{APIVersion: crds.APIVersionResolution, Kind: crds.KindResolutionRequest}
		record.Namespace, record.Name = run.Namespace, buildcache.RecordName
		// No resolver has this name. The engine's label keeps Tekton from writing the status.
		record.Labels = map[string]string{crds.LabelResolver: buildcache.RecordName, crds.LabelEngine: crds.EngineMillrace}
		err = r.deps.Client.CreateRequest(ctx, record)
	}
	if err != nil && !apierrors.IsAlreadyExists(err) {
		return err
	}
	changes, err := buildcache.Changes(record, saved, time.Now())
	if err != nil {
		return err
	}
	done := crds.Conditions{{Type: crds.ConditionSucceeded, Status: corev1.ConditionTrue, LastTransitionTime: metav1.Now()}}
	patch, err := json.Marshal(map[string]any{"status": map[string]any{
		"annotations": changes, "conditions": done,
		"observedGeneration": 1, "data": "", "source": struct{}{}, "refSource": struct{}{}, // for Tekton's controller and CRD
	}})
	if err != nil {
		return err
	}
	return client.MergeRequestStatus(ctx, types.NamespacedName{Namespace: run.Namespace, Name: record.Name}, patch)
}
