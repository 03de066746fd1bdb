package simulation

import (
	"maps"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
)

// A manifest is a TaskRun or PipelineRun as a user writes it, together with its expected outcome. Copies of a manifest share the spec.
type manifest struct {
	task     *crds.TaskRunSpec // exactly one of the two specs is set
	pipeline *crds.PipelineRunSpec
	expect   Expect

	labels, annotations map[string]string
	finalizers          []string
}

// A template builds the manifest of one kind of run. It gets the run's random durations from its draw argument.
type template func(draw) manifest

// A draw returns a random duration between low and high. The result depends only on the seed, the run's name and the label in the last argument.
type draw func(low, high time.Duration, what string) time.Duration

// taskRun returns a TaskRun with an embedded Task.
func taskRun(steps ...crds.Step) manifest {
	return manifest{task: &crds.TaskRunSpec{TaskSpec: &crds.TaskSpec{Steps: steps}}}
}

// pipelineRun returns a PipelineRun with an embedded Pipeline.
func pipelineRun(tasks ...taskBuilder) manifest {
	return manifest{pipeline: &crds.PipelineRunSpec{PipelineSpec: &crds.PipelineSpec{}}}.withTasks(tasks...)
}

func (m manifest) resource() string {
	if m.task != nil {
		return "taskruns"
	}
	return "pipelineruns"
}

// object builds the TaskRun or PipelineRun object to send to the API server.
func (m manifest) object(ns, name string) any {
	meta := metav1.ObjectMeta{
		Namespace: ns, Name: name, Labels: m.labels, Finalizers: m.finalizers,
		Annotations: merged(map[string]string{expectAnnotation: text(m.expect)}, m.annotations),
	}
	if m.task != nil {
		return &crds.TaskRun{ObjectMeta: meta, Spec: *m.task}
	}
	return &crds.PipelineRun{ObjectMeta: meta, Spec: *m.pipeline}
}

func (m manifest) expecting(x Expect) manifest {
	m.expect = x
	return m
}

// annotated adds annotations to the run.
func (m manifest) annotated(annotations map[string]string) manifest {
	m.annotations = merged(m.annotations, annotations)
	return m
}

// with adds one annotation to the run.
func (m manifest) with(annotation, value string) manifest {
	return m.annotated(map[string]string{annotation: value})
}

// reusing gives a PipelineRun a reuse key, and declares its reusable tasks.
func (m manifest) reusing(key string, tasks ...string) manifest {
	return m.with(crds.AnnotationReuseKey, key).with(crds.AnnotationReusableTasks, strings.Join(tasks, ", "))
}

// spec returns the embedded Pipeline.
func (m manifest) spec() *crds.PipelineSpec { return m.pipeline.PipelineSpec }

func (m manifest) withTasks(tasks ...taskBuilder) manifest {
	for _, t := range tasks {
		m.spec().Tasks = append(m.spec().Tasks, t.PipelineTask)
	}
	return m
}

func (m manifest) withFinally(tasks ...taskBuilder) manifest {
	for _, t := range tasks {
		m.spec().Finally = append(m.spec().Finally, t.PipelineTask)
	}
	return m
}

// withResult declares a result of the Pipeline.
func (m manifest) withResult(name, value string) manifest {
	result := crds.PipelineResult{Name: name, Value: crds.NewString(value)}
	if isArray(value) {
		result.Type = crds.ParamTypeArray
	}
	m.spec().Results = append(m.spec().Results, result)
	return m
}

// withVolume binds a workspace of the PipelineRun to a volumeClaimTemplate.
func (m manifest) withVolume(workspace string) manifest {
	m.pipeline.Workspaces = append(m.pipeline.Workspaces, crds.WorkspaceBinding{Name: workspace, VolumeClaimTemplate: minimalPVC()})
	return m
}

