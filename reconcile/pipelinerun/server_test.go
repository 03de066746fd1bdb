package pipelinerun

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"testing"
	"time"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/fifo"
	"millrace/indexer"
	"millrace/reconcile/call"
	"millrace/reconcile/pipelinerun/internal/runinfo"
	"millrace/test/util/fakeapi"
	"millrace/wire"
)

// server adds the methods of Client to the fake API server. Each resource has a real indexer,
// which sees every write at once unless a test freezes it.
type server struct {
	*fakeapi.Server

	t      testing.TB
	caches map[string]*indexer.Indexer
	scan   map[string]*wire.Scanner

	ofTask, ofCustom, ofPipeline Children
	frozen                       bool     // if set, watch events are held until thaw
	late                         []func() // cache updates held while frozen
	createErr                    error    // if set, every create returns this error
	decodedPRs                   int
	decodedTRs                   int
	created                      []string      // names of the created TaskRuns, in order
	inServer                     time.Duration // thread CPU time spent handling API calls
	appends                      int           // number of JSON patches to the status
}

func newServer(tb testing.TB, documents ...string) *server {
	tb.Helper()
	s := &server{Server: fakeapi.New(), t: tb, caches: map[string]*indexer.Indexer{}, scan: map[string]*wire.Scanner{}}
	eventTypes := map[watch.EventType]fifo.DeltaType{watch.Added: fifo.Added, watch.Modified: fifo.Updated, watch.Deleted: fifo.Deleted}
	s.OnEvent = func(resource string, event watch.EventType, raw []byte) {
		s.sendEvent(resource, raw, eventTypes[event])
	}
	for resource, facets := range map[string][]wire.Facet{
		crds.ResourcePipelineRuns: InnerFacets().List(), crds.ResourcePipelines: nil, crds.ResourceTasks: nil,
		crds.ResourceResolutionRequests: nil,
		crds.ResourceTaskRuns:           TaskRunFacets().List(), crds.ResourceCustomRuns: CustomRunFacets().List(),
	} {
		s.caches[resource] = indexer.New(resource)
		s.scan[resource] = wire.NewScanner(facets...)
	}
	s.ofTask = TaskRunsOf(s.caches[crds.ResourceTaskRuns], TaskRunFacets())
	s.ofCustom = CustomRunsOf(s.caches[crds.ResourceCustomRuns], CustomRunFacets())
	s.ofPipeline = PipelineRunsOf(s.caches[crds.ResourcePipelineRuns], InnerFacets())
	for _, document := range documents {
		s.apply(document)
	}
	return s
}

// apply creates the object in a YAML document, in the default namespace.
func (s *server) apply(document string) {
	s.t.Helper()
	raw, err := yaml.YAMLToJSON([]byte(document))
	if err != nil {
		s.t.Fatal(err)
	}
	var object metav1.PartialObjectMetadata
	mustSucceed(json.Unmarshal(raw, &object))
	s.Insert(resourceOf[object.Kind], object.Name, raw)
}

var resourceOf = map[string]string{
	crds.KindPipelineRun: crds.ResourcePipelineRuns, crds.KindPipeline: crds.ResourcePipelines, crds.KindTask: crds.ResourceTasks,
	crds.KindTaskRun: crds.ResourceTaskRuns, crds.KindCustomRun: crds.ResourceCustomRuns,
}

func (s *server) sendEvent(resource string, raw []byte, kind fifo.DeltaType) {
	o := must(s.scan[resource].Scan(wire.JSON, raw)).Own()
	updateCache := func() {
		s.caches[resource].Apply(fifo.Entry{Key: o.Key(), Deltas: []fifo.Delta{{Type: kind, Object: o, UID: o.UID()}}})
	}
	if s.frozen {
		s.late = append(s.late, updateCache)
		return
	}
	updateCache()
}

func (s *server) thaw() {
	s.frozen = false
	for _, updateCache := range s.late {
		updateCache()
	}
	s.late = nil
}

// patch applies a merge patch to an object and its status, as another client would.
func (s *server) patch(resource, name, patch string) {
	s.t.Helper()
	if s.Objects[resource][name] == nil {
		s.t.Fatalf("there is no %s %s among %v", resource, name, slices.Sorted(maps.Keys(s.Objects[resource])))
	}
	s.Put(resource, name, must(jsonpatch.MergePatch(s.Objects[resource][name], []byte(patch))))
}

