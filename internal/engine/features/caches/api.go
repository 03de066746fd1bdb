package caches

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/internal/base/collect"
	"millrace/internal/base/notes"
	"millrace/internal/engine/resolution"
	"millrace/internal/engine/taskrun"
	"millrace/internal/formats/buildcache"
	"millrace/internal/formats/cachespec"
	"millrace/internal/formats/origin"
	"millrace/internal/formats/runwarning"
	"millrace/reconcile/call"
)

// observe decides what the next pod restores. It reads from the API server, which has what the previous task saved.
func observe(ctx context.Context, p *taskrun.Pass) error {
	// The run gets these annotations with its first pod.
	inherited := resolution.WithNamespaceDefaults(cmp.Or(p.Task, &crds.Task{}).Annotations, p.Run, p.Defaults)
	annotations := collect.Merged(inherited, p.Run.Annotations)
	listed, err := cachespec.Parse(annotations[crds.AnnotationCache])
	if err != nil {
		p.Notes.Put([]cache{{Name: crds.AnnotationCache, Problem: err}})
	}
	task, inPipeline := p.Run.Labels[crds.LabelPipelineTask]
	listed = slices.DeleteFunc(listed, func(c cachespec.Cache) bool { return inPipeline && !c.AppliesTo(task) })
	if len(listed) == 0 {
		return nil
	}
	repository := p.Config.CacheRepository
	for _, key := range []string{crds.AnnotationWorkspaceRepository, crds.AnnotationCacheRepository} {
		if validation.IsRepository(annotations[key]) { // "none" keeps only the workspaces on PVCs
			repository = annotations[key]
		}
	}
	params := map[string]string{}
	for _, param := range p.Run.Spec.Params {
		params[param.Name] = param.Value.StringVal
	}
	from, top, problem := findOrigin(ctx, p)
	record, err := readRecord(ctx, p)
	problem = cmp.Or(problem, err)
	if problem != nil && call.InDoubt(problem) {
		return fmt.Errorf("find the caches: %w", problem)
	}
	if repository == "" {
		problem = fmt.Errorf("no registry is set for caches; to use one, put the annotation %s on the run, or on the ServiceAccount default",
			crds.AnnotationCacheRepository)
	}
	all := notes.Get[[]cache](p.Notes)
	for _, c := range listed {
		choose := buildcache.Choose
		if c.Tool == "" {
			choose = buildcache.ChooseDirectory
		}
		use := choose(record, buildcache.ScopeOf(from), crds.ExpandRepository(repository, p.Run.Namespace), c.NameFor(params), time.Now())
		use.Chosen = c.Tool != ""
		earlier := droppedReport(p.Run.Status, use.Name)
		next := cache{
			Use: use, Dir: c.Dir, Params: c.Params(), EveryTask: inPipeline && c.Tasks == nil, Untrusted: from.Untrusted, Problem: problem,
			NoBranch: lacksBranch(from, annotations), Dropped: earlier.Dropped, NoVolume: earlier.NoVolume,
		}
		if problem == nil && !use.Chosen && from.LacksProject(top) {
			next.Problem, next.KeepDir = errNoProject, true
		}
		all = append(all, next)
	}
	p.Notes.Put(all)
	return nil
}

var errNoProject = errors.New("its files could be those of another git repository; set " + crds.AnnotationCacheProject +
	" on the run in the TriggerTemplate, as the repository's URL")

// lacksBranch tells a mistake in the annotations from a run that is meant only to restore.
func lacksBranch(from origin.Origin, annotations map[string]string) bool {
	branch, named := annotations[crds.AnnotationCacheBranch]
	shouldHaveBranch := branch != "" || !named && from.Creator == origin.Triggers
	return from.Kind == origin.Unknown && from.Creator != origin.PAC && shouldHaveBranch
}

// readRecord returns an empty record if there is none, and with an error.
func readRecord(ctx context.Context, p *taskrun.Pass) (*crds.ResolutionRequest, error) {
	record, err := p.API.GetRequest(ctx, p.Named(buildcache.RecordName))
	if apierrors.IsNotFound(err) {
		err = nil
	}
	return cmp.Or(record, &crds.ResolutionRequest{}), err
}

// recordCaches makes the saved states the ones that later tasks restore.
type recordCaches struct{ Saved []buildcache.Entry }

func (recordCaches) String() string { return "record the saved caches" }

const maxConflicts = 5 // how often a task reads the record again after another task has changed it

