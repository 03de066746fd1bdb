package taskrun

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/variables"
	"millrace/test/util/fakeapi"
)

// server is a fake API server for one TaskRun and its pods. It implements Client, and also backs the caches,
// which are never stale unless a test freezes them.
type server struct {
	*fakeapi.Server

	admit func(*corev1.Pod) error // may change or reject a new pod

	podVersion int
	uids       int

	run   *crds.TaskRun
	raw   []byte // the run's stored JSON
	tasks map[string]*crds.Task
	steps map[string]*crds.StepAction

	accounts map[string]*corev1.ServiceAccount // the "default" ServiceAccount always exists
	secrets  map[string]*corev1.Secret
	ranges   []corev1.LimitRange
	log      string // the log of the results sidecar
	warning  string // the pod's latest Warning event
	pods     map[string]*corev1.Pod

	frozen *server // if set, the caches serve this snapshot

	decodes    int // number of times the cached run was decoded
	podDecodes int
	request    *crds.ResolutionRequest
	createErr  error // if set, creating a pod or ResolutionRequest returns this error

	forbidSecrets bool
	stopsSlowly   bool               // StopPod leaves the pod's status to the test
	inject        []corev1.Container // added to each new pod, as by a service mesh
}

func newServer(run *crds.TaskRun) *server {
	s := &server{Server: fakeapi.New(), tasks: map[string]*crds.Task{}, steps: map[string]*crds.StepAction{}, pods: map[string]*corev1.Pod{}}
	s.OnEvent = func(_ string, event watch.EventType, raw []byte) {
		s.run, s.raw = nil, raw
		if event != watch.Deleted {
			s.run = &crds.TaskRun{}
			_ = json.Unmarshal(raw, s.run) // some tests store a run that does not decode
		}
	}
	run.UID = "11111111-2222-3333-4444-555555555555"
	if run.Name == "" {
		run.Name = run.GenerateName + "abcde"
	}
	run.Namespace = "default"
	run.Generation = 1
	run.CreationTimestamp = metav1.NewTime(time.Now().Truncate(time.Second))
	run.TypeMeta = metav1.TypeMeta{APIVersion: crds.APIVersion, Kind: crds.KindTaskRun}
	s.store(run)
	return s
}

func (s *server) store(run *crds.TaskRun) { s.put(must(json.Marshal(run))) }

// runSlot is the name under which the fake API server stores the only run.
const runSlot = "x"

func (s *server) put(raw []byte) { s.Put(crds.ResourceTaskRuns, runSlot, raw) }

func (s *server) removeRun() { s.Remove(crds.ResourceTaskRuns, runSlot) }

// userPatch applies a merge patch to the run and increments its generation, as kubectl patch would.
func (s *server) userPatch(patch []byte) {
	s.put(fakeapi.Merge(s.raw, patch))
	s.run.Generation++
	s.store(s.run)
}

func (s *server) GetTaskRun(context.Context, types.NamespacedName) (*crds.TaskRun, error) {
	return fakeapi.Get[crds.TaskRun](s.Server, "get taskrun", crds.ResourceTaskRuns, runSlot)
}

func getObject[T any](s *server, verb, resource string, objects map[string]*T, name string) (*T, error) {
	if done, err := s.Begin(verb, nil); !done || err != nil {
		return nil, err
	}
	if objects[name] == nil {
		return nil, notFound(resource, name)
	}
	return objects[name], nil
}

func (s *server) GetTask(_ context.Context, key types.NamespacedName) (*crds.Task, error) {
	return getObject(s, "get task", "tasks.tekton.dev", s.tasks, key.Name)
}

func (s *server) GetStepAction(_ context.Context, key types.NamespacedName) (*crds.StepAction, error) {
	return getObject(s, "get stepaction", "stepactions.tekton.dev", s.steps, key.Name)
}

func (s *server) GetRequest(_ context.Context, key types.NamespacedName) (*crds.ResolutionRequest, error) {
	if done, err := s.Begin("get resolutionrequest", nil); !done || err != nil {
		return nil, err
	}
	if s.request == nil || s.request.Name != key.Name {
		return nil, notFound("resolutionrequests.resolution.tekton.dev", key.Name)
	}
	return s.request, nil
}

func (s *server) CreateRequest(_ context.Context, request *crds.ResolutionRequest) error {
	if done, err := s.Begin("create resolutionrequest", request); !done || err != nil {
		return err
	}
	if s.createErr != nil {
		return s.createErr
	}
	if s.request != nil && s.request.Name == request.Name {
		return apierrors.NewAlreadyExists(schema.GroupResource{Group: crds.GroupResolution, Resource: crds.ResourceResolutionRequests}, request.Name)
	}
	s.request = request
	s.request.CreationTimestamp = metav1.Now()
	return nil
}

