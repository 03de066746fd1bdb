package describe

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
	"millrace/test/util/testserver"
)

// A fakeCluster is an API server with runs in the namespace ci. Tests edit the objects in place, and store copies them to the server.
type fakeCluster struct {
	*testserver.Server

	t       testing.TB
	objects map[string][]metav1.Object // by resource
	events  []corev1.Event             // of every pod
	log     string                     // of every container
}

func newCluster(tb testing.TB) *fakeCluster {
	tb.Helper()
	c := &fakeCluster{Server: testserver.Start(tb, apiserver.Config{}), t: tb, objects: map[string][]metav1.Object{},
		log: "=== RUN TestLogin\n\x1b[31mFAIL\x1b[0m\tTestLogin\n"}
	c.Handle("", func(w http.ResponseWriter, r *http.Request) {
		if isList := !strings.Contains(r.URL.Path, "runs/"); r.Method != http.MethodGet || isList && r.FormValue("labelSelector") == "" {
			tb.Errorf("got the request %s %s, want only reads by name or by label", r.Method, r.URL)
		}
		c.Model.ServeHTTP(w, r)
	})
	c.Handle("/log$", func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, c.log) })
	c.Handle("/events$", func(w http.ResponseWriter, _ *http.Request) {
		testserver.WriteJSON(w, corev1.EventList{APIVersion: "v1", Kind: "EventList", Items: c.events})
	})
	return c
}

// store replaces the server's runs and pods with c.objects, and returns a client configuration for the server.
func (c *fakeCluster) store() rest.Interface {
	for _, resource := range []string{"pipelineruns", "taskruns", "customruns", "pods"} {
		for _, stored := range c.Objects(resource) {
			c.Remove(resource, stored.Key())
		}
		for _, object := range c.objects[resource] {
			object.SetNamespace("ci")
			c.Put(resource, object)
		}
	}
	return typedcorev1.NewForConfigOrDie(c.Config()).RESTClient()
}

// takeRequests returns the requests since its previous call. Object requests are returned as paths, and log requests as paths with their query.
func (c *fakeCluster) takeRequests() (objects, logs []string) {
	for _, request := range c.TakeRequests() {
		_, request, _ = strings.Cut(request, "/namespaces/ci/")
		if path, _, _ := strings.Cut(request, "?"); strings.HasSuffix(path, "/log") {
			logs = append(logs, request)
		} else {
			objects = append(objects, path)
		}
	}
	return objects, logs
}

// epoch is the base time. Fixtures give their timestamps in seconds after it.
var epoch = time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC)

func at(second int) metav1.Time {
	return metav1.NewTime(epoch.Add(time.Duration(second) * time.Second))
}

func (c *fakeCluster) summary(name string, now int) *Summary {
	c.t.Helper()
	client := newClient(c.store(), DefaultLogLines)
	s, err := client.summary(c.t.Context(), Target{Namespace: "ci", Name: name}, func() time.Time { return at(now).Time })
	require.NoError(c.t, err)
	return s
}

func (c *fakeCluster) text(name string, now int) string {
	c.t.Helper()
	return strings.Join(render(c.summary(name, now), Options{Width: 90}, 0), "\n") + "\n"
}

func condition(status corev1.ConditionStatus, reason, message string) crds.Conditions {
	return crds.Conditions{{Type: crds.ConditionSucceeded, Status: status, Reason: reason, Message: message}}
}

// A pipelineFixture builds a PipelineRun and its children in the fake cluster.
type pipelineFixture struct {
	*crds.PipelineRun
	cluster *fakeCluster
}

// pipelineRun adds a running PipelineRun that was created and started at second 0.
func (c *fakeCluster) pipelineRun(name, spec string) pipelineFixture {
	pr := &crds.PipelineRun{Namespace: "ci", Name: name, UID: types.UID("uid-" + name), CreationTimestamp: at(0)}
	require.NoError(c.t, yaml.UnmarshalStrict([]byte(spec), &pr.Status.PipelineSpec))
	pr.Status.StartTime, pr.Status.Conditions = new(at(0)), condition("Unknown", "Running", "")
	c.objects["pipelineruns"] = append(c.objects["pipelineruns"], pr)
	return pipelineFixture{pr, c}
}

func (p pipelineFixture) complete(second int, status corev1.ConditionStatus, reason, message string) {
	p.Status.CompletionTime, p.Status.Conditions = new(at(second)), condition(status, reason, message)
}

// child adds a child run to the PipelineRun's status. For a matrix combination, pass the task name as "NAME#INDEX".
func (p pipelineFixture) child(kind, task string, created int) metav1.ObjectMeta {
	name := p.Name + "-" + strings.ReplaceAll(task, "#", "-")
	task, _, _ = strings.Cut(task, "#")
	p.Status.ChildReferences = append(p.Status.ChildReferences, crds.ChildStatusReference{Kind: kind, Name: name, PipelineTaskName: task})
	return metav1.ObjectMeta{
		Namespace: "ci", Name: name, UID: types.UID("uid-" + name), CreationTimestamp: at(created),
		Labels:          map[string]string{crds.LabelPipelineRun: p.Name, crds.LabelPipelineTask: task},
		OwnerReferences: []metav1.OwnerReference{{UID: p.UID, Controller: new(true)}},
	}
}

