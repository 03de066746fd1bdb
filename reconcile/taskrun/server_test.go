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
	"strings"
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
	"millrace/internal/testing/fakeapi"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/variables"
)

// server adds pods and the methods of Client to the fake API server. It holds one TaskRun.
// It is also the caches, which are therefore never stale unless a test freezes them.
type server struct {
	*fakeapi.Server

	admit func(*corev1.Pod) error // may change or reject a new pod

	podVersion int
	uids       int

	run   *crds.TaskRun
	raw   []byte // of the run, as stored
	tasks map[string]*crds.Task
	steps map[string]*crds.StepAction

	accounts map[string]*corev1.ServiceAccount // "default" is there anyway
	secrets  map[string]*corev1.Secret
	ranges   []corev1.LimitRange
	log      string // of the collector
	warning  string // that events give about the pod
	pods     map[string]*corev1.Pod

	frozen *server // what the caches show instead, if set

	decodes    int // of the run, from the cache
	podDecodes int
	request    *crds.ResolutionRequest
	refuse     error // the answer to the creation of pods and ResolutionRequests, if set

	forbidSecrets bool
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

// user changes the spec of the run by a merge patch, as kubectl would.
func (s *server) user(patch []byte) {
	s.put(fakeapi.Merge(s.raw, patch))
	s.run.Generation++
	s.store(s.run)
}

func (s *server) GetTaskRun(context.Context, types.NamespacedName) (*crds.TaskRun, error) {
	return fakeapi.Get[crds.TaskRun](s.Server, "get taskrun", crds.ResourceTaskRuns, runSlot)
}

func (s *server) GetTask(_ context.Context, key types.NamespacedName) (*crds.Task, error) {
	if done, err := s.Begin("get task", nil); !done || err != nil {
		return nil, err
	}
	task, ok := s.tasks[key.Name]
	if !ok {
		return nil, notFound("tasks.tekton.dev", key.Name)
	}
	return task, nil
}

func (s *server) GetStepAction(_ context.Context, key types.NamespacedName) (*crds.StepAction, error) {
	if done, err := s.Begin("get stepaction", nil); !done || err != nil {
		return nil, err
	}
	action, ok := s.steps[key.Name]
	if !ok {
		return nil, notFound("stepactions.tekton.dev", key.Name)
	}
	return action, nil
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
	if s.refuse != nil {
		return s.refuse
	}
	if s.request != nil && s.request.Name == request.Name {
		return apierrors.NewAlreadyExists(schema.GroupResource{Group: crds.GroupResolution, Resource: crds.ResourceResolutionRequests}, request.Name)
	}
	s.request = request
	s.request.CreationTimestamp = metav1.Now()
	return nil
}

func (s *server) GetServiceAccount(_ context.Context, key types.NamespacedName) (*corev1.ServiceAccount, error) {
	if done, err := s.Begin("get serviceaccount", nil); !done || err != nil {
		return nil, err
	}
	return nil, notFound("serviceaccounts", key.Name)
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
	if done, err := s.Begin("get pod", nil); !done || err != nil {
		return nil, err
	}
	pod, ok := s.pods[key.Name]
	if !ok {
		return nil, notFound("pods", key.Name)
	}
	return pod.DeepCopy(), nil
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
	if s.refuse != nil {
		return nil, s.refuse
	}
	if _, taken := s.pods[pod.Name]; taken {
		return nil, apierrors.NewAlreadyExists(schema.GroupResource{Resource: "pods"}, pod.Name)
	}
	made := pod.DeepCopy()
	if s.admit != nil {
		if err := s.admit(made); err != nil {
			return nil, err
		}
	}
	made.Spec.Containers = append(made.Spec.Containers, s.inject...)
	s.uids++
	made.UID = types.UID(fmt.Sprintf("pod-uid-%d", s.uids))
	made.CreationTimestamp = metav1.NewTime(time.Now().Truncate(time.Second))
	made.Status.Phase = corev1.PodPending
	s.setPod(made)
	if err != nil {
		return nil, err
	}
	return made.DeepCopy(), nil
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
		pod.Status.Phase = corev1.PodFailed
		s.setPod(pod)
	}
	return "", err
}

// freeze keeps the caches at what they show now.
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
			if !ok || pod.Labels[layout.LabelTaskRun] == "" { // the cache selects by that label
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

// paramsFromResults marks a run's params as its parent would if they were task results.
func paramsFromResults(run *crds.TaskRun) {
	for i, param := range run.Spec.Params {
		run.Spec.Params[i].Value = variables.LiteralValue(param.Value)
	}
	run.Spec = must(variables.Seal(&run.ObjectMeta, run.Spec))
}

// kubelet is how Kubernetes expands $(NAME) in args: $$ is a dollar, and a
// reference to a variable that the container has not stays.
func kubelet(arg string) string {
	var out strings.Builder
	for i := 0; i < len(arg); i++ {
		if strings.HasPrefix(arg[i:], "$$") {
			out.WriteByte('$')
			i++
			continue
		}
		if strings.HasPrefix(arg[i:], "$(HOME)") {
			out.WriteString("/root")
			i += len("$(HOME)") - 1
			continue
		}
		out.WriteByte(arg[i])
	}
	return out.String()
}

// flagOf is the value of a flag of the step's entrypoint, empty if it is not there.
func flagOf(step corev1.Container, name string) string {
	if i := slices.Index(step.Args, name); i >= 0 {
		return step.Args[i+1]
	}
	return ""
}