// cachesOf returns the reconciler's caches, instrumented to count decodes.
func (s *server) cachesOf() Caches {
	runs := indexer.Read[crds.PipelineRun](s.caches[crds.ResourcePipelineRuns]).Get
	taskRuns := indexer.Read[crds.TaskRun](s.caches[crds.ResourceTaskRuns]).Get
	return Caches{
		PipelineRun: func(key types.NamespacedName) (crds.PipelineRun, bool, error) {
			s.decodedPRs++
			return runs(key)
		},
		Head:     indexer.Read[Head](s.caches[crds.ResourcePipelineRuns]).Get,
		Known:    s.caches[crds.ResourcePipelineRuns].Known,
		Pipeline: indexer.Read[crds.Pipeline](s.caches[crds.ResourcePipelines]).Get,
		Task:     indexer.Read[crds.Task](s.caches[crds.ResourceTasks]).Get,
		TaskRun: func(key types.NamespacedName) (crds.TaskRun, bool, error) {
			s.decodedTRs++
			return taskRuns(key)
		},
		CustomRun:    indexer.Read[crds.CustomRun](s.caches[crds.ResourceCustomRuns]).Get,
		Children:     []Children{s.ofTask, s.ofCustom, s.ofPipeline},
		PipelineRuns: s.caches[crds.ResourcePipelineRuns],
		TaskRuns:     s.caches[crds.ResourceTaskRuns],
		CustomRuns:   s.caches[crds.ResourceCustomRuns],
	}
}

func read[T any](s *server, resource string, key types.NamespacedName) (*T, error) {
	return fakeapi.Get[T](s.Server, "get "+resource+" "+key.Name, resource, key.Name)
}

func (s *server) GetPipelineRun(_ context.Context, key types.NamespacedName) (*crds.PipelineRun, error) {
	return read[crds.PipelineRun](s, crds.ResourcePipelineRuns, key)
}

func (s *server) GetPipeline(_ context.Context, key types.NamespacedName) (*crds.Pipeline, error) {
	return read[crds.Pipeline](s, crds.ResourcePipelines, key)
}

func (s *server) GetTask(_ context.Context, key types.NamespacedName) (*crds.Task, error) {
	return read[crds.Task](s, crds.ResourceTasks, key)
}

func (s *server) GetTaskRun(_ context.Context, key types.NamespacedName) (*crds.TaskRun, error) {
	return read[crds.TaskRun](s, crds.ResourceTaskRuns, key)
}

func (s *server) GetCustomRun(_ context.Context, key types.NamespacedName) (*crds.CustomRun, error) {
	return read[crds.CustomRun](s, crds.ResourceCustomRuns, key)
}

func (s *server) ListTaskRuns(_ context.Context, run types.NamespacedName) ([]crds.TaskRun, error) {
	return list[crds.TaskRun](s, crds.ResourceTaskRuns, run)
}

func (s *server) ListCustomRuns(_ context.Context, run types.NamespacedName) ([]crds.CustomRun, error) {
	return list[crds.CustomRun](s, crds.ResourceCustomRuns, run)
}

func (s *server) ListPipelineRuns(_ context.Context, run types.NamespacedName) ([]crds.PipelineRun, error) {
	return list[crds.PipelineRun](s, crds.ResourcePipelineRuns, run)
}

// list returns the objects whose tekton.dev/pipelineRun label names the run.
func list[T any](s *server, resource string, run types.NamespacedName) ([]T, error) {
	if done, err := s.Begin("list "+resource+" of "+run.Name, nil); !done || err != nil {
		return nil, err
	}
	var items []T
	var unreadable error
	for _, name := range slices.Sorted(maps.Keys(s.Objects[resource])) {
		var meta metav1.PartialObjectMetadata
		if err := json.Unmarshal(s.Objects[resource][name], &meta); err != nil {
			return nil, err
		}
		if meta.Labels[runinfo.LabelPipelineRun] != run.Name {
			continue
		}
		var item T
		if err := json.Unmarshal(s.Objects[resource][name], &item); err != nil {
			unreadable = &call.UnreadableError{Err: err}
			continue
		}
		items = append(items, item)
	}
	return items, unreadable
}

func (s *server) PatchPipelineRun(_ context.Context, key types.NamespacedName, patch []byte) (string, error) {
	return s.change("patch pipelinerun", key, fakeapi.MergePatch(patch))
}

