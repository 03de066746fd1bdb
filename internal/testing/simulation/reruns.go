package simulation

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/testing/simulation/apiserver"
)

func rerunUsers(w *World) {
	w.account("reruns")
	for _, name := range []string{"a", "b", "c"} {
		w.reruns(w.Plan.Seed.Between(0, storm-5*time.Minute, "rerun", name), "reruns", name)
	}
	w.cleansUp(w.Plan.Seed.Between(0, storm-time.Minute, "cleanup"), "reruns", "tidy")
}

func withVolume(spec crds.PipelineSpec) crds.PipelineRunSpec {
	for i := range spec.Tasks {
		spec.Tasks[i].Workspaces = []crds.WorkspacePipelineTaskBinding{{Name: "w"}}
	}
	run := executes(spec)
	run.Workspaces = []crds.WorkspaceBinding{{Name: "w", VolumeClaimTemplate: &corev1.PersistentVolumeClaim{Spec: aGibibyte()}}}
	return run
}

func (w *World) cleansUp(at time.Duration, ns, name string) {
	w.does(at, "user run", ns+"/"+name, func() {
		_, _ = w.user.Create("pipelineruns", &crds.PipelineRun{
			ObjectMeta: runMeta(ns, name, Expect{Reason: succeeded, Runs: map[string]int{"a": 1, "b": 1}}, map[string]string{crds.AnnotationAutoCleanupPVC: "true"}),
			Spec:       withVolume(crds.PipelineSpec{Tasks: []crds.PipelineTask{pipelineTask("a"), after(pipelineTask("b"), "a")}}),
		})
	})
}

// reruns creates a PipelineRun in which one matrix combination fails, and reruns it. It
// deletes the source as soon as the rerun has a status.
func (w *World) reruns(at time.Duration, ns, name string) {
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
		_, _, ok := changesOf(e)
		return ok && e.Key.Namespace == ns && e.Key.Name == name
	}
	w.does(at, "user run", ns+"/"+name, func() {
		_, _ = w.user.Create("pipelineruns", &crds.PipelineRun{ObjectMeta: runMeta(ns, name, expect, nil), Spec: spec})
	})
	w.afterNext(func(e apiserver.Exchange) bool { return written(e, name) && isDone[crds.PipelineRun](e.After) }, 7*time.Second, func(e apiserver.Exchange) {
		_, _ = w.user.Create("pipelineruns", &crds.PipelineRun{ObjectMeta: runMeta(ns, name+"-again", w.expectOfRerun(expect), map[string]string{crds.AnnotationRerunOf: name}), Spec: spec})
		w.afterNext(func(e apiserver.Exchange) bool { return written(e, name+"-again") }, time.Millisecond, func(apiserver.Exchange) {
			_, _ = w.user.Delete("pipelineruns", e.Key, metav1.DeleteOptions{})
		})
	})
}

func (w *World) expectOfRerun(source Expect) Expect {
	if w.Plan.Chaos > 0 { // any task of the source may have failed; I19 compares with what happened
		return Expect{Runs: source.Runs}
	}
	source.Runs = map[string]int{"each": 1, "clean": 1}
	return source
}