func (s *server) GetServiceAccount(_ context.Context, key types.NamespacedName) (*corev1.ServiceAccount, error) {
	return getObject[corev1.ServiceAccount](s, "get serviceaccount", "serviceaccounts", nil, key.Name)
}

func (s *server) GetSecret(_ context.Context, key types.NamespacedName) (*corev1.Secret, error) {
	if done, err := s.Begin("get secret "+key.Name, nil); !done || err != nil {
		return nil, err
	}
	if s.forbidSecrets {
		return nil, statusError(http.StatusForbidden, metav1.StatusReasonForbidden, "not for you")
	}
	secret, ok := s.secrets[key.Name]
	if !ok {
		return nil, notFound("secrets", key.Name)
	}
	return secret, nil
}

func (s *server) ReadLog(_ context.Context, pod types.NamespacedName, container string, _ int64) ([]byte, error) {
	if done, err := s.Begin("read log of "+container, nil); !done || err != nil {
		return nil, err
	}
	if s.pods[pod.Name] == nil {
		return nil, notFound("pods", pod.Name)
	}
	return []byte(s.log), nil
}

func (s *server) Warning(context.Context, string, types.UID) (string, error) {
	if done, err := s.Begin("list events", nil); !done || err != nil {
		return "", err
	}
	return s.warning, nil
}

func (s *server) GetPod(_ context.Context, key types.NamespacedName) (*corev1.Pod, error) {
	pod, err := getObject(s, "get pod", "pods", s.pods, key.Name)
	return pod.DeepCopy(), err
}

func notFound(resource, name string) error {
	return apierrors.NewNotFound(schema.ParseGroupResource(resource), name)
}

func (s *server) PatchTaskRun(_ context.Context, _ types.NamespacedName, patch []byte) (string, error) {
	return s.patch("patch taskrun", patch)
}

func (s *server) PatchTaskRunStatus(_ context.Context, _ types.NamespacedName, patch []byte) (string, error) {
	return s.patch("patch taskrun/status", patch)
}

func (s *server) patch(verb string, patch []byte) (string, error) {
	var body map[string]any
	check(json.Unmarshal(patch, &body))
	metadata := body["metadata"].(map[string]any)
	delete(metadata, "resourceVersion")
	if len(metadata) == 0 {
		delete(body, "metadata")
	}
	return s.Update(verb, body, crds.ResourceTaskRuns, runSlot, fakeapi.MergePatch(patch))
}

func (s *server) CreatePod(_ context.Context, pod *corev1.Pod) (*corev1.Pod, error) {
	done, err := s.Begin("create pod", pod)
	if !done {
		return nil, err
	}
	if s.createErr != nil {
		return nil, s.createErr
	}
	if _, taken := s.pods[pod.Name]; taken {
		return nil, apierrors.NewAlreadyExists(schema.GroupResource{Resource: "pods"}, pod.Name)
	}
	created := pod.DeepCopy()
	if s.admit != nil {
		if err := s.admit(created); err != nil {
			return nil, err
		}
	}
	created.Spec.Containers = append(created.Spec.Containers, s.inject...)
	s.uids++
	created.UID = types.UID(fmt.Sprintf("pod-uid-%d", s.uids))
	created.CreationTimestamp = metav1.NewTime(time.Now().Truncate(time.Second))
	created.Status.Phase = corev1.PodPending
	s.setPod(created)
	if err != nil {
		return nil, err
	}
	return created.DeepCopy(), nil
}

func (s *server) setPod(pod *corev1.Pod) {
	s.podVersion++
	pod.ResourceVersion = strconv.Itoa(s.podVersion)
	s.pods[pod.Name] = pod
}

func (s *server) DeletePod(_ context.Context, key types.NamespacedName, uid types.UID, version string) (string, error) {
	options := map[string]any{"uid": string(uid)}
	if version != "" {
		options["resourceVersion"] = version
	}
	done, err := s.Begin("delete pod", options)
	if pod := s.pods[key.Name]; done && version != "" && pod != nil && pod.ResourceVersion != version {
		return "", apierrors.NewConflict(schema.GroupResource{Resource: "pods"}, key.Name, errors.New("it has changed"))
	}
	if done && s.pods[key.Name] != nil && s.pods[key.Name].UID == uid {
		delete(s.pods, key.Name)
	}
	return "", err
}

func (s *server) StopPod(_ context.Context, key types.NamespacedName, uid types.UID) (string, error) {
	done, err := s.Begin("stop pod", map[string]any{"uid": string(uid)})
	if pod := s.pods[key.Name]; done && pod != nil && pod.UID == uid {
		if s.stopsSlowly {
			pod.Spec.ActiveDeadlineSeconds = new(int64(layout.StopDeadline))
		} else {
			pod.Status.Phase = corev1.PodFailed
		}
		s.setPod(pod)
	}
	return "", err
}