func (p pipelineFixture) nested(task string, created int, spec string) pipelineFixture {
	meta := p.child(crds.KindPipelineRun, task, created)
	inner := p.cluster.pipelineRun(meta.Name, spec)
	inner.ObjectMeta, inner.Status.StartTime = meta, new(at(created))
	return inner
}

func (p pipelineFixture) custom(task string, created int) *crds.CustomRun {
	cr := &crds.CustomRun{ObjectMeta: p.child(crds.KindCustomRun, task, created), Spec: crds.CustomRunSpec{CustomRef: &crds.TaskRef{Kind: "Approval"}}}
	p.cluster.objects["customruns"] = append(p.cluster.objects["customruns"], cr)
	return cr
}

// A taskFixture is a TaskRun with two steps, "main" and "report". Its methods move the TaskRun through its lifecycle.
type taskFixture struct {
	*crds.TaskRun
	cluster *fakeCluster
	pod     *corev1.Pod
}

func (p pipelineFixture) task(task string, created int) *taskFixture {
	tr := &crds.TaskRun{ObjectMeta: p.child(crds.KindTaskRun, task, created)}
	if _, index, ok := strings.Cut(task, "#"); ok {
		tr.Spec.Params = crds.Params{{Name: "shard", Value: crds.NewString(index)}}
	}
	tr.Status.StartTime = new(at(created))
	p.cluster.objects["taskruns"] = append(p.cluster.objects["taskruns"], tr)
	return &taskFixture{TaskRun: tr, cluster: p.cluster}
}

func (f *taskFixture) reports(status corev1.ConditionStatus, reason, message string) *taskFixture {
	f.Status.Conditions = condition(status, reason, message)
	return f
}

func (f *taskFixture) scheduled(second int) *taskFixture {
	f.Status.PodName = fmt.Sprint(f.Name, "-pod", len(f.Status.RetriesStatus))
	f.pod = &corev1.Pod{
		Name: f.Status.PodName, CreationTimestamp: at(second), Labels: labels.Merge(f.Labels, labels.Set{crds.LabelTaskRun: f.Name}),
		Spec:   corev1.PodSpec{NodeName: "node"},
		Status: corev1.PodStatus{Conditions: []corev1.PodCondition{{Type: corev1.PodScheduled, Status: "True", LastTransitionTime: at(second)}}},
	}
	f.cluster.objects["pods"] = append(f.cluster.objects["pods"], f.pod)
	return f.reports("Unknown", "Pending", "Pending")
}

func (f *taskFixture) running(second int) *taskFixture {
	running := crds.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: at(second)}}
	f.Status.Steps = []crds.StepState{{Name: "main", Container: "step-main", ContainerState: running},
		{Name: "report", Container: "step-report", ContainerState: running}}
	return f.reports("Unknown", "Running", "Not all Steps in the Task have finished executing")
}

// ran completes the TaskRun, recording that its "main" step ran from second start to second end.
func (f *taskFixture) ran(start, end int, exitCode int32) *taskFixture {
	f.running(start).reports("True", "Succeeded", "")
	for i, from := range []int{start, end} {
		f.Status.Steps[i].ContainerState = crds.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: exitCode,
			ContainerID: "id", StartedAt: at(from), FinishedAt: at(end)}}
	}
	if f.Status.CompletionTime = new(at(end)); exitCode != 0 {
		f.Status.Steps[1].TerminationReason = "Skipped"
		f.reports("False", "StepFailed", fmt.Sprintf(`"step-main" exited with code %d`, exitCode))
	}
	return f
}

func (f *taskFixture) cancelled(start, end int, message string) *taskFixture {
	f.ran(start, end, 1).reports("False", "TaskRunCancelled", message)
	f.Spec.Status, f.Spec.StatusMessage = crds.TaskRunSpecStatusCancelled, crds.TaskRunSpecStatusMessage(message)
	return f.podDeleted()
}

func (f *taskFixture) podDeleted() *taskFixture {
	f.cluster.objects["pods"] = slices.DeleteFunc(f.cluster.objects["pods"], func(o metav1.Object) bool { return o == f.pod })
	return f
}

func (f *taskFixture) toBeRetried(message string) *taskFixture {
	failed := f.Status
	failed.RetriesStatus = nil
	f.Spec.Retries, f.Status = 2, crds.TaskRunStatus{RetriesStatus: append(f.Status.RetriesStatus, failed)}
	return f.reports("Unknown", "ToBeRetried", message)
}

func shards(n int) string {
	values := make([]string, n)
	for i := range values {
		values[i] = fmt.Sprintf("'%d'", i)
	}
	return "matrix: {params: [{name: shard, value: [" + strings.Join(values, ",") + "]}]}"
}
