package simulation

import (
	"maps"
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

func rerunUsers(w *World) {
	w.account("reruns")
	for _, name := range []string{"a", "b", "c"} {
		w.reruns(w.Plan.Seed.Between(0, faultPeriod-5*time.Minute, "rerun", name), "reruns", name, nil)
	}
	w.cleansUp(w.Plan.Seed.Between(0, faultPeriod-time.Minute, "cleanup"), "reruns", "tidy", nil)
	w.flags(map[string]string{"enable-api-fields": "alpha"}) // nested pipelines require the alpha API
	w.resolvesUnsteadily()
	seed := w.Plan.Seed
	for i, m := range []mixedRerun{{resolverFails: seed.Happens(0.5, "unsteady")}, {deletesRecord: true}} {
		name := "mixed-" + strconv.Itoa(i)
		m.finalizer = seed.Happens(0.5, "finalizer", name)
		w.rerunsMixed(seed.Between(0, faultPeriod-6*time.Minute, "rerun", name), "reruns", name, m)
	}
}

func withVolume(spec crds.PipelineSpec) crds.PipelineRunSpec {
	for i := range spec.Tasks {
		spec.Tasks[i].Workspaces = []crds.WorkspacePipelineTaskBinding{{Name: "w"}}
	}
	run := executes(spec)
	run.Workspaces = []crds.WorkspaceBinding{{Name: "w", VolumeClaimTemplate: &corev1.PersistentVolumeClaim{Spec: minimalPVCSpec()}}}
	return run
}

func (w *World) cleansUp(at time.Duration, ns, name string, annotations map[string]string) {
	w.does(at, "user run", ns+"/"+name, func() {
		_, _ = w.user.Create("pipelineruns", &crds.PipelineRun{
			ObjectMeta: runMeta(ns, name, Expect{Reason: succeeded, Runs: map[string]int{"a": 1, "b": 1}},
				map[string]string{crds.AnnotationAutoCleanupPVC: "true"}, annotations),
			Spec: withVolume(crds.PipelineSpec{Tasks: []crds.PipelineTask{pipelineTask("a"), after(pipelineTask("b"), "a")}}),
		})
	})
}

// reruns creates a PipelineRun in which one matrix combination fails, and reruns it. It deletes the original run as soon as the rerun has a status.
func (w *World) reruns(at time.Duration, ns, name string, annotations map[string]string) {
	each := after(pipelineTask("each", "sleep=2s", "exit=$(params.code)"), "top")
	each.TaskSpec.Params = crds.ParamSpecs{{Name: "code"}}
	each.Matrix = &crds.Matrix{Params: crds.Params{{Name: "code", Value: crds.NewArray("0", "3")}}}
	spec := withVolume(crds.PipelineSpec{
		Tasks:   []crds.PipelineTask{pipelineTask("top", "result=r=t"), each},
		Finally: []crds.PipelineTask{withParam(pipelineTask("clean", "result=r=$(params.p)"), "$(tasks.top.results.r) $(tasks.each.reason)")},
		Results: []crds.PipelineResult{{Name: "told", Value: crds.NewString("$(finally.clean.results.r)")}},
	})
	expect := Expect{Reason: "Failed", Work: 2 * time.Minute, Runs: map[string]int{"top": 1, "each": 2, "clean": 1}, Results: "told=t " + failed}
	written := func(e apiserver.Exchange, name string) bool {
		_, run, ok := pipelineRunUpdate(e)
		return ok && e.Key.Namespace == ns && e.Key.Name == name && len(run.Status.Annotations)+len(run.Status.Conditions) > 0
	}
	w.does(at, "user run", ns+"/"+name, func() {
		_, _ = w.user.Create("pipelineruns", &crds.PipelineRun{ObjectMeta: runMeta(ns, name, expect, annotations), Spec: spec})
	})
	w.afterNext(func(e apiserver.Exchange) bool { return written(e, name) && isDone[crds.PipelineRun](e.After) }, 7*time.Second, func(e apiserver.Exchange) {
		_, _ = w.user.Create("pipelineruns", &crds.PipelineRun{ObjectMeta: runMeta(ns, name+"-again", w.expectOfRerun(expect),
			map[string]string{crds.AnnotationRerunOf: name}, annotations), Spec: spec})
		w.afterNext(func(e apiserver.Exchange) bool { return written(e, name+"-again") }, time.Millisecond, func(apiserver.Exchange) {
			_, _ = w.user.Delete("pipelineruns", e.Key, metav1.DeleteOptions{})
		})
	})
}

func (w *World) expectOfRerun(source Expect) Expect {
	if w.Plan.Chaos > 0 { // random faults can fail any task of the original run, so the rerun's outcome is unpredictable
		return Expect{Runs: source.Runs}
	}
	source.Runs = map[string]int{"each": 1, "clean": 1}
	return source
}

const (
	// unsteadyResolver names a slow simulated resolver. It randomly fails requests whose "fails" param is true.
	unsteadyResolver = "unsteady"
	// labelCopy marks a run that a user copied from a rerun.
	labelCopy = "example.com/copy"
)

// A mixedRerun holds the options for a series of reruns of mixedPipeline.
type mixedRerun struct {
	deletesRecord bool // delete a succeeded TaskRun before the first rerun
	resolverFails bool
	finalizer     bool // a finalizer delays the deletion of the original run
}

// mixedPipeline returns a pipeline for testing reruns. It has a matrix with an ignored failure, a retried task and a remote Task, followed by a
// nested pipeline and a task that both fail.
func mixedPipeline(resolverFails bool) (crds.PipelineRunSpec, Expect) {
	lint := pipelineTask("lint", "exit=$(params.code)")
	lint.OnError, lint.TaskSpec.Params = crds.PipelineTaskContinue, crds.ParamSpecs{{Name: "code"}}
	lint.Matrix = &crds.Matrix{Params: crds.Params{{Name: "code", Value: crds.NewArray("0", "3")}}}
	publish := after(pipelineTask("publish", "exit=5", "attempt=$(context.task.retry-count)", "until=1", "result=r=p"), "lint")
	publish.Retries = 1
	remote := crds.PipelineTask{Name: "remote", TaskRef: &crds.TaskRef{ResolverRef: fromRepository("task.yaml")}}
	remote.TaskRef.Resolver = unsteadyResolver
	remote.TaskRef.Params = append(remote.TaskRef.Params, crds.Param{Name: "fails", Value: crds.NewString(strconv.FormatBool(resolverFails))})
	within := crds.PipelineTask{Name: "within", PipelineSpec: &crds.PipelineSpec{
		Tasks: []crds.PipelineTask{pipelineTask("one"), after(pipelineTask("two", "exit=3"), "one")},
	}}
	notify := after(withParam(pipelineTask("notify", "exit=3"), "$(tasks.publish.results.r)"), "remote")
	return executes(crds.PipelineSpec{
		Tasks: []crds.PipelineTask{lint, publish, remote, after(within, "publish"), notify}, Finally: []crds.PipelineTask{pipelineTask("clean")},
	}), Expect{Work: 3 * time.Minute, Runs: map[string]int{"lint": 2, "publish": 1, "remote": 1, "within": 1, "notify": 1, "clean": 1}}
}

// rerunsMixed creates a PipelineRun and reruns it. It then deletes the original run, copies the rerun as the Tekton Dashboard would, and reruns the
// rerun.
func (w *World) rerunsMixed(at time.Duration, ns, name string, m mixedRerun) {
	spec, expect := mixedPipeline(m.resolverFails)
	create := func(meta metav1.ObjectMeta) {
		_, _ = w.user.Create("pipelineruns", &crds.PipelineRun{ObjectMeta: meta, Spec: spec})
	}
	whenDone := func(name string, do func(apiserver.Exchange)) {
		w.afterNext(func(e apiserver.Exchange) bool {
			_, run, ok := pipelineRunUpdate(e)
			return ok && run.Namespace == ns && run.Name == name && run.IsDone()
		}, w.Plan.Seed.Between(0, 5*time.Second, "after", name), do)
	}
	source := types.NamespacedName{Namespace: ns, Name: name}
	w.does(at, "user run", source.String(), func() {
		meta := runMeta(ns, name, expect, nil)
		if m.finalizer {
			meta.Finalizers = []string{"example.com/archive"}
		}
		create(meta)
	})
	whenDone(name, func(apiserver.Exchange) {
		if m.deletesRecord {
			_, _ = w.user.Delete("taskruns", types.NamespacedName{Namespace: ns, Name: name + "-publish"}, metav1.DeleteOptions{})
		}
		create(runMeta(ns, name+"-again", expect, map[string]string{crds.AnnotationRerunOf: name}))
	})
	whenDone(name+"-again", func(e apiserver.Exchange) {
		_, _ = w.user.Delete("pipelineruns", source, metav1.DeleteOptions{})
		w.Agenda.After(20*time.Second, func() { _, _ = w.user.Patch("pipelineruns", "", source, `{"metadata":{"finalizers":null}}`) })
		create(metav1.ObjectMeta{Namespace: ns, Name: name + "-copy", Labels: map[string]string{labelCopy: "true"},
			Annotations: maps.Clone(e.After.GetAnnotations())})
		create(runMeta(ns, name+"-third", expect, map[string]string{crds.AnnotationRerunOf: e.Key.Name}))
	})
}

func (w *World) resolvesUnsteadily() {
	w.listen(func(e apiserver.Exchange) {
		if e.Resource != "resolutionrequests" || !e.Committed() || e.Before != nil || e.After.GetLabels()[crds.LabelResolver] != unsteadyResolver {
			return
		}
		mayFail := slices.ContainsFunc(apiserver.As[crds.ResolutionRequest](e.After).Spec.Params,
			func(p crds.Param) bool { return p.Value.StringVal == "true" })
		w.Agenda.After(w.Plan.Seed.Between(0, 15*time.Second, "resolves", e.Key.Name), func() {
			if !mayFail || !w.Plan.Seed.Happens(0.3, "resolver fails", e.Key.Name) {
				w.answer(e)
				return
			}
			_, _ = w.Server.Actor("resolver").Patch("resolutionrequests", "status", e.Key,
				`{"status":{"conditions":[{"type":"Succeeded","status":"False","reason":"ResolutionFailed","message":"no such file"}]}}`)
		})
	})
}
