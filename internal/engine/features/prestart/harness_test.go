package prestart

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/fifo"
	"millrace/indexer"
	"millrace/internal/engine/placement"
	"millrace/internal/formats/waitingpod"
	"millrace/reconcile"
	"millrace/wire"
	"millrace/workqueue"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func upcoming(name string, after ...string) Upcoming {
	meta := metav1.ObjectMeta{Namespace: "ci", Name: name, Labels: map[string]string{crds.LabelPipelineTask: name}}
	return Upcoming{Run: &crds.TaskRun{ObjectMeta: meta}, After: after}
}

func childMeta(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{
		Namespace: "ci", Name: name, UID: types.UID(name), CreationTimestamp: metav1.Now(),
		Labels:          map[string]string{crds.LabelPipelineRun: "run", crds.LabelPipelineRunUID: "run-uid"},
		OwnerReferences: []metav1.OwnerReference{{Kind: crds.KindPipelineRun, Name: "run", UID: "run-uid", Controller: new(true)}},
	}
}

func taskRun(name string, status corev1.ConditionStatus, reason crds.TaskRunReason, message string) *crds.TaskRun {
	run := &crds.TaskRun{ObjectMeta: childMeta(name)}
	run.Status.Conditions = crds.Conditions{{Type: crds.ConditionSucceeded, Status: status, Reason: string(reason), Message: message}}
	return run
}

type option = func(*corev1.Pod)

func waitingPod(taskRun string, options ...option) *corev1.Pod {
	pod := &corev1.Pod{ObjectMeta: childMeta(taskRun + "-pod"), Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "step-s"}}}}
	pod.Labels[crds.LabelTaskRun], pod.Labels[crds.LabelWaiting] = taskRun, "true"
	for _, o := range options {
		o(pod)
	}
	return pod
}

// realPod returns an ordinary pod owned by a TaskRun. It also has the label of prestarted pods, because a pod can inherit that from its run.
func realPod(taskRun string, options ...option) *corev1.Pod {
	pod := waitingPod(taskRun, options...)
	pod.Labels[crds.LabelTaskRunUID] = taskRun
	pod.OwnerReferences = []metav1.OwnerReference{{Kind: crds.KindTaskRun, Name: taskRun, UID: types.UID(taskRun), Controller: new(true)}}
	return pod
}

func inGroup(p *corev1.Pod)  { p.Labels[placement.LabelGroup] = "g" }
func assisted(p *corev1.Pod) { p.Annotations = map[string]string{placement.AnnotationAssistant: "a"} }
func ofOtherRun(p *corev1.Pod) {
	p.Labels[crds.LabelPipelineRun], p.Labels[crds.LabelPipelineRunUID] = "other", "other-uid"
}
func usesCPU(p *corev1.Pod) {
	p.Spec.Containers[0].Resources.Requests = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("1")}
}

func mounts(claim string) option {
	return func(p *corev1.Pod) {
		source := corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim}}
		p.Spec.Volumes = append(p.Spec.Volumes, corev1.Volume{Name: claim, VolumeSource: source})
	}
}

func boundTo(node string) option {
	return func(p *corev1.Pod) {
		p.Spec.NodeName = node
		p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse},
			{Type: corev1.PodScheduled, Status: corev1.ConditionTrue}}
	}
}

func pending(message string) option {
	return func(p *corev1.Pod) {
		p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse,
			Reason: corev1.PodReasonUnschedulable, Message: message}}
	}
}

func rejectedBy(node, reason string) option {
	return func(p *corev1.Pod) {
		p.Spec.NodeName, p.Status.Phase, p.Status.Reason = node, corev1.PodFailed, reason
	}
}

// A harness is a Manager with real caches and a fake Client. It logs API calls, enqueued keys and outcomes.
// Writes do not reach the caches unless the test stores them.
type harness struct {
	*Manager

	t       *testing.T
	run     *crds.PipelineRun
	version int
	log     []string
	shape   []option // applied to each built pod
	apiErr  error    // returned by each write
	access  corev1.PersistentVolumeAccessMode

	admission []option // mutations that a dry-run create applies to the pod
}

func withFixture(t *testing.T, test func(*harness)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		r := &harness{t: t, run: &crds.PipelineRun{Namespace: "ci", Name: "run", UID: "run-uid"}}
		r.Manager = New(Parts{
			Pods: indexer.New("pods"), TaskRuns: indexer.New("taskruns"), PipelineRuns: indexer.New("pipelineruns"),
			TaskRunQueue: loggingQueue{r}, PipelineRunQueue: loggingQueue{r}, Client: r,
			Build: func(_ context.Context, run *crds.TaskRun) (*corev1.Pod, error) {
				pod := waitingPod(run.Name, r.shape...)
				pod.OwnerReferences = nil
				return pod, nil
			},
			MayOutgrow: func(admitted *corev1.Pod) bool {
				return !admitted.Spec.Containers[0].Resources.Limits.StorageEphemeral().IsZero()
			},
			Count: func(o waitingpod.Outcome) { r.logf("%s", o) },
		})
		r.apply(fifo.Updated, r.run)
		test(r)
	})
}