// freeze makes the caches serve a snapshot of the current state, which simulates a stalled watch.
func (s *server) freeze() {
	frozen := *s
	frozen.pods = map[string]*corev1.Pod{}
	for name, pod := range s.pods {
		frozen.pods[name] = pod.DeepCopy()
	}
	frozen.tasks = maps.Clone(s.tasks)
	s.frozen = &frozen
}

func (s *server) seen() *server {
	if s.frozen != nil {
		return s.frozen
	}
	return s
}

func (s *server) caches() Caches {
	return Caches{
		Known: func(types.NamespacedName) (types.UID, string, bool) {
			if s.seen().run == nil {
				return "", "", false
			}
			return s.seen().run.UID, s.seen().run.ResourceVersion, true
		},
		TaskRun: func(types.NamespacedName) (run crds.TaskRun, ok bool, err error) {
			s.decodes++
			if s.seen().run == nil {
				return run, false, nil
			}
			err = json.Unmarshal(s.seen().raw, &run)
			return run, true, err
		},
		Head: func(types.NamespacedName) (head Head, ok bool, err error) {
			if s.seen().run == nil {
				return head, false, nil
			}
			err = json.Unmarshal(s.seen().raw, &head)
			return head, true, err
		},
		Task: func(key types.NamespacedName) (crds.Task, bool, error) {
			if task, ok := s.seen().tasks[key.Name]; ok {
				return *task, true, nil
			}
			return crds.Task{}, false, nil
		},
		StepAction: func(key types.NamespacedName) (crds.StepAction, bool, error) {
			if action, ok := s.seen().steps[key.Name]; ok {
				return *action, true, nil
			}
			return crds.StepAction{}, false, nil
		},
		LimitRanges: func(string) ([]corev1.LimitRange, error) { return s.ranges, nil },
		ServiceAccount: func(key types.NamespacedName) (corev1.ServiceAccount, bool, error) {
			account, ok := s.accounts[key.Name]
			if !ok {
				return corev1.ServiceAccount{}, key.Name == "default", nil
			}
			return *account, true, nil
		},
		KnownPod: func(key types.NamespacedName) (types.UID, string, bool) {
			pod, ok := s.seen().pods[key.Name]
			if !ok || pod.Labels[layout.LabelTaskRun] == "" {
				return "", "", false
			}
			return pod.UID, pod.ResourceVersion, true
		},
		Pod: func(key types.NamespacedName) (corev1.Pod, bool, error) {
			s.podDecodes++
			pod, ok := s.seen().pods[key.Name]
			if !ok || pod.Labels[layout.LabelTaskRun] == "" { // the real pod watch has a selector on this label
				return corev1.Pod{}, false, nil
			}
			return *pod.DeepCopy(), true, nil
		},
	}
}

func statusError(code int, reason metav1.StatusReason, message string) error {
	if code == 0 {
		code = http.StatusForbidden
	}
	return &apierrors.StatusError{ErrStatus: metav1.Status{
		Status: metav1.StatusFailure, Code: int32(code), Reason: reason, Message: message,
	}}
}

func (s *server) MarkPodReady(_ context.Context, key types.NamespacedName, uid types.UID) (string, error) {
	done, err := s.Begin("mark pod ready", nil)
	pod := s.pods[key.Name]
	if !done || pod == nil || pod.UID != uid {
		return "", err
	}
	metav1.SetMetaDataAnnotation(&pod.ObjectMeta, layout.AnnotationReady, layout.ReadyValue)
	s.setPod(pod)
	if err != nil {
		return "", err
	}
	return pod.ResourceVersion, nil
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func parseRun(t *testing.T, spec string) *crds.TaskRun {
	t.Helper()
	run := &crds.TaskRun{}
	run.Name = "run"
	if err := yaml.UnmarshalStrict([]byte(spec), &run.Spec); err != nil {
		t.Fatalf("%s: %v", spec, err)
	}
	return run
}

// paramsFromResults marks a TaskRun's params as coming from task results, as a PipelineRun would, so that $(...) in them is not expanded.
func paramsFromResults(run *crds.TaskRun) {
	for i, param := range run.Spec.Params {
		run.Spec.Params[i].Value = variables.LiteralValue(param.Value)
	}
	run.Spec = must(variables.Seal(&run.ObjectMeta, run.Spec))
}

// flagOf returns the value of an entrypoint flag in the step's args, or "" if the flag is absent.
func flagOf(step corev1.Container, name string) string {
	if i := slices.Index(step.Args, name); i >= 0 {
		return step.Args[i+1]
	}
	return ""
}