// Perform does not fail, because a task's outcome must not depend on its caches.
func (a recordCaches) Perform(ctx context.Context, p *taskrun.Pass) (replan bool, _ error) {
	err := writeRecord(ctx, p, a.Saved)
	for range maxConflicts {
		if apierrors.IsConflict(err) {
			err = writeRecord(ctx, p, a.Saved)
		}
	}
	if err != nil {
		p.Warn(runwarning.CacheNotRecorded, "later tasks restore the previous state of the caches: "+err.Error()+
			"; check that the controller can write the ResolutionRequest "+buildcache.RecordName)
	}
	return false, nil
}

// warnOfProblems puts warnings on the run, because a task that works without its caches succeeds.
type warnOfProblems struct{ Messages []string }

func (warnOfProblems) String() string { return "warn of the caches' problems" }

func (a warnOfProblems) Perform(_ context.Context, p *taskrun.Pass) (replan bool, _ error) {
	for _, message := range a.Messages {
		p.Warn(runwarning.CacheFailed, message)
	}
	return false, nil
}

// checkCreatedPod lets overrideForPod replace a new pod at once, instead of at the pod's next event.
type checkCreatedPod struct{}

func (checkCreatedPod) String() string { return "check the storage limits of the created pod" }

func (checkCreatedPod) Perform(ctx context.Context, p *taskrun.Pass) (replan bool, _ error) {
	if p.Pod == nil || len(cachesToDrop(p.Pod)) == 0 {
		return false, nil
	}
	return true, p.RereadPod(ctx) // the deletion needs the version that is marked as ready
}

func writeRecord(ctx context.Context, p *taskrun.Pass, saved []buildcache.Entry) error {
	record, err := readRecord(ctx, p)
	if err == nil && record.Name == "" {
		record.TypeMeta = metav1.TypeMeta{APIVersion: crds.APIVersionResolution, Kind: crds.KindResolutionRequest}
		record.Namespace, record.Name = p.Run.Namespace, buildcache.RecordName
		// No resolver has this name. The engine's label keeps Tekton from writing the status.
		record.Labels = map[string]string{crds.LabelResolver: buildcache.RecordName, crds.LabelEngine: crds.EngineMillrace}
		err = p.API.CreateRequest(ctx, record)
	}
	if err != nil && !apierrors.IsAlreadyExists(err) {
		return err
	}
	changes, err := buildcache.Changes(record, saved, time.Now())
	if err != nil {
		return err
	}
	done := crds.Conditions{{Type: crds.ConditionSucceeded, Status: corev1.ConditionTrue, LastTransitionTime: metav1.Now()}}
	metadata := map[string]string{}
	if slices.Contains(slices.Collect(maps.Values(changes)), nil) { // another task may have saved the removed entry again
		metadata["resourceVersion"] = record.ResourceVersion
	}
	patch, err := json.Marshal(map[string]any{"metadata": metadata, "status": map[string]any{
		"annotations": changes, "conditions": done,
		"observedGeneration": 1, "data": "", "source": struct{}{}, "refSource": struct{}{}, // for Tekton's controller and CRD
	}})
	if err != nil {
		return err
	}
	return p.API.MergeRequestStatus(ctx, p.Named(record.Name), patch)
}

// An ancestor is the part of a PipelineRun that its origin is read from.
type ancestor struct {
	metav1.ObjectMeta `json:"metadata"`

	Status struct {
		Annotations map[string]string `json:"annotations"`
	} `json:"status"`
}

// findOrigin returns the run's top-level PipelineRun, or else the run itself, and the origin of that. A child's metadata does not count,
// because its Task and taskRunSpecs can supply it.
func findOrigin(ctx context.Context, p *taskrun.Pass) (_ origin.Origin, top metav1.Object, _ error) {
	owner := origin.Parent(crds.KindTaskRun, p.Run)
	if owner == nil {
		return originOf(&p.Observation), p.Run, nil
	}
	const maxAncestors = 16
	for range maxAncestors {
		parent, err := getAncestor(ctx, p, owner.Name)
		if err != nil || parent.UID != owner.UID {
			return origin.Orphan(), p.Run, err
		}
		owner = origin.Parent(crds.KindPipelineRun, parent)
		if owner == nil {
			return origin.Of(parent, parent.Status.Annotations), parent, nil
		}
	}
	return origin.Orphan(), p.Run, nil
}

func getAncestor(ctx context.Context, p *taskrun.Pass, name string) (*ancestor, error) {
	return call.Get[ancestor](ctx, p.API.Tekton().Get().Namespace(p.Run.Namespace).Resource(crds.ResourcePipelineRuns).Name(name), crds.KindPipelineRun)
}