// withSharedVolume makes all tasks of the Pipeline, except the finally tasks, share one volume.
func (m manifest) withSharedVolume() manifest {
	for i := range m.spec().Tasks {
		m.spec().Tasks[i].Workspaces = []crds.WorkspacePipelineTaskBinding{{Name: "w"}}
	}
	return m.withVolume("w")
}

// A taskBuilder is a pipeline task under construction.
type taskBuilder struct{ crds.PipelineTask }

// pipelineTask returns a task with one step and one result, "r". The argument words says what the step does, such as "sleep=5s"; see package kubelet.
func pipelineTask(name string, words ...string) taskBuilder {
	spec := crds.TaskSpec{Steps: []crds.Step{stepOf("only", words...)}, Results: []crds.TaskResult{{Name: "r"}}}
	return taskBuilder{crds.PipelineTask{Name: name, TaskSpec: &crds.EmbeddedTask{TaskSpec: spec}}}
}

// nestedTask returns a task that runs the Pipeline of m.
func nestedTask(name string, m manifest) taskBuilder {
	return taskBuilder{crds.PipelineTask{Name: name, PipelineSpec: m.spec()}}
}

func referringTask(name string, ref crds.TaskRef) taskBuilder {
	return taskBuilder{crds.PipelineTask{Name: name, TaskRef: &ref}}
}

func (t taskBuilder) after(others ...string) taskBuilder {
	t.RunAfter = others
	return t
}

// withParam passes a value to the task as the param p.
func (t taskBuilder) withParam(value string) taskBuilder {
	t.Params, t.TaskSpec.Params = params("p", value), crds.ParamSpecs{{Name: "p", Type: crds.ParamTypeString}}
	if isArray(value) {
		t.TaskSpec.Params[0].Type = crds.ParamTypeArray
	}
	return t
}

func (t taskBuilder) withMatrix(param string, values ...string) taskBuilder {
	t.TaskSpec.Params = crds.ParamSpecs{{Name: param}}
	t.Matrix = &crds.Matrix{Params: crds.Params{{Name: param, Value: crds.NewArray(values...)}}}
	return t
}

func (t taskBuilder) withRetries(n int) taskBuilder {
	t.Retries = n
	return t
}

func (t taskBuilder) withTimeout(d time.Duration) taskBuilder {
	t.Timeout = duration(d)
	return t
}

func (t taskBuilder) ignoringFailure() taskBuilder {
	t.OnError = crds.PipelineTaskContinue
	return t
}

func stepOf(name string, words ...string) crds.Step {
	return crds.Step{Name: name, Image: "registry.example.com/busybox", Command: []string{"sim"}, Args: words}
}

func scriptStep(script string) crds.Step {
	return crds.Step{Name: "script", Image: "registry.example.com/busybox", Script: "#!/bin/sh\n" + script + "\n"}
}

// countsAttempts is the step argument that passes the retry count to a simulated step. If a failing step also has the argument "until=N", it stops failing when
// the count reaches N.
const countsAttempts = "attempt=$(context.task.retry-count)"

func sleeping(d time.Duration) string { return "sleep=" + d.Round(time.Millisecond).String() }

func duration(d time.Duration) *metav1.Duration { return &metav1.Duration{Duration: d} }

func isArray(reference string) bool { return strings.HasSuffix(reference, "[*])") }

// params builds string params from alternating names and values.
func params(pairs ...string) (all crds.Params) {
	for i := 0; i < len(pairs); i += 2 {
		all = append(all, crds.Param{Name: pairs[i], Value: crds.NewString(pairs[i+1])})
	}
	return all
}

// minimalPVC returns a PVC with only the required fields.
func minimalPVC() *corev1.PersistentVolumeClaim {
	return &corev1.PersistentVolumeClaim{Spec: corev1.PersistentVolumeClaimSpec{
		AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
		Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}},
	}}
}

// merged returns a new map with the entries of both. The second one takes precedence.
func merged[M ~map[K]V, K comparable, V any](first, second M) M {
	all := M{}
	maps.Copy(all, first)
	maps.Copy(all, second)
	return all
}