func (s *server) PatchPipelineRunStatus(_ context.Context, key types.NamespacedName, kind types.PatchType, patch []byte) (string, error) {
	if kind == types.JSONPatchType {
		s.appends++
		return s.change("patch pipelinerun/status", key, func(raw []byte) ([]byte, error) {
			changed, err := must(jsonpatch.DecodePatch(patch)).Apply(raw)
			if err != nil {
				err = apierrors.NewGenericServerResponse(http.StatusUnprocessableEntity, "", schema.GroupResource{}, "", err.Error(), 0, false)
			}
			return changed, err
		})
	}
	return s.change("patch pipelinerun/status", key, fakeapi.MergePatch(patch))
}

func (s *server) change(verb string, key types.NamespacedName, change func(raw []byte) ([]byte, error)) (string, error) {
	defer s.timed(threadTime())
	return s.Update(verb, nil, crds.ResourcePipelineRuns, key.Name, change)
}

func (s *server) GetRequest(_ context.Context, key types.NamespacedName) (*crds.ResolutionRequest, error) {
	return read[crds.ResolutionRequest](s, crds.ResourceResolutionRequests, key)
}

func (s *server) CreateRequest(_ context.Context, request *crds.ResolutionRequest) error {
	_, err := s.create("create resolutionrequest", crds.ResourceResolutionRequests, request.Name, request)
	return err
}

func (s *server) CreateTaskRun(_ context.Context, run *crds.TaskRun) (string, error) {
	return s.create("create taskrun", crds.ResourceTaskRuns, run.Name, run)
}

func (s *server) CreateCustomRun(_ context.Context, run *crds.CustomRun) (string, error) {
	return s.create("create customrun", crds.ResourceCustomRuns, run.Name, run)
}

func (s *server) CreatePipelineRun(_ context.Context, run *crds.PipelineRun) (string, error) {
	return s.create("create pipelinerun", crds.ResourcePipelineRuns, run.Name, run)
}

func (s *server) create(verb, resource, name string, object any) (string, error) {
	raw := must(json.Marshal(object)) // encoding is the client's work, so it is not counted as server time
	defer s.timed(threadTime())
	done, err := s.Begin(verb+" "+name, nil)
	switch {
	case !done:
		return "", err
	case s.createErr != nil:
		return "", s.createErr
	case s.Objects[resource][name] != nil:
		return "", apierrors.NewAlreadyExists(schema.GroupResource{Group: crds.Group, Resource: resource}, name)
	}
	s.Insert(resource, name, raw)
	if resource == crds.ResourceTaskRuns {
		s.created = append(s.created, name)
	}
	return strconv.Itoa(s.Version), err
}

func (s *server) CancelTaskRun(_ context.Context, key types.NamespacedName, uid types.UID, version, message string) (string, error) {
	return s.cancel(crds.ResourceTaskRuns, key, uid, version, string(crds.TaskRunSpecStatusCancelled), message)
}

func (s *server) CancelCustomRun(_ context.Context, key types.NamespacedName, uid types.UID, version, message string) (string, error) {
	return s.cancel(crds.ResourceCustomRuns, key, uid, version, string(crds.CustomRunSpecStatusCancelled), message)
}

func (s *server) EndPipelineRun(_ context.Context, key types.NamespacedName, uid types.UID,
	version string, as crds.PipelineRunSpecStatus, message string) (string, error) {
	return s.cancel(crds.ResourcePipelineRuns, key, uid, version, string(as), message)
}

func (s *server) cancel(resource string, key types.NamespacedName, uid types.UID, version, status, message string) (string, error) {
	return s.Update("cancel "+resource+" "+key.Name, nil, resource, key.Name, func(raw []byte) ([]byte, error) {
		switch current := fakeapi.Metadata(raw); {
		case current.UID != uid:
			return nil, apierrors.NewInvalid(schema.GroupKind{}, key.Name,
				field.ErrorList{field.Invalid(field.NewPath("metadata", "uid"), uid, "field is immutable")})
		case current.ResourceVersion != version:
			return nil, fakeapi.Conflict(resource, key.Name)
		}
		return fakeapi.Merge(raw, must(json.Marshal(map[string]any{"spec": map[string]any{"status": status, "statusMessage": message}}))), nil
	})
}

// timed adds the thread CPU time used since from to s.inServer.
func (s *server) timed(from time.Duration) { s.inServer += threadTime() - from }

func mustSucceed(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	mustSucceed(err)
	return value
}