func (r *harness) logf(format string, args ...any) {
	r.log = append(r.log, fmt.Sprintf(format, args...))
}

// expect checks and clears the log.
func (r *harness) expect(want string) {
	r.t.Helper()
	if got := strings.Join(r.log, ", "); got != want {
		r.t.Errorf("got %q, want %q", got, want)
	}
	r.log = nil
}

// cache stores an object as an informer would, and returns the resulting cache change. Pods are encoded as protobuf.
func (r *harness) cache(event fifo.DeltaType, object metav1.Object) indexer.Change {
	r.version++
	object.SetResourceVersion(strconv.Itoa(r.version))
	cache, format, facets, raw := r.parts.TaskRuns, wire.JSON, []wire.Facet{r.caches.runStatus, r.caches.runReason}, must(json.Marshal(object))
	switch object := object.(type) {
	case *corev1.Pod:
		envelope := runtime.Unknown{APIVersion: "v1", Kind: "Pod", Raw: must(object.Marshal())}
		cache, format, facets, raw = r.parts.Pods, wire.Protobuf, PodFacets(), append([]byte("k8s\x00"), must(envelope.Marshal())...)
	case *crds.PipelineRun:
		cache = r.parts.PipelineRuns
	}
	o := must(wire.NewScanner(facets...).Scan(format, raw)).Own()
	return cache.Apply(fifo.Entry{Key: o.Key(), Deltas: []fifo.Delta{{Type: event, Object: o, UID: o.UID()}}})[0]
}

// apply caches an object and calls its handler.
func (r *harness) apply(event fifo.DeltaType, object metav1.Object) {
	switch change := r.cache(event, object); object.(type) {
	case *corev1.Pod:
		r.HandlePod(change)
	case *crds.TaskRun:
		r.HandleTaskRun(change)
	}
}

// sync calls Manager.Sync from within a reconcile, as the controller does, and returns the requeue delay.
func (r *harness) sync(upcoming ...Upcoming) time.Duration {
	return must(r.Wrap(func(ctx context.Context, _ types.NamespacedName) (reconcile.Result, error) {
		requeue, err := r.Sync(ctx, r.run, upcoming, func(warning string) { r.logf("%s", warning) })
		return reconcile.Result{RequeueAfter: requeue}, err
	})(r.t.Context(), types.NamespacedName{Namespace: "ci", Name: "run"})).RequeueAfter
}

// failReconcile simulates a PipelineRun reconcile that fails before it calls Manager.Sync.
func (r *harness) failReconcile() {
	failure := errors.New("the reconcile failed")
	fail := func(context.Context, types.NamespacedName) (reconcile.Result, error) {
		return reconcile.Result{}, failure
	}
	if _, err := r.Wrap(fail)(r.t.Context(), types.NamespacedName{Namespace: "ci", Name: "run"}); !errors.Is(err, failure) {
		r.t.Errorf("the reconcile returned %v", err)
	}
}

func (r *harness) CreatePod(_ context.Context, pod *corev1.Pod, dryRun bool) (*corev1.Pod, error) {
	if !metav1.IsControlledBy(pod, r.run) {
		r.t.Errorf("the pod's owners are %v", pod.OwnerReferences)
	}
	if dryRun {
		admitted := pod.DeepCopy()
		for _, admit := range r.admission {
			admit(admitted)
		}
		return admitted, nil
	}
	if got, want := pod.Annotations[crds.AnnotationPodInputs], `{"Secret/login":"7"}`; got != want {
		r.t.Errorf("the pod records the inputs %s, want %s", got, want)
	}
	r.logf("create %s", pod.Name)
	return pod, r.apiErr
}

func (r *harness) DeletePod(_ context.Context, pod *corev1.Pod) error {
	r.logf("delete %s", pod.Name)
	return r.apiErr
}

func (r *harness) GetClaim(_ context.Context, key types.NamespacedName) (*corev1.PersistentVolumeClaim, error) {
	r.logf("get %s", key.Name)
	return &corev1.PersistentVolumeClaim{Spec: corev1.PersistentVolumeClaimSpec{AccessModes: []corev1.PersistentVolumeAccessMode{r.access}}}, nil
}

func (r *harness) ReadInputs(_ context.Context, admitted *corev1.Pod) (Inputs, error) {
	if source := unverifiableSource(&admitted.Spec); source != "" {
		return nil, unverifiableError{source, "remove it"}
	}
	return Inputs{"Secret/login": "7"}, nil
}

type loggingQueue struct{ *harness }

func (q loggingQueue) Add(key types.NamespacedName, _ workqueue.Cause) {
	q.logf("enqueue %s", key.Name)
}
func (q loggingQueue) AddUrgent(key types.NamespacedName, _ workqueue.Cause) {
	q.logf("urgent %s", key.Name)
}
func (q loggingQueue) AddLow(key types.NamespacedName, _ workqueue.Cause) { q.logf("low %s", key.Name) }
func (q loggingQueue) Reset(key types.NamespacedName)                     { q.logf("reset %s", key.Name) }
